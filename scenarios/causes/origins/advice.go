package origins

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// adviceFor returns a decision's advice, or what to do if an object lacks a key that a pod reads. w is the weight of the blamed input.
func (q *inputQuestions) adviceFor(d *decision.Recorded, w weight) string {
	readsKey := slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfField && in.Object == d.By })
	hasKeys := d.By.Resource == api.Secrets || d.By.Resource == api.ConfigMaps
	if d.Advice != "" || w > weightOriginal || d.Class != decision.Missing || !hasKeys || !readsKey || q.Get(d.By, d.At) == nil {
		return d.Advice
	}
	return fmt.Sprintf("add the key to %s, or correct the key in the pods' spec", d.By)
}
