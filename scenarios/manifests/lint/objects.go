package lint

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// byRef indexes objects. Of several with one reference, the last counts.
func byRef(objects []api.Object) map[reports.Ref]api.Object {
	all := map[reports.Ref]api.Object{}
	for _, o := range objects {
		all[refs.Of(o)] = o
	}
	return all
}

// ofType returns the objects of one type.
func ofType[T api.Object](objects []api.Object) (all []T) {
	for _, o := range objects {
		if typed, ok := o.(T); ok {
			all = append(all, typed)
		}
	}
	return all
}

// isDerived reports whether an object is not from the manifests: a controller has created it, or it is a stub.
func isDerived(o api.Object) bool { return len(o.GetOwnerReferences()) > 0 || refs.IsStub(o) }

// isLastingWorkload reports whether the manifests have an object that keeps starting pods.
func isLastingWorkload(o api.Object) bool {
	if r := api.ResourceOf(o); r == api.Jobs || r == api.Pods || r.HasScale() && !r.Custom && api.Deref(*r.Scale(o).Replicas, 1) == 0 {
		return false
	}
	return api.PodSpecOf(o) != nil && !isDerived(o)
}

// podOf returns a pod as a workload would create it.
func podOf(workload api.Object) *corev1.Pod {
	template := api.PodTemplate(workload)
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: workload.GetNamespace(), Labels: template.Labels}, Spec: template.Spec}
}

// selects reports whether a Service selects a pod.
func selects(s *corev1.Service, pod *corev1.Pod) bool {
	return s.Namespace == pod.Namespace && len(s.Spec.Selector) > 0 && api.MatchesSet(s.Spec.Selector, pod.Labels)
}
