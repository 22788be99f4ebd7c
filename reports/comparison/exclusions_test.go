package comparison

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// cheapAndDear compares two schedulers over six seeds, after edit has changed their runs, and sends the result through its JSON.
func cheapAndDear(t *testing.T, guard Metric, edit func(*Run)) *Document {
	t.Helper()
	h := Header{Schedulers: []string{"cheap", "dear"}, Scenarios: []Scenario{{Name: "shop"}}, Seeds: []uint64{1, 2, 3, 4, 5, 6}}
	var runs []Run
	for _, seed := range h.Seeds {
		for i, name := range h.Schedulers {
			r := Run{Scheduler: name, Scenario: "shop", Seed: seed,
				Measures: []catalogue.Measure{{Metric: "cost", Value: float64(i + 1)}, {Metric: guard.Name, Value: 0}}}
			edit(&r)
			runs = append(runs, r)
		}
	}
	cost := Metric{Name: "cost", Title: "cost", Better: catalogue.Lower, Guard: guard.Name}
	d, err := Decode(bytes.NewReader(New(h, []Metric{cost, guard}, runs).JSON()))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

var (
	pendingPods = Metric{Name: "pending", Better: catalogue.Lower}
	allocated   = Metric{Name: "allocation", Better: catalogue.Higher}
	crashLoop   = reports.Finding{Source: reports.SourceObject, Code: "not-ready", Object: "pod web", Message: "it keeps crashing"}
)

func TestWhoCanWin(t *testing.T) {
	guardValues := func(cheap, dear float64) func(*Run) {
		return func(r *Run) { r.Measures[1].Value = map[string]float64{"cheap": cheap, "dear": dear}[r.Scheduler] }
	}
	once := func(edit func(*Run)) func(*Run) {
		return func(r *Run) {
			if r.Scheduler == "cheap" && r.Seed == 4 {
				edit(r)
			}
		}
	}
	fail := func(r *Run) { r.Findings = []reports.Finding{crashLoop} }
	for _, c := range []struct {
		name  string
		guard Metric
		edit  func(*Run)
		want  string // the beginning of the conclusion
	}{
		{"all pass", pendingPods, func(*Run) {}, "cheap is best"},
		{"one run fails", pendingPods, once(fail), "Only dear passes"},
		{"one run ends without values", pendingPods, once(func(r *Run) { fail(r); r.Measures = nil }), "Only dear passes"},
		{"all fail", pendingPods, fail, "No scheduler passes"},
		{"pods stay pending once", pendingPods, once(guardValues(1, 0)), "Of the schedulers that pass every check and place the most pods, dear"},
		{"more pods stay pending", pendingPods, guardValues(9, 8), "Of the schedulers that pass every check and place the most pods, dear"},
		{"as many stay pending", pendingPods, guardValues(8, 8), "cheap is best"},
		{"less is allocated", allocated, guardValues(90, 95), "Of the schedulers that pass every check and place the most pods, dear"},
		{"about as much is allocated", allocated, guardValues(94.9, 95), "cheap is best"},
	} {
		d := cheapAndDear(t, c.guard, c.edit)
		if got := viewOf(d).conclusion("shop"); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s\nwant %s", c.name, got, c.want)
		}
		cheapWins := slices.ContainsFunc(d.Verdicts, func(v Verdict) bool { return v.A == "cheap" && v.Decision == Better })
		if cheapWins != (c.want == "cheap is best") || d.Decided() != (c.name != "all fail") {
			t.Errorf("%s: cheap wins: %v; decided: %v", c.name, cheapWins, d.Decided())
		}
		if first := d.Ranked("shop")[0]; d.Decided() && (first == "cheap") != cheapWins {
			t.Errorf("%s: %s is ranked first", c.name, first)
		}
	}
}

func TestEveryOutputHasFindingsAndNotes(t *testing.T) {
	d := cheapAndDear(t, pendingPods, func(r *Run) {
		if r.Scheduler == "dear" && r.Seed == 6 {
			r.Findings = []reports.Finding{crashLoop, {Source: reports.SourceObject, Code: "inactive", Object: "role x", Message: "nothing acts on it"}}
			r.Notes = []reports.Note{{Code: "image", Message: "an image was assumed"}, {Code: CodeNeverActed, Message: "a profile was idle"}}
		}
	})
	for name, write := range map[string]func(io.Writer) error{
		"terminal": func(w io.Writer) error { return d.Sheet().WriteTerminal(w, sheet.Screen{Width: 500}) },
		"Markdown": d.Sheet().WriteMarkdown, "page": d.Page().WriteHTML,
		"JUnit": func(w io.Writer) error { return wording.WriteSummaryJUnit(w, &reports.Summary{Tallies: d.Tallies()}) },
	} {
		var b strings.Builder
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"it keeps crashing", "nothing acts on it", "an image was assumed", "a profile was idle"} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("the %s lacks %q", name, want)
			}
		}
	}
}
