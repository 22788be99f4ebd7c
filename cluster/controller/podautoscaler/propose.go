package podautoscaler

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// proposal is the number of replicas that one metric asks for.
type proposal struct {
	replicas int32
	metric   string // in words
	status   autoscalingv2.MetricStatus
}

// propose returns the highest number of replicas that a metric asks for, with the metric. If some metrics fail, the others may only
// scale up.
func (s *pass) propose() (replicas int32, metric string, statuses []autoscalingv2.MetricStatus, err error) {
	selector, err := s.selector()
	if err != nil {
		return 0, "", nil, err
	}
	specs := s.hpa.Spec.Metrics
	statuses = make([]autoscalingv2.MetricStatus, len(specs))
	var failed []metricError
	for i := range specs {
		p, err := s.proposeFor(&specs[i], selector)
		if err != nil {
			s.warn(err.reason, err.cause.Error())
			failed = append(failed, *err)
			continue
		}
		statuses[i] = p.status
		if replicas == 0 || p.replicas > replicas {
			replicas, metric = p.replicas, p.metric
		}
	}
	if len(failed) == len(specs) || len(failed) > 0 && replicas < s.current {
		s.setCondition(autoscalingv2.ScalingActive, corev1.ConditionFalse, failed[0].reason,
			fmt.Sprintf("the HPA was unable to compute the replica count: %v", failed[0].cause))
		return 0, "", statuses, fmt.Errorf("invalid metrics (%d invalid out of %d), first error is: %s: %w",
			len(failed), len(specs), failed[0].context, failed[0].cause)
	}
	s.setCondition(autoscalingv2.ScalingActive, corev1.ConditionTrue, "ValidMetricFound", "the HPA was able to successfully calculate a replica count from "+metric)
	return replicas, metric, statuses, nil
}

// selector returns the target's selector, unless its pods belong to several autoscalers.
func (s *pass) selector() (labels.Selector, error) {
	refuse := func(event, condition, what, message string) error {
		s.warn(event, what)
		s.setCondition(autoscalingv2.ScalingActive, corev1.ConditionFalse, condition, message)
		return errors.New(what)
	}
	text := s.scale.Status.Selector
	if text == "" {
		return nil, refuse("SelectorRequired", "InvalidSelector", "selector is required", "the HPA target's scale is missing a selector")
	}
	selector, err := labels.Parse(text)
	if err != nil {
		what := fmt.Sprintf("couldn't convert selector into a corresponding internal selector object: %v", err)
		return nil, refuse("InvalidSelector", "InvalidSelector", what, what)
	}
	if _, exists := s.selectors[s.key]; exists {
		s.selectors[s.key] = selector
	}
	if keys := s.selecting(s.podsOf(selector)); len(keys) > 1 {
		what := fmt.Sprintf("pods by selector %v are controlled by multiple HPAs: %v", text, keys)
		if s.env.Minor() >= 37 {
			what = fmt.Sprintf("pods by selector %v are controlled by more than one HPA (e.g. %v)", text, keys[:2])
		}
		return nil, refuse("AmbiguousSelector", "AmbiguousSelector", what, what)
	}
	return selector, nil
}

// autoscalerName is printed as upstream prints it: {name namespace}.
type autoscalerName struct{ name, namespace string }

// selecting returns the autoscalers whose targets select any of the pods.
func (s *pass) selecting(pods []*corev1.Pod) (names []autoscalerName) {
	for key, selector := range s.selectors { //sim:unordered sorted below
		namespace, name := api.SplitKey(key)
		if selector != nil && namespace == s.hpa.Namespace && slices.ContainsFunc(pods, func(p *corev1.Pod) bool { return selector.Matches(labels.Set(p.Labels)) }) {
			names = append(names, autoscalerName{name, namespace})
		}
	}
	slices.SortFunc(names, func(a, b autoscalerName) int { return strings.Compare(a.name, b.name) })
	return names
}

func (s *pass) podsOf(selector labels.Selector) []*corev1.Pod {
	return api.Items[*corev1.Pod](s.pods.List(s.hpa.Namespace, selector))
}

// metricError is the failure of one metric. The context precedes the cause in the Event about all metrics, but not in the metric's own
// Event and condition.
type metricError struct {
	reason, context string
	cause           error
}

func (s *pass) proposeFor(m *autoscalingv2.MetricSpec, selector labels.Selector) (*proposal, *metricError) {
	var p *proposal
	var err error
	failure := metricError{}
	switch m.Type {
	case autoscalingv2.ResourceMetricSourceType:
		failure = metricError{reason: "FailedGetResourceMetric", context: fmt.Sprintf("failed to get %s resource metric value", m.Resource.Name)}
		p, err = s.proposeForResource(m.Resource, selector)
	case autoscalingv2.ContainerResourceMetricSourceType:
		failure = metricError{reason: "FailedGetContainerResourceMetric", context: fmt.Sprintf("failed to get %s container metric value", m.ContainerResource.Container)}
		p, err = s.proposeForContainer(m.ContainerResource, selector)
	case autoscalingv2.PodsMetricSourceType:
		failure = metricError{reason: "FailedGetPodsMetric", context: "failed to get pods metric value"}
		p, err = s.proposeForPods(m.Pods, selector)
	case autoscalingv2.ObjectMetricSourceType:
		failure = metricError{reason: "FailedGetObjectMetric", context: "failed to get object metric value"}
		if t := &m.Object.Target; t.Type == autoscalingv2.AverageValueMetricType && t.AverageValue != nil {
			failure.context += fmt.Sprintf(": failed to get %s object metric", m.Object.Metric.Name)
		}
		p, err = s.proposeForObject(m.Object, selector)
	case autoscalingv2.ExternalMetricSourceType:
		failure = metricError{reason: "FailedGetExternalMetric", context: fmt.Sprintf("failed to get %[1]s external metric value: failed to get external metric %[1]s", m.External.Metric.Name)}
		if m.External.Target.AverageValue != nil {
			failure.context = fmt.Sprintf("failed to get %[1]s external metric value: failed to get %[1]s external metric", m.External.Metric.Name)
		}
		p, err = s.proposeForExternal(m.External, selector)
	default:
		panic(fmt.Sprintf("podautoscaler: validation let the metric type %q through", m.Type))
	}
	if err != nil {
		failure.cause = err
		return nil, &failure
	}
	p.status.Type = m.Type
	return p, nil
}

func (s *pass) proposeForResource(m *autoscalingv2.ResourceMetricSource, selector labels.Selector) (*proposal, error) {
	p, current, err := s.proposeForUsage(m.Name, "", &m.Target, selector)
	if err != nil {
		return nil, err
	}
	p.status.Resource = &autoscalingv2.ResourceMetricStatus{Name: m.Name, Current: current}
	return p, nil
}

func (s *pass) proposeForContainer(m *autoscalingv2.ContainerResourceMetricSource, selector labels.Selector) (*proposal, error) {
	p, current, err := s.proposeForUsage(m.Name, m.Container, &m.Target, selector)
	if err != nil {
		return nil, err
	}
	p.status.ContainerResource = &autoscalingv2.ContainerResourceMetricStatus{Name: m.Name, Container: m.Container, Current: current}
	return p, nil
}

// proposeForUsage handles CPU and memory, as an amount or in percent of what the pods request.
func (s *pass) proposeForUsage(name corev1.ResourceName, container string, target *autoscalingv2.MetricTarget, selector labels.Selector) (*proposal, autoscalingv2.MetricValueStatus, error) {
	none := autoscalingv2.MetricValueStatus{}
	what, metric := "usage", fmt.Sprintf("%s resource", name)
	if target.AverageValue == nil {
		what, metric = "utilization", fmt.Sprintf("%s resource utilization (percentage of request)", name)
		if container != "" {
			metric = fmt.Sprintf("%s container resource utilization (percentage of request)", name)
		}
	}
	fail := func(err error) (*proposal, autoscalingv2.MetricValueStatus, error) {
		return nil, none, fmt.Errorf("failed to get %s %s: %w", name, what, err)
	}
	samples, err := s.resourceMetric(name, container, selector)
	if err != nil {
		return fail(fmt.Errorf("unable to get metrics for resource %s: %w", name, err))
	}
	var replicas int32
	var now use
	if c := s.calculator(samples, selector); target.AverageValue != nil {
		replicas, now.average, err = c.ForAverage(name, target.AverageValue.MilliValue())
	} else {
		replicas, now.utilization, now.average, err = c.ForUtilization(name, container, *target.AverageUtilization)
	}
	if err != nil {
		return fail(err)
	}
	format := resource.DecimalSI
	if name == corev1.ResourceMemory {
		format = resource.BinarySI
	}
	current := autoscalingv2.MetricValueStatus{AverageValue: resource.NewMilliQuantity(now.average, format)}
	if target.AverageValue == nil {
		current.AverageUtilization = &now.utilization
	}
	return &proposal{replicas: replicas, metric: metric}, current, nil
}

func (s *pass) calculator(samples map[string]Sample, selector labels.Selector) *Calculator {
	t := s.tolerance()
	return &Calculator{
		Settings: &s.settings, ToleranceDown: t.down, ToleranceUp: t.up, Now: s.env.Clock(), Current: s.current, Minor: s.env.Minor(),
		Pods: s.podsOf(selector), Samples: samples,
	}
}

// tolerance is that of the autoscaler's behavior, or that of the controller.
func (s *pass) tolerance() tolerance {
	general := float64(s.settings.ToleranceMilli) / 1000
	t := tolerance{general, general}
	if b := s.hpa.Spec.Behavior; b != nil {
		if b.ScaleDown != nil && b.ScaleDown.Tolerance != nil {
			t.down = b.ScaleDown.Tolerance.AsApproximateFloat64()
		}
		if b.ScaleUp != nil && b.ScaleUp.Tolerance != nil {
			t.up = b.ScaleUp.Tolerance.AsApproximateFloat64()
		}
	}
	return t
}

func (s *pass) proposeForPods(m *autoscalingv2.PodsMetricSource, selector labels.Selector) (*proposal, error) {
	samples, err := s.podsMetric(m.Metric.Name, selector)
	if err != nil {
		return nil, fmt.Errorf("unable to get metric %s: %w", m.Metric.Name, err)
	}
	replicas, average, err := s.calculator(samples, selector).ForAverage("", m.Target.AverageValue.MilliValue())
	if err != nil {
		return nil, err
	}
	return &proposal{replicas: replicas, metric: "pods metric " + m.Metric.Name, status: autoscalingv2.MetricStatus{Pods: &autoscalingv2.PodsMetricStatus{
		Metric: m.Metric, Current: autoscalingv2.MetricValueStatus{AverageValue: decimal(average)},
	}}}, nil
}

func (s *pass) proposeForObject(m *autoscalingv2.ObjectMetricSource, selector labels.Selector) (*proposal, error) {
	object, target := &m.DescribedObject, m.Target
	switch { // Both may be set. The type decides.
	case target.Type == autoscalingv2.ValueMetricType && target.Value != nil:
		target.AverageValue = nil
	case target.Type != autoscalingv2.AverageValueMetricType || target.AverageValue == nil:
		return nil, errors.New("invalid object metric source: neither a value target nor an average value target was set")
	}
	value, err := s.objectMetric(object, m.Metric.Name)
	if err != nil {
		if s.env.Minor() >= 37 {
			return nil, fmt.Errorf("unable to get metric %s on %s %s/%s: %w", m.Metric.Name, object.Kind, s.hpa.Namespace, object.Name, err)
		}
		// Older versions pass the parts in this order.
		return nil, fmt.Errorf("unable to get metric %s: %s on %s %s/%w", m.Metric.Name, object.Kind, s.hpa.Namespace, object.Name, err)
	}
	p, current, err := s.proposeForValue(value, &target, selector)
	if err != nil {
		return nil, err
	}
	if p.metric = fmt.Sprintf("%s metric %s", object.Kind, m.Metric.Name); m.Target.Type == autoscalingv2.AverageValueMetricType {
		p.metric = externalName(&m.Metric) // Upstream calls it so.
	}
	p.status.Object = &autoscalingv2.ObjectMetricStatus{DescribedObject: *object, Metric: m.Metric, Current: current}
	return p, nil
}

func (s *pass) proposeForExternal(m *autoscalingv2.ExternalMetricSource, selector labels.Selector) (*proposal, error) {
	metricSelector := labels.Everything()
	if m.Metric.Selector != nil {
		metricSelector = api.Selector(m.Metric.Selector)
	}
	value, err := s.externalMetric(m.Metric.Name, metricSelector)
	if err != nil {
		return nil, fmt.Errorf("unable to get external metric %s/%s/%+v: %w", s.hpa.Namespace, m.Metric.Name, m.Metric.Selector, err)
	}
	p, current, err := s.proposeForValue(value, &m.Target, selector)
	if err != nil {
		return nil, err
	}
	p.metric = externalName(&m.Metric)
	p.status.External = &autoscalingv2.ExternalMetricStatus{Metric: m.Metric, Current: current}
	return p, nil
}

func externalName(m *autoscalingv2.MetricIdentifier) string {
	return fmt.Sprintf("external metric %s(%+v)", m.Name, m.Selector)
}

// proposeForValue handles a value that doesn't belong to pods. A target for each pod compares with the replicas that the target's
// status has.
func (s *pass) proposeForValue(value int64, target *autoscalingv2.MetricTarget, selector labels.Selector) (*proposal, autoscalingv2.MetricValueStatus, error) {
	if target.AverageValue != nil {
		replicas, average := dividedReplicas(value, target.AverageValue.MilliValue(), s.tolerance(), s.scale.Status.Replicas)
		return &proposal{replicas: replicas}, autoscalingv2.MetricValueStatus{AverageValue: decimal(average)}, nil
	}
	ratio := float64(value) / float64(target.Value.MilliValue())
	replicas, err := wholeReplicas(ratio, s.tolerance(), s.current, s.podsOf(selector))
	return &proposal{replicas: replicas}, autoscalingv2.MetricValueStatus{Value: decimal(value)}, err
}

func decimal(milli int64) *resource.Quantity {
	return resource.NewMilliQuantity(milli, resource.DecimalSI)
}
