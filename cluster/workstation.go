package cluster

import (
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// workstation is the operator's machine, outside of the cluster, with a client of the API and one of the store.
type workstation struct {
	process *host.Process
	kubectl *client.Client // nil where there is no API
	etcdctl *etcd.Client
}

func newWorkstation(c *Cluster) *workstation {
	w := &workstation{}
	machine := c.besideControlPlane("workstation", 4)
	w.process = machine.Spawn("kubectl", func(p *host.Process) {
		w.etcdctl = etcd.NewClient(p, c.network, c.EtcdAddresses())
		w.etcdctl.InTurn = true
		if c.topology.ControlPlane.StoreOnly {
			return
		}
		w.kubectl = client.New(p, client.Config{
			Network: c.network, Server: apiAddress, UserAgent: "kubectl/" + api.KubernetesVersion,
			User: Administrator(),
		})
	})
	return w
}

// createRetry is how long the operator waits when the API does not answer.
const createRetry = time.Second

// createObjects creates objects one after the other, as a script would.
func (w *workstation) createObjects(objects []api.Object) {
	w.process.Go("create objects", func(t *sim.Task) {
		for _, o := range objects {
			for {
				_, err := client.Create(t, w.kubectl, api.ResourceOf(o), o)
				if err == nil || client.IsStatus(err) && !apierrors.IsNotFound(err) {
					break
				}
				t.Sleep(createRetry) // The API is not up yet, or has not created its namespaces.
			}
		}
	})
}

// The operator repeats a failed request to the store every etcdctlPause for at most etcdctlPatience. A replacement that
// has begun cannot be taken back, so the operator tries for repairPatience to finish it.
const (
	etcdctlPatience = 10 * time.Minute
	repairPatience  = time.Hour
	etcdctlPause    = time.Second
)

// saveStore fetches a backup from a member; from the next one where a member does not answer.
func (w *workstation) saveStore(t *sim.Task) (*backup.Backup, error) {
	var err error
	for waited := time.Duration(0); waited < etcdctlPatience && t.Err() == nil; waited += etcdctlPause {
		var answer sim.Future[*backup.Backup]
		w.etcdctl.Snapshot(func(b *backup.Backup, err error) { answer.Set(b, err) })
		var b *backup.Backup
		if b, err = answer.Await(t, sim.Forever); err == nil {
			return b, nil
		}
		t.Sleep(etcdctlPause)
	}
	return nil, fmt.Errorf("no member gives a snapshot: %w", err)
}

// removeMember removes a member from the store by name, if it exists.
func (w *workstation) removeMember(t *sim.Task, name string) error {
	_, err := w.changeMembers(t, etcdctlPatience, name, func(existing *etcd.Peer, done membersListed) bool {
		if existing != nil {
			w.etcdctl.MemberRemove(existing.ID, done)
		}
		return existing != nil
	})
	return err
}

// addMember adds a member to the store, unless it exists.
func (w *workstation) addMember(t *sim.Task, p etcd.Peer) (*etcd.MemberListResponse, error) {
	return w.changeMembers(t, repairPatience, p.Name, func(existing *etcd.Peer, done membersListed) bool {
		if existing == nil {
			w.etcdctl.MemberAdd(p, done)
		}
		return existing == nil
	})
}

type membersListed = func(*etcd.MemberListResponse, error)

// changeMembers tries to change the store's members until that succeeds or patience has passed. Each try first looks for the
// member of that name, because the answer to the previous try may have been lost. request reports whether it sent anything.
func (w *workstation) changeMembers(t *sim.Task, patience time.Duration, name string, request func(existing *etcd.Peer, done membersListed) bool) (*etcd.MemberListResponse, error) {
	began := w.process.Monotonic()
	for {
		var answer sim.Future[*etcd.MemberListResponse]
		done := func(r *etcd.MemberListResponse, err error) { answer.Set(r, err) }
		w.etcdctl.MemberList(func(r *etcd.MemberListResponse, err error) {
			if err != nil || !request(memberOf(r, name), done) {
				done(r, err)
			}
		})
		r, err := answer.Await(t, sim.Forever)
		if err == nil || t.Err() != nil || w.process.Monotonic().Sub(began) >= patience {
			return r, err
		}
		t.Sleep(etcdctlPause)
	}
}

// memberOf finds a member by its name; nil if there is none.
func memberOf(r *etcd.MemberListResponse, name string) *etcd.Peer {
	for i := range r.Members {
		if r.Members[i].Name == name {
			return &r.Members[i]
		}
	}
	return nil
}
