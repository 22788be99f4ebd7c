package registry

import (
	"errors"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Longest times of an autoscaler's behavior, in seconds (pkg/apis/autoscaling/validation).
const (
	maxPolicyPeriod        = 1800
	maxStabilizationWindow = 3600
)

// validateAutoscaler validates an autoscaler. An update may keep zero replicas and the invalid apiVersion of a target; old is nil on create.
func validateAutoscaler(h, old *autoscalingv2.HorizontalPodAutoscaler) field.ErrorList {
	s, path := &h.Spec, field.NewPath("spec")
	var errs field.ErrorList
	least := int32(1)
	if old != nil && api.Deref(old.Spec.MinReplicas, 1) == 0 {
		least = 0
	}
	if s.MinReplicas != nil && *s.MinReplicas < least {
		errs = append(errs, field.Invalid(path.Child("minReplicas"), *s.MinReplicas, fmt.Sprintf("must be greater than or equal to %d", least)))
	}
	switch {
	case s.MaxReplicas == 0:
		errs = append(errs, field.Required(path.Child("maxReplicas"), ""))
	case s.MaxReplicas < 0:
		errs = append(errs, field.Invalid(path.Child("maxReplicas"), s.MaxReplicas, "must be greater than or equal to 1"))
	}
	if s.MinReplicas != nil && s.MaxReplicas < *s.MinReplicas {
		errs = append(errs, field.Invalid(path.Child("maxReplicas"), s.MaxReplicas, "must be greater than or equal to `minReplicas`"))
	}
	target := s.ScaleTargetRef
	if old != nil && target.APIVersion == old.Spec.ScaleTargetRef.APIVersion && target.Kind == old.Spec.ScaleTargetRef.Kind {
		target.APIVersion = "apps/v1" // any valid value
	}
	errs = append(errs, validateReference(&target, target.Kind == "ReplicationController", path.Child("scaleTargetRef"))...)
	for i := range s.Metrics {
		errs = append(errs, validateMetric(&s.Metrics[i], path.Child("metrics").Index(i))...)
	}
	if s.MinReplicas != nil && *s.MinReplicas == 0 && !slices.ContainsFunc(s.Metrics, func(m autoscalingv2.MetricSpec) bool {
		return m.Type == autoscalingv2.ObjectMetricSourceType || m.Type == autoscalingv2.ExternalMetricSourceType
	}) {
		errs = append(errs, field.Forbidden(path.Child("metrics"), "must specify at least one Object or External metric to support scaling to zero replicas"))
	}
	if s.Behavior != nil {
		errs = append(errs, validateScalingRules(s.Behavior.ScaleUp, path.Child("behavior", "scaleUp"))...)
		errs = append(errs, validateScalingRules(s.Behavior.ScaleDown, path.Child("behavior", "scaleDown"))...)
	}
	return errs
}

// validateReference checks a reference to an object. core says that its kind may have no API group.
func validateReference(r *autoscalingv2.CrossVersionObjectReference, core bool, path *field.Path) field.ErrorList {
	errs := append(requiredSegment(r.Kind, "", path.Child("kind")), requiredSegment(r.Name, "", path.Child("name"))...)
	version, err := schema.ParseGroupVersion(r.APIVersion)
	if err == nil && version.Group == "" && !core {
		err = errors.New("apiVersion must specify API group")
	}
	if err != nil {
		errs = append(errs, field.Invalid(path.Child("apiVersion"), r.APIVersion, err.Error()))
	}
	return errs
}

// requiredSegment checks a required name that becomes part of a URL.
func requiredSegment(name, why string, path *field.Path) field.ErrorList {
	if name == "" {
		return field.ErrorList{field.Required(path, why)}
	}
	return invalid(path, name, content.IsPathSegmentName(name))
}

// metricTypes are the types of metrics with the fields that describe them.
var metricTypes = map[autoscalingv2.MetricSourceType]string{
	autoscalingv2.ContainerResourceMetricSourceType: "containerResource", autoscalingv2.ExternalMetricSourceType: "external",
	autoscalingv2.ObjectMetricSourceType: "object", autoscalingv2.PodsMetricSourceType: "pods", autoscalingv2.ResourceMetricSourceType: "resource",
}

func validateMetric(m *autoscalingv2.MetricSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	wanted, known := metricTypes[m.Type]
	if m.Type == "" {
		errs = append(errs, field.Required(path.Child("type"), "must specify a metric source type"))
	}
	if !known {
		errs = append(errs, field.NotSupported(path.Child("type"), m.Type, sortedKeys(metricTypes)))
	}
	var present []string
	source := func(name string, exists bool, validate func(*field.Path) field.ErrorList) {
		if exists {
			if present = append(present, name); len(present) == 1 {
				errs = append(errs, validate(path.Child(name))...)
			}
		}
	}
	source("object", m.Object != nil, func(at *field.Path) field.ErrorList {
		errs := append(validateReference(&m.Object.DescribedObject, true, at.Child("describedObject")), requiredSegment(m.Object.Metric.Name, "must specify a metric name", at.Child("metric", "name"))...)
		return append(errs, validateTarget(&m.Object.Target, "value", "must set either a target value or averageValue", at.Child("target"))...)
	})
	source("external", m.External != nil, func(at *field.Path) field.ErrorList {
		errs := append(requiredSegment(m.External.Metric.Name, "must specify a metric name", at.Child("metric", "name")),
			validateTarget(&m.External.Target, "value", "must set either a target value for metric or a per-pod target", at.Child("target"))...)
		if m.External.Target.Value != nil && m.External.Target.AverageValue != nil {
			errs = append(errs, field.Forbidden(at.Child("target", "value"), "may not set both a target value for metric and a per-pod target"))
		}
		return errs
	})
	source("pods", m.Pods != nil, func(at *field.Path) field.ErrorList {
		return append(requiredSegment(m.Pods.Metric.Name, "must specify a metric name", at.Child("metric", "name")),
			validateTarget(&m.Pods.Target, "", "must specify a positive target averageValue", at.Child("target"))...)
	})
	source("resource", m.Resource != nil, func(at *field.Path) field.ErrorList {
		var errs field.ErrorList
		if m.Resource.Name == "" {
			errs = append(errs, field.Required(at.Child("name"), "must specify a resource name"))
		}
		return append(errs, validateUsageTarget(&m.Resource.Target, at.Child("target"))...)
	})
	source("containerResource", m.ContainerResource != nil, func(at *field.Path) field.ErrorList {
		errs := containerResource(m.ContainerResource.Name, at.Child("name"))
		if m.ContainerResource.Name == "" {
			errs = field.ErrorList{field.Required(at.Child("name"), "must specify a resource name")}
		}
		if m.ContainerResource.Container == "" {
			errs = append(errs, field.Required(at.Child("container"), "must specify a container"))
		} else {
			errs = append(errs, checkDNSLabel(m.ContainerResource.Container, at.Child("container"))...)
		}
		return append(errs, validateUsageTarget(&m.ContainerResource.Target, at.Child("target"))...)
	})
	if known && !slices.Contains(present, wanted) {
		errs = append(errs, field.Required(path.Child(wanted), "must populate information for the given metric source"))
	}
	for _, name := range present {
		if name != wanted && len(present) > 1 {
			errs = append(errs, field.Forbidden(path.Child(name), "must populate the given metric source only"))
		}
	}
	return errs
}

// validateTarget checks a target. It needs an average value, or what the other field says, if that is "value".
func validateTarget(t *autoscalingv2.MetricTarget, other, why string, path *field.Path) field.ErrorList {
	errs := validateTargetAmounts(t, path)
	if t.AverageValue == nil && (other == "" || t.Value == nil) {
		errs = append(errs, field.Required(path.Child("averageValue"), why))
	}
	return errs
}

// validateUsageTarget checks the target of a resource.
func validateUsageTarget(t *autoscalingv2.MetricTarget, path *field.Path) field.ErrorList {
	errs := validateTargetAmounts(t, path)
	switch {
	case t.AverageUtilization == nil && t.AverageValue == nil:
		errs = append(errs, field.Required(path.Child("averageUtilization"), "must set either a target raw value or a target utilization"))
	case t.AverageUtilization != nil && t.AverageValue != nil:
		errs = append(errs, field.Forbidden(path.Child("averageValue"), "may not set both a target raw value and a target utilization"))
	}
	return errs
}

func validateTargetAmounts(t *autoscalingv2.MetricTarget, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if t.Type == "" {
		errs = append(errs, field.Required(path.Child("type"), "must specify a metric target type"))
	}
	if !slices.Contains([]autoscalingv2.MetricTargetType{autoscalingv2.UtilizationMetricType, autoscalingv2.ValueMetricType, autoscalingv2.AverageValueMetricType}, t.Type) {
		errs = append(errs, field.Invalid(path.Child("type"), t.Type, "must be either Utilization, Value, or AverageValue"))
	}
	if t.Value != nil && t.Value.Sign() != 1 {
		errs = append(errs, field.Invalid(path.Child("value"), t.Value, "must be positive"))
	}
	if t.AverageValue != nil && t.AverageValue.Sign() != 1 {
		errs = append(errs, field.Invalid(path.Child("averageValue"), t.AverageValue, "must be positive"))
	}
	if t.AverageUtilization != nil && *t.AverageUtilization < 1 {
		errs = append(errs, field.Invalid(path.Child("averageUtilization"), t.AverageUtilization, "must be greater than 0"))
	}
	return errs
}

func validateScalingRules(r *autoscalingv2.HPAScalingRules, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if w := r.StabilizationWindowSeconds; w != nil && *w < 0 {
		errs = append(errs, field.Invalid(path.Child("stabilizationWindowSeconds"), w, "must be greater than or equal to zero"))
	} else if w != nil && *w > maxStabilizationWindow {
		errs = append(errs, field.Invalid(path.Child("stabilizationWindowSeconds"), w, fmt.Sprintf("must be less than or equal to %d", maxStabilizationWindow)))
	}
	errs = append(errs, optionalOneOf(r.SelectPolicy, []autoscalingv2.ScalingPolicySelect{autoscalingv2.DisabledPolicySelect, autoscalingv2.MaxChangePolicySelect, autoscalingv2.MinChangePolicySelect}, path, "selectPolicy")...)
	if len(r.Policies) == 0 {
		errs = append(errs, field.Required(path.Child("policies"), "must specify at least one Policy"))
	}
	for i := range r.Policies {
		errs = append(errs, validateScalingPolicy(&r.Policies[i], path.Child("policies").Index(i))...)
	}
	if r.Tolerance != nil {
		errs = append(errs, nonNegativeQuantity(*r.Tolerance, path.Child("tolerance"))...)
	}
	return errs
}

func validateScalingPolicy(p *autoscalingv2.HPAScalingPolicy, path *field.Path) field.ErrorList {
	errs := optionalOneOf(&p.Type, []autoscalingv2.HPAScalingPolicyType{autoscalingv2.PercentScalingPolicy, autoscalingv2.PodsScalingPolicy}, path, "type")
	if p.Value <= 0 {
		errs = append(errs, field.Invalid(path.Child("value"), p.Value, "must be greater than zero"))
	}
	if p.PeriodSeconds <= 0 {
		errs = append(errs, field.Invalid(path.Child("periodSeconds"), p.PeriodSeconds, "must be greater than zero"))
	}
	if p.PeriodSeconds > maxPolicyPeriod {
		errs = append(errs, field.Invalid(path.Child("periodSeconds"), p.PeriodSeconds, fmt.Sprintf("must be less than or equal to %d", maxPolicyPeriod)))
	}
	return errs
}
