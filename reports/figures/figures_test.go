package figures_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/reports/trend"
)

func TestValues(t *testing.T) {
	metered := reports.Report{
		ControlPlane: []reports.Program{{Component: "kube-scheduler", Work: reports.Work{Instructions: 900, Allocations: 8, Bytes: 70}}},
		Controllers:  []reports.Controller{{Image: "unmetered"}, {Image: "operator", Work: reports.Work{Instructions: 500}}},
	}
	autoscaled := reports.Report{Autoscaling: &reports.Autoscaling{CostDollars: 1.5, Launched: 2, Terminated: 1}}
	served := reports.Report{Traffic: []reports.Traffic{{Step: "a", Succeeded: 6, Failed: 1, Unsent: 1}, {Step: "b", Failed: 3}}}
	timed := reports.Report{Latencies: []reports.Latency{{Name: catalogue.PodStartup, P50: 1000, P90: 1500, P99: 2000}}}
	for _, c := range []struct {
		name   string
		in     figures.Commands
		report *reports.Report
		want   []float64
	}{
		{"instructions of kube-scheduler", figures.Baselines, &metered, []float64{900}},
		{"allocations of kube-scheduler", figures.Baselines, &metered, []float64{8}},
		{"allocated bytes of kube-scheduler", figures.Baselines, &metered, []float64{70}},
		{"instructions of operator", figures.Baselines, &metered, []float64{500}},
		{"instructions of unmetered", figures.Baselines, &metered, nil},
		{"cost of nodes", figures.Curves, &autoscaled, []float64{1.5}},
		{"cost of nodes", figures.Curves, &served, nil},
		{catalogue.NodeCost, figures.Autoscalers, &autoscaled, []float64{1.5}},
		{catalogue.NodeCost, figures.Schedulers, &autoscaled, nil},
		{catalogue.NodeChurn, figures.Measures, &autoscaled, []float64{3}},
		{"share of lost requests of step a", figures.Baselines, &served, []float64{25}},
		{catalogue.LostRequests, figures.Measures, &served, []float64{5}},
		{catalogue.LostRequests, figures.Measures, &autoscaled, nil},
		{"pod_startup p99", figures.Baselines, &timed, []float64{2}},
		{catalogue.PodStartup, figures.Schedulers, &timed, []float64{1000, 1500, 2000}},
		{catalogue.Unavailability, figures.Schedulers, &timed, []float64{0}},
	} {
		var got []float64
		for _, m := range figures.Read(c.report, c.in) {
			if m.Name == c.name {
				got = append(got, m.Value)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s is %v, want %v", c.name, got, c.want)
		}
	}
}

func TestALongerRunDoesNotExcuseTheCountsOfMeteredPrograms(t *testing.T) {
	r := &reports.Report{Controllers: []reports.Controller{{Image: "operator", Work: reports.Work{Instructions: 500}}}}
	all := figures.Read(r, figures.Baselines)
	if len(all) != 3 || slices.ContainsFunc(all, func(m figures.Reading) bool { return m.Grows || m.Better != catalogue.Lower }) {
		t.Errorf("the figures are %+v", all)
	}
}

func TestRowsAreComplete(t *testing.T) {
	isFlagValue := regexp.MustCompile(`^\w+$`)
	for i, f := range figures.Table {
		row, listed := catalogue.Find(f.Name)
		repeats := func(other figures.Figure) bool { return other.Name == f.Name && other.In&f.In != 0 }
		switch {
		case f.Name == "" || f.In == 0 || f.Read == nil:
			t.Errorf("row %d needs Name, In and Read", i)
		case slices.ContainsFunc(figures.Table[:i], repeats):
			t.Errorf("%s has two rows", f.Name)
		case f.In&figures.Measures != 0 && (!listed || row.Source != catalogue.Run):
			t.Errorf("%s is in Measures, so it needs a row in ofRuns of the catalogue", f.Name)
		case f.In&figures.Comparisons != 0 && !listed && (f.Title == "" || !isFlagValue.MatchString(f.Name)):
			t.Errorf("%s is in comparisons, so it needs a title, and a name of letters, digits and underscores", f.Name)
		}
	}
}

// runs returns the reports of eight seeds, in which most figures are proportional to n.
func runs(n int64) (all []*reports.Report) {
	x := float64(n)
	for seed := range uint64(baseline.MinSeeds) {
		all = append(all, &reports.Report{
			Scenario: reports.Scenario{Name: "shop", Hash: fmt.Sprint(n)}, Seed: seed + 1, Mode: "benchmark",
			Timeline:     []reports.Step{{ID: "up", Verdict: reports.Held, Convergence: &x}},
			Latencies:    []reports.Latency{{Name: catalogue.PodStartup, P50: 1000 * x, P99: 2000 * x}},
			Requests:     []reports.Requests{{Client: "kubelet/v1", Count: 100 * n}},
			Traffic:      []reports.Traffic{{Step: "up", Sent: 100, Succeeded: 100 - n, Failed: n, P50: x}},
			Autoscaling:  &reports.Autoscaling{CostDollars: x, NodeHours: x, EvictedPods: n},
			Controllers:  []reports.Controller{{Image: "operator", Work: reports.Work{Instructions: uint64(n)}}},
			Store:        reports.Store{Keys: 100 * n},
			Expectations: []reports.Expectation{{ID: "it is up", Kind: "eventually", Verdict: reports.Held, At: &x}},
		})
	}
	return all
}

// Package compare has the same test for comparisons, which need real runs.
func TestEveryRowReachesBaselinesSweepsAndTrends(t *testing.T) {
	table := figures.Table
	t.Cleanup(func() { figures.Table = table })
	figures.Table = append(slices.Clip(table), figures.Figure{
		Name: "added_row", Title: "keys", Better: catalogue.Lower, In: figures.Everywhere,
		Read: func(r *reports.Report, m figures.Reading) []figures.Reading {
			m.Value = float64(r.Store.Keys)
			return []figures.Reading{m}
		},
	})
	before, after := runs(1), runs(2)

	compared := baseline.Compare(before, after, baseline.DefaultThreshold).Scenarios[0]
	change := func(name string) *baseline.Change {
		if i := slices.IndexFunc(compared.Changes, func(c *baseline.Change) bool { return c.Name == name }); i >= 0 {
			return compared.Changes[i]
		}
		return nil
	}
	if c := change("added_row"); c == nil || !c.Regression || c.Before != 100 || c.ShownName() != "keys" {
		t.Errorf("the baseline has the new row as %+v", c)
	}
	for _, m := range figures.Read(after[0], figures.Baselines) {
		if c := change(m.Name); c == nil && !slices.Contains(compared.Equal, m.Name) || c != nil && c.After != m.Value {
			t.Errorf("the baseline has %s as %+v, want %v", m.Name, c, m.Value)
		}
	}

	plan, err := sweep.Parse("n=1,2")
	if err != nil {
		t.Fatal(err)
	}
	var collection trend.Collection
	collection.Add("1.json", before)
	collection.Add("2.json", after)
	for command, curves := range map[string][]*baseline.Curve{
		"sweep": sweep.New(plan, compared.Seeds, [][]*reports.Report{before, after}, nil).Curves,
		"trend": collection.Document(trend.ByTime, baseline.DefaultThreshold).Scenarios[0].Curves,
	} {
		for _, m := range figures.Read(after[0], figures.Curves) {
			has := func(c *baseline.Curve) bool {
				return c.Name == m.Name && c.Unit == m.Unit && c.Better == m.Better && float64(c.Points[1].Median) == m.Value
			}
			if !slices.ContainsFunc(curves, has) {
				t.Errorf("the %s has no curve %s that ends at %v", command, m.Name, m.Value)
			}
		}
	}
}
