package controllers

import (
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
	"k8s.io/kubernetes/pkg/controller/tainteviction"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// The garbage collector of pods is not compared: it imports half of kubelet.

// monitorPeriod is a little longer than the default of 5 s, for two reasons. A pass takes no time in a bubble, so the tenth one after a
// heartbeat would not be later than the grace period of 50 s, as it is in a real cluster. And each fourth pass would meet that of the pod
// garbage collector, so that milliseconds would decide where a replacement is scheduled.
const monitorPeriod = 5*time.Second + 20*time.Millisecond

// startInPhase returns the next time at which upstream's controller must start to have its passes when ours has them.
func startInPhase(c *cluster.Cluster, period time.Duration) sim.Time {
	const cacheSync = 100 * time.Millisecond
	lease, _ := c.Store().Get(api.Leases, "kube-system/kube-controller-manager")
	at := sim.Time(lease.(*coordinationv1.Lease).Spec.AcquireTime.Sub(c.Simulation().Start()) - cacheSync)
	for at < c.Simulation().Now() {
		at = at.Add(period)
	}
	return at
}

func newNodeLifecycleController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c, err := nodelifecycle.NewNodeLifecycleController(ctx, m.typed.Coordination().V1().Leases(), core.Pods(), core.Nodes(), m.typed.Apps().V1().DaemonSets(),
		m.client("node-controller"), monitorPeriod, time.Minute, 50*time.Second, .1, .01, 50, .55)
	return func() { c.Run(ctx) }, err
}

func newTaintEvictionController(ctx context.Context, m *upstreamManager) (func(), error) {
	const name = "taint-eviction-controller"
	c, err := tainteviction.New(ctx, m.client("node-controller"), m.typed.Core().V1().Pods(), m.typed.Core().V1().Nodes(), name)
	return func() { c.Run(ctx) }, err
}
