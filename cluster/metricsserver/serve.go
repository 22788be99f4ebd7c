package metricsserver

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// ServeStream implements network.Server: the metrics APIs have no watches, and API servers forward none.
func (s *Server) ServeStream(*network.ServerStream) { panic("metricsserver: a watch") }

// ServeCall answers a request that an API server has forwarded.
func (s *Server) ServeCall(call *network.ServerCall) {
	r := call.Payload().(*api.Request)
	items, err := s.answer(r)
	if err != nil {
		call.Fail(err)
		return
	}
	response := &api.Response{List: &api.List{Items: items}}
	if r.Verb == api.VerbGet {
		response = &api.Response{Object: items[0]}
	}
	call.Reply(response, api.SizeOfResponse(response))
}

// answer returns the objects that a request is about; one, if it is a get.
func (s *Server) answer(r *api.Request) ([]api.Object, error) {
	selector := r.LabelSelector
	if selector == nil {
		selector = labels.Everything()
	}
	var items []api.Object
	switch r.Resource {
	case api.PodMetrics, api.PodMetricsV1:
		items = s.podMetrics(r, selector)
	case api.NodeMetrics, api.NodeMetricsV1:
		items = s.nodeMetrics(r, selector)
	case api.CustomMetrics:
		return s.customMetrics(r, selector)
	case api.ExternalMetrics:
		return s.externalMetrics(r, selector)
	}
	if r.Verb == api.VerbGet && len(items) == 0 {
		kind := schema.GroupResource{Group: r.Resource.Group, Resource: strings.ToLower(r.Resource.Kind)}
		return nil, apierrors.NewNotFound(kind, api.Key(r.Namespace, r.Name)) // So pkg/api names them.
	}
	return withFields(items, r.FieldSelector)
}

// withFields applies a field selector, which may be nil. metrics-server knows only names and namespaces (pkg/api/filter.go).
func withFields(items []api.Object, selector fields.Selector) ([]api.Object, error) {
	if selector == nil {
		return items, nil
	}
	if _, err := selector.Transform(runtime.DefaultMetaV1FieldSelectorConversion); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return slices.DeleteFunc(items, func(o api.Object) bool {
		return !selector.Matches(fields.Set{"metadata.name": o.GetName(), "metadata.namespace": o.GetNamespace()})
	}), nil
}

func (s *Server) podMetrics(r *api.Request, selector labels.Selector) (items []api.Object) {
	for _, pod := range s.Cluster.Pods(r.Namespace, selector) {
		usages := s.storage.usages(pod.Spec.NodeName, api.KeyOf(pod))
		if r.Name != "" && r.Name != pod.Name || len(usages) == 0 {
			continue
		}
		s.Cluster.DependOn(r, pod)
		m := &metricsv1beta1.PodMetrics{ObjectMeta: s.metadata(pod.Name, pod.Namespace, pod.Labels)}
		earliest := usages[0]
		for i, u := range usages {
			if u.at < earliest.at {
				earliest = u
			}
			m.Containers = append(m.Containers, metricsv1beta1.ContainerMetrics{
				Name: s.storage.pod(pod.Spec.NodeName, api.KeyOf(pod))[i].last.Name, Usage: u.resources(),
			})
		}
		m.Timestamp, m.Window = timeOf(earliest.at), metav1.Duration{Duration: earliest.window}
		items = append(items, m)
	}
	return items
}

func (s *Server) nodeMetrics(r *api.Request, selector labels.Selector) (items []api.Object) {
	used := map[string]usage{}
	for _, pod := range s.Cluster.Pods("", labels.Everything()) {
		for _, u := range s.storage.usages(pod.Spec.NodeName, api.KeyOf(pod)) {
			sum := used[pod.Spec.NodeName]
			sum.cpuNanos, sum.memoryBytes = sum.cpuNanos+u.cpuNanos, sum.memoryBytes+u.memoryBytes
			sum.at, sum.window = max(sum.at, u.at), u.window
			used[pod.Spec.NodeName] = sum
		}
	}
	for _, node := range s.Cluster.Nodes(selector) {
		u, known := used[node.Name]
		if r.Name != "" && r.Name != node.Name || !known {
			continue
		}
		items = append(items, &metricsv1beta1.NodeMetrics{
			ObjectMeta: s.metadata(node.Name, "", node.Labels), Timestamp: timeOf(u.at), Window: metav1.Duration{Duration: u.window}, Usage: u.resources(),
		})
	}
	return items
}

func (s *Server) metadata(name, namespace string, labels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: namespace, Labels: labels, CreationTimestamp: timeOf(s.process.Wall())}
}

// timeOf returns a time in whole seconds, as the API has it.
func timeOf(w sim.Wall) metav1.Time { return metav1.NewTime(w.Time().Truncate(time.Second)) }

func (u usage) resources() corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewScaledQuantity(u.cpuNanos, resource.Nano),
		corev1.ResourceMemory: *resource.NewQuantity(u.memoryBytes, resource.BinarySI),
	}
}

func (s *Server) customMetrics(r *api.Request, selector labels.Selector) (items []api.Object, err error) {
	if !s.Loads.HasMetrics(false) {
		return nil, noAdapter(r)
	}
	if r.Name == "*" {
		for _, pod := range s.Cluster.Pods(r.Namespace, selector) {
			if amount, ok := s.Loads.PodMetric(pod, r.Subresource); ok {
				items = append(items, s.value(r, pod.Name, amount))
			}
		}
	} else {
		for _, amount := range s.Loads.Values(r.Namespace, r.Name, r.Subresource, labels.Everything()) {
			items = append(items, s.value(r, r.Name, amount))
		}
	}
	if len(items) == 0 {
		return nil, metricNotFound(r)
	}
	return items, nil
}

func (s *Server) externalMetrics(r *api.Request, selector labels.Selector) (items []api.Object, err error) {
	if adapter := s.Loads.Adapter; adapter != nil {
		if amount, found := adapter(r.Namespace, r.Name, selector); found {
			return []api.Object{s.value(r, r.Name, amount)}, nil
		}
	}
	if !s.Loads.HasMetrics(true) {
		described := schema.GroupResource{Group: r.Resource.Group, Resource: r.Name}
		return nil, apierrors.NewGenericServerResponse(http.StatusNotFound, "get", described, "", "", 0, true)
	}
	for _, amount := range s.Loads.Values(r.Namespace, "", r.Name, selector) {
		items = append(items, s.value(r, r.Name, amount))
	}
	return items, nil
}

func (s *Server) value(r *api.Request, name string, milli int64) api.Object {
	return &api.MetricValue{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: r.Namespace}, Timestamp: timeOf(s.process.Wall()), Milli: milli}
}

// noAdapter is the error of clients, which look for the API before they use it.
func noAdapter(r *api.Request) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound,
		Message: fmt.Sprintf("no custom metrics API (%s) registered", r.Resource.Group),
	}}
}

// metricNotFound is the error of adapters that are built with custom-metrics-apiserver (pkg/provider/errors.go).
func metricNotFound(r *api.Request) error {
	described := "pods"
	if r.Name != "*" {
		kind, name, _ := strings.Cut(r.Name, "/")
		described = fmt.Sprintf("%s %s", strings.ToLower(kind)+"s", name)
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound,
		Message: fmt.Sprintf("the server could not find the metric %s for %s", r.Subresource, described),
	}}
}
