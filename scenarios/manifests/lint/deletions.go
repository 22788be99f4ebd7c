package lint

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// Simulated volumes have no data, so no run shows that a deletion destroys something. These checks are not in Rules: their
// findings share one code, and the user accepts the deletion of an object, whatever goes with it.

// Loss is a deletion that destroys something.
type Loss struct {
	Object reports.Ref
	// Others are the objects that it harms. For the claim of a StatefulSet, that is the StatefulSet.
	Others []reports.Ref
	// Text continues "the change deletes".
	Text string
}

// OfRemoval returns the deletion of a whole target. One claim stands for all that a StatefulSet makes of a template.
func OfRemoval(r *change.Removal) *Change {
	d := &Change{Before: slices.Clip(r.Before), Gone: map[reports.Ref]bool{}, Intended: r.Deleted, Remaining: r.Remaining}
	for _, ref := range r.Deleted {
		d.Gone[ref] = true
	}
	for _, o := range r.Before {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			d.addClaimsOf(set)
		}
	}
	return d
}

// Losses returns the deletions that destroy something. Claims that go with their namespace are a part of its loss.
func (d *Change) Losses() (all []Loss) {
	for _, o := range d.Before {
		if !d.Gone[refs.Of(o)] {
			continue
		}
		if text, others := d.harmOf(o); text != "" {
			all = append(all, Loss{Object: refs.Of(o), Others: others, Text: "it " + text})
		}
	}
	return all
}

func (d *Change) harmOf(o api.Object) (text string, others []reports.Ref) {
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim:
		if !d.Gone[refs.To(api.Namespaces, o.Namespace)] && d.losesData(o) {
			return "with the data on its volume", d.setsOf(o)
		}
	case *corev1.Namespace:
		return taking(d.heldByNamespace(o))
	case *apiextensionsv1.CustomResourceDefinition:
		held := d.heldByDefinition(o)
		if ref := refs.Of(o); len(held) == 0 && byRef(d.After)[ref] == nil && byRef(d.Remaining(ref).Objects)[ref] != nil {
			return "with all objects of its kind, although a new installation still has it", nil
		}
		return taking(held)
	}
	return "", nil
}

func taking(held []reports.Ref) (text string, others []reports.Ref) {
	if len(held) == 0 {
		return "", nil
	}
	var names []string
	others = refs.Distinct(held)
	for _, ref := range others {
		names = append(names, refs.Title(ref))
	}
	return "together with " + format.Abridge(names), others
}

func (d *Change) heldByNamespace(namespace *corev1.Namespace) (all []reports.Ref) {
	for _, o := range d.Before {
		if claim, isClaim := o.(*corev1.PersistentVolumeClaim); isClaim && claim.Namespace == namespace.Name && d.losesData(claim) {
			all = append(all, refs.Of(claim))
		}
	}
	return append(all, d.heldBy(namespace, func(t change.Tenant) bool { return t.Namespace == namespace.Name })...)
}

func (d *Change) heldByDefinition(definition *apiextensionsv1.CustomResourceDefinition) []reports.Ref {
	spec := &definition.Spec
	return d.heldBy(definition, func(t change.Tenant) bool { return t.Object.Group == spec.Group && t.Object.Kind == spec.Names.Kind })
}

// heldBy returns the objects that go with a holder although nobody has given them up.
func (d *Change) heldBy(holder api.Object, holds func(change.Tenant) bool) (all []reports.Ref) {
	remaining := d.Remaining(refs.Of(holder))
	kept := slices.DeleteFunc(slices.Clone(d.Before), func(o api.Object) bool {
		return !isLastingWorkload(o) && !api.ResourceOf(o).Custom || isDerived(o) || slices.Contains(d.Intended, refs.Of(o))
	})
	tenants := slices.Clone(remaining.Unseen)
	for _, o := range slices.Concat(kept, remaining.Objects) {
		tenants = append(tenants, change.Tenant{Object: refs.Of(o), Namespace: o.GetNamespace()})
	}
	for _, t := range tenants {
		if holds(t) {
			all = append(all, t.Object)
		}
	}
	return all
}
