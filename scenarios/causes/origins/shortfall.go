package origins

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/sim"
)

// whyShortfall follows the workload that was not ready for the longest time.
func (t *Tracer) whyShortfall(namespace, name string, since sim.Time) *chain {
	var worst decision.Object
	var from, to sim.Time
	for _, r := range t.Store.Resources() {
		if !r.HasPodTemplate() || r.ReadyWhen == "" || r == api.ReplicaSets {
			continue
		}
		for _, o := range t.EverOf(r, namespace) {
			if _, own := api.SplitKey(o.Key); name != "" && own != name {
				continue
			}
			if a, b := t.LongestUnready(o, since); b-a > to-from {
				worst, from, to = o, a, b
			}
		}
	}
	lacks := link{At: from, About: worst, Text: "was not ready for " + sentences.Duration(to.Sub(from))}
	return t.whyUnready(worst, from+(to-from)/2).thenIfAny(lacks)
}
