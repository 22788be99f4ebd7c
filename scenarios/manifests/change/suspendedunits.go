package change

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// withResumed returns an old version that also has the objects of the suspended units which the present one resumes, because suspension
// deletes nothing. It reports false if there are no such units, or if they cannot be read.
func (from source) withResumed(old deployment, present source) (source, bool) {
	suspended := slices.DeleteFunc(old.in.Sync.SkippedUnits(), func(u *gitops.Unit) bool { return !u.IsSuspended() })
	if len(suspended) == 0 {
		return from, false
	}
	next, _, err := readOld(present)
	if err != nil {
		return from, false
	}
	v := &from.options.Variant
	for _, u := range suspended {
		if successor := u.Among(next.in.Units()); successor != nil && !successor.IsSuspended() {
			v.Resumed = append(v.Resumed, u.Reference())
		}
	}
	if len(v.Resumed) == 0 {
		return from, false
	}
	_, _, err = readOld(from)
	return from, err == nil
}

// dropSuspended removes the rows of objects that the present version lacks only because it suspends their unit. If the change also
// edits files of that unit, they stay as changed ones.
func (r *comparer) dropSuspended(files EditedFiles) {
	for _, g := range r.old.groups {
		if !r.suspends(g.Unit) {
			continue
		}
		isOfUnit := func(o *diff.Object) bool { return o.Action == diff.Dropped && slices.Contains(g.Objects, o.Ref) }
		if len(editedAmong(files, g.Unit.Files)) == 0 {
			r.Objects = slices.DeleteFunc(r.Objects, isOfUnit)
		}
		for _, o := range r.Objects {
			if isOfUnit(o) {
				o.Action = diff.Changed
				reason := "its unit is suspended, so edits of its files are not applied"
				r.present.doubts = append(r.present.doubts, manifests.Doubt{Ref: o.Ref, Reason: reason})
			}
		}
	}
}

// suspends reports whether the present version suspends an old unit, or one above it. u may be nil.
func (r *comparer) suspends(u *gitops.Unit) bool {
	for ; u != nil; u = u.Parent {
		if next := u.Among(r.present.units()); next != nil {
			return next.IsSuspended()
		}
	}
	return false
}
