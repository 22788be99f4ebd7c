package change

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Remaining is what the manifests ask for after a change.
type Remaining struct {
	Objects []api.Object
	// Unserved are the objects that are left out because the simulated cluster lacks their kinds.
	Unserved []*unstructured.Unstructured
	// Unseen are units, and objects that are left out. A unit also stands in the namespace to which it deploys.
	Unseen []Tenant
	// MayCreate reports whether a known operator, or a skipped source that has changed, may create an object. It may be nil.
	MayCreate func(reports.Ref) bool
}

// Tenant is an object, with a namespace that must exist for it.
type Tenant struct {
	Object    reports.Ref
	Namespace string
}

func (r *Remaining) add(in *manifests.Version) {
	r.Objects = append(r.Objects, manifests.ObjectsIn(in.Lasting())...)
	for _, s := range in.Skipped {
		meta := manifests.Fields(s.Raw).At("metadata")
		group, _, _ := strings.Cut(s.Kind.APIVersion, "/")
		ref := reports.Ref{Group: group, Kind: s.Kind.Kind, Namespace: meta.Text("namespace"), Name: meta.Text("name")}
		r.Unseen = append(r.Unseen, Tenant{ref, ref.Namespace})
		unserved := &unstructured.Unstructured{Object: maps.Clone(s.Raw)}
		unserved.Object["metadata"] = map[string]any{"name": ref.Name}
		unserved.SetNamespace(cmp.Or(ref.Namespace, metav1.NamespaceDefault))
		r.Unserved = append(r.Unserved, unserved)
	}
	for _, u := range in.Units() {
		r.Unseen = append(r.Unseen, Tenant{manifests.UnitRef(u), u.GetNamespace()})
		if u.Skipped {
			r.Unseen = append(r.Unseen, Tenant{manifests.UnitRef(u), u.NamedNamespace()})
		}
	}
}

// addOthers adds the targets that may rely on a deleted object. One that has it too is taken to be in another cluster. t may be nil.
func (r *Remaining) addOthers(t *Target, deleted reports.Ref) {
	if t == nil {
		return
	}
	for _, other := range t.Others {
		if other.present().has[deleted] || t.isSiblingOf(other) {
			continue
		}
		supplies := func(third *Target) bool { return third.present().has[deleted] && !other.isApartFrom(third) }
		if !slices.ContainsFunc(t.Others, supplies) {
			r.add(other.present().in)
		}
	}
}

// Remaining returns the objects that are left after a change and may rely on a deleted one, including those of other targets, which it
// reads if necessary. changed is Change.Changed. v may be nil.
func (v *Versions) Remaining(deleted reports.Ref, changed []reports.Ref) (r Remaining) {
	if v == nil {
		return r
	}
	r.add(v.present.in)
	r.addOthers(v.target, deleted)
	r.MayCreate = func(ref reports.Ref) bool {
		isSource := func(u *gitops.Unit) bool {
			return slices.Contains(changed, manifests.UnitRef(u)) && u.MayDeployTo(ref.Namespace)
		}
		isOfSkipped := slices.ContainsFunc(v.present.in.Sync.SkippedUnits(), isSource) || v.skipsNewDependency()
		return isOfSkipped || r.hasCreatorOf(ref, v.ProductTable())
	}
	return r
}

// ProductTable returns the user's rows for the table of other products. v may be nil.
func (v *Versions) ProductTable() products.Table {
	if v == nil {
		return nil
	}
	return v.options.Products
}

// hasCreatorOf reports whether the table of other products says that the operator of a remaining object creates another one.
func (r *Remaining) hasCreatorOf(ref reports.Ref, table products.Table) bool {
	all := slices.Clone(r.Unserved)
	for _, o := range r.Objects {
		if custom, isCustom := o.(*api.Custom); isCustom {
			tree, _ := custom.Tree() // An object that cannot be read creates nothing.
			all = append(all, &unstructured.Unstructured{Object: tree})
		}
	}
	isIt := func(t products.Target) bool {
		return t.Kind.Kind == ref.Kind && t.Name == ref.Name && (ref.Namespace == "" || t.Namespace == ref.Namespace)
	}
	return slices.ContainsFunc(all, func(o *unstructured.Unstructured) bool { return slices.ContainsFunc(table.Created(o), isIt) })
}

// skipsNewDependency reports whether the change gives a chart a dependency that is not rendered.
func (v *Versions) skipsNewDependency() bool {
	old, present := v.earlier.inputs().Given.Chart, v.present.in.Given.Chart
	isNew := func(dependency string) bool { return !slices.Contains(old.Request.Without, dependency) }
	return old != nil && present != nil && slices.ContainsFunc(present.Request.Without, isNew)
}

// Removal is what happens to the objects of a target that a change removes.
type Removal struct {
	Before         []api.Object
	Deleted, Moved []reports.Ref
	Remaining      func(deleted reports.Ref) Remaining
	Rows           *Rows
	Places         reports.Places
}

// RemovalOf reads the old version of a target that is removed.
func RemovalOf(t *Target) (*Removal, error) {
	old := t.past()
	if old.err != nil {
		return nil, old.err
	}
	r := &Removal{Before: manifests.ObjectsIn(old.in.Lasting())}
	left, _ := t.moves()
	for _, o := range manifests.ObjectsIn(left) {
		r.Moved = append(r.Moved, manifests.RefOf(o))
	}
	for _, o := range (manifests.Variant{Moved: r.Moved}).WithoutMoved(old.in.DroppedBy(t.present().in)) {
		r.Deleted = append(r.Deleted, manifests.RefOf(o))
	}
	r.Remaining = func(deleted reports.Ref) (all Remaining) {
		all.addOthers(t, deleted)
		return all
	}
	v := &Versions{present: t.present().deployment, earlier: &earlier{name: t.Old.Name, deployment: old.deployment, edits: t.Old.Edits}}
	r.Rows = v.Rows(&Change{Removed: r.Deleted, Moved: r.Moved})
	r.Places = placesOfChange(old.scenario.Places, r.Rows)
	return r, nil
}
