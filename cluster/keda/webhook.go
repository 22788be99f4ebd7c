package keda

import (
	"errors"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Store has the objects of a cluster.
type Store interface {
	Get(r *api.Resource, key string) (api.Object, bool)
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}

// Refused returns why a stored ScaledObject does not work, or why KEDA's webhook would have refused it because of other objects in its
// namespace (apis/keda/v1alpha1/scaledobject_webhook.go).
func Refused(o api.Object, store Store) error {
	if err := Validate(o); err != nil {
		return err
	}
	s, _ := decode(o) // Validate has checked it.
	if reason := s.rival(store); reason != "" {
		return errors.New("KEDA's webhook refuses it, since " + reason)
	}
	if reason := s.missingRequest(store); reason != "" {
		return errors.New("KEDA's webhook refuses it, since " + reason)
	}
	if ready := s.status.condition(conditionReady); ready.Status == metav1.ConditionFalse {
		return errors.New(ready.Message)
	}
	return nil
}

// rival describes another object that scales the same target, or has the same autoscaler.
func (s *scaledObject) rival(store Store) string {
	for _, o := range store.List(api.ResourceOf(s.Custom), s.Namespace, nil) {
		switch other, _ := decode(o); {
		case other.Name >= s.Name: // One of the two is reported.
		case other.target() == s.target():
			return fmt.Sprintf("the ScaledObject %s has the same target", other.Name)
		case other.autoscalerName() == s.autoscalerName():
			return fmt.Sprintf("the ScaledObject %s has an autoscaler of the same name", other.Name)
		}
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, s.Namespace, nil)) {
		transferred := s.Annotations[annotationTransfer] == "true" && h.Name == s.autoscalerName()
		if h.Spec.ScaleTargetRef == s.target() && !Owns(h) && !transferred && h.Annotations[annotationOwnership] != "false" {
			return fmt.Sprintf("the HorizontalPodAutoscaler %s has the same target", h.Name)
		}
	}
	return ""
}

// missingRequest describes a container that has neither a request nor a limit for the resource of a trigger.
func (s *scaledObject) missingRequest(store Store) string {
	r := api.ForKind(s.target().APIVersion, s.target().Kind)
	if r != api.Deployments && r != api.StatefulSets {
		return ""
	}
	workload, found := store.Get(r, api.Key(s.Namespace, s.target().Name))
	if !found {
		return ""
	}
	for _, t := range s.spec.Triggers {
		name := corev1.ResourceName(t.Type)
		if !t.isResource() || hasDefault(store, s.Namespace, name) {
			continue
		}
		for _, c := range api.PodSpecOf(workload).Containers {
			if only := t.Metadata["containerName"]; (only == "" || only == c.Name) && !isPositive(name, c.Resources.Requests, c.Resources.Limits) {
				return fmt.Sprintf("it has a trigger of %s, and the container %s requests no %[1]s", name, c.Name)
			}
		}
	}
	return ""
}

// hasDefault reports whether a LimitRange gives containers a request or a limit of a resource.
func hasDefault(store Store, namespace string, name corev1.ResourceName) bool {
	return slices.ContainsFunc(api.Items[*corev1.LimitRange](store.List(api.LimitRanges, namespace, nil)), func(l *corev1.LimitRange) bool {
		return slices.ContainsFunc(l.Spec.Limits, func(item corev1.LimitRangeItem) bool {
			return item.Type == corev1.LimitTypeContainer && isPositive(name, item.DefaultRequest, item.Default)
		})
	})
}

func isPositive(name corev1.ResourceName, lists ...corev1.ResourceList) bool {
	return slices.ContainsFunc(lists, func(l corev1.ResourceList) bool { amount := l[name]; return amount.Sign() > 0 })
}
