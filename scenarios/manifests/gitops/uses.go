package gitops

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// This file has what a comparison of two versions must know beyond the objects of units.

// fileRecorder fills Unit.Files.
type fileRecorder struct {
	// expanding is the unit whose files are being read, or nil.
	expanding *Unit
}

// recording returns a Read that adds each file to the unit that is being expanded.
func (r *fileRecorder) recording(read folders.Read) folders.Read {
	return func(path string) ([]byte, error) {
		data, err := read(path)
		if err == nil && r.expanding != nil {
			r.expanding.Files.Add(path)
		}
		return data, err
	}
}

// recordFor makes the files that are read until end count for a unit, or for none if that is nil.
func (r *fileRecorder) recordFor(u *Unit) (end func()) {
	before := r.expanding
	r.expanding = u
	return func() { r.expanding = before }
}

// ToolObjects returns the units, their sources and all other objects that configure the tools.
func ToolObjects(units []*Unit) (all []Object) {
	for _, u := range units {
		all = append(all, u.Object)
	}
	if len(units) > 0 {
		for _, ref := range units[0].follower.others {
			all = append(all, units[0].follower.known[ref])
		}
	}
	return all
}

// Uses reports whether a unit takes its source, values or variables from an object.
func (u *Unit) Uses(ref Reference) bool { return slices.Contains(u.uses, ref) }

// IsPartial reports whether a unit has objects although a part of its source is left out.
func (u *Unit) IsPartial() bool { return u.partial }

// HasWholeKustomizations reports whether an Application lacks only other sources than its kustomizations.
func (u *Unit) HasWholeKustomizations() bool {
	return u.GetKind() == Application && u.partial && len(u.unbuilt) == 0
}

// LacksOnlyBases reports whether all that is left out of a unit are bases or charts of its kustomizations.
func (u *Unit) LacksOnlyBases() bool {
	return len(u.unbuilt) > 0 && !slices.ContainsFunc(u.leftOut, func(what string) bool { return !slices.Contains(u.unbuilt, what) })
}
