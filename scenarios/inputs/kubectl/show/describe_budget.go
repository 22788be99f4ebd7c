package show

import (
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func describeBudget(d *description, b *policyv1.PodDisruptionBudget) {
	d.head(&b.ObjectMeta)
	if b.Spec.MinAvailable != nil {
		d.line(0, "Min available:\t%s", b.Spec.MinAvailable)
	} else if b.Spec.MaxUnavailable != nil {
		d.line(0, "Max unavailable:\t%s", b.Spec.MaxUnavailable)
	}
	selector := "<unset>"
	if b.Spec.Selector != nil {
		selector = metav1.FormatLabelSelector(b.Spec.Selector)
	}
	d.line(0, "Selector:\t%s", selector)
	d.line(0, "Status:")
	d.line(2, "Allowed disruptions:\t%d", b.Status.DisruptionsAllowed)
	d.line(2, "Current:\t%d", b.Status.CurrentHealthy)
	d.line(2, "Desired:\t%d", b.Status.DesiredHealthy)
	d.line(2, "Total:\t%d", b.Status.ExpectedPods)
}
