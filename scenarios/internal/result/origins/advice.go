package origins

import (
	"fmt"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// adviceFor returns what helps against a decision, without what is already done. w is the weight of the input that is to blame.
func (q *inputQuestions) adviceFor(d *decision.Recorded, w weight) string {
	switch {
	case d.Reason == "ScaleDown" && q.hasBudget(d.About, d.At):
		return "keep the autoscaler from removing the pods' node"
	case d.Reason == "ScaleDownStabilized":
		return "lower behavior.scaleDown.stabilizationWindowSeconds of " + d.By.String()
	case d.Advice == "" && w <= weightOriginal:
		return q.adviceForKey(d)
	}
	return d.Advice
}

func (q *inputQuestions) hasBudget(name decision.Object, at sim.Time) bool {
	pod := q.LastKnown(name, at)
	if pod == nil {
		return false
	}
	budgets := api.Items[*policyv1.PodDisruptionBudget](q.List(api.PodDisruptionBudgets, pod.GetNamespace(), nil, at))
	return slices.ContainsFunc(budgets, func(b *policyv1.PodDisruptionBudget) bool {
		return api.Selector(b.Spec.Selector).Matches(labels.Set(pod.GetLabels()))
	})
}

// adviceForKey says what to do if an object exists and lacks a key that a pod reads. Otherwise it returns "".
func (q *inputQuestions) adviceForKey(d *decision.Recorded) string {
	readsKey := slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfField && in.Object == d.By })
	hasKeys := d.By.Resource == api.Secrets || d.By.Resource == api.ConfigMaps
	if d.Class != decision.Missing || !hasKeys || !readsKey || q.Get(d.By, d.At) == nil {
		return ""
	}
	return fmt.Sprintf("add the key to %s, or correct the key in the pods' spec", d.By)
}
