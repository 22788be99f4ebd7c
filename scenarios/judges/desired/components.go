package desired

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Component is a part of the control plane without which objects keep a status that is no longer true.
type Component struct {
	Program   string
	Processes []*host.Process
	needed    int    // how many processes must work
	Lease     string // the key of the Lease that the leader renews, or ""
	Effect    string // of its failure
}

// leaderless is how long nobody may renew a Lease before that is a finding. After its duration, the others replace a leader that has died.
func (t *Tracker) leaderless(lease string) time.Duration {
	duration := client.DefaultLeaseDuration
	if o, ok := t.Cluster.Store().Get(api.Leases, lease); ok {
		duration = max(duration, time.Duration(api.Deref(o.(*coordinationv1.Lease).Spec.LeaseDurationSeconds, 0))*time.Second)
	}
	return 2 * duration
}

// Components lists the control plane. What comes first also stops everything after it.
func (t *Tracker) Components() []Component {
	c := t.Cluster
	members := c.EtcdProcesses()
	return []Component{
		{"etcd", members, len(members)/2 + 1, "", "nothing can be written"},
		{"kube-apiserver", c.APIServerProcesses(), 1, "", "nothing can be read or written"},
		{"kube-controller-manager", c.ControllerManagerProcesses(), 1, cluster.ManagerLease(c),
			"workloads, endpoints and nodes keep the status that they had"},
		{"kube-scheduler", c.SchedulerProcesses(), 1, c.SchedulerLease(), "no new pod would get a node"},
	}
}

// StopsOthers reports whether the components after this one can do nothing without it.
func (c *Component) StopsOthers() bool {
	return c.Lease == "" && c.Program != "kube-controller-manager"
}

// Silence is how long ago a Lease was last renewed.
func (t *Tracker) Silence(lease string) time.Duration {
	return t.Simulation.Now().Sub(max(t.renewed[lease], t.Cluster.SkippedRenewal(lease)))
}

// NoLeader is the reason for a component whose processes run, and none of them leads.
const NoLeader = "NoLeader"

// WhyStopped says why a component does not work.
func (t *Tracker) WhyStopped(c *Component) judges.Cause {
	working := 0
	for _, p := range c.Processes {
		if p.IsUp() && !p.Paused() {
			working++
		}
	}
	silent := t.Silence(c.Lease)
	switch {
	case working < c.needed:
		return judges.NewCausef("NotRunning", "%d of %d processes were running", working, len(c.Processes))
	case c.Lease != "" && silent > t.leaderless(c.Lease):
		return judges.NewCausef(NoLeader, "none of its processes had been the leader for %v", silent.Round(time.Second))
	}
	return judges.Cause{}
}
