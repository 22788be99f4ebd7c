package client

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// selection collects the objects whose labels meet requirements. The pods of a workload share their labels, which are then tested once.
type selection struct {
	requirements labels.Requirements
	objects      []api.Object
	tested       labels.Set
	met          bool
}

// selected returns the objects of a namespace ("" is all of them) whose labels meet requirements, in order.
func (s *sortedItems) selected(namespace string, requirements labels.Requirements) []api.Object {
	found := selection{requirements: requirements}
	if namespace == "" && len(requirements) == 0 {
		found.objects = make([]api.Object, 0, s.len())
	}
	if d := s.copied(namespace); d != nil {
		found.addCopied(d, namespace)
	} else {
		found.addNamespace(s, namespace)
	}
	return found.objects
}

func (s *selection) addNamespace(items *sortedItems, namespace string) {
	items.from(key{namespace: namespace}, func(it *item) bool {
		if namespace != "" && it.key.namespace != namespace {
			return false
		}
		s.add(it.object, it.labels)
		return true
	})
}

func (s *selection) addCopied(d *dense, namespace string) {
	from, to := d.rangeOf(namespace)
	if len(s.requirements) == 0 {
		s.objects = append(s.objects, d.objects[from:to]...)
		return
	}
	for i := from; i < to; i++ {
		s.add(d.objects[i], d.labels[i])
	}
}

func (s *selection) add(o api.Object, has labels.Set) {
	if s.tested == nil || !api.SharedMap(has, s.tested) {
		s.tested, s.met = has, meets(has, s.requirements)
	}
	if s.met {
		s.objects = append(s.objects, o)
	}
}

func meets(has labels.Set, requirements labels.Requirements) bool {
	for i := range requirements {
		if !requirements[i].Matches(has) {
			return false
		}
	}
	return true
}
