// Package reach finds the workloads that a deployed change can affect.
//
// It compares the stored objects before and after the deployment. A changed object for which there is no rule can affect everything.
// The caller must have checked that the change leaves the room and the rules of placement as they were.
package reach

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// State is a cluster before or after a change.
type State struct {
	Objects      []api.Object
	Workloads    []Workload
	Dependencies []clients.Dependency
}

// Workload is an owner with at least one pod.
type Workload struct {
	Ref    reports.Ref
	Object api.Object
	Pods   []*corev1.Pod
}

// Set has the workloads that are tried. nil stands for all.
type Set map[reports.Ref]bool

// Has reports whether a workload is tried.
func (s Set) Has(workload reports.Ref) bool { return s == nil || s[workload] }

// Of returns the workloads that a change can affect.
func Of(before, after State) Set {
	if !SameDependencies(before.Dependencies, after.Dependencies) || hasOtherPods(before, after) {
		return nil
	}
	s := &search{
		workloads: slices.Concat(before.Workloads, after.Workloads), objects: slices.Concat(before.Objects, after.Objects), found: Set{},
	}
	for _, e := range editsBetween(before.Objects, after.Objects) {
		if !s.addEdit(e) {
			return nil
		}
	}
	s.addRelated(after.Dependencies)
	return s.found
}

// SameDependencies reports whether the same workloads serve and need the same things in two states.
func SameDependencies(a, b []clients.Dependency) bool {
	return slices.EqualFunc(a, b, isSameDependency)
}

func isSameDependency(a, b clients.Dependency) bool {
	return a.Kind == b.Kind && a.Name == b.Name && slices.Equal(a.Servers, b.Servers) && slices.Equal(a.Dependents, b.Dependents)
}

// search has the workloads and the objects of both states.
type search struct {
	workloads []Workload
	objects   []api.Object
	found     Set
}

// matching returns the workloads for which a function is true in one of the states.
func (s *search) matching(is func(Workload) bool) (all []reports.Ref) {
	for _, w := range s.workloads {
		if is(w) {
			all = append(all, w.Ref)
		}
	}
	return refs.Distinct(all)
}

func (s *search) add(workloads ...reports.Ref) {
	for _, ref := range workloads {
		s.found[ref] = true
	}
}
