package past

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// ReachedPods returns the pods that requests from some pods have passed, including these. "" stands for the outside.
func (run *Run) ReachedPods(from ...string) map[string]bool {
	peers := map[string][]string{}
	for _, w := range run.Decisions.Waits() {
		if w.Peer != "" && !slices.Contains(peers[w.Pod], w.Peer) {
			peers[w.Pod] = append(peers[w.Pod], w.Peer)
		}
	}
	reached := map[string]bool{}
	for ; len(from) > 0; from = from[1:] {
		if pod := from[0]; !reached[pod] {
			reached[pod], from = true, append(from, peers[pod]...)
		}
	}
	return reached
}

// HeaviestWait returns the longest wait at the place where requests have lost most time, or nil. Waits shorter than least do not count.
func (run *Run) HeaviestWait(from, to sim.Time, least time.Duration, counts func(*decision.Wait) bool) *decision.Wait {
	type place struct {
		reason   decision.WaitReason
		workload decision.Object
	}
	sums, worst, workloads := map[place]time.Duration{}, map[place]*decision.Wait{}, map[string]decision.Object{}
	var best place
	for _, w := range run.Decisions.Waits() {
		if w.At < from || w.At > to || w.Longest < least || w.For == decision.ForNothing || !counts(w) {
			continue
		}
		pod := cmp.Or(w.Peer, w.Pod)
		if _, known := workloads[pod]; !known {
			workloads[pod] = run.WorkloadOf(pod)
		}
		p, lost := place{w.For, workloads[pod]}, w.Total
		if w.Total < least*time.Duration(w.Count) {
			lost = w.Longest // Most of these requests were fast.
		}
		if sums[p] += lost; worst[p] == nil || w.Total > worst[p].Total {
			worst[p] = w
		}
		if sums[p] > sums[best] {
			best = p
		}
	}
	return worst[best]
}

// WaitOnset returns when the waits began of which one is a part.
func (run *Run) WaitOnset(last *decision.Wait) sim.Time {
	const gap = 15 * time.Second
	workload, began := run.WorkloadOf(last.Pod), last.At
	for _, w := range slices.Backward(run.Decisions.Waits()) {
		if w.At < began.Add(-gap) {
			break
		}
		if w.At < began && w.For == last.For && 3*w.Longest >= last.Longest && run.WorkloadOf(w.Pod) == workload {
			began = w.At
		}
	}
	return began
}
