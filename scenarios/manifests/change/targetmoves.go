package change

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// An object moves if it leaves one target and is new in another. The first target then keeps it, and the old version of the second has it.

// movedFile stands for a file of the old version with the objects that other targets had.
const movedFile = "objects of other targets"

// moves returns the objects that have left a target for another one, and those that have arrived, both as they were before.
func (t *Target) moves() (left, arrived []kubectl.Manifest) {
	if maps.Equal(t.past().has, t.present().has) {
		return nil, nil
	}
	for _, other := range t.Others {
		if other.differs() && other.isReadable() && !t.isApartFrom(other) {
			left = append(left, t.movedTo(other)...)
			arrived = append(arrived, other.movedTo(t)...)
		}
	}
	return left, arrived
}

func (t *Target) movedTo(other *Target) []kubectl.Manifest {
	return slices.DeleteFunc(t.past().in.Lasting(), func(m kubectl.Manifest) bool {
		ref := manifests.RefOf(m.Object())
		return t.present().has[ref] || other.past().has[ref] || !other.present().has[ref]
	})
}

// withArrived returns a source that also has some objects.
func (from source) withArrived(objects []kubectl.Manifest) source {
	var text []byte
	seen := map[reports.Ref]bool{}
	for _, m := range manifests.InKindOrder(objects) {
		ref, only := manifests.RefOf(m.Object()), from.options.Namespace
		if seen[ref] || only != "" && ref.Namespace != "" && ref.Namespace != only { // A file cannot have it.
			continue
		}
		seen[ref] = true
		document := m.Document()
		manifests.Fields(document).At("metadata")["namespace"] = ref.Namespace
		text = fmt.Appendf(text, "---\n%s\n", manifests.JsonOf(document))
	}
	if text == nil {
		return from
	}
	read := from.options.Read
	from.files = append(slices.Clip(from.files), movedFile)
	from.options.Read = func(path string) ([]byte, error) {
		if path == movedFile {
			return text, nil
		}
		return read(path)
	}
	return from
}

// addArrived adds rows for the objects that have come from other targets without a change.
func (r *comparer) addArrived() {
	for _, ref := range r.change.Moved {
		if i, exists := r.present.index[ref]; exists && len(diff.Rows(r.Diff, ref)) == 0 {
			r.Objects = append(r.Objects, &diff.Object{Ref: ref, Action: diff.Moved, Place: r.present.all[i].Place})
		}
	}
}
