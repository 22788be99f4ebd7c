package judges

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func (s *selectors) budgetReason(b *policyv1.PodDisruptionBudget) Cause {
	if b.Spec.Selector == nil {
		return NewCause("NoSelector", "it protects nothing: it has no selector")
	}
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil || len(s.selected(b.Namespace, selector)) > 0 || s.matchesGone(b.Namespace, selector) || len(s.assumedPods(b.Namespace, selector)) > 0 {
		return Cause{}
	}
	why := s.unmatchedBy(b, metav1.FormatLabelSelector(b.Spec.Selector), b.Spec.Selector.MatchLabels)
	return NewCause(reasonNoMatch, "it protects nothing: "+why)
}

// budgetDoubts finds budgets that block every drain: they allow no eviction although all pods are healthy, or they share pods
// with another budget, which the API server refuses to evict.
func (s *selectors) budgetDoubts(b *policyv1.PodDisruptionBudget) (doubts []reports.Note) {
	if st := &b.Status; st.ExpectedPods > 0 && st.CurrentHealthy >= st.ExpectedPods && st.DisruptionsAllowed == 0 {
		doubts = append(doubts, remark("budget-blocks-drains", "",
			"it allows no eviction even while all pods are healthy, so it blocks drains: it requires %d of %d pods to be healthy", st.DesiredHealthy, st.ExpectedPods))
	}
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil {
		return doubts
	}
	shared := map[string]candidate{} // the first one that each other budget covers too
	for _, c := range s.selected(b.Namespace, selector) {
		for _, other := range s.budgetsOf(b.Namespace, c) {
			if _, known := shared[other]; !known && other > b.Name { // Each pair once.
				shared[other] = c
			}
		}
	}
	for _, other := range api.SortedKeys(shared) {
		c := shared[other]
		doubts = append(doubts, remark("budgets-overlap", other,
			"the budget %s covers the pods of %s as well, and pods with more than one budget cannot be evicted", other, c.name()))
	}
	return doubts
}

// quotaReason says which limits of a quota are exceeded. The API server admits no object that would exceed one, but a quota
// may be created, or lowered, after the objects.
func quotaReason(q *corev1.ResourceQuota) Cause {
	var over []string
	for _, name := range slices.Sorted(maps.Keys(q.Status.Used)) {
		used, hard := q.Status.Used[name], q.Spec.Hard[name]
		if _, limited := q.Spec.Hard[name]; limited && used.Cmp(hard) > 0 {
			over = append(over, fmt.Sprintf("%s of %s %s", used.String(), hard.String(), name))
		}
	}
	if len(over) == 0 {
		return Cause{}
	}
	return NewCause("QuotaExceeded",
		"it is exceeded, so that nothing that is deleted can be replaced: used are "+strings.Join(over, ", "))
}
