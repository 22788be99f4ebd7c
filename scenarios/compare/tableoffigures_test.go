package compare

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
)

// The test changes figures.Table, so it must not be parallel.
func TestEveryRowOfFiguresReachesComparisons(t *testing.T) {
	table := figures.Table
	t.Cleanup(func() { figures.Table = table })
	figures.Table = append(slices.Clip(table), figures.Figure{
		Name: "added_row", Title: "share", Unit: figures.Percent, Better: catalogue.Lower, In: figures.Everywhere,
		Read: func(r *reports.Report, m figures.Reading) []figures.Reading {
			m.Value = 10 * float64(r.Seed)
			return []figures.Reading{m}
		},
	})
	autoscalers := Options{Scenarios: []string{"costly-consolidation"}, Schedulers: []string{"none"}, Seeds: []uint64{1}}
	for _, c := range []struct {
		kind    *Kind
		options Options
		in      figures.Commands
	}{{&clusters, throttled(t, ""), figures.Schedulers}, {&Autoscalers, autoscalers, figures.Autoscalers}} {
		c.options.Decides = "added_row"
		s, err := c.kind.Subject(c.options)
		if err != nil {
			t.Fatal(err)
		}
		d, err := All(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		run := d.Runs()[0]
		if m := d.Deciding(run.Scenario); m.Title != "share" || m.Difference != "points" || value(t, run, m.Name) != 10 {
			t.Errorf("%s is decided by %+v", run.Scenario, m)
		}
		for _, row := range figures.Metrics(c.in) {
			if m := find(d.Metrics, row.Name); m == nil || d.Summary(run.Scenario, run.Scheduler, m.Name, m.JudgedAt) == nil {
				t.Errorf("%s has no summary of %s", run.Scenario, row.Name)
			}
		}
	}
}
