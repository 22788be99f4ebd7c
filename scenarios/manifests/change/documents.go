package change

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

func givenObjects(g *manifests.GivenInputs) (all []gitops.Object) {
	for i, file := range slices.Concat(g.Plain, g.Generated) {
		objects, _ := gitops.Parse(file, i >= len(g.Plain)) // Decoding has reported the mistakes.
		all = append(all, objects...)
	}
	return all
}

// documents are all objects of a version, also those that no step applies.
type documents struct {
	all   []diff.Document
	index map[reports.Ref]int
	// installed counts the first of all, which an installation writes.
	installed int
	// groups has the given inputs, and then each unit.
	groups []manifests.Group
	// tools are the objects of Flux and Argo CD, and hooks those that have the annotation of one.
	tools, hooks map[reports.Ref]bool
	// doubts has those of the inputs, and one for each object that they do not apply.
	doubts []manifests.Doubt
	// flawed are the files with something that is set aside.
	flawed []string
	given  manifests.GivenInputs
}

// documents collects the documents of a version. The result is empty for the zero deployment.
func (d deployment) documents() *documents {
	all := &documents{index: map[reports.Ref]int{}, tools: map[reports.Ref]bool{}, hooks: map[reports.Ref]bool{}}
	in := d.in
	if in == nil {
		return all
	}
	for _, m := range in.All() {
		ref := manifests.RefOf(m.Object())
		all.put(diff.Document{Ref: ref, Place: d.scenario.Places[ref], Content: asWritten(in, m)})
	}
	all.installed = len(all.all)
	all.given = in.Given
	for _, o := range in.Unapplied {
		all.doubts = append(all.doubts, manifests.Doubt{Ref: all.add(o.Object, in.Given.Namespace), Reason: o.Reason})
	}
	tools := map[gitops.Reference]reports.Ref{}
	for _, o := range gitops.ToolObjects(in.Units()) {
		ref := all.add(o, "")
		tools[o.Reference()] = ref
		all.tools[ref] = true
	}
	given := all.addAll(givenObjects(&in.Given), in.Given.Namespace)
	all.groups = []manifests.Group{{Files: in.Given.Files.Resolved(), Objects: given, IsSkipped: in.Given.IsPartial}, in.Holds.Group}
	for _, u := range in.Units() {
		all.addChartName(u)
		objects := all.addAll(slices.Concat(u.Objects, u.Ignored), u.Target)
		g := manifests.Group{Unit: u, Files: u.Files.Resolved(), Objects: objects, IsSkipped: u.Skipped, Unapplied: whyUnapplied(in, u)}
		for _, ref := range u.Configures {
			g.Objects = append(g.Objects, tools[ref])
		}
		all.groups = append(all.groups, g)
	}
	all.doubts = append(all.doubts, in.Doubts...)
	for _, f := range in.Flaws.Found() {
		if f.File != "" {
			all.flawed = append(all.flawed, f.File)
		}
	}
	return all
}

func (d *documents) units() (all []*gitops.Unit) {
	for _, g := range d.groups {
		if g.Unit != nil {
			all = append(all, g.Unit)
		}
	}
	return all
}

// leftOutOf names the skipped parts of a group.
func (d *documents) leftOutOf(g manifests.Group) []string {
	if g.Unit == nil {
		return d.given.LeftOut
	}
	return g.Unit.LeftOut()
}

func (d *documents) has(ref reports.Ref) bool {
	_, exists := d.index[ref]
	return exists
}

// rename does nothing unless the old name is in use and the new one is not.
func (d *documents) rename(from, to reports.Ref) {
	i, exists := d.index[from]
	if !exists || d.has(to) {
		return
	}
	delete(d.index, from)
	d.index[to] = i
	d.all[i].Ref = to
	for _, g := range d.groups {
		if n := slices.Index(g.Objects, from); n >= 0 {
			g.Objects[n] = to
		}
	}
}

// put replaces an earlier document of the same object, as applying does.
func (d *documents) put(document diff.Document) {
	if i, known := d.index[document.Ref]; known {
		d.all[i] = document
		return
	}
	d.index[document.Ref] = len(d.all)
	d.all = append(d.all, document)
}

func (d *documents) addAll(objects []gitops.Object, namespace string) (refs []reports.Ref) {
	for _, o := range objects {
		if o.GetName() != "" {
			refs = append(refs, d.add(o, namespace))
		}
	}
	return refs
}

// add adds an object unless it is there already, and returns its reference. The scope of its kind is unknown here, so it gets a
// namespace unless it is already listed without one.
func (d *documents) add(o gitops.Object, namespace string) reports.Ref {
	ref := reports.Ref{Group: manifests.GroupOf(o), Kind: o.GetKind(), Name: o.GetName()}
	namespace = cmp.Or(o.GetNamespace(), namespace)
	for _, ref.Namespace = range []string{cmp.Or(namespace, metav1.NamespaceDefault), ""} {
		if _, known := d.index[ref]; known {
			return ref
		}
	}
	ref.Namespace = namespace
	if cmp.Or(o.GetAnnotations()[manifests.HelmHook], o.GetAnnotations()[manifests.ArgoHook]) != "" {
		ref.Namespace = cmp.Or(namespace, metav1.NamespaceDefault)
		d.hooks[ref] = true
	}
	d.put(diff.Document{Ref: ref, Place: o.Place, Content: o.Object})
	return ref
}

// asWritten returns the document of an object without its adaptations.
func asWritten(in *manifests.Version, m kubectl.Manifest) manifests.Fields {
	document := m.Document()
	for _, a := range in.Adaptations {
		if a.Ref == manifests.RefOf(m.Object()) {
			a.Set(document, a.Written)
		}
	}
	return document
}
