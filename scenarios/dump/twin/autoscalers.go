package twin

import (
	"maps"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

// A dump has at most one sample of usage. An autoscaler that acted on it would scale down to its minimum if the sample is low or missing,
// and up to its maximum if it is high, because more pods do not lower it.

// holdAutoscalers makes the HorizontalPodAutoscalers keep their replicas unless a scenario adds load.
func (b *builder) holdAutoscalers() {
	autoscalers := all[*autoscalingv2.HorizontalPodAutoscaler](b, api.HorizontalPodAutoscalers)
	if len(autoscalers) > 0 {
		b.Usage = maps.Clone(b.Usage)
	}
	for _, h := range autoscalers {
		if b.Replay != nil {
			b.remove(h)
			b.note(autoscalersOff, h)
			continue
		}
		var target api.Object
		ref := h.Spec.ScaleTargetRef
		if r := resourceOf(&metav1.OwnerReference{APIVersion: ref.APIVersion, Kind: ref.Kind}); r != nil && r.HasScale() {
			target = get[api.Object](b, r, h.Namespace, ref.Name)
		} else if ref.APIVersion == rollouts.APIVersion && ref.Kind == rollouts.Kind {
			target = b.rollout(h.Namespace, ref.Name)
		}
		if target == nil {
			b.remove(h)
			b.note(autoscalersLeftOut, h)
			continue
		}
		b.note(autoscalersHeld, h)
		replicas := **api.ResourceOf(target).Scale(target).Replicas
		if replicas > api.Deref(h.Spec.MinReplicas, 1) {
			if h.Spec.Behavior == nil {
				h.Spec.Behavior = &autoscalingv2.HorizontalPodAutoscalerBehavior{}
			}
			rules := api.Deref(h.Spec.Behavior.ScaleDown, autoscalingv2.HPAScalingRules{})
			rules.SelectPolicy = new(autoscalingv2.DisabledPolicySelect)
			h.Spec.Behavior = &autoscalingv2.HorizontalPodAutoscalerBehavior{ScaleUp: h.Spec.Behavior.ScaleUp, ScaleDown: &rules}
			*h = *registry.For(api.HorizontalPodAutoscalers).Defaulted(h).(*autoscalingv2.HorizontalPodAutoscaler)
		}
		for _, m := range h.Spec.Metrics {
			switch {
			case replicas >= h.Spec.MaxReplicas:
			case m.Resource != nil:
				b.capUsage(b.podsOf(target), "", m.Resource.Name, m.Resource.Target)
			case m.ContainerResource != nil:
				b.capUsage(b.podsOf(target), m.ContainerResource.Container, m.ContainerResource.Name, m.ContainerResource.Target)
			}
		}
	}
}

// capUsage lowers the usage of each pod that is above a target. container is empty for all containers.
func (b *builder) capUsage(pods []*corev1.Pod, container string, name corev1.ResourceName, target autoscalingv2.MetricTarget) {
	for _, pod := range pods {
		var keys []string
		var used, requested int64
		for _, c := range containersOf(&pod.Spec) {
			key := api.KeyOf(pod) + "/" + c.Name
			if q, measured := b.Usage[key][name]; measured && (container == "" || c.Name == container) {
				request := c.Resources.Requests[name]
				keys, used, requested = append(keys, key), used+q.MilliValue(), requested+request.MilliValue()
			}
		}
		most := requested * int64(api.Deref(target.AverageUtilization, 0)) / 100
		if target.AverageValue != nil {
			most = target.AverageValue.MilliValue()
		}
		if most == 0 || used <= most {
			continue
		}
		for _, key := range keys {
			q := b.Usage[key][name]
			b.Usage[key] = maps.Clone(b.Usage[key])
			b.Usage[key][name] = *resource.NewMilliQuantity(int64(float64(q.MilliValue())/float64(used)*float64(most)), q.Format)
		}
	}
}
