package upgrade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// Provisioning is the assumed time from the request for a machine until its kubelet starts. It is the median of the autoscalers' fleet.
	Provisioning = time.Minute
	// Patience is how long the upgrade waits for a new node, and for a drain that makes no progress. EKS waits 15 minutes for a drain.
	Patience = 15 * time.Minute
	// unmounting is how long a drained node is given to release its volumes. Those that it still uses are detached only after 6 minutes.
	unmounting = time.Minute
	// poll is the time between two looks at a node or a pod.
	poll = time.Second
	// newPrefix begins the names of new nodes.
	newPrefix = "surge-"
)

// Upgrade is the upgrade of one pool. Run sets the fields after Added.
type Upgrade struct {
	Cluster *cluster.Cluster
	Pool    string
	// Surge is the number of nodes that are replaced at a time. 0 means 1.
	Surge int
	// Hopeless, if not nil, reports whether it is known that waiting does not help a pod whose eviction is refused.
	Hopeless func(*corev1.Pod) bool
	// Added, if not nil, is called when machines have been added.
	Added func()

	// Replaced lists the old nodes that are gone.
	Replaced []string
	Blocks   []Block
	// Took is the duration without the time for which the upgrade has waited in vain.
	Took time.Duration

	wasted time.Duration
}

// Nodes lists the nodes of a pool.
func Nodes(c *cluster.Cluster, pool string) (names []string) {
	for _, n := range c.Nodes() {
		if n.Pool == pool {
			names = append(names, n.Name)
		}
	}
	return names
}

// Run replaces the nodes that the pool has now. A budget that blocks is no error.
func (u *Upgrade) Run(t *sim.Task) error {
	began := u.now()
	defer func() { u.Took = u.now() - began - u.wasted }()
	number := u.lastNumber()
	for batch := range slices.Chunk(Nodes(u.Cluster, u.Pool), max(u.Surge, 1)) {
		t.Sleep(Provisioning)
		batch = slices.DeleteFunc(batch, func(name string) bool { return u.Cluster.Node(name) == nil }) // An autoscaler has removed it.
		var added []string
		for _, old := range batch {
			number++
			added = append(added, newPrefix+strconv.Itoa(number))
			if err := u.Cluster.AddNodeLike(added[len(added)-1], old); err != nil {
				return err
			}
		}
		if u.Added != nil {
			u.Added()
		}
		if err := u.replace(t, batch, added); err != nil {
			return err
		}
	}
	return nil
}

func (u *Upgrade) now() time.Duration { return u.Cluster.Simulation().Now().Duration() }

// lastNumber returns the highest number of a node that an earlier upgrade has added.
func (u *Upgrade) lastNumber() (last int) {
	for _, n := range u.Cluster.Nodes() {
		if suffix, ok := strings.CutPrefix(n.Name, newPrefix); ok {
			number, _ := strconv.Atoi(suffix)
			last = max(last, number)
		}
	}
	return last
}

// replace waits for the added nodes, and then drains and removes the old ones.
func (u *Upgrade) replace(t *sim.Task, old, added []string) error {
	for _, name := range added {
		if err := u.retry(t, func() error { return u.checkUsable(name) }); err != nil {
			return err
		}
	}
	cordon := &api.PatchBody{Type: types.MergePatchType, Data: []byte(`{"spec":{"unschedulable":true}}`)}
	for _, name := range old {
		err := u.retry(t, func() error {
			_, err := client.Patch[*corev1.Node](t, u.Cluster.Kubectl(), api.Nodes, "", name, cordon, "")
			return err
		})
		if err != nil {
			return fmt.Errorf("cordon %s: %w", name, err)
		}
	}
	if err := u.drain(t, old); err != nil {
		return err
	}
	for deadline := u.now() + unmounting; u.now() < deadline && t.Err() == nil && slices.ContainsFunc(old, u.usesVolumes); {
		t.Sleep(poll)
	}
	for _, name := range old {
		if fleet := u.Cluster.Fleet(); fleet != nil {
			fleet.Terminate(name) // The fleet would replace a node that is deleted.
		} else {
			u.Cluster.DeleteNode(name)
		}
		if err := u.retry(t, func() error { return client.Delete(t, u.Cluster.Kubectl(), api.Nodes, "", name, nil) }); err != nil {
			return fmt.Errorf("delete the Node %s: %w", name, err)
		}
		u.Replaced = append(u.Replaced, name)
	}
	return nil
}

func (u *Upgrade) usesVolumes(node string) bool {
	o, exists := u.Cluster.Store().Get(api.Nodes, node)
	return exists && len(o.(*corev1.Node).Status.VolumesInUse) > 0
}

// retry calls try until it succeeds or its object is gone, for at most Patience.
func (u *Upgrade) retry(t *sim.Task, try func() error) error {
	for deadline := u.now() + Patience; ; t.Sleep(poll) {
		err := try()
		if err == nil || apierrors.IsNotFound(err) {
			return nil
		}
		if u.now() >= deadline || t.Err() != nil {
			return err
		}
	}
}

// checkUsable returns an error unless a new node is Ready and has no taint that says otherwise.
func (u *Upgrade) checkUsable(name string) error {
	o, _ := u.Cluster.Store().Get(api.Nodes, name)
	node, ok := o.(*corev1.Node)
	if ok && api.IsNodeReady(node) && !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == corev1.TaintNodeNotReady || t.Key == api.TaintUninitialized
	}) {
		return nil
	}
	return fmt.Errorf("the new node %s did not become Ready", name)
}
