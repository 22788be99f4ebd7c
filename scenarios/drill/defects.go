package drill

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// This file judges the defects that are only notes. Those that have a Cause are accepted and made strict as weaknesses, in judgeVictim.

// markImportedDefects marks the defects as known that an imported cluster has without the change.
func (d *drill) markImportedDefects() {
	if d.baseline == nil {
		return
	}
	for i := range d.result.Notes {
		n := &d.result.Notes[i]
		if n.IsDefect() && d.result.causeOfNote(n) == nil {
			n.Known = findNote(d.baseline.result.Notes, n) != nil || n.Code == codeSameNode && d.isPlacedAsBefore(n.Subject)
		}
	}
}

// findNote returns the note with the code and subject of another, or nil.
func findNote(all []reports.Note, like *reports.Note) *reports.Note {
	for i := range all {
		if all[i].Code == like.Code && all[i].Subject == like.Subject {
			return &all[i]
		}
	}
	return nil
}

// hasDefectClass reports whether a note is a defect, even if it is known or accepted.
func hasDefectClass(n reports.Note) bool {
	n.Known, n.Kind = false, reports.Remark
	return n.IsDefect()
}

// isPlacedAsBefore reports whether a workload has the volumes, the strategy and the rules of placement that it has in the baseline.
func (d *drill) isPlacedAsBefore(workload string) bool {
	old := d.baseline.workloads[workload]
	return old != nil && old.shape.placement == d.inventory.workloads[d.inventory.index[workload]].shape.placement
}

// causeOfNote returns the cause that a note is about, or nil.
func (r *Result) causeOfNote(n *reports.Note) *Cause {
	for _, c := range r.Causes {
		if c.Warning && !c.Accepted && c.ID == n.Subject {
			return c
		}
	}
	return nil
}

// judgeDefects marks the defects that the user has accepted. It adds a finding for each defect that is not known, and that
// fails a change or is covered by Options.Strict.
func (r *Result) judgeDefects(o *Options, acceptUnready []string) {
	var found []*reports.Tallied
	for _, n := range reports.Defects(r.Notes) {
		if r.causeOfNote(&n) != nil || r.repeatsACause(n) {
			continue
		}
		fails := o.Strict || r.failsChange(&n)
		f := &reports.Tallied{Finding: findingOf(&n), Repeat: o.Repeat, Seeds: []uint64{o.Seed}}
		if reason := reasonToAccept(&n, o.Accept, acceptUnready); reason != "" {
			f.Excuse, f.Details, r.reasons[f] = reports.AcceptedByUser, []string{reason}, reason
			r.markAccepted(&n)
		} else if fails {
			r.suggestFor(&n)
		}
		if fails {
			found = append(found, f)
		}
	}
	r.Findings = slices.Insert(r.Findings, r.firstOnlyStrict(), found...)
	r.dropUnusedNotes(o.Accept)
}

// failsChange reports whether a defect is a targetPort of an established Service whose name no container has.
// It is false if that Service has a finding.
func (r *Result) failsChange(n *reports.Note) bool {
	isDead := n.Code == "unknown-port" && slices.Contains(r.established, n.Objects[0])
	if !isDead || isAboutSidecar(n.Message) { //wording:allow The note has the name of the port only in its text.
		return false
	}
	return !slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return slices.Contains(f.Objects, n.Objects[0]) })
}

// isAboutSidecar matches a note about a port that the sidecar of Istio or Linkerd has. Sidecars are not simulated.
var isAboutSidecar = regexp.MustCompile(`called (http-envoy-prom|linkerd-proxy|linkerd-admin) `).MatchString

func servicesAmong(objects []api.Object) (all []reports.Ref) {
	for _, o := range objects {
		if api.ResourceOf(o) == api.Services {
			all = append(all, refs.Of(o))
		}
	}
	return all
}

// firstOnlyStrict returns the index of the first finding that is only a warning without Options.Strict, or the number of findings.
func (r *Result) firstOnlyStrict() int {
	for i, f := range r.Findings {
		if c := r.causeOf(f); c != nil && (c.Kind == CauseSingleReplica || f.Code == CodeRequestsLost) {
			return i
		}
	}
	return len(r.Findings)
}

// findingOf returns the finding that Options.Strict makes of a defect.
func findingOf(n *reports.Note) reports.Finding {
	f := reports.Finding{
		Source: reports.SourceObject, Code: n.Code, Subject: n.Subject, Objects: n.Objects, Object: cmp.Or(n.Subject, string(n.Code)),
	}
	title := f.Object
	if len(n.Objects) > 0 {
		f.Object, title = nameOf(n.Objects[0]), refs.Title(n.Objects[0])
	}
	f.Message = strings.TrimPrefix(n.Message, title+": ")    //wording:allow It only avoids naming the object twice.
	f.Message = strings.TrimPrefix(f.Message, f.Object+": ") //wording:allow It only avoids naming the object twice.
	return f
}

// isFinding reports whether Options.Strict has made a finding of a note.
func (r *Result) isFinding(n *reports.Note) bool {
	return slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool {
		return f.Cause == nil && f.Code == n.Code && f.Subject == n.Subject && slices.Equal(f.Objects, n.Objects)
	})
}

func (r *Result) markAccepted(defect *reports.Note) {
	for i := range r.Notes {
		if n := &r.Notes[i]; n.Code == defect.Code && n.Subject == defect.Subject {
			n.Kind = reports.Accepted
		}
	}
}

// waysToAccept returns lists of objects. A defect is accepted if all objects of one list are. That of a Service is also accepted with
// the workloads behind it.
func waysToAccept(n *reports.Note) [][]reports.Ref {
	switch {
	case len(n.Objects) == 0:
		return [][]reports.Ref{{{}}} // Only the pattern * matches the zero Ref.
	case len(n.Objects) > 1 && n.Objects[0].Kind == api.Services.Kind:
		return [][]reports.Ref{n.Objects[:1], n.Objects[1:]}
	}
	return [][]reports.Ref{n.Objects}
}

// reasonToAccept says why the user has accepted a defect, or returns "". file may be nil.
func reasonToAccept(n *reports.Note, file *Accepted, acceptUnready []string) string {
	for _, objects := range waysToAccept(n) {
		var reasons []string
		for _, o := range objects {
			reasons = append(reasons, cmp.Or(file.reasonFor(o), acceptedAsUnready(o, acceptUnready)))
		}
		if !slices.Contains(reasons, "") {
			return reasons[0]
		}
	}
	return ""
}

// acceptedAsUnready returns the reason for an object that spec.acceptUnready names, or "".
func acceptedAsUnready(o reports.Ref, patterns []string) string {
	isNamed := slices.ContainsFunc(patterns, func(text string) bool {
		pattern, err := judges.ParsePattern(text, nil)
		return err == nil && judges.PatternNames(pattern, o) // The first run has checked the patterns.
	})
	if isNamed {
		return "--accept-unready"
	}
	return ""
}

// acceptsDefectsOf reports whether an entry accepts the defects of an object. One that is limited to a trial or a harm does not.
func (a *acceptance) acceptsDefectsOf(o reports.Ref) bool {
	return a.Harm == "" && a.Lowest == 0 && a.matches(o, nameOf(o), "")
}

// reasonFor returns the reason and the place of the first entry that accepts the defects of an object, or "". a may be nil.
func (a *Accepted) reasonFor(o reports.Ref) string {
	if entry := a.entryFor(o); entry != nil {
		return fmt.Sprintf("%s (%s:%d)", entry.Reason, a.file, entry.Line)
	}
	return ""
}

// entryFor returns that entry, or nil. a may be nil.
func (a *Accepted) entryFor(o reports.Ref) *acceptance {
	for _, entry := range api.Deref(a, Accepted{}).entries {
		if entry.acceptsDefectsOf(o) {
			return entry
		}
	}
	return nil
}

// dropUnusedNotes removes the notes that call an entry unused, if it names an object of a defect, which may be known. file may be nil.
func (r *Result) dropUnusedNotes(file *Accepted) {
	if file == nil {
		return
	}
	for _, entry := range file.entries {
		isUsed := slices.ContainsFunc(r.Notes, func(n reports.Note) bool {
			return hasDefectClass(n) && slices.ContainsFunc(slices.Concat(waysToAccept(&n)...), entry.acceptsDefectsOf)
		})
		if !isUsed {
			continue
		}
		place := fmt.Sprintf("%s:%d", file.file, entry.Line)
		r.Notes = slices.DeleteFunc(r.Notes, func(n reports.Note) bool { return n.Code == CodeAcceptUnused && n.Subject == place })
	}
}

// suggestFor adds entries that would accept a defect.
func (r *Result) suggestFor(n *reports.Note) {
	if len(n.Objects) == 0 {
		return
	}
	for _, o := range waysToAccept(n)[0] {
		r.toAccept = appendNew(r.toAccept, acceptance{Workload: nameOf(o)})
	}
}
