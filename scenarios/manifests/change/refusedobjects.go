package change

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// matchesRef reports whether a result of manifests.StableRef names an object.
func matchesRef(pattern, ref reports.Ref) bool {
	if prefix, isGenerated := strings.CutSuffix(pattern.Name, "*"); isGenerated && strings.HasPrefix(ref.Name, prefix) {
		ref.Name = pattern.Name
	}
	return pattern == ref
}

// refusalsOfError returns the objects that an error of building or checking a scenario is about.
func refusalsOfError(err error) (all []manifests.Refusal) {
	for _, part := range flaws.Split(err) {
		if about, ok := errors.AsType[*flaws.ObjectError](part); ok {
			all = append(all, manifests.Refusal{Ref: about.Ref, Answer: flaws.Signature(about)})
		}
	}
	return all
}

// refusalsOfStep returns the objects that a step could not write.
// A finding has the API server's answers only as text, with a line for each object.
func refusalsOfStep(f reports.Finding) (all []manifests.Refusal) {
	if f.Code != reports.CodeStepFailed || f.Reason == reports.ReasonTimedOut {
		return nil
	}
	lines := strings.Split(f.Message, "\n")
	for i, ref := range f.Objects {
		answer := f.Message
		if len(lines) == len(f.Objects) {
			answer = lines[i]
		}
		all = append(all, manifests.RefusalIn(answer, ref))
	}
	return all
}

// addRefusals sets aside refused objects, and reports whether any of them is new.
func (a *assumptions) addRefusals(all ...manifests.Refusal) (added bool) {
	for _, r := range all {
		if !slices.ContainsFunc(a.refused, func(other manifests.Refusal) bool { return other.Ref == r.Ref }) {
			a.refused, added = append(slices.Clip(a.refused), r), true
		}
	}
	return added
}

// confirmRefusals sets aside the objects of the present version that are refused like their old versions.
func (a *assumptions) confirmRefusals(present []manifests.Refusal) (confirmed bool) {
	a.refused = slices.Clone(a.refused)
	for i, old := range a.refused {
		isSame := func(r manifests.Refusal) bool {
			return matchesRef(old.Ref, r.Ref) && flaws.HasNoOtherField(r.Answer, old.Answer)
		}
		if !old.Lasts && slices.ContainsFunc(present, isSame) {
			a.refused[i].Lasts, confirmed = true, true
		}
	}
	return confirmed
}

// addMadeUp sets aside the objects that are refused only because of placeholders for values that are not known.
func (a *assumptions) addMadeUp(all []manifests.Refusal) (added bool) {
	for _, r := range all {
		r.Lasts = true
		if r.IsOfStandIns && a.addRefusals(r) {
			a.MadeUp = append(slices.Clip(a.MadeUp), r.Ref)
			added = true
		}
	}
	return added
}

// RefusingAgain sets aside the objects that get the same refusal in the change and in an upgrade of the old version to itself.
// It returns nil if there are none.
func (v *Versions) RefusingAgain(ofChange, ofUpgrade []reports.Finding) (*Versions, error) {
	a := v.assumed.clipped()
	before := refusalsOfSteps(ofUpgrade)
	for _, r := range v.unchangedRefusals(ofChange) {
		if slices.Contains(before, r) {
			r.Lasts = true
			a.addRefusals(r)
		}
	}
	if len(a.refused) == len(v.assumed.refused) {
		return nil, nil
	}
	return v.withAssumptions(*a)
}

// RefusesUnchanged reports whether a step could not write an object that is the same in both versions, apart from its labels.
func (v *Versions) RefusesUnchanged(findings []reports.Finding) bool {
	return len(v.unchangedRefusals(findings)) > 0
}

func (v *Versions) unchangedRefusals(findings []reports.Finding) []manifests.Refusal {
	return slices.DeleteFunc(refusalsOfSteps(findings), func(r manifests.Refusal) bool {
		present := withoutLabels(v.present.in, r.Ref)
		return present == nil || !reflect.DeepEqual(withoutLabels(v.earlier.in, r.Ref), present)
	})
}

// withoutLabels returns a copy of an object without its labels, in which charts put their version. It is nil if there is no such object.
func withoutLabels(in *manifests.Version, ref reports.Ref) api.Object {
	for _, o := range slices.Backward(manifests.ObjectsIn(in.All())) {
		if manifests.RefOf(o) == ref {
			bare := o.DeepCopyObject().(api.Object)
			bare.SetLabels(nil)
			return bare
		}
	}
	return nil
}

func refusalsOfSteps(findings []reports.Finding) (all []manifests.Refusal) {
	for _, f := range findings {
		all = append(all, refusalsOfStep(f)...)
	}
	return all
}
