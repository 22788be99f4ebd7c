package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// waits returns the parts of a time.
func waits(limit, pull float64) []reports.Part {
	return []reports.Part{
		{Wait: reports.Wait{Name: "a rate limit", Setting: "kubeAPIQPS"}, Seconds: limit},
		{Wait: reports.Wait{Name: "pulling images"}, Seconds: pull},
	}
}

// converges splits the convergence of the step.
func converges(limit, pull float64) func(*reports.Report) {
	return func(r *reports.Report) {
		r.Timeline[0].Convergence = new(limit + pull)
		r.Splits = []reports.Split{{Metric: "convergence_seconds", Step: "rollout", Seconds: limit + pull, Parts: waits(limit, pull)}}
	}
}

// tail sets a 99th percentile, and splits the slowest sample.
func tail(p99, limit float64) func(*reports.Report) {
	return func(r *reports.Report) {
		r.Latencies[0].P99 = 1000 * p99
		r.Splits = []reports.Split{{Metric: "scheduling", Percentile: 100, Seconds: limit + 1, Parts: waits(limit, 1)}}
	}
}

func measuresStartup(limit float64) func(*reports.Report) {
	return func(r *reports.Report) {
		r.Measures = []reports.Measure{{ID: "m", Metric: "pod_startup p90", Value: new(limit + 1), Bound: "at most 9"}}
		r.Measures[0].Verdict = reports.Held
		r.Splits = []reports.Split{{Measure: "m", Percentile: 90, Seconds: limit + 1, Parts: waits(limit, 1)}}
		if limit > 8 {
			r.Measures[0].Verdict = reports.Failed
		}
	}
}

func shown(t *testing.T, r *Result) string {
	t.Helper()
	var out strings.Builder
	if err := r.Sheet().WriteTerminal(&out, sheet.Screen{Width: 300}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestTheChangedPartIsNamed(t *testing.T) {
	const limit = "a rate limit (kubeAPIQPS)"
	for _, test := range []struct {
		name          string
		before, after func(*reports.Report)
		// want is empty if no part may be named.
		want string
	}{
		{"not the longest", converges(1, 30), converges(11, 30.5), "part: the time for " + limit + " grew from 1 s to 11 s hint:"},
		{
			"two parts", converges(1, 5), converges(5, 15),
			"part: the time for pulling images grew from 5 s to 15 s; the time for " + limit + " grew from 1 s to 5 s",
		},
		{"an improvement", converges(11, 5), converges(1, 6), "convergence after “rollout” " + limit + " 11 s 1 s"},
		{"a percentile", tail(2, 2), tail(8, 9), "part: in the slowest sample, the time for " + limit + " grew from 2 s to 9 s"},
		{"the slowest sample disagrees", tail(2, 20), tail(8, 9), ""},
		{"a measure", measuresStartup(1), measuresStartup(5), "part: the time for " + limit + " grew from 1 s to 5 s"},
		{"a measure that fails now", measuresStartup(1), measuresStartup(15), "start-up time of pods p90 " + limit + " 1 s 15 s"},
		{"a small change", converges(10, 10), converges(10.2, 10), ""},
		{"an old baseline", nil, converges(30, 10), ""},
	} {
		got := shown(t, Compare(runs(8, test.before), runs(8, test.after), DefaultThreshold))
		if !strings.Contains(got, test.want) || strings.Contains(got, limit) != (test.want != "") {
			t.Errorf("%s: want %q in %s", test.name, test.want, got)
		}
	}
}

func TestTheSettingsThatDifferAreNamed(t *testing.T) {
	qps := func(pools ...string) func(*reports.Report) {
		return func(r *reports.Report) {
			for _, pool := range pools {
				s := reports.Setting{Component: "kubelet", Pool: pool, Name: "kubeAPIQPS", Value: "2", Default: "50"}
				r.Cluster.Settings = append(r.Cluster.Settings, s)
			}
		}
	}
	on := func(edit func(*reports.Report)) []*reports.Report {
		return runs(3, func(r *reports.Report) {
			r.Cluster = reports.Cluster{Kubernetes: "v1.36", EtcdMembers: 3, Nodes: 3}
			r.CostTable = &reports.CostTable{Name: "built-in", Fingerprint: "a"}
			edit(r)
		})
	}
	same := func(*reports.Report) {}
	for _, test := range []struct {
		before, after func(*reports.Report)
		want          string
	}{
		{same, qps("a", "b"), "kubelet kubeAPIQPS 50 2"},
		{qps("a", "b"), qps("b"), "kubelet kubeAPIQPS of pool a 2 50"},
		{same, func(r *reports.Report) { r.Cluster.Nodes = 5 }, "number of nodes at the start 3 5"},
		{same, func(r *reports.Report) { r.Cluster.Kubernetes = "v1.35" }, "version of Kubernetes v1.36 v1.35"},
		{same, func(r *reports.Report) { r.CostTable.Fingerprint = "b" }, "cost table built-in (a) built-in (b)"},
		{qps("a"), qps("a"), ""},
		{same, func(r *reports.Report) { r.Cluster.Nodes, r.Cluster.FirstNodes = 5, new(3) }, ""},
		{same, func(r *reports.Report) { r.Cluster.ControlPlaneCores = 4 }, ""}, // Older reports lack it.
	} {
		got := shown(t, Compare(on(test.before), on(test.after), DefaultThreshold))
		if strings.Contains(got, "Settings that differ setting was is "+test.want) != (test.want != "") {
			t.Errorf("want %q in %s", test.want, got)
		}
		if strings.Contains(got, "speed are not simulated") != strings.Contains(test.want, "version") {
			t.Errorf("want a warning about speed only for other versions: %s", got)
		}
	}
}

func TestAProgramHasItsIdleTimeAndItsWork(t *testing.T) {
	spends := func(work float64) func(*reports.Report) {
		return func(r *reports.Report) {
			r.Costs = []reports.Cost{
				{Operation: "kube-controller-manager.background", CPUSeconds: 10}, {Operation: "kcm.job.sync", CPUSeconds: work},
			}
			r.StepTotals.Totals = []reports.Total{
				{Name: reports.CPUName("kube-controller-manager"), Count: reports.Numbers{0, 1}, Nanos: reports.Numbers{0, 10e9}},
				{Name: reports.CPUName("kcm"), Count: reports.Numbers{0, 1}, Nanos: reports.Numbers{0, int64(work * 1e9)}},
			}
		}
	}
	const name, end = "shop: simulated CPU time of kube-controller-manager ", " (8 seeds), since step “rollout”"
	for work, want := range map[float64][]string{
		1.5: {name + "without idle work is 50 % worse than in the baseline: 1.5 s, was 1 s" + end},
		6.5: {
			name + "without idle work is 550 % worse than in the baseline: 6.5 s, was 1 s" + end,
			name + "is 50 % worse than in the baseline: 16.5 s, was 11 s" + end,
		},
	} {
		if got := Compare(runs(8, spends(1)), runs(8, spends(work)), DefaultThreshold).Regressions(); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
