package sweep

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/setup"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Version is the version of the Document format.
const Version = "fauxkube.dev/sweep/v1"

// Codes of a sweep's own finding and note.
const (
	CodeVariesNothing reports.Code = "varies-nothing"
	CodeFewSeeds      reports.Code = "few-seeds"
)

// Document is the result of a sweep. All lists about values are in the order of Values.
type Document struct {
	Version  string          `json:"version"`
	Verdict  reports.Verdict `json:"verdict"`
	Scenario string          `json:"scenario"`
	// Question is the description of the scenario.
	Question string `json:"question,omitempty"`
	// Name, Values and Numbers are those of the only axis. Of LABEL:TEXT, Name has only the label.
	// With two axes, Name has both names, and each value is a cell, such as "nodes=10 replicas=5".
	Name    string    `json:"name"`
	Values  []string  `json:"values"`
	Numbers []float64 `json:"numbers,omitempty"`
	// Axes and Cells are nil unless there are two axes. Cells has the value of each axis, by its name.
	Axes  Plan                `json:"axes,omitempty"`
	Cells []map[string]string `json:"cells,omitempty"`
	Seeds []uint64            `json:"seeds"`
	// VariesNothing says that all values of an axis gave the same metrics and verdicts.
	VariesNothing bool `json:"variesNothing,omitempty"`
	// Whole is about the verdicts of whole runs. Checks has each expectation and measure, and whatever else has failed.
	Whole  *Check            `json:"whole"`
	Checks []*Check          `json:"checks"`
	Curves []*baseline.Curve `json:"curves"`
	// Harms are what the heading names. Documents of older versions lack them.
	Harms []sheet.Harm `json:"harms,omitempty"`
	// Effect is nil if no main figure changes clearly. Split is nil if no run splits a main figure.
	Effect *Effect `json:"effect,omitempty"`
	Split  *Split  `json:"split,omitempty"`
	// Notes are about the sweep. Tallies has the findings and notes of the runs, for each value.
	Notes   []reports.Note   `json:"notes,omitempty"`
	Tallies []*reports.Tally `json:"subjects"`

	// runs are those of each value.
	runs  [][]*reports.Report
	flows []*flow
	// idle has the names of the axes that vary nothing.
	idle []string
}

// New evaluates the runs of each cell of a plan. Every cell must have at least one report. notes are those of the command.
func New(p Plan, seeds []uint64, runs [][]*reports.Report, notes []reports.Note) *Document {
	first := runs[0][0].Scenario
	d := &Document{Version: Version, Scenario: first.Name, Question: first.Description, Seeds: seeds, Notes: slices.Clone(notes)}
	if d.Name, d.Values, d.Numbers = p[0].label(), p[0].Values, p[0].Numbers; len(p) > 1 {
		d.setGrid(p)
	}
	groups := make([][]*baseline.Curve, len(runs))
	for i, ofValue := range runs {
		t := &reports.Tally{Name: first.Name + ", " + p.CellName(i), File: first.File, Findings: []*reports.Tallied{}}
		for _, r := range ofValue {
			t.AddRun(r)
			d.tallyJobs(t, r, runs)
		}
		d.Tallies, groups[i] = append(d.Tallies, t), append(jobCurves(ofValue), baseline.Curves(ofValue)...)
	}
	alignUnnamed(groups, runs)
	d.Curves = baseline.Join(groups)
	d.judge(runs)
	for i, a := range p {
		if a.Name != reports.KubernetesSetting && d.isFlat(p, i, runs) { // That an upgrade changes nothing is an answer.
			d.VariesNothing, d.idle = true, append(d.idle, a.label())
		}
	}
	d.runs, d.flows = runs, flowsOf(runs)
	for _, f := range d.flows {
		d.Curves = append(d.Curves, f.curves()...)
	}
	d.Effect = d.largestEffect()
	d.Split = d.mainSplit()
	d.Notes = append(d.Notes, versionNotes(runs)...)
	if len(seeds) < statistics.LeastForInterval && slices.ContainsFunc(d.spreads(), spread.matters) {
		text := fmt.Sprintf("with %s, intervals are only the range of the runs: a 95 %% interval takes %d seeds",
			units.Count(len(seeds), "seed"), statistics.LeastForInterval)
		d.Notes = append(d.Notes, reports.Note{Kind: reports.Remark, Code: CodeFewSeeds, Message: text})
	}
	if slices.ContainsFunc(slices.Concat(runs...), func(r *reports.Report) bool { return r.Repeating.MayDiffer() }) {
		text := "a real controller is not known to repeat, so figures and verdicts can differ between values by chance, also with the same seed"
		d.Notes = append(d.Notes, reports.Note{Kind: reports.Remark, Code: reports.CodeMayNotRepeat, Message: text})
	}
	d.Harms = d.harms(d.overview().limits)
	d.Verdict = (&reports.Summary{Tallies: d.Subjects()}).Verdict()
	return d
}

// versionNotes warns if the runs have different versions of Kubernetes, whatever name was varied.
func versionNotes(runs [][]*reports.Report) []reports.Note {
	var versions []string
	for _, r := range slices.Concat(runs...) {
		versions = append(versions, r.Cluster.Kubernetes)
	}
	return setup.VersionNotes(versions...)
}

// runsAt returns the runs with a value. A document that was read from JSON has none.
func (d *Document) runsAt(value int) []*reports.Report {
	if d.runs == nil {
		return nil
	}
	return d.runs[value]
}

// Subjects returns Tallies, and the sweep's own finding if it has one, for the command's summary.
func (d *Document) Subjects() []*reports.Tally {
	if !d.VariesNothing {
		return d.Tallies
	}
	all := slices.Clone(d.Tallies)
	for _, name := range d.idleNames() {
		f := reports.Finding{Source: reports.SourceRun, Code: CodeVariesNothing, Subject: name, Object: name, Undecided: true}
		f.Message = name + " changes nothing in this scenario: all values give the same figures and verdicts, so it has not been tested."
		all = append(all, &reports.Tally{Name: d.Scenario + ", " + name, Findings: []*reports.Tallied{{Finding: f}}})
	}
	return all
}

// idleNames returns the names that vary nothing. A document that was read from JSON has only Name.
func (d *Document) idleNames() []string {
	if d.VariesNothing && d.idle == nil {
		return []string{d.Name}
	}
	return d.idle
}

// isFlat reports whether all runs are complete, and all values of an axis have the same metrics and verdicts with each seed.
func (d *Document) isFlat(p Plan, axis int, runs [][]*reports.Report) bool {
	if slices.ContainsFunc(slices.Concat(runs...), func(r *reports.Report) bool { return r.Partial != "" }) {
		return false
	}
	for cell := range runs {
		first := cell - p.Value(axis, cell)*p[:axis].Cells() // It has the axis's first value, and the same value of the other.
		for _, c := range d.Curves {
			if a, b := c.Points[first], c.Points[cell]; a != b && (a == nil || b == nil || !slices.Equal(a.Samples, b.Samples)) {
				return false
			}
		}
		for _, c := range d.Checks {
			if a, b := c.Results[first], c.Results[cell]; !slices.Equal(a.Failed, b.Failed) || !slices.Equal(a.Undecided, b.Undecided) {
				return false
			}
		}
	}
	return true
}

// alignUnnamed gives metrics the same name at all values if their step or expectation has no name and contains the value. Its ID is a
// hash of its content then.
func alignUnnamed(groups [][]*baseline.Curve, runs [][]*reports.Report) {
	var known []part
	aligned := map[string]bool{} // the names of metrics
	for i, group := range groups {
		parts := partsOf(runs[i])
		if len(parts) != len(known) { // Positions cannot be matched, as when forEach has more nodes, or earlier values have no complete run.
			known = parts
			continue
		}
		for j, p := range parts {
			first := known[j]
			if p.id == first.id || !p.unnamed || !first.unnamed {
				continue
			}
			for _, c := range group {
				if name := strings.ReplaceAll(c.Name, p.id, first.id); name != c.Name {
					c.Name, aligned[name] = name, true
				}
			}
		}
	}
	for _, c := range slices.Concat(groups...) {
		if aligned[c.Name] {
			c.Title += " (with the first value)"
		}
	}
}

// part is a step or an expectation.
type part struct {
	id      string
	unnamed bool
}

func partsOf(runs []*reports.Report) (all []part) {
	i := slices.IndexFunc(runs, func(r *reports.Report) bool { return r.Partial == "" })
	if i < 0 {
		return nil
	}
	for _, s := range runs[i].Timeline {
		all = append(all, part{s.ID, s.Unnamed})
	}
	for _, e := range runs[i].Expectations {
		all = append(all, part{e.ID, e.Title() != e.ID})
	}
	return all
}

// WriteJSON writes the document as indented JSON.
func (d *Document) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(d)
}
