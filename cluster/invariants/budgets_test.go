package invariants

import (
	"slices"
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestAnEvictionIsOverWhenANamesakeHasReplacedThePod(t *testing.T) {
	for _, replaced := range []bool{false, true} {
		h := newHistory()
		store := h.config.Store.(few)
		store[api.Pods] = []api.Object{h.create("node")}
		calm := &policyv1.PodDisruptionBudget{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web"}, Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
		}
		disrupted := calm.DeepCopy()
		disrupted.Status.DisruptedPods = map[string]metav1.Time{"web": {}}
		h.revision++
		h.Commit(h.revision, h.time, &api.Author{Subresource: evictionSubresource})
		h.Change(api.PodDisruptionBudgets, calm, disrupted)
		if replaced {
			store[api.Pods] = []api.Object{h.create("node")}
		}
		h.write(&api.User{Name: disruptionController, Candidate: h.leader}, api.PodDisruptionBudgets, disrupted, calm)
		if slices.Contains(h.violated, "budget-disrupted-pods") == replaced {
			t.Errorf("replaced: %v; violated: %v", replaced, h.violated)
		}
	}
}
