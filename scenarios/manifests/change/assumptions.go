package change

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// assumptions is what a drill takes to be true of the user's cluster, mostly because the old version runs there. It starts with what
// the old manifests show, and grows with the findings of each run. addTo applies it to a version before that is read.
type assumptions struct {
	// existing are the objects outside of the manifests that are assumed to exist, with their stubs.
	existing []reports.Missing
	// inactive are the kinds that something outside handles, and unready the objects that do not work here for another reason.
	inactive []string
	unready  []reports.Ref
	// refused are the objects that are set aside because the API server or a check rejects them.
	refused []manifests.Refusal
	// causes say why some of the unready objects do not work.
	causes []manifests.Doubt
	// newKinds are the custom kinds without a definition that only the present version has.
	newKinds []string
	// inherited are the objects that count as new only because the old version cannot be built.
	inherited []reports.Ref
	// blocked are the units that the change itself keeps from becoming ready.
	blocked []blockage
	// doubts are about the objects whose needs are only guessed to exist.
	doubts []manifests.Doubt
	manifests.Allowances
}

// addTo returns a copy of a source whose options have the assumptions.
func (a assumptions) addTo(from source) source {
	o := &from.options
	o.AcceptInactive = slices.Concat(o.AcceptInactive, a.inactive, a.newKinds)
	o.AcceptUnready = slices.Clone(o.AcceptUnready)
	for _, ref := range a.unready {
		o.AcceptUnready = manifests.AppendNew(o.AcceptUnready, manifests.PatternOf(ref))
	}
	o.Variant.Inline, o.Variant.Allowances, o.Variant.Refused = true, a.Allowances, nil
	for _, r := range a.refused {
		if r.Lasts || o.Variant.IsOld {
			o.Variant.Refused = append(o.Variant.Refused, r)
		}
	}
	for _, m := range a.existing {
		stubs, _ := manifests.SplitStubs(folders.File{Path: "assumed objects", Data: []byte(m.Stubs)})
		o.Variant.Assumed = slices.Concat(o.Variant.Assumed, stubs)
	}
	return from
}

// note returns the note that lists the assumptions, if there are any. Its Objects keep the unready objects out of other notes: see
// manifests.IsAboutSkipped.
func (a assumptions) note(from string) []reports.Note {
	n := reports.Note{Kind: reports.Assumed, Code: manifests.CodeOldVersionAssumed, Objects: slices.Clone(a.unready)}
	var existing, unready, parts []string
	for _, m := range a.existing {
		existing = manifests.AppendNew(existing, references.Title(m.Object))
	}
	for _, ref := range a.unready {
		unready = append(unready, references.Title(ref))
	}
	add := func(text string, names []string) {
		if len(names) > 0 {
			parts = append(parts, text+" "+format.Abridge(names))
		}
	}
	add("the cluster has", existing)
	add("it has the drivers", a.Drivers)
	add("it handles the kinds", a.inactive)
	add("these work there:", unready)
	if len(parts) == 0 {
		return nil
	}
	n.Message = "the version of " + from + " runs, so it is assumed that " + strings.Join(parts, "; ")
	return []reports.Note{n}
}

// clipped returns a copy whose lists can be appended to without changing the original.
func (a assumptions) clipped() *assumptions {
	a.existing, a.inactive = slices.Clip(a.existing), slices.Clip(a.inactive)
	a.unready, a.Stuck = slices.Clip(a.unready), slices.Clip(a.Stuck)
	a.doubts = slices.Clip(a.doubts)
	a.causes = slices.Clip(a.causes)
	return &a
}

// addExisting assumes that missing objects exist, and reports whether any is new. It ignores a namespace with an invalid name.
func (a *assumptions) addExisting(all ...reports.Missing) (added bool) {
	for _, m := range all {
		if m.Object.Kind == api.Namespaces.Kind && len(validation.IsDNS1123Label(m.Object.Name)) > 0 {
			continue
		}
		if !slices.ContainsFunc(a.existing, func(other reports.Missing) bool { return other.Stubs == m.Stubs }) {
			a.existing, added = append(a.existing, m), true
		}
	}
	return added
}

// hasVolumeFor reports whether the volume of a claim is only assumed. It cannot be bound a second time.
func (a assumptions) hasVolumeFor(claim reports.Ref) bool {
	return slices.ContainsFunc(a.existing, func(m reports.Missing) bool {
		return m.Object.Kind == api.PersistentVolumes.Kind && slices.Contains(m.NeededBy, claim)
	})
}
