package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// statusRest leaves out the periodic checks of the node's status in a steady period. They would find nothing to do until the status
// changes or the next report is due, so there is only a timer for that report.
type statusRest struct {
	sim.Dormancy
	keeper *nodeKeeper
	// since is the time of the last check that was made.
	since sim.Monotonic
	timer sim.Timer
}

// rest schedules the next update.
func (n *nodeKeeper) rest() {
	k := n.kubelet
	if !k.process.Steady() || n.dirty || n.due() {
		n.syncIn(k.heartbeatPause(statusKey, k.settings.NodeStatusUpdateFrequency, 0))
		return
	}
	r := &n.resting
	r.keeper, r.since = n, k.now()
	r.timer = n.syncIn(r.untilCheck(n.reportDue()))
	r.Begin(k.process.Process, r)
}

func (n *nodeKeeper) syncIn(d time.Duration) sim.Timer {
	k := n.kubelet
	return k.process.For(nodeStatus).At(d, 0, k.kinds.node, 0, k)
}

// untilCheck returns the time until the first check that is not before a time.
func (r *statusRest) untilCheck(from sim.Monotonic) time.Duration {
	k := r.keeper.kubelet
	now, check := k.now(), r.since
	for check == r.since || check < from {
		check = check.Add(k.heartbeatPause(statusKey, k.settings.NodeStatusUpdateFrequency, now.Sub(check)))
	}
	return check.Sub(now)
}

// CatchUp implements sim.Dormant. The checks leave no trace.
func (*statusRest) CatchUp() time.Duration { return sim.Forever }

// Wake implements sim.Dormant.
func (r *statusRest) Wake() {
	if k := r.keeper.kubelet; !r.timer.IsZero() {
		k.process.Cancel(r.timer)
		r.keeper.syncIn(r.untilCheck(k.now()))
	}
}

// expire ends the rest when its timer has fired.
func (r *statusRest) expire() {
	r.timer = sim.Timer{}
	r.End()
}

// The kinds of heartbeats.
var leaseKey, statusKey = sim.NewKey("lease"), sim.NewKey("node status")

// heartbeatPause returns the pause after a heartbeat that ended some time ago. A negative time is in the future. The jitter is keyed by the
// number of whole periods since the kubelet's start, which is known even if earlier heartbeats were left out.
func (k *Kubelet) heartbeatPause(kind sim.Key, period, ago time.Duration) time.Duration {
	periods := (k.now().Sub(k.started) - ago) / max(period, 1)
	return k.jittered(k.key.Number(uint64(kind)).Number(uint64(periods)), period, heartbeatJitterPart)
}

// skipReport leaves out the report of a status that has not changed, if the simulation is steady. It calls finish when the answer
// would come.
func (n *nodeKeeper) skipReport(node *corev1.Node, finish func(error)) bool {
	k := n.kubelet
	if !k.heartbeat.SkipNodeReport(node, n.sent, n.took) {
		return false
	}
	n.delay, n.unchanged = 0, node
	k.process.For(nodeStatus).After(n.took, func() {
		n.reported = k.now()
		finish(nil)
	})
	return true
}
