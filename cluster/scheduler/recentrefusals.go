package scheduler

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// recentRefusals keeps the inputs of the latest decisions that pods fit on no node. A pod in a long queue is tried again whenever
// another one ends, and finding its inputs runs all filters on all nodes.
type recentRefusals struct {
	since sim.Monotonic
	known map[refusedPod][]decision.Input
}

// refusedPod is a pod with the reasons of its refusal and their numbers of nodes.
type refusedPod struct {
	uid     types.UID
	reasons string
}

// refusalsKept limits how long it goes unnoticed that other nodes refuse a pod for the same reasons. It is our choice.
const refusalsKept = time.Minute

// inputs returns those of a failed attempt. Callers must not change them.
func (r *recentRefusals) inputs(a *attempt, reasons string, refusals []refusal) []decision.Input {
	if now := a.s.process.Monotonic(); r.known == nil || now.Sub(r.since) > refusalsKept {
		r.since, r.known = now, map[refusedPod][]decision.Input{}
	}
	key := refusedPod{uid: a.pod.Pod.UID, reasons: reasons}
	if _, known := r.known[key]; !known {
		r.known[key] = a.inputs(refusals)
	}
	return r.known[key]
}
