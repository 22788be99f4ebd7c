package rest

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// locateMetrics is locate for the metrics APIs. What follows the namespace is
//
//	pods, pods/NAME, nodes or nodes/NAME  in metrics.k8s.io
//	RESOURCE/NAME/METRIC, pods/*/METRIC, or metrics/METRIC for the namespace itself  in custom.metrics.k8s.io
//	METRIC  in external.metrics.k8s.io
func locateMetrics(resources *api.Table, version schema.GroupVersion, namespace string, parts []string) (*api.Request, bool) {
	request := &api.Request{Namespace: namespace}
	for _, r := range resourceMetricsIn(resources.Minor()) {
		if r.APIVersion() == version.String() && parts[0] == r.Name && len(parts) < 3 {
			request.Resource = r
			if len(parts) == 2 {
				request.Name = parts[1]
			}
			return request, true
		}
	}
	switch version.String() {
	case api.ExternalMetrics.APIVersion():
		request.Resource, request.Name = api.ExternalMetrics, parts[0]
		return request, len(parts) == 1
	case api.CustomMetrics.APIVersion():
		request.Resource = api.CustomMetrics
		if len(parts) == 2 && parts[0] == "metrics" {
			request.Name, request.Subresource = "Namespace/"+namespace, parts[1]
			return request, true
		}
		described := resources.ForName(parts[0])
		if described == nil || len(parts) != 3 {
			return nil, false
		}
		if request.Name, request.Subresource = parts[1], parts[2]; parts[1] != "*" {
			request.Name = described.Kind + "/" + parts[1]
		}
		return request, true
	}
	return nil, false
}

// namesMetric reports whether a request's name is that of a metric, or of what it describes: the answer is a list all the same.
func namesMetric(r *api.Request) bool {
	return r.Resource == api.CustomMetrics || r.Resource == api.ExternalMetrics
}

// The lists of custom.metrics.k8s.io/v1beta2 and external.metrics.k8s.io/v1beta1, as JSON has them.
type (
	customValues struct {
		metav1.TypeMeta `json:",inline"`
		metav1.ListMeta `json:"metadata"`
		Items           []customValue `json:"items"`
	}
	customValue struct {
		DescribedObject corev1.ObjectReference `json:"describedObject"`
		Metric          metricName             `json:"metric"`
		Timestamp       metav1.Time            `json:"timestamp"`
		Value           resource.Quantity      `json:"value"`
	}
	metricName struct {
		Name     string                `json:"name"`
		Selector *metav1.LabelSelector `json:"selector"`
	}
	externalValues struct {
		metav1.TypeMeta `json:",inline"`
		metav1.ListMeta `json:"metadata"`
		Items           []externalValue `json:"items"`
	}
	externalValue struct {
		MetricName   string            `json:"metricName"`
		MetricLabels map[string]string `json:"metricLabels"`
		Timestamp    metav1.Time       `json:"timestamp"`
		Value        resource.Quantity `json:"value"`
	}
)

// metrics is the body that answers a request for metrics.
func (f form) metrics(r *api.Request, response *api.Response) any {
	switch {
	case response.Object != nil:
		shown := api.ShallowCopy(response.Object)
		shown.GetObjectKind().SetGroupVersionKind(r.Resource.GroupVersionKind())
		return shown
	case r.Resource == api.CustomMetrics:
		l := &customValues{TypeMeta: metav1.TypeMeta{APIVersion: r.Resource.APIVersion(), Kind: "MetricValueList"}}
		for _, v := range api.Items[*api.MetricValue](response.List.Items) {
			described := corev1.ObjectReference{Kind: "Pod", Namespace: v.Namespace, Name: v.Name}
			if kind, name, ok := strings.Cut(v.Name, "/"); ok {
				described.Kind, described.Name = kind, name
			}
			l.Items = append(l.Items, customValue{
				DescribedObject: described, Metric: metricName{Name: r.Subresource}, Timestamp: v.Timestamp, Value: quantity(v),
			})
		}
		return l
	case r.Resource == api.ExternalMetrics:
		l := &externalValues{TypeMeta: metav1.TypeMeta{APIVersion: r.Resource.APIVersion(), Kind: "ExternalMetricValueList"}}
		for _, v := range api.Items[*api.MetricValue](response.List.Items) {
			l.Items = append(l.Items, externalValue{MetricName: r.Name, Timestamp: v.Timestamp, Value: quantity(v)})
		}
		return l
	}
	return f.collection(r.Resource, response.List)
}

func quantity(v *api.MetricValue) resource.Quantity {
	return *resource.NewMilliQuantity(v.Milli, resource.DecimalSI)
}
