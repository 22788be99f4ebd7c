package baseline

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// figureID identifies a figure, or a time series of them.
type figureID struct{ table, name, labels string }

// figureChange is a figure that differs, with its values in the first seed in which it does.
type figureChange struct {
	name, scenario string
	seed           uint64
	before, after  string
	// change has only the earlier value and the difference.
	change Change
}

// figureSet contains the figures of a run.
type figureSet struct {
	ids    []figureID
	series map[figureID][]figures.Number
	tables map[string]bool
}

func figuresOf(r *reports.Report) figureSet {
	set := figureSet{series: map[figureID][]figures.Number{}, tables: map[string]bool{}}
	for _, f := range figures.Raw(r) {
		id := figureID{f.Table, f.Name, f.Labels}
		if f.Table == "events" { // The count is that of a kind. The object is only an example, and its name may be generated.
			id.labels, _, _ = strings.Cut(f.Labels, "/")
		}
		if set.series[id] == nil {
			set.ids = append(set.ids, id)
		}
		set.series[id], set.tables[f.Table] = append(set.series[id], f), true
	}
	return set
}

// compareFigures finds every figure that differs. It returns the tables that the baseline lacks, as one of an older release does.
func (s *Scenario) compareFigures(pairs []pair) (lacking []string) {
	changed := map[figureID]bool{}
	for _, p := range pairs {
		before, after, titles := figuresOf(p.before), figuresOf(p.after), titlesOf(p.before, p.after)
		for _, id := range slices.Concat(after.ids, before.ids) {
			was, is := before.series[id], after.series[id]
			switch {
			case !before.tables[id.table]:
				if !figures.IsAboutUnfinished(id.table) {
					lacking = appendNew(lacking, id.table)
				}
			case !changed[id] && !slices.EqualFunc(was, is, sameFigure):
				changed[id] = true
				i := 0
				for i < min(len(was), len(is)) && sameFigure(was[i], is[i]) {
					i++
				}
				name := strings.TrimSpace(titles.in(id.table + ": " + id.name + " " + id.labels))
				s.figures = append(s.figures, s.figureChange(name, p.after.Seed, was[i:], is[i:]))
			}
		}
	}
	return lacking
}

func sameFigure(a, b figures.Number) bool {
	return a.Value == b.Value && (a.At == nil) == (b.At == nil) && (a.At == nil || *a.At == *b.At)
}

// figureChange compares the first figures of two series.
func (s *Scenario) figureChange(name string, seed uint64, before, after []figures.Number) figureChange {
	f := figureChange{name: name, scenario: s.Name, seed: seed, before: "none", after: "none"}
	var was, is float64
	if len(before) > 0 {
		was = before[0].Value
	}
	if len(after) > 0 {
		is = after[0].Value
		f.after = figureText(after[0], was)
	}
	if len(before) > 0 {
		f.before = figureText(before[0], is)
	}
	f.change = Change{Before: was, Difference: is - was}
	return f
}

// figureText formats a figure with the digits that tell it from another value.
func figureText(f figures.Number, other float64) string {
	text := (&Metric{Unit: f.Unit}).amount(f.Value, between(f.Value, other)...)
	if f.At != nil {
		text += fmt.Sprintf(" at %.9g s", *f.At)
	}
	return text
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// stepTitles maps the IDs of unnamed steps to what they do, and those of unnamed expectations to their expressions.
type stepTitles map[string]string

func titlesOf(runs ...*reports.Report) stepTitles {
	titles := stepTitles{}
	for _, r := range runs {
		for i := range r.Timeline {
			if s := &r.Timeline[i]; s.Unnamed {
				titles[s.ID] = "“" + layout.OneLine(s.Title()) + "”"
			}
		}
		for i := range r.Expectations {
			if e := &r.Expectations[i]; e.Title() != e.ID {
				titles[e.ID] = "“" + e.Title() + "”"
			}
		}
	}
	return titles
}

// titlesAfter returns the titles of all later runs.
func titlesAfter(pairs []pair) stepTitles {
	var runs []*reports.Report
	for _, p := range pairs {
		runs = append(runs, p.after)
	}
	return titlesOf(runs...)
}

// derivedID matches the IDs of steps and expectations without a name.
var derivedID = regexp.MustCompile(`\b(step|expect)-[0-9a-f]{8}(-\d+)?\b`)

// in replaces the IDs in a text that stand for a title.
func (t stepTitles) in(text string) string { return derivedID.ReplaceAllStringFunc(text, t.of) }

// of returns how a step is shown to users.
func (t stepTitles) of(id string) string {
	if title, unnamed := t[id]; unnamed {
		return title
	}
	return "“" + id + "”"
}
