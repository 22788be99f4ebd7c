package manifests

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
)

// withResumed returns an old version that also has the objects of the suspended units which the present one resumes, because suspension
// deletes nothing. It reports false if there are no such units, or if they cannot be read.
func (from source) withResumed(old deployment, present source) (source, bool) {
	suspended := slices.DeleteFunc(old.in.sync.skippedUnits(), func(u *gitops.Unit) bool { return !u.IsSuspended() })
	if len(suspended) == 0 {
		return from, false
	}
	next, _, err := readOld(present)
	if err != nil {
		return from, false
	}
	v := &from.options.variant
	for _, u := range suspended {
		if successor := u.Among(next.in.units()); successor != nil && !successor.IsSuspended() {
			v.resumed = append(v.resumed, u.Reference())
		}
	}
	if len(v.resumed) == 0 {
		return from, false
	}
	_, _, err = readOld(from)
	return from, err == nil
}
