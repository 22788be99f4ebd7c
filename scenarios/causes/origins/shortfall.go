package origins

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// measureQuestions asks which workload has lacked replicas longest.
type measureQuestions struct {
	*inquiry
	objects *objectQuestions
}

func (q *measureQuestions) shortfall(namespace, name string, since sim.Time) *trails.Trail {
	var worst decision.Object
	var from, to sim.Time
	for _, r := range q.Store.Resources() {
		if !r.HasPodTemplate() || r.ReadyWhen == "" || r == api.ReplicaSets {
			continue
		}
		for _, o := range q.EverOf(r, namespace) {
			if _, own := api.SplitKey(o.Key); name != "" && own != name {
				continue
			}
			if a, b := q.LongestUnready(o, since); b-a > to-from {
				worst, from, to = o, a, b
			}
		}
	}
	lacks := trails.Link{At: from, About: worst, Text: "was not ready for " + sentences.Duration(to.Sub(from))}
	return q.objects.unready(worst, from+(to-from)/2).Continued(lacks)
}
