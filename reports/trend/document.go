package trend

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Version is the version of the Document format.
const Version = "fauxkube.dev/trend/v1"

// Document is the course of all scenarios of a Collection.
type Document struct {
	Version string `json:"version"`
	// Verdict is Failed if the last report of some scenario has a run that did not hold, or a figure that has become worse with
	// enough seeds. It is NotSeen if a figure may be worse, if a file is unusable, if the last report lacks a scenario or a figure, or if
	// none of its scenarios is in an earlier report.
	Verdict   reports.Verdict `json:"verdict"`
	Order     Order           `json:"order"`
	Threshold float64         `json:"threshold"`
	Reports   []Report        `json:"reports"`
	LeftOut   []LeftOut       `json:"leftOut"`
	Scenarios []*Scenario     `json:"scenarios"`

	// withoutTime is the number of reports that lack a time, if ByTime was wanted.
	withoutTime int
}

// Report is a file with reports. Time, Commit and Build are those of reports.Host.
type Report struct {
	File   string    `json:"file"`
	Time   time.Time `json:"time,omitzero"`
	Commit string    `json:"commit,omitempty"`
	Build  string    `json:"build,omitempty"`
}

// LeftOut is a file that is not drawn.
type LeftOut struct {
	File string `json:"file"`
	Why  string `json:"why"`
	// Unusable says that the file may have been meant as a report.
	Unusable bool `json:"unusable,omitempty"`
}

// Scenario is the course of one scenario. Each of its curves has a point for each entry.
type Scenario struct {
	Name    string            `json:"name"`
	Entries []*Entry          `json:"entries"`
	Curves  []*baseline.Curve `json:"curves"`
	// SinceFirst has the figures that are worse in the last entry than in the first one that has them.
	SinceFirst []Shift `json:"worseThanAtFirst,omitempty"`

	threshold float64
	// unknown is the title of a figure whose lower bounds leave open whether it is worse in the last entry, or "".
	unknown string
}

// Entry is a scenario in one file.
type Entry struct {
	// Report is an index in Document.Reports.
	Report int `json:"report"`
	Runs   int `json:"runs"`
	// Failed are the seeds that did not hold.
	Failed []uint64 `json:"failed,omitempty"`
	Events []Event  `json:"events,omitempty"`
	// Shifts has the worse ones first.
	Shifts []Shift `json:"shifts,omitempty"`

	harms []sheet.Harm
}

// Shift says that a figure has changed.
type Shift struct {
	// Metric is the name of the curve. Since is the index of the entry that it was compared with.
	Metric string          `json:"metric"`
	Since  int             `json:"since"`
	Before baseline.Amount `json:"before"`
	After  baseline.Amount `json:"after"`
	// Direction is worse, better, or changed if the metric has no better direction or has only grown with MoreWork.
	Direction Direction `json:"direction"`
	// MoreWork names the additional work that the input asks for, such as "2 times the pods".
	MoreWork string `json:"moreWork,omitempty"`
	// Seeds lists those that Before and After describe, if that is only some. FewSeeds says that the shift may be chance.
	Seeds    []uint64 `json:"seeds,omitempty"`
	FewSeeds bool     `json:"fewSeeds,omitempty"`
	// Changed is nil unless the figure is a time whose splits explain the shift.
	Changed *baseline.PartChanges `json:"changed,omitempty"`

	curve *baseline.Curve
}

// Direction says whether a shift is for the better.
type Direction string

// Values of Direction.
const (
	Worse   Direction = "worse"
	Better  Direction = "better"
	Changed Direction = "changed"
)

// Document evaluates the collection. threshold is the share by which a figure must change, such as 0.1.
func (c *Collection) Document(order Order, threshold float64) *Document {
	d := &Document{Version: Version, Order: c.sort(order), Threshold: threshold, Reports: []Report{}, LeftOut: append([]LeftOut{}, c.leftOut...), Scenarios: []*Scenario{}}
	if order == ByTime {
		d.withoutTime = c.withoutTime()
	}
	nameOf := c.names()
	var names []string
	for _, f := range c.files {
		d.Reports = append(d.Reports, f.Report)
		for _, g := range f.groups {
			if name := nameOf(g); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	for _, name := range names {
		d.Scenarios = append(d.Scenarios, c.scenario(name, nameOf, threshold))
	}
	d.Verdict = d.verdict()
	return d
}

// scenario follows one scenario through the files. A file that lacks it gets an entry only if it has one of its companions: the
// scenarios that shared the last file with it. Other files are those of other tests.
func (c *Collection) scenario(name string, nameOf func(*group) string, threshold float64) *Scenario {
	s := &Scenario{Name: name, threshold: threshold}
	var curves [][]*baseline.Curve
	var last *file
	var known *group
	var knownBuild string
	for i, f := range c.files {
		e := &Entry{Report: i}
		at := slices.IndexFunc(f.groups, func(g *group) bool { return nameOf(g) == name })
		if at < 0 {
			if last != nil && shareScenario(last, f, nameOf) {
				e.Events = []Event{{CodeMissing, "the scenario is not in this report"}}
				s.Entries, curves = append(s.Entries, e), append(curves, nil)
			}
			continue
		}
		g := f.groups[at]
		e.Runs, e.Failed, e.Events, e.harms = len(g.seeds), g.failed, g.failures(), g.harms
		if g.scenario.Hash != "" {
			if known != nil {
				e.Events = slices.Concat(e.Events, g.changesSince(known), buildChange(knownBuild, f.Build))
			}
			known, knownBuild = g, f.Build
		}
		s.Entries, curves, last = append(s.Entries, e), append(curves, g.curves), f
	}
	s.Curves = baseline.Join(curves)
	s.findShifts()
	return s
}

func shareScenario(a, b *file, nameOf func(*group) string) bool {
	return slices.ContainsFunc(a.groups, func(x *group) bool {
		return slices.ContainsFunc(b.groups, func(y *group) bool { return nameOf(x) == nameOf(y) })
	})
}

func (s *Scenario) findShifts() {
	for _, c := range s.Curves {
		for _, found := range c.Shifts(s.threshold) {
			s.Entries[found.At].Shifts = append(s.Entries[found.At].Shifts, newShift(c, found))
		}
		if s.unknown == "" && c.EndsUnknown(s.threshold) {
			s.unknown = c.Title
		}
		ends := *c
		first, last := slices.IndexFunc(c.Points, func(p *baseline.Point) bool { return p != nil }), len(c.Points)-1
		ends.Points = make([]*baseline.Point, len(c.Points))
		ends.Points[first], ends.Points[last] = c.Points[first], c.Points[last]
		if found := ends.Shifts(s.threshold); len(found) > 0 && found[0].Worse {
			s.SinceFirst = append(s.SinceFirst, newShift(c, found[0]))
		}
		for _, p := range c.Points {
			if p != nil {
				p.Samples = nil // The reports have them.
			}
		}
	}
	for _, e := range s.Entries {
		slices.SortStableFunc(e.Shifts, worstFirst)
	}
	slices.SortStableFunc(s.SinceFirst, worstFirst)
}

func newShift(c *baseline.Curve, found baseline.Shift) Shift {
	shift := Shift{Metric: c.Name, Since: found.Since, Before: found.Before, After: found.After, Direction: Better, Seeds: found.Some, FewSeeds: found.FewSeeds, curve: c}
	shift.Changed = found.Parts
	if shift.MoreWork = found.MoreWork; found.Worse {
		shift.Direction = Worse
	} else if c.Better == catalogue.Neither || found.MoreWork != "" {
		shift.Direction = Changed
	}
	return shift
}

func worstFirst(a, b Shift) int {
	return cmp.Or(a.rank()-b.rank(), cmp.Compare(b.curve.Severity(), a.curve.Severity()), cmp.Compare(b.size(), a.size()))
}

// rank puts worse before better, certain shifts before those that may be chance, and main figures before others.
func (s *Shift) rank() int {
	rank := 4 * slices.Index([]Direction{Worse, Better, Changed}, s.Direction)
	if s.FewSeeds {
		rank += 2
	}
	if !s.curve.Main {
		rank++
	}
	return rank
}

// size returns the change as a share of the earlier value. It is not finite if one of the values is, or if the earlier one is zero.
func (s *Shift) size() float64 { return math.Abs(float64((s.After - s.Before) / s.Before)) }

// isWorse reports whether a figure has become worse with enough seeds for a verdict.
func (e *Entry) isWorse() bool {
	return slices.ContainsFunc(e.Shifts, func(s Shift) bool { return s.Direction == Worse && !s.FewSeeds })
}

// mayBeWorse reports whether a figure has become worse with too few seeds to tell that from chance.
func (e *Entry) mayBeWorse() bool { return slices.ContainsFunc(e.Shifts, isSuspect) }

func isSuspect(s Shift) bool { return s.Direction == Worse && s.FewSeeds }

func (e *Entry) isBad() bool { return len(e.Failed) > 0 || e.isWorse() }

func (e *Entry) has(codes ...reports.Code) bool {
	return slices.ContainsFunc(e.Events, func(event Event) bool { return slices.Contains(codes, event.Code) })
}

func (s *Scenario) last() *Entry { return s.Entries[len(s.Entries)-1] }

func (d *Document) unusable() (files []string) {
	for _, l := range d.LeftOut {
		if l.Unusable {
			files = append(files, fmt.Sprintf("%s: %s", l.File, l.Why))
		}
	}
	return files
}

// comparesLastReport reports whether a scenario of the last report is also in an earlier one.
func (d *Document) comparesLastReport() bool {
	return slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool {
		return len(s.Entries) > 1 && s.last().Report == len(d.Reports)-1 && s.last().Runs > 0
	})
}

func (d *Document) verdict() reports.Verdict {
	switch {
	case slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool { return s.last().isBad() }):
		return reports.Failed
	case len(d.unusable()) > 0, !d.comparesLastReport(), slices.ContainsFunc(d.Scenarios, (*Scenario).hasJustLost),
		slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool { return s.doubt() != "" }):
		return reports.NotSeen
	}
	return reports.Held
}

// doubt says why it is not decided whether the last entry is worse, and how to get a verdict. It is empty if that is decided.
func (s *Scenario) doubt() string {
	all := s.last().Shifts
	if s.last().Runs < baseline.MinSeeds { // Repeating a report must not clear a suspect.
		all = slices.Concat(all, s.SinceFirst)
	}
	if i := slices.IndexFunc(all, isSuspect); i >= 0 {
		return fmt.Sprintf("%s, which may be chance; for a verdict, store reports with --seeds 1-%d", all[i].change(), baseline.MinSeeds)
	}
	if s.unknown != "" {
		return "only a lower bound is known of " + s.unknown + "; " + baseline.LongerRuns
	}
	return ""
}

// hasJustLost reports whether the last entry is the first that lacks the scenario or some of its figures.
func (s *Scenario) hasJustLost() bool {
	n := len(s.Entries)
	return s.last().has(CodeFiguresGone) || s.last().has(CodeMissing) && !s.Entries[n-2].has(CodeMissing)
}

// WriteJSON writes the document as indented JSON.
func (d *Document) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(d)
}
