package lint

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// emptiedIngresses returns the Ingresses that lose all their backends. Another route may take their requests, or an annotation may
// redirect them.
func (d *Change) emptiedIngresses() (all []Mistake) {
	before := byRef(d.Before)
	for _, ingress := range ofType[*networkingv1.Ingress](d.After) {
		if old, existed := before[refs.Of(ingress)].(*networkingv1.Ingress); existed && hasBackend(old) && !hasBackend(ingress) {
			all = append(all, Mistake{Object: refs.Of(ingress), Text: "has no backend any more, so it leads to no Service"})
		}
	}
	return all
}

func hasBackend(ingress *networkingv1.Ingress) bool {
	hasPaths := func(rule networkingv1.IngressRule) bool { return rule.HTTP != nil }
	return ingress.Spec.DefaultBackend != nil || slices.ContainsFunc(ingress.Spec.Rules, hasPaths)
}
