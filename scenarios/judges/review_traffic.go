package judges

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/reports"
)

// routing says why an object that routes requests can't do so, and what else a reader should know about it.
func (i *Inactive) routing(o api.Object, t *cluster.Traffic) (broken Cause, doubts []reports.Note) {
	if t.Ingress != nil && ingress.Handles(api.ResourceOf(o)) {
		if text := ingress.Broken(o, i.store.Get); text != "" {
			broken = NewCause(reasonNoBackend, text)
		}
		for n, text := range ingress.Assumptions(o, i.store) {
			doubts = append(doubts, assumption("ingress-assumed", strconv.Itoa(n+1), "%s", text))
		}
		return broken, doubts
	}
	if _, isPolicy := o.(*networkingv1.NetworkPolicy); !t.Enabled && !isPolicy {
		return Cause{}, nil
	}
	switch o := o.(type) {
	case *networkingv1.NetworkPolicy:
		if len(i.store.List(api.Pods, o.Namespace, api.Selector(&o.Spec.PodSelector))) == 0 {
			doubts = append(doubts, remark("selects-nothing", "", "its podSelector matches no pod"))
		}
	case *corev1.Service:
		for _, key := range slices.Sorted(maps.Keys(o.Annotations)) {
			ofCloud := strings.Contains(strings.ReplaceAll(key, "-", ""), "loadbalancer") || strings.HasPrefix(key, "cloud.google.com/")
			if ofCloud && key != corev1.AnnotationLoadBalancerSourceRangesKey {
				doubts = append(doubts, reports.Note{
					Kind: reports.Skipped, Code: "annotation-ignored", Subject: key, Message: "the simulated load balancer ignores the annotation " + key,
				})
			}
		}
	}
	return Cause{}, doubts
}
