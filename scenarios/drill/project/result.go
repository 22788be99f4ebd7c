package project

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// ResultVersion is the version of the JSON format of a Result.
const ResultVersion = "fauxkube.dev/project-drill/v1"

// Result is what the drills of all targets have found.
type Result struct {
	Version string          `json:"version"`
	Verdict reports.Verdict `json:"verdict"`
	File    string          `json:"file"`
	// From is the name of the old version, or empty.
	From    string         `json:"from,omitempty"`
	Targets []*Outcome     `json:"targets"`
	Notes   []reports.Note `json:"notes,omitempty"`
	// Diff has the rows of all targets, and of all changed files. It is nil without an old version.
	Diff *diff.Diff `json:"diff,omitempty"`
	// Findings are those that belong to no target.
	Findings []*reports.Tallied `json:"findings,omitempty"`
	// Repeat is the command that gives this result again.
	Repeat string `json:"-"`

	leveling Leveling
}

// Outcome is the result of one target.
type Outcome struct {
	Name    string          `json:"name"`
	Verdict reports.Verdict `json:"verdict"`
	// Unchanged says that the target was skipped.
	Unchanged bool `json:"unchanged,omitempty"`
	// Repeat is the command that drills this target without the project's file.
	Repeat string        `json:"repeat"`
	Drill  *drill.Result `json:"drill,omitempty"`
	// Problem is the error that has ended or prevented the drill, or nil.
	Problem *reports.Finding `json:"problem,omitempty"`

	levels Levels
}

// NewResult joins the outcomes of the targets, which are in the order of the file, and applies the levels. old may be nil.
func NewResult(p, old *Project, from string, outcomes []*Outcome, edits Edits) *Result {
	r := &Result{Version: ResultVersion, File: p.File, From: from, Targets: outcomes}
	r.keepUnused(p)
	if from != "" {
		r.addRows(p, edits)
	}
	for i, o := range outcomes {
		o.levels = p.Levels
		if i < len(p.Targets) { // Removed targets follow.
			o.levels = p.LevelsOf(&p.Targets[i])
		}
		if o.Drill != nil {
			r.leveling.drill(o.levels, o)
		}
		o.Verdict = (&reports.Summary{Tallies: []*reports.Tally{r.tally(o)}}).Verdict()
	}
	r.Notes = slices.Concat(removedTargets(p, old, from), r.Notes, r.leveling.Lowered())
	r.Notes = slices.Concat(r.Notes, p.absentNotes(), p.foundNotes(outcomes), p.narrowingNotes(old))
	r.Verdict = r.AddTo(&reports.Summary{}).Verdict()
	return r
}

// keepUnused removes the notes that a shared entry of accept is unused, unless all targets were drilled and none has used it.
func (r *Result) keepUnused(p *Project) {
	for _, entry := range p.Accept {
		place := fmt.Sprintf("%s:%d", p.File, entry.Line)
		isUnused := func(n reports.Note) bool { return n.Code == drill.CodeAcceptUnused && n.Subject == place }
		mayUse := func(o *Outcome) bool { return o.Drill == nil || !slices.ContainsFunc(o.Drill.Notes, isUnused) }
		if !slices.ContainsFunc(r.Targets, mayUse) {
			continue
		}
		for _, o := range r.Targets {
			if o.Drill != nil {
				o.Drill.Notes = slices.DeleteFunc(o.Drill.Notes, isUnused)
			}
		}
	}
}

func removedTargets(p, old *Project, from string) (notes []reports.Note) {
	if old == nil {
		return nil
	}
	if old.unreadable != nil {
		const text = "%s of %s cannot be read, so both versions are read with the present entries: %s"
		message := fmt.Sprintf(text, p.File, from, layout.OneLine(old.unreadable.Error()))
		return []reports.Note{{Kind: reports.Skipped, Code: "old-version-unused", Message: message}}
	}
	for i := range old.Targets {
		t := &old.Targets[i]
		if !p.continues(t, old) && !t.Search.Replaced {
			message := fmt.Sprintf("%s is a target in %s, and is no longer checked", t.Name, from)
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeRemoved, Subject: t.Name, Message: message})
		}
	}
	return notes
}

// AddTo gives a summary a subject for each target, and returns it.
func (r *Result) AddTo(s *reports.Summary) *reports.Summary {
	for _, o := range r.Targets {
		s.Tallies = append(s.Tallies, r.tally(o))
	}
	if len(r.Findings) > 0 {
		s.Tallies = append(s.Tallies, &reports.Tally{Name: r.File, Findings: r.Findings})
	}
	s.Notes = append(s.Notes, r.Notes...)
	return s
}

func (r *Result) tally(o *Outcome) *reports.Tally {
	t := &reports.Tally{Name: o.Name, Findings: []*reports.Tallied{}}
	if o.Unchanged {
		t.Notes = []reports.Note{{Kind: reports.Skipped, Code: codeUnchanged, Message: "not drilled, because it is the same in " + r.From}}
	}
	if o.Drill != nil {
		t.Runs, t.Findings, t.Notes = o.Drill.Trials+1, append(t.Findings, o.Drill.Findings...), o.Drill.Notes
	}
	if o.Problem != nil {
		t.Findings = append(t.Findings, &reports.Tallied{Finding: *o.Problem, Repeat: o.Repeat})
	}
	return t
}

// WriteJSON writes the result as indented JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(r)
}
