package manifests

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/needs"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	references "github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

const codeOldVersionAssumed reports.Code = "old-version-assumed"

// known is what follows from the fact that the old version runs in the user's cluster.
type known struct {
	// existing have stubs for what it needs from outside.
	existing []reports.Missing
	// inactive are the kinds that something outside handles, and unready the objects that do not work here for another reason.
	inactive []string
	unready  []reports.Ref
}

// addTo returns a source that assumes all this.
func (k known) addTo(from source) source {
	o := &from.options
	o.AcceptInactive, o.AcceptUnready = slices.Concat(o.AcceptInactive, k.inactive), slices.Clone(o.AcceptUnready)
	for _, ref := range k.unready {
		o.AcceptUnready = appendNew(o.AcceptUnready, ref.String())
	}
	o.variant.inline = true
	for _, m := range k.existing {
		stubs, _ := splitStubs(folders.File{Path: "assumed objects", Data: []byte(m.Stubs)})
		o.variant.assumed = slices.Concat(o.variant.assumed, stubs)
	}
	return from
}

// note also keeps the objects in unready out of other notes: see IsAboutSkipped.
func (k known) note(from string) []reports.Note {
	n := reports.Note{Kind: reports.Assumed, Code: codeOldVersionAssumed, Objects: slices.Clone(k.unready)}
	var existing, unready, parts []string
	for _, m := range k.existing {
		existing = append(existing, references.Title(m.Object))
	}
	for _, ref := range k.unready {
		unready = append(unready, references.Title(ref))
	}
	add := func(text string, names []string) {
		if len(names) > 0 {
			parts = append(parts, text+" "+format.Abridge(names))
		}
	}
	add("the cluster has", existing)
	add("it handles the kinds", k.inactive)
	add("these work there:", unready)
	if len(parts) == 0 {
		return nil
	}
	n.Message = "the version of " + from + " runs, so it is assumed that " + strings.Join(parts, "; ")
	return []reports.Note{n}
}

// Assuming returns versions that assume away the findings of a run of old, which is a result of Old. It returns nil if it cannot
// assume anything further. What is missing comes first, because that may be the only reason why objects are not ready.
func (v *Versions) Assuming(old *format.Scenario, findings []reports.Finding) *Versions {
	next, given := *v, refSet(VersionsOf(old).present.in.all())
	k := &next.known
	k.existing, k.inactive, k.unready = slices.Clip(k.existing), slices.Clip(k.inactive), slices.Clip(k.unready)
	isAboutState := func(f reports.Finding) bool { return f.Source == reports.SourceObject }
	isAboutWait := func(f reports.Finding) bool {
		return f.Source == reports.SourceExpectation || f.Reason == reports.ReasonTimedOut
	}
	addedKinds := k.addKinds(findings)
	if k.addMissing(findings) || k.addVolumes(findings, VersionsOf(old).present.in, v.present.in) {
		return &next
	}
	if k.addUnready(findings, isAboutState, given) || addedKinds || k.addUnready(findings, isAboutWait, given) {
		return &next
	}
	return nil
}

func (k *known) addMissing(findings []reports.Finding) (added bool) {
	for _, f := range findings {
		for _, m := range f.Missing {
			if !slices.ContainsFunc(k.existing, func(other reports.Missing) bool { return other.Stubs == m.Stubs }) {
				k.existing, added = append(k.existing, m), true
			}
		}
	}
	return added
}

// addVolumes adds a volume for each claim of the old version that a finding names, and for the present claims of the same sort.
func (k *known) addVolumes(findings []reports.Finding, old, present *inputs) bool {
	unbound := slices.DeleteFunc(old.provisionedClaims(), func(c *corev1.PersistentVolumeClaim) bool {
		return !slices.ContainsFunc(findings, func(f reports.Finding) bool {
			return slices.Contains(f.Objects, refOf(c)) || f.Cause != nil && f.Cause.Object == refOf(c)
		})
	})
	existing := refSet(old.all())
	for _, c := range present.provisionedClaims() {
		isAlike := func(other *corev1.PersistentVolumeClaim) bool {
			return claims.Class(other) == claims.Class(c) && slices.Equal(other.Spec.AccessModes, c.Spec.AccessModes)
		}
		if !existing[refOf(c)] && slices.ContainsFunc(unbound, isAlike) {
			unbound = append(unbound, c)
		}
	}
	var volumes reports.Finding
	for _, c := range unbound {
		n := needs.VolumeOf(c)
		volume := reports.Missing{Object: refOf(n.Object), NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())}
		volumes.Missing = append(volumes.Missing, volume)
	}
	return k.addMissing([]reports.Finding{volumes})
}

// hasVolumeFor reports whether the volume of a claim is only assumed. It cannot be bound a second time.
func (k known) hasVolumeFor(claim reports.Ref) bool {
	return slices.ContainsFunc(k.existing, func(m reports.Missing) bool {
		return m.Object.Kind == api.PersistentVolumes.Kind && slices.Contains(m.NeededBy, claim)
	})
}

// provisionedClaims returns those that name no volume.
func (in *inputs) provisionedClaims() (all []*corev1.PersistentVolumeClaim) {
	for _, o := range objectsIn(in.all()) {
		if c, isClaim := o.(*corev1.PersistentVolumeClaim); isClaim && c.Spec.VolumeName == "" {
			all = append(all, c)
		}
	}
	return all
}

func (k *known) addKinds(findings []reports.Finding) (added bool) {
	for _, f := range findings {
		if f.Code == reports.CodeInactive && len(f.Objects) > 0 && !slices.Contains(k.inactive, f.Objects[0].Kind) {
			k.inactive, added = append(k.inactive, f.Objects[0].Kind), true
		}
	}
	return added
}

// addUnready adds the first object of each finding that counts, as far as it is a given one.
func (k *known) addUnready(findings []reports.Finding, counts func(reports.Finding) bool, given map[reports.Ref]bool) (added bool) {
	for _, f := range findings {
		if !counts(f) || f.Undecided || f.Code == reports.CodeInactive || f.Missing != nil {
			continue
		}
		for _, ref := range f.Objects {
			if name, isTrial := strings.CutSuffix(ref.Name, trialSuffix); isTrial && !given[ref] && ref.Kind == api.Jobs.Kind {
				ref.Kind, ref.Name = api.CronJobs.Kind, name
			}
			if !given[ref] {
				continue
			}
			if !slices.Contains(k.unready, ref) {
				k.unready, added = append(k.unready, ref), true
			}
			break
		}
	}
	return added
}
