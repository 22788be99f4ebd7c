package defaultpreemption

import (
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// budgets contains the PodDisruptionBudgets with parsed selectors. They are listed when first needed: most attempts find no victims.
type budgets struct {
	list func() []*policyv1.PodDisruptionBudget // nil once it has been called
	all  []budget
	// emptyProtects respects budgets with an empty selector, and budgets of pods without labels, as from v1.38 (kubernetes/kubernetes
	// pull request 141785).
	emptyProtects bool
}

type budget struct {
	pdb      *policyv1.PodDisruptionBudget
	selector labels.Selector
}

func (b *budgets) load() {
	if b.list == nil {
		return
	}
	for _, pdb := range b.list() {
		selector, err := metav1.LabelSelectorAsSelector(pdb.Spec.Selector)
		if err != nil || selector.Empty() && !b.emptyProtects {
			continue // An invalid selector selects no pods.
		}
		b.all = append(b.all, budget{pdb, selector})
	}
	b.list = nil
}

// split separates the pods whose removal would violate a budget from the others. Pods count against the budgets in the
// given order.
func (b *budgets) split(pods []*framework.PodInfo) (guarded, free []*framework.PodInfo) {
	b.load()
	allowed := make([]int32, len(b.all))
	for i := range b.all {
		allowed[i] = b.all[i].pdb.Status.DisruptionsAllowed
	}
	for _, p := range pods {
		exceeds := false
		for i := range b.all {
			if len(p.Pod.Labels) == 0 && !b.emptyProtects || !b.all[i].covers(p.Pod) {
				continue
			}
			if allowed[i]--; allowed[i] < 0 {
				exceeds = true
			}
		}
		if exceeds {
			guarded = append(guarded, p)
		} else {
			free = append(free, p)
		}
	}
	return guarded, free
}

// covers reports whether the budget counts the removal of the pod. It does not if the API server has already allowed
// the disruption.
func (b *budget) covers(pod *corev1.Pod) bool {
	if b.pdb.Namespace != pod.Namespace || !b.selector.Matches(labels.Set(pod.Labels)) {
		return false
	}
	_, granted := b.pdb.Status.DisruptedPods[pod.Name]
	return !granted
}
