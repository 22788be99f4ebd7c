package keda

import (
	"errors"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/load"
)

func parse(o api.Object) (*scaledObject, []trigger, error) {
	s, err := decode(o)
	if err != nil {
		return s, nil, err
	}
	triggers, err := s.triggers()
	return s, triggers, err
}

// Validate returns what is wrong with a ScaledObject, so that KEDA would refuse it or could not act on it. The error begins with
// the path of a field and a colon.
func Validate(o api.Object) error {
	s, _, err := parse(o)
	switch {
	case errors.Is(err, errUnsupported):
		return nil
	case err != nil:
		return err
	case s.onlyResources() && s.minReplicas() == 0:
		return errors.New("spec.minReplicaCount: want at least 1: KEDA's webhook refuses 0, the default, if all triggers are of cpu or memory")
	case s.onlyResources() && s.spec.Fallback != nil:
		return errors.New("spec.fallback: KEDA's webhook refuses it if all triggers are of cpu or memory")
	}
	return nil
}

// Unsupported returns what about a ScaledObject is not simulated. The operator does not act on such an object.
func Unsupported(o api.Object) error {
	if _, _, err := parse(o); errors.Is(err, errUnsupported) {
		return err
	}
	return nil
}

// MinReplicas returns the target of a ScaledObject, and the replicas that it has at least while it is active.
func MinReplicas(o api.Object) (target autoscalingv2.CrossVersionObjectReference, replicas int32) {
	s, _ := decode(o) // Validate reports the error.
	return s.target(), s.minReplicas()
}

// Refused returns why a stored ScaledObject does not work, or why KEDA's webhook would have refused it because of other objects in its
// namespace (apis/keda/v1alpha1/scaledobject_webhook.go).
func Refused(o api.Object, scaledObjects, autoscalers []api.Object) error {
	s, _ := decode(o)
	if err := Validate(o); err != nil {
		return err
	}
	for _, other := range scaledObjects {
		if second, _ := decode(other); second.Name < s.Name && second.target() == s.target() {
			return fmt.Errorf("KEDA's webhook refuses it, since the ScaledObject %s has the same target", second.Name)
		}
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](autoscalers) {
		transferred := s.Annotations[annotationTransfer] == "true" && h.Name == s.autoscalerName()
		if h.Spec.ScaleTargetRef == s.target() && !Owns(h) && !transferred && h.Annotations[annotationOwnership] != "false" {
			return fmt.Errorf("KEDA's webhook refuses it, since the HorizontalPodAutoscaler %s has the same target", h.Name)
		}
	}
	if ready := s.status.condition(conditionReady); ready.Status == metav1.ConditionFalse {
		return errors.New(ready.Message)
	}
	return nil
}

// Metric is the external metric of a trigger.
type Metric struct {
	// Name is the name in the autoscaler.
	Name string
	// Activating is the smallest value that makes the trigger active, in thousandths.
	Activating int64
	// Scheduled says that the trigger has a value without a load.
	Scheduled bool
	// Loads are those of the given values that feed it.
	Loads []*load.Value
}

// Metrics returns the external metrics of a valid ScaledObject. mayRest says whether its target has no pods while all are 0.
func Metrics(o api.Object, values []*load.Value) (all []Metric, mayRest bool) {
	s, triggers, _ := parse(o) // An invalid object has no triggers.
	for i := range triggers {
		if t := &triggers[i]; !t.isResource() {
			all = append(all, Metric{
				Name: t.metric.External.Metric.Name, Activating: t.activation + 1, Scheduled: t.window != nil,
				Loads: slices.DeleteFunc(slices.Clone(values), func(v *load.Value) bool { return !t.isFedBy(s.Namespace, s.Name, v) }),
			})
		}
	}
	return all, len(all) > 0 && !s.isPaused() && api.Deref(s.spec.IdleReplicaCount, s.minReplicas()) == 0
}
