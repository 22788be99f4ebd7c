// Package missing makes one finding of all that manifests need, and that neither they nor the cluster have.
//
// The list comes from the objects of all steps, so it is complete even if the run has ended at the first of them. The verdict still follows
// what has happened: a report only gets the finding if another one goes back to something on the list.
package missing

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// Code is that of the finding.
const Code reports.Code = "missing"

// Run is the end of a run of manifests.
type Run struct {
	Store   *cluster.Store
	Objects *needs.Objects
	// Written are the Secrets that add-ons create.
	Written    []reports.Ref
	Namespaces []Check
	// MayLaunch reports whether an autoscaler might add such nodes.
	MayLaunch func(*needs.Nodes) bool
}

// Check is a step that fails if a namespace does not exist.
type Check struct{ Step, Namespace string }

// List is all that is missing.
type List struct {
	Run
	things []reports.Missing
	// names describe the things.
	names []string
	// lacks has the kinds of the things that each object needs.
	lacks map[reports.Ref][]string
}

// Find returns what is missing now. Namespaces come first, as they do in a file of stubs.
func Find(run Run) *List {
	l := &List{Run: run, lacks: map[reports.Ref][]string{}}
	found := run.Objects.Needs(l.has)
	for _, c := range run.Namespaces {
		found.AddNamespace(nil, c.Namespace)
	}
	for _, namespaces := range []bool{true, false} {
		for _, n := range found.All {
			if (api.ResourceOf(n.Object) == api.Namespaces) == namespaces {
				l.addObject(n)
			}
		}
	}
	for _, n := range run.Objects.Nodes(api.Items[*corev1.Node](run.Store.List(api.Nodes, "", nil))) {
		if !run.MayLaunch(n) {
			l.add(n.String(), reports.Missing{Object: refs.Of(n.Objects()[0]), NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
		}
	}
	return l
}

// has reports whether nothing can be missing of an object. A stub may still lack keys.
func (l *List) has(ref reports.Ref) bool {
	if slices.Contains(l.Written, ref) {
		return true
	}
	if o := l.Objects.Get(ref); o != nil && refs.IsStub(o) {
		return ref.Kind != api.Secrets.Kind && ref.Kind != api.ConfigMaps.Kind
	}
	_, _, exists := refs.Get(l.Store, ref)
	return exists || l.Objects.Provides(ref)
}

func (l *List) addObject(n *needs.Need) {
	if stub := l.Objects.Get(refs.Of(n.Object)); stub != nil {
		if n.DropKeysOf(stub); len(n.Keys()) == 0 {
			return
		}
	}
	l.add(n.String(), reports.Missing{Object: refs.Of(n.Object), Keys: n.Keys(), NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
}

func (l *List) add(name string, m reports.Missing) {
	l.things = append(l.things, m)
	l.names = append(l.names, name)
	for _, user := range m.NeededBy {
		l.lacks[user] = append(l.lacks[user], m.Object.Kind)
	}
}

func (l *List) contains(ref reports.Ref) bool {
	return slices.ContainsFunc(l.things, func(m reports.Missing) bool { return m.Object == ref })
}

// finding returns the finding without its cause. It has one detail for each thing.
func (l *List) finding() reports.Finding {
	f := reports.Finding{
		Code: Code, Object: "outside of the manifests", Missing: l.things,
		Message: "neither the manifests nor the cluster have " + format.Abridge(l.names),
	}
	for i, m := range l.things {
		f.Objects = append(f.Objects, m.Object)
		f.Details = append(f.Details, fmt.Sprintf("%s, for %s", l.names[i], needs.Users(m.NeededBy)))
	}
	return f
}
