package comparison

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

var pointMetrics = []Metric{
	{
		Name: "waiting_seconds_mean", Title: "mean waiting time", Unit: "s", Difference: "s", Better: catalogue.Lower,
		Guard: "jobs_unfinished",
	},
	{Name: "gpu_use", Title: "GPU use", Unit: "% of capacity", Difference: "points", Better: catalogue.Higher, Digits: 1},
	{Name: "cost_dollars", Title: "cost", Unit: "$", Difference: "$", Better: catalogue.Lower, Digits: 2},
	{Name: "jobs_unfinished", Title: "Jobs that did not finish", Difference: "Jobs", Better: catalogue.Lower},
	{Name: metricNeverFit, Title: "Jobs that can never fit"},
}

// pointWaits has the waits of four candidates by the number of nodes. With 1 node no job fits, and with 2 not all do.
// With 4 nodes, the last candidate leaves jobs unfinished.
var pointWaits = map[float64][]float64{2: {7777, 7, 8, 9}, 4: {90000, 30000, 50000, 20000}, 8: {400, 300, 100, 200}, 16: {0, 0, 0, 0}}

func pointRun(x Scenario, name string, candidate int, seed uint64, load float64) Run {
	r := Run{Scheduler: name, Scenario: x.Name, Seed: seed}
	add := func(metric string, value float64) {
		r.Measures = append(r.Measures, catalogue.Measure{Metric: metric, Value: value})
	}
	add(metricNeverFit, map[float64]float64{1: 500, 2: 12}[x.Value])
	if x.Value == 4 && candidate == 3 {
		add("jobs_unfinished", 5)
	} else {
		add("jobs_unfinished", 0)
	}
	if waits := pointWaits[x.Value]; waits != nil {
		add("waiting_seconds_mean", waits[candidate]*load*(.6+float64(seed)/10))
		add("gpu_use", 100-5*x.Value)
		add("cost_dollars", 100+10*x.Value)
	}
	return r
}

func onCurves(names []string, loads []float64, nodes ...float64) *Document {
	h := Header{Schedulers: names, Seeds: []uint64{1, 2, 3, 4, 5, 6, 7}}
	var runs []Run
	for _, load := range loads {
		for _, n := range nodes {
			x := Scenario{Name: fmt.Sprintf("nodes=%g load=x%g", n, load), Varied: "nodes", Value: n}
			if len(loads) > 1 {
				x.Curve = fmt.Sprint("load x", load)
			}
			h.Scenarios = append(h.Scenarios, x)
			for i, name := range names {
				for _, seed := range h.Seeds {
					runs = append(runs, pointRun(x, name, i, seed, load))
				}
			}
		}
	}
	return New(h, pointMetrics, runs)
}

var fourCandidates = []string{"fifo", "sjf", "<drf>", "backfill"}

func TestTheHeadingOfCurvesSaysWhoIsBestWhere(t *testing.T) {
	const in = "in mean waiting time, "
	for _, test := range []struct {
		candidates int
		nodes      []float64
		want       string
		undecided  bool
	}{
		{candidates: 2, nodes: []float64{4, 8}, want: in + "sjf is best at every point"},
		{candidates: 2, nodes: []float64{8, 4, 2, 1}, want: in + "sjf is best at nodes=4,8; some jobs do not fit at nodes=1,2"},
		{
			candidates: 4, nodes: []float64{4, 8, 16},
			want: in + "sjf is best at nodes=4; <drf> is best at nodes=8; there is no single winner at nodes=16",
		},
		{candidates: 1, nodes: []float64{2, 8, 16}, want: in + "fifo reaches 0 s to 400 s; some jobs do not fit at nodes=2"},
		{candidates: 2, nodes: []float64{1, 2}, want: "nothing to compare: some jobs do not fit at every point", undecided: true},
	} {
		d := onCurves(fourCandidates[:test.candidates], []float64{1}, test.nodes...)
		s := d.Sheet()
		got := strings.Join(append([]string{s.Reason}, s.Also...), "; ")
		if got != test.want || !strings.HasPrefix(d.Brief(), got+"\n") || d.Decided() == test.undecided {
			t.Errorf("got %q, want %q; decided: %t\n%s", got, test.want, d.Decided(), d.Brief())
		}
	}
	second := func(p point) bool { return p.Curve == "load x2" && p.Value > 4 }
	if got := pointsOf(onCurves(fourCandidates, []float64{1, 2}, 4, 8, 16)).where(second); got != "at nodes=8,16 with load x2" {
		t.Error(got)
	}
}

func TestCurvesLeaveOutPointsAtWhichJobsDoNotFit(t *testing.T) {
	d := onCurves(fourCandidates, []float64{1, 2}, 2, 4, 8, 16)
	var b strings.Builder
	if err := d.Sheet().WriteTerminal(&b, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	checkText(t, "terminal", strings.Join(strings.Fields(b.String()), " "), []string{
		"medians with load x1 A candidate with * cannot win at that point. nodes fifo sjf <drf> backfill winner",
		"2 - - - - 12 jobs do not fit",
		"4 25h 8h20m 13h53m20s 5h33m20s* sjf 8 6m40s 5m 100 s 3m20s <drf> 16 0 s 0 s 0 s 0 s none", "medians with load x2",
	}, []string{"verdict", "identical"})
	page := pageOf(t, d)
	checkText(t, "page", page, []string{
		"Mean waiting time, s, by nodes with load x1: medians, with 95 % intervals. The scale is logarithmic",
		"&lt;drf&gt;, nodes=8 load=x1: 100 s", "GPU use", "Cost, $", "by nodes with load x2", "charts</summary>\n<h2>Mean waiting time",
	}, []string{"<drf>", "nodes=2 load=x1:", "NaN"})
	checkText(t, "brief", d.Brief(), []string{"nodes=2 load=x1: 12 jobs do not fit", "nodes=4 load=x1: backfill cannot win"}, nil)
	back, err := Decode(bytes.NewReader(d.JSON()))
	if err != nil || pageOf(t, back) != page {
		t.Errorf("the page changes when the document is read: %v", err)
	}
}

func TestCurvesWithLongNamesFitATerminal(t *testing.T) {
	names := []string{"backfill+most-allocated", "backfill+least-allocated", "fair-share+most-allocated", "priority+least-allocated"}
	var b strings.Builder
	if err := onCurves(names, []float64{1}, 2, 4, 8, 16).Sheet().WriteTerminal(&b, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	checkText(t, "terminal", b.String(), []string{"(1) " + names[0], "12 jobs do not fit", names[1] + "\n", names[2] + "\n"}, []string{"…"})
	for line := range strings.SplitSeq(b.String(), "\n") {
		if layout.Width(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
}
