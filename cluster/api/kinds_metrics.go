package api

import (
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/fauxkube/fauxkube/sim/content"
)

// The metrics APIs. API servers forward requests for these resources to the process that an APIService names. Nothing of
// them is stored, so they are not in the table of resources.
var (
	PodMetrics  = aggregated[metricsv1beta1.PodMetrics](metricsv1beta1.SchemeGroupVersion, "pods", true)
	NodeMetrics = aggregated[metricsv1beta1.NodeMetrics](metricsv1beta1.SchemeGroupVersion, "nodes", false)
	// PodMetricsV1 and NodeMetricsV1 exist from v1.37. They have the same fields, so they are answered with objects of v1beta1.
	PodMetricsV1  = aggregated[metricsv1.PodMetrics](metricsv1.SchemeGroupVersion, "pods", true)
	NodeMetricsV1 = aggregated[metricsv1.NodeMetrics](metricsv1.SchemeGroupVersion, "nodes", false)
	// CustomMetrics are requested with a metric as subresource: of all pods that a selector matches (the name is *), or of one
	// object, whose name is Kind/name. In URLs, the kind takes the place of the resource.
	CustomMetrics = aggregated[MetricValue](schema.GroupVersion{Group: "custom.metrics.k8s.io", Version: "v1beta2"}, "pods", true)
	// ExternalMetrics are requested by the name of the metric, with a selector of its labels.
	ExternalMetrics = aggregated[MetricValue](schema.GroupVersion{Group: "external.metrics.k8s.io", Version: "v1beta1"}, "", true)
)

// aggregated describes a resource that another process serves.
func aggregated[T any, P object[T]](version schema.GroupVersion, name string, namespaced bool) *Resource {
	kind := reflect.TypeFor[T]().Name()
	return &Resource{
		Group: version.Group, Version: version.Version, Kind: kind, Name: name, Singular: strings.TrimSuffix(name, "s"), Namespaced: namespaced,
		Aggregated: true, Columns: table(), hash: content.Text(0, version.String()+" "+name), newObject: func() Object { return P(new(T)) },
	}
}

// MetricValue is the value of a custom or external metric. Its name is that of the pod or object which it describes.
type MetricValue struct {
	metav1.TypeMeta
	metav1.ObjectMeta
	Timestamp metav1.Time
	// Milli is the value in thousandths.
	Milli int64
}

// DeepCopyObject implements runtime.Object.
func (v *MetricValue) DeepCopyObject() runtime.Object {
	c := *v
	v.DeepCopyInto(&c.ObjectMeta)
	return &c
}

// Size is about that of the value in JSON, which these APIs use.
func (v *MetricValue) Size() int { return 200 + len(v.Namespace) + len(v.Name) }
