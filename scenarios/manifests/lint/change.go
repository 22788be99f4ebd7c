package lint

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// Change is all that a rule may read: the objects of a cluster before and after a change.
type Change struct {
	// Before and After are the objects as the simulated API server has stored them. Before is empty for a new installation.
	Before, After []api.Object
	// Gone has the objects of Before that the change deletes, even if it creates them again.
	Gone map[reports.Ref]bool
	// Intended are the objects that have left the manifests. They may still be in After, if nothing prunes them.
	Intended []reports.Ref
	// Written are the objects as the new manifests have them. It may be empty.
	Written []api.Object
	// Remaining returns what the new manifests have in the cluster of an object, including those of the project's other targets.
	// It may have to render these targets, so a rule calls it last.
	Remaining func(reports.Ref) change.Remaining
	// Products has the user's rows for the table of other products.
	Products products.Table
	// Shadowed are the variables without a value that Flux newly replaces. The objects only have the text after that replacement.
	Shadowed []change.Shadowed
}

// Stored returns the objects of a cluster that matter here, without those that are being deleted.
func Stored(store *cluster.Store) (all []api.Object) {
	for _, r := range store.Resources() {
		if r == r.Stored() && !slices.Contains([]*api.Resource{api.Events, api.Leases, api.Nodes, api.EndpointSlices, api.Endpoints}, r) {
			all = append(all, store.List(r, "", nil)...)
		}
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o.GetDeletionTimestamp() != nil })
}

// Between returns the change between two results of Stored. It has no other targets until the caller sets Remaining.
func Between(before, after []api.Object) *Change {
	d, now := &Change{Before: before, After: after, Gone: map[reports.Ref]bool{}}, byRef(after)
	d.Remaining = func(reports.Ref) change.Remaining { return change.Remaining{} }
	for _, o := range before {
		if same := now[refs.Of(o)]; same == nil || same.GetUID() != o.GetUID() {
			d.Gone[refs.Of(o)] = true
		}
	}
	return d
}

// kept returns the objects that the manifests still have after the change.
func (d *Change) kept() []api.Object {
	return slices.DeleteFunc(slices.Clone(d.After), func(o api.Object) bool {
		return isDerived(o) || slices.Contains(d.Intended, refs.Of(o))
	})
}

// deleted returns the objects that the change deletes and does not create again.
func (d *Change) deleted() []api.Object {
	after := byRef(d.After)
	return slices.DeleteFunc(slices.Clone(d.Before), func(o api.Object) bool { return !d.Gone[refs.Of(o)] || after[refs.Of(o)] != nil })
}

// usersAfterDeletion returns the objects of all targets that could miss a deleted one, or none if something may replace it.
func (d *Change) usersAfterDeletion(deleted reports.Ref) []api.Object {
	if remaining := d.Remaining(deleted); !mayReplace(remaining, deleted) {
		return d.usersAmong(remaining)
	}
	return nil
}

// mayReplace reports whether another target has a deleted object, or a skipped source or an operator may create it.
func mayReplace(remaining change.Remaining, deleted reports.Ref) bool {
	return byRef(remaining.Objects)[deleted] != nil || remaining.MayCreate != nil && remaining.MayCreate(deleted)
}

// usersAmong returns the kept objects, followed by those of the other targets.
func (d *Change) usersAmong(remaining change.Remaining) []api.Object {
	after := byRef(d.After)
	ofOthers := slices.DeleteFunc(slices.Clone(remaining.Objects), func(o api.Object) bool { return after[refs.Of(o)] != nil })
	return append(d.kept(), ofOthers...)
}
