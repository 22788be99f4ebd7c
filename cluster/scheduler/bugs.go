package scheduler

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
)

// bindsAgain is a bug of the API server. It is listed here because it has no effect unless the scheduler binds a pod
// twice.
const bindsAgain = "apiserver/binds-again"

// bugs selects the planted bugs of a scheduler.
type bugs struct {
	forgetsAssumed, missesCordons, forgetsDevices, bindsAgain bool
	missesLostNodes, missesLostPods, forgetsPodsOfNodes       bool
	expiresAssumed, missesEventsInFlight                      bool
	retriesBound, keepsRejection                              bool
	plugins                                                   framework.PluginBugs
}

var schedulerBugs = []struct {
	failpoints.Bug
	plant func(*bugs)
}{
	{failpoints.Bug{Name: "scheduler/forgets-assumed", What: "a pod's resources count only after its binding has been observed"}, func(b *bugs) { b.forgetsAssumed = true }},
	{failpoints.Bug{Name: "scheduler/misses-cordons", What: "the scheduler ignores that a node is cordoned"}, func(b *bugs) { b.missesCordons = true }},
	{failpoints.Bug{Name: "scheduler/forgets-devices", What: "allocated devices count as free"}, func(b *bugs) { b.forgetsDevices = true }},
	{failpoints.Bug{Name: "scheduler/misses-lost-nodes", Issue: "kubernetes 56261, 94437", What: "a node whose deletion the scheduler has missed stays in its cache"}, func(b *bugs) { b.missesLostNodes = true }},
	{failpoints.Bug{Name: "scheduler/misses-lost-pods", Issue: "kubernetes 51313, 55587", What: "a pod whose deletion the scheduler has missed keeps its node's resources"}, func(b *bugs) { b.missesLostPods = true }},
	{failpoints.Bug{Name: "scheduler/forgets-pods-of-nodes", Issue: "kubernetes 93938, 106545", What: "the pods of a node that is deleted and created again no longer count"}, func(b *bugs) { b.forgetsPodsOfNodes = true }},
	{failpoints.Bug{Name: "scheduler/expires-assumed", Issue: "kubernetes 106361", What: "a pod's resources are free again if its binding is not observed within 30 s"}, func(b *bugs) { b.expiresAssumed = true }},
	{failpoints.Bug{Name: "scheduler/misses-events-in-flight", Issue: "kubernetes 72122", What: "a pod that does not fit takes no notice of what has changed during the attempt"}, func(b *bugs) { b.missesEventsInFlight = true }},
	{failpoints.Bug{Name: "scheduler/misses-victims", Issue: "kubernetes PR 139162", What: "a pod stays gated if its last victim goes before the API server has answered"}, func(b *bugs) { b.plugins.MissesVictims = true }},
	{failpoints.Bug{Name: "scheduler/forgets-written-claims", Issue: "kubernetes 133602", What: "devices count as free until the informer shows that they are allocated"}, func(b *bugs) { b.plugins.ForgetsWritten = true }},
	{failpoints.Bug{Name: "scheduler/retries-bound", Issue: "kubernetes 96579", What: "a pod whose binding has timed out is tried again although it is bound"}, func(b *bugs) { b.retriesBound = true }},
	{failpoints.Bug{Name: "scheduler/keeps-rejection", Issue: "kubernetes PR 120334", What: "after an error, a pod waits for the plugin that rejected it in an earlier attempt"}, func(b *bugs) { b.keepsRejection = true }},
}

// Bugs returns the bugs that can be planted in a scheduler.
func Bugs() (all []failpoints.Bug) {
	for i := range schedulerBugs {
		all = append(all, schedulerBugs[i].Bug)
	}
	return all
}

func plantedIn(p *host.Process) (planted bugs) {
	for i := range schedulerBugs {
		if failpoints.Planted(p, schedulerBugs[i].Name) {
			schedulerBugs[i].plant(&planted)
		}
	}
	planted.bindsAgain = failpoints.Planted(p, bindsAgain)
	return planted
}

// assumedFor is how long an assumed pod was kept after its binding until v1.23 (durationToExpireAssumedPod in scheduler.go).
const assumedFor = 30 * time.Second

// expireAssumed has a pod that was bound forgotten unless the informer confirms it in time.
func (s *Scheduler) expireAssumed(pod *corev1.Pod) {
	s.process.After(assumedFor, func() {
		if s.cache.IsAssumed(pod) {
			_ = s.cache.ForgetPod(pod) // It is assumed on this node.
		}
	})
}
