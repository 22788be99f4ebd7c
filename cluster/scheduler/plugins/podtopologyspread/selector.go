package podtopologyspread

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// defaultSelector returns a selector for the pods that belong together with the given pod. It combines the selectors of
// its Services and of the controller that owns it. The selector is empty if there are none.
func defaultSelector(l framework.Listers, known selectors, pod *corev1.Pod) labels.Selector {
	set := labels.Set{}
	for _, service := range l.Services(pod.Namespace) {
		if service.Spec.Selector != nil && labels.ValidatedSetSelector(service.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			set = labels.Merge(set, service.Spec.Selector)
		}
	}
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return set.AsSelector()
	}
	switch owner.APIVersion + "/" + owner.Kind {
	case corev1.SchemeGroupVersion.String() + "/ReplicationController":
		if rc := l.ReplicationController(pod.Namespace, owner.Name); rc != nil {
			set = labels.Merge(set, rc.Spec.Selector)
		}
	case appsv1.SchemeGroupVersion.String() + "/ReplicaSet":
		if rs := l.ReplicaSet(pod.Namespace, owner.Name); rs != nil {
			return known.with(set, rs.Spec.Selector)
		}
	case appsv1.SchemeGroupVersion.String() + "/StatefulSet":
		if ss := l.StatefulSet(pod.Namespace, owner.Name); ss != nil {
			return known.with(set, ss.Spec.Selector)
		}
	}
	return set.AsSelector()
}

func (s selectors) with(set labels.Set, own *metav1.LabelSelector) labels.Selector {
	selector := set.AsSelector()
	if parsed, err := s.parse(own); err == nil {
		if requirements, selectable := parsed.Requirements(); selectable {
			selector = selector.Add(requirements...)
		}
	}
	return selector
}

// selectors caches parsed selectors, because parsing validates them with regular expressions. Objects are immutable, and the pods of
// a template share its selectors.
type selectors map[*metav1.LabelSelector]labels.Selector

// selectorLimit is the number of selectors at which all are discarded.
const selectorLimit = 1024

func (s selectors) parse(selector *metav1.LabelSelector) (labels.Selector, error) {
	if parsed := s[selector]; parsed != nil {
		return parsed, nil
	}
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil {
		return nil, err
	}
	if len(s) >= selectorLimit {
		clear(s)
	}
	s[selector] = parsed
	return parsed, nil
}
