package podtopologyspread

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/internal/labelsets"
)

// defaultSelector returns a selector for the pods that belong together with the given pod. It combines the selectors of
// its Services and of the controller that owns it. The selector is empty if there are none.
func (p *PodTopologySpread) defaultSelector(pod *corev1.Pod) labels.Selector {
	l, known := p.listers, p.selectors
	index, _ := p.services.Find([]byte(pod.Namespace))
	set := index.selectorsOf(l.Services(pod.Namespace), pod.Labels)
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

// serviceIndex files the selectors of a namespace's Services by their labels.
type serviceIndex struct {
	services []*corev1.Service
	keys     labelsets.Keys
	byLabels map[labelsets.Hash][]labels.ValidatedSetSelector
}

// selectorsOf merges the selectors that match a pod's labels. They cannot contradict each other.
func (x *serviceIndex) selectorsOf(services []*corev1.Service, pod labels.Set) labels.Set {
	if !slices.Equal(x.services, services) {
		*x = serviceIndex{services: append(x.services[:0], services...), byLabels: map[labelsets.Hash][]labels.ValidatedSetSelector{}}
		for _, service := range services {
			if selector := service.Spec.Selector; len(selector) > 0 {
				hash := x.keys.Add(selector)
				x.byLabels[hash] = append(x.byLabels[hash], selector)
			}
		}
	}
	set := labels.Set{}
	x.keys.Each(pod, func(hash labelsets.Hash) {
		for _, selector := range x.byLabels[hash] {
			if selector.Matches(pod) {
				maps.Copy(set, selector)
			}
		}
	})
	return set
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
