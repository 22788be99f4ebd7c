package keda

import (
	"errors"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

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
	case len(s.Name) > longestName || len(s.autoscalerName()) > longestName:
		return fmt.Errorf("metadata.name: KEDA's webhook refuses more than %d characters in it, and in the autoscaler's name, %s", longestName, s.autoscalerName())
	case s.spec.Fallback != nil && min(s.spec.Fallback.FailureThreshold, s.spec.Fallback.Replicas) < 0:
		return errors.New("spec.fallback: failureThreshold and replicas must not be negative")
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

// Metric is the external metric of a trigger.
type Metric struct {
	// Name is the name in the autoscaler.
	Name string
	// Activating is the smallest value that makes the trigger active, in thousandths.
	Activating int64
	// Scheduled says that the trigger has a value without a load.
	Scheduled bool
	// Capped says that KEDA limits the value by the partitions of a Kafka topic, whose number is not known here.
	Capped bool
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
				Capped: (t.Type == "kafka" || t.Type == "apache-kafka") && t.Metadata["allowIdleConsumers"] != "true",
				Loads:  slices.DeleteFunc(slices.Clone(values), func(v *load.Value) bool { return !t.isFedBy(s.Namespace, s.Name, v) }),
			})
		}
	}
	return all, len(all) > 0 && !s.isPaused() && api.Deref(s.spec.IdleReplicaCount, s.minReplicas()) == 0
}
