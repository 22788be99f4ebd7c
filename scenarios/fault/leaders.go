package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/host"
)

// leaderPatience is how long leader-kill waits for a leader. The election timeout of etcd is 1 s, and a Lease expires after 15 s.
const leaderPatience = 30 * time.Second

// awaitLeader returns the index that find returns, as soon as that is not negative. It waits for an election if necessary.
func (i *injection) awaitLeader(of string, find func() int) (int, error) {
	const look = 100 * time.Millisecond
	for waited := time.Duration(0); waited < leaderPatience; waited += look {
		if leader := find(); leader >= 0 {
			return leader, nil
		}
		i.task.Sleep(look)
	}
	return 0, fmt.Errorf("%s has no leader", of)
}

// leaseHolder returns the identity in the Lease of a component, or "" if there is none.
func (i *injection) leaseHolder(component string) string {
	var key string
	switch component {
	case "scheduler":
		key = i.Cluster.SchedulerLease()
	case "controller-manager":
		key = cluster.ManagerLease(i.Cluster)
	}
	if key == "" {
		return ""
	}
	stored, _ := i.Cluster.Store().Get(api.Leases, key)
	if lease, exists := stored.(*coordinationv1.Lease); exists {
		return api.Deref(lease.Spec.HolderIdentity, "")
	}
	return ""
}

func isOnHostOf(holder string, p *host.Process) bool {
	return strings.HasPrefix(holder, p.Machine().Name()+"_")
}

// leaderAmong returns the index of the running process that holds the Lease of a component, or -1.
func (i *injection) leaderAmong(component string, all []*host.Process) int {
	holder := i.leaseHolder(component)
	return slices.IndexFunc(all, func(p *host.Process) bool {
		// The identity of a model ends with its incarnation. After a restart, the Lease is still that of the one before.
		isCurrent := i.Cluster.Containers().Program(p.Program()) != nil || strings.HasSuffix(holder, fmt.Sprintf("-%04x", p.Incarnation()))
		return p.IsUp() && isOnHostOf(holder, p) && isCurrent
	})
}

// noteStandbys must be called before a fault acts on processes of a component.
func (i *injection) noteStandbys(component string, victims []*host.Process) {
	holder := i.leaseHolder(component)
	if holder == "" || slices.ContainsFunc(victims, func(p *host.Process) bool { return isOnHostOf(holder, p) }) {
		return
	}
	leader, _, _ := strings.Cut(holder, "_")
	i.done.notes.add(codeWeakened, "standby", "the fault hit only a standby, and not the leading %s on %s: "+
		"to hit the leader, use mode all, or ControlPlaneChaos with leader-kill", component, leader)
}
