package change

import (
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file confines an error of the present version to one unit or input, so that the rest of the change is judged.

const reasonUnbuilt = "neither version can be built: "

// isHeld reports whether a flaw of the old version is about something that is held.
func isHeld(h manifests.Holds, f flaws.Flaw) bool {
	ref := gitops.Reference{Kind: f.Ref.Kind, Namespace: f.Ref.Namespace, Name: f.Ref.Name}
	return h.Units[ref] != nil || slices.Contains(h.Unbuilt, f.File)
}

// holdFinder decides which units and inputs to hold when the present version cannot be read. A held unit keeps its old objects. The
// add methods report whether they have added a hold or an assumption, so that reading is worth another try.
type holdFinder struct {
	*manifests.Holds
	assumed *assumptions
	old     *manifests.Version
	files   EditedFiles
	// excused are the accepted flaws. broken are the given kustomizations and charts that the old version cannot build.
	excused []flaws.Flaw
	broken  []string
	chart   string
	// target may be nil.
	target *Target
}

// readHolding is like readPresent, but adds holds to the source until it can be read.
func (a *assumptions) readHolding(from *source, old *manifests.Version, files EditedFiles) (*Versions, error) {
	h := &holdFinder{Holds: &from.options.Variant.Holds, assumed: a, old: old, files: files, excused: slices.Clone(old.Flaws.Found())}
	h.chart = from.options.Chart
	h.target = from.target
	h.Units = map[gitops.Reference]*gitops.Hold{}
	for _, f := range h.excused {
		isGiven := f.File != "" && f.File == from.options.Chart || slices.Contains(from.options.Kustomizations, f.File)
		if isGiven && f.Unreadable != nil {
			h.broken = append(h.broken, f.File)
		}
	}
	for mayDrop := true; ; {
		v, err := a.readPresent(*from)
		switch {
		case err == nil, flaws.IsOfEnvironment(err):
			return v, err
		case h.addUnits(err):
		case mayDrop && a.addDropped(old, err):
			mayDrop = false
		case a.addNewKinds(err):
		case !h.addGiven(err):
			return nil, err
		}
	}
}

// addUnits holds the first unit that has failed, those that lack the same object, and those that wait for a blocked unit. It leaves
// the other errors for the next try, because they may follow from these.
func (h *holdFinder) addUnits(err error) (added bool) {
	var lacked gitops.Reference
	failed, errs := h.byUnit(err)
	for _, u := range failed {
		if own := gitops.Lacked(errs[u][0]); (!added || own == lacked) && h.addUnit(u, errs[u]) {
			added, lacked = true, own
		}
	}
	for _, b := range h.assumed.blocked {
		for _, u := range b.Unit.Dependents() {
			if errs[u] == nil && h.Units[u.Reference()] == nil {
				h.hold(u, u.String()+" waits for "+b.Unit.String()+", which is not ready")
				added = true
			}
		}
	}
	return added
}

// byUnit returns the errors of the units that are not held yet.
func (h *holdFinder) byUnit(err error) (failed []*gitops.Unit, errs map[*gitops.Unit][]error) {
	errs = map[*gitops.Unit][]error{}
	for _, part := range flaws.Split(err) {
		failure, _ := errors.AsType[gitops.Failure](part)
		u := failure.Unit
		if cycle, isCycle := errors.AsType[manifests.CycleOfTasks](part); isCycle {
			cycle = h.fromChanged(cycle)
			u, part = cycle.Tasks[0].Lane.Unit, cycle
		}
		if u == nil || h.Units[u.Reference()] != nil {
			continue
		}
		if errs[u] == nil {
			failed = append(failed, u)
		}
		errs[u] = append(errs[u], part)
	}
	return failed, errs
}

// fromChanged rotates a cycle so that it begins with a unit whose dependsOn, wait or health checks have changed.
func (h *holdFinder) fromChanged(c manifests.CycleOfTasks) manifests.CycleOfTasks {
	waits := func(u *gitops.Unit) []any {
		return []any{manifests.Fields(u.UnstructuredContent()).At("spec")["dependsOn"], u.Wait, u.HealthChecks}
	}
	first := max(0, slices.IndexFunc(c.Tasks, func(t *manifests.Task) bool {
		old := t.Lane.Unit.Among(h.old.Units())
		return old == nil || !reflect.DeepEqual(waits(old), waits(t.Lane.Unit))
	}))
	tasks := slices.Concat(c.Tasks[first:], c.Tasks[:first])
	return manifests.NewCycle(tasks)
}

func blocks(err error) bool { return gitops.Blocks(err) || errors.As(err, new(manifests.CycleOfTasks)) }

// addUnit handles the errors of one unit. If they are old, or about something outside of the manifests, the unit is not judged. If the
// change keeps the unit from becoming ready, it is recorded as blocked. For other errors addUnit returns false.
func (h *holdFinder) addUnit(u *gitops.Unit, errs []error) bool {
	err, lacked := errs[0], gitops.Lacked(errs[0])
	text := layout.OneLine(err.Error())
	wasLacked := lacked.Name != "" && slices.ContainsFunc(h.excused, func(f flaws.Flaw) bool { return gitops.Lacked(f.Err) == lacked })
	switch {
	case (wasLacked || h.target.mayShare(lacked)) && lacked.Kind == u.GetKind():
		return h.assumeDependency(lacked, err)
	case h.wasUnbuilt(u) && !slices.ContainsFunc(errs, func(err error) bool { return mayCause(h.files, err, u) }):
		h.hold(u, reasonUnbuilt+text).Unbuilt = true
		h.note(reasonUnbuilt + text)
	case slices.ContainsFunc(errs, func(err error) bool { return !blocks(err) }):
		return false
	case wasLacked, gitops.MayBeExternal(lacked, h.old.Units()) && gitops.MayBeExternal(lacked, []*gitops.Unit{u}):
		reason := u.String() + " needs " + lacked.String() + ", which is not in the manifests"
		h.hold(u, reason)
		h.note(reason)
	default:
		h.hold(u, u.String()+" is not ready, so it applies nothing")
		h.assumed.blocked = append(h.assumed.blocked, blockage{Unit: u, Err: err, Files: h.files})
	}
	return true
}

// assumeDependency accepts a reference to a unit that is deployed outside of these manifests. It returns false if it is accepted
// already.
func (h *holdFinder) assumeDependency(ref gitops.Reference, err error) bool {
	flaw := flaws.Flaw{Ref: reports.Ref{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}, Err: err}
	if h.assumed.Flaws.Has(flaw) {
		return false
	}
	h.excused = append(h.excused, flaw)
	h.assumed.Flaws = flaws.SetOf(h.excused)
	return true
}

func (h *holdFinder) hold(u *gitops.Unit, reason string) *gitops.Hold {
	hold := &gitops.Hold{Old: u.Among(h.old.Units()), Files: u.Files, Reason: reason}
	h.Units[u.Reference()] = hold
	return hold
}

func (h *holdFinder) note(reason string) {
	n := reports.Note{Kind: reports.Skipped, Code: CodeSetAside, Subject: reason, Message: "set aside, because " + reason}
	if !slices.ContainsFunc(h.Notes, func(other reports.Note) bool { return other.Subject == reason }) {
		h.Notes = append(h.Notes, n)
	}
}

// wasUnbuilt reports whether the old version cannot build a unit, or what would have led to it.
func (h *holdFinder) wasUnbuilt(u *gitops.Unit) bool {
	if old := u.Among(h.old.Units()); old != nil {
		return old.SetAside
	}
	if u.Parent == nil {
		return slices.Contains(h.broken, u.File)
	}
	return h.wasUnbuilt(u.Parent)
}

// addGiven leaves out the broken inputs if all errors are in files that the change does not edit.
func (h *holdFinder) addGiven(err error) bool {
	parts := flaws.Split(err)
	mayBeNew := func(err error) bool { return mayCause(h.files, err, nil) && !h.isOldErrorOfChart(err) }
	if len(h.Unbuilt) == len(h.broken) || slices.ContainsFunc(parts, mayBeNew) {
		return false
	}
	h.Unbuilt = h.broken
	h.Group.Files = slices.Concat(h.old.Given.Files, folders.Record(h.broken)).Resolved()
	h.Group.Unapplied = reasonUnbuilt + layout.OneLine(parts[0].Error())
	h.note(h.Group.Unapplied)
	return true
}

// isOldErrorOfChart reports whether the given chart has the same error in the old version, in a file that the change does not edit.
//
//wording:allow Helm names the file of an error only in its text.
func (h *holdFinder) isOldErrorOfChart(err error) bool {
	isSame := func(f flaws.Flaw) bool { return f.File == h.chart && flaws.Signature(f.Err) == flaws.Signature(err) }
	isNamed := func(e diff.Edit) bool {
		way, _ := filepath.Rel(outfile.Resolved(h.chart), outfile.Resolved(e.Path)) // Both are absolute.
		return strings.Contains(err.Error(), way) || strings.Contains(err.Error(), e.Path)
	}
	return h.chart != "" && h.files.Listed != nil && slices.ContainsFunc(h.excused, isSame) && !slices.ContainsFunc(h.files.Listed, isNamed)
}

// whyUnapplied returns the reason why the present files of a unit are not applied, or "".
func whyUnapplied(in *manifests.Version, u *gitops.Unit) string {
	if u.Hold != nil {
		return u.Hold.Reason
	}
	if !u.SetAside {
		return ""
	}
	for _, f := range in.Flaws.Found() {
		if f.Ref == manifests.UnitRef(u) {
			return reasonUnbuilt + layout.OneLine(f.Err.Error())
		}
	}
	return manifests.ReasonSetAside
}
