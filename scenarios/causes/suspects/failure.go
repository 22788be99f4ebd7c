package suspects

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
)

// Failure is a finding with what the run has recorded about it.
type Failure struct {
	reports.Finding
	// Chain is empty if nothing is known.
	Chain origins.Result
	// Reads are the objects and lists that its expression has read, and Traffic the steps whose requests it is about.
	Reads   []expressions.Lookup
	Traffic []string
}

// Inquiry proposes the suspects of one failure.
type Inquiry struct {
	*Scene
	Failure
	// written are the manifests that were written before the failure.
	written []*document
	// subjects are the objects that the failure is about. Leaving one of them out would explain nothing.
	subjects map[reports.Ref]bool
	// known has all objects that steps have written.
	known map[reports.Ref]bool
}

// Inquire begins the inquiry into a failure.
func (s *Scene) Inquire(f Failure) *Inquiry {
	q := &Inquiry{Scene: s, Failure: f, subjects: map[reports.Ref]bool{}, known: map[reports.Ref]bool{}}
	q.written = slices.DeleteFunc(s.documents(), func(d *document) bool { return !q.isBefore(d.step) })
	for _, d := range q.written {
		q.known[d.ref] = true
	}
	for _, step := range s.Steps {
		for _, d := range step.Actions {
			q.known[d.Object] = true
		}
	}
	q.findSubjects()
	return q
}

// isBefore reports whether a step has begun before the failure.
func (q *Inquiry) isBefore(s *Step) bool { return q.At == nil || s.Began <= *q.At }

func (q *Inquiry) findSubjects() {
	for _, ref := range q.Objects {
		if owner := q.Owner(ref); len(q.Reads) == 0 && (isWorkload(owner) || q.Source == reports.SourceObject) {
			q.subjects[owner] = true
		}
	}
	for _, read := range q.Reads {
		if read.Key != "" {
			q.subjects[q.Owner(refs.To(read.Resource, read.Key))] = true
			continue
		}
		for _, d := range q.written {
			if isSelected(d, read) {
				q.subjects[d.ref] = true
			}
		}
	}
	listsPods := slices.ContainsFunc(q.Reads, func(read expressions.Lookup) bool { return read.Resource == api.Pods })
	if len(q.subjects) == 0 && listsPods && q.Cause.Basis == reports.ByRefusal && isWorkload(q.Chain.Workload) {
		q.subjects[q.Chain.Workload] = true
	}
	if len(q.subjects) == 0 { // The check names no object, so it is taken to be about the workload with which the scenario begins.
		q.subjects[q.firstWorkload()] = true
	}
}

// WritersOfSubjects returns the steps with the last manifests of the objects that the failure is about.
func (q *Inquiry) WritersOfSubjects() (all []*Step) {
	for _, d := range q.latest() {
		if q.subjects[d.ref] {
			all = append(all, d.step)
		}
	}
	return all
}

// isSelected reports whether a list names an object or its pods by their labels.
func isSelected(d *document, list expressions.Lookup) bool {
	selector, err := labels.Parse(list.Selector)
	switch {
	case err != nil, list.Namespace != "" && list.Namespace != d.ref.Namespace:
		return false
	case selector.Empty():
		return list.Resource == api.Jobs && d.Resource() == api.CronJobs
	case list.Resource == api.Pods:
		return isWorkload(d.ref) && selector.Matches(labels.Set(d.podLabels()))
	}
	return list.Resource.Kind == d.ref.Kind && selector.Matches(labels.Set(d.Object().GetLabels()))
}

func (q *Inquiry) firstWorkload() reports.Ref {
	for _, s := range q.Steps {
		created := q.createdBy(s)
		if i := slices.IndexFunc(created, isWorkload); i >= 0 {
			return created[i]
		}
	}
	return reports.Ref{}
}

// createdBy returns the objects that a step has created.
func (q *Inquiry) createdBy(s *Step) (all []reports.Ref) {
	for _, d := range q.written {
		if d.step == s && d.earlier == nil && s.did(origins.Created) {
			all = append(all, d.ref)
		}
	}
	for _, d := range s.Actions {
		if d.Kind == origins.Created {
			all = append(all, d.Object)
		}
	}
	return all
}

// Owner returns the workload from whose name a controller has made that of an object, or else the object. The result is the same in
// all experiments: if no step has written the workload, it has no name.
func (q *Inquiry) Owner(ref reports.Ref) reports.Ref {
	if q.known[ref] || !slices.Contains([]string{api.Pods.Kind, api.ReplicaSets.Kind, api.Jobs.Kind}, ref.Kind) {
		return ref
	}
	for name := ref.Name; strings.Contains(name, "-"); {
		name = name[:strings.LastIndexByte(name, '-')]
		for _, kind := range []*api.Resource{api.Deployments, api.StatefulSets, api.DaemonSets, api.CronJobs, api.Jobs, api.ReplicaSets} {
			if owner := refs.To(kind, api.Key(ref.Namespace, name)); q.known[owner] {
				return owner
			}
		}
	}
	return reports.Ref{Kind: ref.Kind, Namespace: ref.Namespace}
}

// rankOf returns how strongly the chain points to a field, which is "" for a whole object. usual is its rank without a chain.
func (q *Inquiry) rankOf(object reports.Ref, field string, usual Rank) Rank {
	for _, c := range q.Chain.Candidates {
		switch {
		case c.Object != object, field != "" && !overlap(c.Field, field):
		case c.Blamed:
			return Blamed
		default:
			usual = min(usual, Likely)
		}
	}
	return usual
}

// overlap reports whether one path is a part of another.
func overlap(a, b string) bool {
	a, b = "."+a+".", "."+b+"."
	return strings.Contains(a, b) || strings.Contains(b, a)
}

// isInvolved reports whether the failure is about an object, or its chain has passed it.
func (q *Inquiry) isInvolved(object reports.Ref) bool {
	return q.subjects[object] || q.Chain.Workload == object || q.rankOf(object, "", Ordinary) < Ordinary
}

// mostObjects limits the objects whose fields are suspects. The budget would not reach the others.
const mostObjects = 24

// latest returns the last manifest of each object, with those of the involved objects first.
func (q *Inquiry) latest() []*document {
	var involved, others []*document
	replaced := map[*document]bool{}
	for _, d := range q.written {
		replaced[d.earlier] = true
	}
	for _, d := range q.written {
		switch {
		case replaced[d]:
		case q.isInvolved(d.ref):
			involved = append(involved, d)
		default:
			others = append(others, d)
		}
	}
	all := slices.Concat(involved, others)
	return all[:min(len(all), mostObjects)]
}
