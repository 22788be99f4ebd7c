package past

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// ChangesSpec reports whether a version creates its object or gives it a new generation.
func ChangesSpec(v *Version) bool {
	return v.Old == nil || v.Object != nil && v.Old.GetGeneration() != v.Object.GetGeneration()
}

// Version is a change of an object. Old is nil if it was created, and Object if it was removed.
type Version struct {
	Of          decision.Object
	Old, Object api.Object
	At          sim.Time
	Author      *api.Author
}

// UpTo returns the versions that are not later than a time.
func UpTo(all []*Version, at sim.Time) []*Version {
	n, _ := slices.BinarySearchFunc(all, at+1, func(v *Version, at sim.Time) int { return cmp.Compare(v.At, at) })
	return all[:n]
}

// Latest returns the object after the change, or before its removal.
func (v *Version) Latest() api.Object { return cmp.Or(v.Object, v.Old) }

// Deletes reports whether the change removes the object or marks it for deletion, and is the first to do so.
func (v *Version) Deletes() bool {
	return v.Old != nil && v.Old.GetDeletionTimestamp() == nil && (v.Object == nil || v.Object.GetDeletionTimestamp() != nil)
}

// GracePeriod returns the time that a deletion gives a pod to stop. The version may be nil.
func (v *Version) GracePeriod() time.Duration {
	if v == nil || v.Object == nil {
		return 0
	}
	return time.Duration(api.Deref(v.Object.GetDeletionGracePeriodSeconds(), 0)) * time.Second
}
