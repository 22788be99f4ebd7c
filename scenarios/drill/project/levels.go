package project

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// Level says what becomes of the findings and notes with a code.
type Level string

// Values of Level.
const (
	Fail Level = "fail"
	Warn Level = "warn"
	Off  Level = "off"
)

// Levels has a level for some codes.
type Levels map[string]Level

// Codes of the notes about a project.
const (
	codeLowered   reports.Code = "level-lowered"
	codeUnchanged reports.Code = "target-unchanged"
	codeUnlisted  reports.Code = "target-unlisted"
	codeRemoved   reports.Code = "target-removed"
)

var ownCodes = []reports.Code{codeLowered, codeUnchanged, codeUnlisted, codeRemoved}

// alwaysFailing are violated guarantees, bugs of Fauxkube, and the codes that say that a run did not reach its end.
var alwaysFailing = []reports.Code{
	reports.CodeGuaranteeViolated,
	"panic", "livelock", "hang", "worker-died", "memory-leak", "runs-differ", "replay-diverged",
	"bad-input", reports.CodeStopped, reports.CodeNotRun, reports.CodeControllerKilled,
	reports.CodeBootFailed, reports.CodeStepFailed, reports.CodeStepUnfinished, reports.CodeStepNotStarted,
}

// excuseLowered is that of a drill's finding with the level warn.
const excuseLowered reports.Excuse = "lowered"

func (l Levels) ofFinding(f *reports.Finding) Level {
	isFixed := slices.Contains([]reports.Source{reports.SourcePromise, reports.SourceStep, reports.SourceRun}, f.Source)
	if level := l[string(f.Code)]; level != "" && !isFixed {
		return level
	}
	return Fail
}

// ofNote returns "" for a note that stays as it is. What the user has accepted does not fail, nor what an old version has too.
func (l Levels) ofNote(n reports.Note) Level {
	if level := l[string(n.Code)]; level != Fail || n.Kind != reports.Accepted && !n.Known {
		return level
	}
	return ""
}

func (l Levels) removes(n reports.Note) bool { return l.ofNote(n) == Fail || l.ofNote(n) == Off }

// without returns a report without what is no longer a finding, and without what is no longer a note. r may be nil.
func (l Levels) without(r *reports.Report) *reports.Report {
	if r == nil {
		return nil
	}
	var lowered []reports.Code
	for _, f := range r.Findings() {
		if l.ofFinding(&f) != Fail {
			lowered = append(lowered, f.Code)
		}
	}
	return r.Without(lowered, l.removes)
}

// Leveling applies levels to results, and remembers what it has lowered. The zero value is ready for use.
type Leveling struct {
	findings, notes int
	// counts has the number of each "CODE to LEVEL".
	counts map[string]int
}

func (v *Leveling) count(code reports.Code, level Level, total *int) {
	if v.counts == nil {
		v.counts = map[string]int{}
	}
	v.counts[fmt.Sprintf("%s to %s", code, level)]++
	*total++
}

// Notes returns the notes that stay, and findings for those that fail. name is the object of a finding that has no other.
func (v *Leveling) Notes(l Levels, name string, notes []reports.Note) (kept []reports.Note, raised []reports.Finding) {
	for _, n := range notes {
		switch l.ofNote(n) {
		case Fail:
			raised = append(raised, findingOf(n, name))
		case Off:
			v.count(n.Code, Off, &v.notes)
		default:
			kept = append(kept, n)
		}
	}
	return kept, raised
}

func findingOf(n reports.Note, name string) reports.Finding {
	if len(n.Objects) > 0 {
		name = n.Objects[0].String()
	}
	return reports.Finding{
		Source: reports.SourceObject, Code: n.Code, Subject: n.Subject, Object: name, Objects: n.Objects, Message: n.Message,
		Place:   n.Place,
		Details: []string{fmt.Sprintf("%s gives %s the level fail", FileName, n.Code)},
	}
}

// Report returns a run's report with the levels applied. A finding with the level warn becomes a note.
func (v *Leveling) Report(l Levels, r *reports.Report) *reports.Report {
	leveled := l.without(r)
	for _, f := range r.Findings() {
		level := l.ofFinding(&f)
		if level != Fail {
			v.count(f.Code, level, &v.findings)
		}
		if level == Warn {
			leveled.AddNote(reports.Note{
				Kind: reports.Accepted, Code: f.Code, Subject: f.Object, Objects: f.Objects, Message: f.String(), Place: f.Place,
				Class: reports.ClassRemark, // The user has asked for a warning, and an accepted defect is only a detail.
			})
		}
	}
	_, raised := v.Notes(l, r.Scenario.Name, r.AllNotes())
	for _, f := range raised {
		leveled.Add(f)
	}
	return leveled
}

// drill applies the levels to the result of a target. A finding with the level warn gets an excuse.
func (v *Leveling) drill(l Levels, o *Outcome) {
	r := o.Drill
	hadFailed := r.Failed()
	r.Findings = v.tallied(l, r.Findings)
	r.NotReady, r.PartlyReady = l.without(r.NotReady), l.without(r.PartlyReady)
	var raised []reports.Finding
	r.Notes, raised = v.Notes(l, o.Name, r.Notes)
	if hadFailed && !r.Failed() && r.NotReady != nil {
		const text = "nothing was tried, because the first run has findings, whatever their level: accept what is unready or inactive"
		raised = append(raised, reports.Finding{Source: reports.SourceObject, Code: drill.CodeNothingTried, Object: o.Name, Message: text})
	}
	for _, f := range raised {
		if slices.ContainsFunc(r.Findings, func(known *reports.Tallied) bool { return isSame(&known.Finding, &f) }) {
			continue
		}
		r.Findings = append(r.Findings, v.tallied(l, []*reports.Tallied{{Finding: f, Repeat: o.Repeat}})...)
		if r.NotReady != nil && l.ofFinding(&f) == Fail {
			r.NotReady.Add(f)
		}
	}
}

// isSame reports whether a drill already has the finding that a note becomes.
func isSame(known, f *reports.Finding) bool {
	return known.Code == f.Code && known.Subject == f.Subject && len(f.Objects) > 0 && slices.Equal(known.Objects, f.Objects)
}

func (v *Leveling) tallied(l Levels, findings []*reports.Tallied) []*reports.Tallied {
	kept := []*reports.Tallied{}
	for _, f := range findings {
		level := l.ofFinding(&f.Finding)
		isLowered := level != Fail && f.Excuse == ""
		if isLowered {
			f.Excuse = excuseLowered
			v.count(f.Code, level, &v.findings)
		}
		if !isLowered || level == Warn {
			kept = append(kept, f)
		}
	}
	return kept
}

// Lowered returns a note that counts what was lowered, or none.
func (v *Leveling) Lowered() []reports.Note {
	var parts []string
	for _, change := range slices.Sorted(maps.Keys(v.counts)) {
		parts = append(parts, fmt.Sprintf("%s (%d)", change, v.counts[change]))
	}
	if len(parts) == 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Accepted, Code: codeLowered, Message: FileName + " lowers " + strings.Join(parts, ", ")}}
}

// Mention puts the number of lowered findings and notes into the first lines of a sheet.
func (v *Leveling) Mention(s *sheet.Sheet) {
	var parts []string
	if v.findings > 0 {
		parts = append(parts, units.Count(v.findings, "finding"))
	}
	if v.notes > 0 {
		parts = append(parts, units.Count(v.notes, "note"))
	}
	if len(parts) > 0 {
		s.Also = append(s.Also, FileName+" lowers the level of "+strings.Join(parts, " and "))
	}
}

// Warn makes a sheet show the notes with the level warn as warnings, also those that would be details.
func (l Levels) Warn(s *sheet.Sheet) {
	for i := range s.Notes {
		n := &s.Notes[i]
		if l[n.Code] == Warn && n.Role != sheet.Defect && n.Role != sheet.KnownDefect {
			n.Warning, n.Role = true, sheet.Plain
		}
	}
}
