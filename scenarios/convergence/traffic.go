package convergence

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
)

// routing says why an object that routes requests can't do so, and what else a reader should know about it.
func (i *Inactive) routing(o api.Object, t *cluster.Traffic) (reason string, doubts []string) {
	if t.Ingress != nil && ingress.Handles(api.ResourceOf(o)) {
		return ingress.Broken(o, i.store.Get), ingress.Assumptions(o, i.store)
	}
	if !t.Enabled {
		return "", nil
	}
	switch o := o.(type) {
	case *networkingv1.NetworkPolicy:
		if len(i.store.List(api.Pods, o.Namespace, api.Selector(&o.Spec.PodSelector))) == 0 {
			doubts = append(doubts, "its podSelector matches no pod")
		}
	case *corev1.Service:
		for _, key := range slices.Sorted(maps.Keys(o.Annotations)) {
			ofCloud := strings.Contains(strings.ReplaceAll(key, "-", ""), "loadbalancer") || strings.HasPrefix(key, "cloud.google.com/")
			if ofCloud && key != corev1.AnnotationLoadBalancerSourceRangesKey {
				doubts = append(doubts, "the simulated load balancer ignores the annotation "+key)
			}
		}
	}
	return "", doubts
}
