package podautoscaler

import (
	"errors"
	"fmt"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Sample is a metric of one pod, in thousandths.
type Sample struct {
	Value  int64
	At     time.Time
	Window time.Duration
}

// customWindow is the window of custom metrics that name none.
const customWindow = time.Minute

// resourceMetric reads how much of a resource the pods of a selector use: a container of each, or all if container is empty.
func (s *pass) resourceMetric(name corev1.ResourceName, container string, selector labels.Selector) (map[string]Sample, error) {
	response, err := s.metrics.Do(s.t, &api.Request{Verb: api.VerbList, Resource: api.PodMetrics, Namespace: s.hpa.Namespace, LabelSelector: selector})
	if err != nil {
		return nil, fmt.Errorf("unable to fetch metrics from resource metrics API: %w", err)
	}
	if len(response.List.Items) == 0 {
		return nil, errors.New("no metrics returned from resource metrics API")
	}
	samples := map[string]Sample{}
	for _, o := range response.List.Items {
		m := o.(*metricsv1beta1.PodMetrics)
		if value, ok := usageOf(m, name, container); ok {
			samples[m.Name] = Sample{value, m.Timestamp.Time, m.Window.Duration}
		}
	}
	return samples, nil
}

// usageOf returns false if the container, or one of all, has no such metric.
func usageOf(m *metricsv1beta1.PodMetrics, name corev1.ResourceName, container string) (sum int64, ok bool) {
	for i := range m.Containers {
		c := &m.Containers[i]
		if container != "" && c.Name != container {
			continue
		}
		used, has := c.Usage[name]
		if !has {
			return 0, false
		}
		sum, ok = sum+used.MilliValue(), true
	}
	return sum, ok
}

// podsMetric reads a custom metric of the pods of a selector.
func (s *pass) podsMetric(metric string, selector labels.Selector) (map[string]Sample, error) {
	values, err := s.customMetric("*", metric, selector)
	if err != nil {
		return nil, err
	}
	samples := map[string]Sample{}
	for _, v := range values {
		samples[v.Name] = Sample{v.Milli, v.Timestamp.Time, customWindow}
	}
	return samples, nil
}

// objectMetric reads a custom metric of an object. The group of the object's kind must be right, or else the kind is unknown.
func (s *pass) objectMetric(object *autoscalingv2.CrossVersionObjectReference, metric string) (int64, error) {
	kind, name := schema.FromAPIVersionAndKind(object.APIVersion, object.Kind).GroupKind(), object.Name
	if kind == (schema.GroupKind{Kind: "Namespace"}) {
		name = s.hpa.Namespace // No autoscaler sees another one.
	} else if _, err := s.resourceOf(kind); err != nil {
		return 0, fmt.Errorf("unable to fetch metrics from custom metrics API: unable to map kind %s to resource: %w", kind, err)
	}
	values, err := s.customMetric(kind.Kind+"/"+name, metric, nil)
	if err != nil {
		return 0, err
	}
	return values[0].Milli, nil
}

func (s *pass) customMetric(object, metric string, selector labels.Selector) ([]*api.MetricValue, error) {
	response, err := s.metrics.Do(s.t, &api.Request{
		Verb: api.VerbList, Resource: api.CustomMetrics, Namespace: s.hpa.Namespace, Name: object, Subresource: metric, LabelSelector: selector,
	})
	if err != nil {
		return nil, fmt.Errorf("unable to fetch metrics from custom metrics API: %w", err)
	}
	if len(response.List.Items) == 0 {
		return nil, errors.New("no metrics returned from custom metrics API")
	}
	return api.Items[*api.MetricValue](response.List.Items), nil
}

// externalMetric adds up the values of an external metric.
func (s *pass) externalMetric(metric string, selector labels.Selector) (sum int64, err error) {
	response, err := s.metrics.Do(s.t, &api.Request{
		Verb: api.VerbList, Resource: api.ExternalMetrics, Namespace: s.hpa.Namespace, Name: metric, LabelSelector: selector,
	})
	if err != nil {
		return 0, fmt.Errorf("unable to fetch metrics from external metrics API: %w", err)
	}
	if len(response.List.Items) == 0 {
		return 0, errors.New("no metrics returned from external metrics API")
	}
	for _, v := range api.Items[*api.MetricValue](response.List.Items) {
		sum += v.Milli
	}
	return sum, nil
}
