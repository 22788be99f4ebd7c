package keda

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	// APIVersion and Kind are those of ScaledObjects.
	APIVersion = "keda.sh/v1alpha1"
	Kind       = "ScaledObject"
	// NameLabel has the name of a ScaledObject. The autoscaler selects the object's metrics by it, and a load may have it.
	NameLabel = "scaledobject.keda.sh/name"

	version   = "2.20.2"
	finalizer = "finalizer.keda.sh"

	// longestName is the length of a label's value.
	longestName = 63

	annotationPaused         = "autoscaling.keda.sh/paused"
	annotationPausedReplicas = "autoscaling.keda.sh/paused-replicas"
	annotationPausedIn       = "autoscaling.keda.sh/paused-scale-in"
	annotationPausedOut      = "autoscaling.keda.sh/paused-scale-out"
	annotationForced         = "autoscaling.keda.sh/force-activation"
	annotationExcludedLabels = "scaledobject.keda.sh/hpa-excluded-labels"
	annotationTransfer       = "scaledobject.keda.sh/transfer-hpa-ownership"
	annotationOwnership      = "validations.keda.sh/hpa-ownership"
)

// Is reports whether a resource is that of ScaledObjects.
func Is(r *api.Resource) bool { return r != nil && r.Kind == Kind && r.APIVersion() == APIVersion }

// scaledObject is a decoded ScaledObject (apis/keda/v1alpha1/scaledobject_types.go).
type scaledObject struct {
	*api.Custom
	spec   spec
	status status
}

type spec struct {
	ScaleTargetRef struct {
		Name                   string `json:"name"`
		APIVersion             string `json:"apiVersion"`
		Kind                   string `json:"kind"`
		EnvSourceContainerName string `json:"envSourceContainerName"`
	} `json:"scaleTargetRef"`
	PollingInterval       *int32 `json:"pollingInterval"`
	InitialCooldownPeriod *int32 `json:"initialCooldownPeriod"`
	CooldownPeriod        *int32 `json:"cooldownPeriod"`
	IdleReplicaCount      *int32 `json:"idleReplicaCount"`
	MinReplicaCount       *int32 `json:"minReplicaCount"`
	MaxReplicaCount       *int32 `json:"maxReplicaCount"`
	Advanced              struct {
		HorizontalPodAutoscalerConfig struct {
			Name     string                                         `json:"name"`
			Behavior *autoscalingv2.HorizontalPodAutoscalerBehavior `json:"behavior"`
		} `json:"horizontalPodAutoscalerConfig"`
		RestoreToOriginalReplicaCount bool      `json:"restoreToOriginalReplicaCount"`
		ScalingModifiers              modifiers `json:"scalingModifiers"`
	} `json:"advanced"`
	Triggers []triggerSpec `json:"triggers"`
	Fallback *struct {
		FailureThreshold int32  `json:"failureThreshold"`
		Replicas         int32  `json:"replicas"`
		Behavior         string `json:"behavior"`
	} `json:"fallback"`
}

type modifiers struct {
	Formula          string                         `json:"formula"`
	Target           string                         `json:"target"`
	ActivationTarget string                         `json:"activationTarget"`
	MetricType       autoscalingv2.MetricTargetType `json:"metricType"`
}

type triggerSpec struct {
	Type              string                         `json:"type"`
	Name              string                         `json:"name"`
	UseCachedMetrics  bool                           `json:"useCachedMetrics"`
	Metadata          metadata                       `json:"metadata"`
	MetricType        autoscalingv2.MetricTargetType `json:"metricType"`
	AuthenticationRef *struct {
		Name string `json:"name"`
		Kind string `json:"kind"`
	} `json:"authenticationRef"`
}

// metadata are the settings of a trigger.
type metadata map[string]string

type status struct {
	ScaleTargetKind      string       `json:"scaleTargetKind,omitempty"`
	OriginalReplicaCount *int32       `json:"originalReplicaCount,omitempty"`
	PausedReplicaCount   *int32       `json:"pausedReplicaCount,omitempty"`
	LastActiveTime       *metav1.Time `json:"lastActiveTime,omitempty"`
	ExternalMetricNames  []string     `json:"externalMetricNames,omitempty"`
	ResourceMetricNames  []string     `json:"resourceMetricNames,omitempty"`
	HPAName              string       `json:"hpaName,omitempty"`
	Conditions           []condition  `json:"conditions,omitempty"`
}

type conditionType string

const (
	conditionReady    conditionType = "Ready"
	conditionActive   conditionType = "Active"
	conditionFallback conditionType = "Fallback"
	conditionPaused   conditionType = "Paused"
)

type condition struct {
	Type    conditionType          `json:"type"`
	Status  metav1.ConditionStatus `json:"status"`
	Reason  string                 `json:"reason,omitempty"`
	Message string                 `json:"message,omitempty"`
}

// condition returns the condition of a type, and adds it if it is missing.
func (s *status) condition(t conditionType) *condition {
	for i := range s.Conditions {
		if s.Conditions[i].Type == t {
			return &s.Conditions[i]
		}
	}
	s.Conditions = append(s.Conditions, condition{Type: t, Status: metav1.ConditionUnknown})
	return &s.Conditions[len(s.Conditions)-1]
}

func (s *status) set(t conditionType, value metav1.ConditionStatus, reason, message string) {
	*s.condition(t) = condition{t, value, reason, message}
}

// decode reads a ScaledObject. It returns what it could read even with an error.
func decode(o api.Object) (*scaledObject, error) {
	s := &scaledObject{Custom: o.(*api.Custom)}
	if text, err := json.Marshal(s.Fields["status"]); err == nil {
		_ = json.Unmarshal(text, &s.status) // What somebody else has written there is replaced.
	}
	text, err := json.Marshal(struct {
		Spec any `json:"spec"`
	}{s.Fields["spec"]})
	if err != nil {
		return s, err
	}
	var whole struct {
		Spec spec `json:"spec"`
	}
	unknown, err := kjson.UnmarshalStrict(text, &whole)
	s.spec = whole.Spec
	if mismatch := new(json.UnmarshalTypeError); errors.As(err, &mismatch) {
		return s, fmt.Errorf("%s: want %s, not %s", mismatch.Field, mismatch.Type.Kind(), mismatch.Value)
	}
	var field kjson.FieldError
	if errors.As(errors.Join(unknown...), &field) {
		return s, fmt.Errorf("%s: KEDA v%s has no such field", field.FieldPath(), version)
	}
	return s, err
}

// isSet reports whether an annotation is switched on. A value that is not a boolean counts as true.
func (s *scaledObject) isSet(annotation string) bool {
	text, found := s.Annotations[annotation]
	value, err := strconv.ParseBool(text)
	return found && (value || err != nil)
}

func (s *scaledObject) isPaused() bool {
	_, found := s.Annotations[annotationPausedReplicas]
	return found || s.isSet(annotationPaused)
}

func (s *scaledObject) minReplicas() int32 { return api.Deref(s.spec.MinReplicaCount, 0) }

func (s *scaledObject) maxReplicas() int32 { return api.Deref(s.spec.MaxReplicaCount, 100) }

func (s *scaledObject) pollingInterval() time.Duration { return seconds(s.spec.PollingInterval, 30) }

// cooledAt returns the time after which the target may be deactivated, unless a trigger becomes active again.
func (s *scaledObject) cooledAt() time.Time {
	if last := s.status.LastActiveTime; last != nil {
		return last.Add(seconds(s.spec.CooldownPeriod, 300))
	}
	return s.CreationTimestamp.Add(seconds(s.spec.InitialCooldownPeriod, 0))
}

func seconds(given *int32, otherwise int32) time.Duration {
	return time.Duration(api.Deref(given, otherwise)) * time.Second
}
