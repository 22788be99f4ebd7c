package baseline

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// notFigures are the numbers of a report that are neither compared nor exported, each with the reason. A key stands for a field and
// everything in it.
var notFigures = map[string]string{
	".Expectations.After":        "the timeline has the end of that step",
	".Traffic.NeededAtMost":      "it is a bound for judging the latency, which is a figure",
	".StoreLoad.Windows.Seconds": "it is the divisor of the window's rate, which is a figure",

	".Seed":                    "it identifies the run",
	".Steps":                   "the kernel's steps are work of the simulator, and depend on the build like the digest",
	".Host":                    "it is measured on the host, and differs between runs",
	".MoreNotRun":              "it counts runs, and is not stored",
	".PartialProblem":          "it is part of a finding; findings are matched by their keys",
	".Timeline.Problem":        "it is part of a finding",
	".Expectations.Problem":    "it is part of a finding",
	".Measures.Problem":        "it is part of a finding",
	".Trials.Broken":           "it locates a finding",
	".Trials.BrokenAt":         "it locates a finding",
	".Controllers.RefusedWith": "they are status codes; the number of refused requests is a figure",
	".NoteValues.Place":        "it locates a note in the files, and is no result of the run",
	".Pods":                    "it is the table from which latencies are computed, and only a run that is asked for it has it",
	".Measures.Slowest":        "they explain a finding",
	".Causes":                  "they explain a finding, and only pages have them",
	".Timeline.Reading":        "it puts a finding into words",
	".Expectations.Reading":    "it puts a finding, or a figure of another table, into words",
	".Breakdowns":              "they break the history down for pages, and which of them a report has depends on its findings",
	".BreakdownsLeftOut":       "it belongs to the parts",
	".Distributions":           "they are for plots; the tables of latencies and traffic have their percentiles",
	".Repeating":               "it is the result of a second run, which only some seeds get",
	".Decisions":               "they explain single scheduling attempts, and only on request",
	".Definitions":             "it says what the figures mean",
	".Splits":                  "they divide figures of other tables, and only a run that is asked for them has them",

	".Timeline.LastEpisode":       "it explains a convergence, which is the figure",
	".Timeline.LastRepairEpisode": "it explains a convergence, which is the figure",
	".Measures.LastEpisode":       "it explains a convergence, which is the figure",

	".Controllers.Assertions.Place": "it locates an assertion in the source, and is no result of the run",
	".Printed":                      "these lines explain a finding, and only failed runs have them",

	".Replay.RecordedSeconds":        "it is part of the input",
	".Replay.Figures.Recorded":       "it is part of the input",
	".Replay.Figures.RecordedCurve":  "it is part of the input",
	".Replay.Figures.Error.Relative": "it follows from the absolute error, which is a figure",
}

// numbers gives every slice, map and pointer below v an element, sets all numbers to 1, and passes each number to visit.
func numbers(t *testing.T, v reflect.Value, path string, visit func(path string, number reflect.Value)) {
	if _, skipped := notFigures[path]; skipped {
		visit(path, reflect.Value{})
		return
	}
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				numbers(t, v.Field(i), path+"."+f.Name, visit)
			}
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		numbers(t, v.Elem(), path, visit)
	case kind == reflect.Slice:
		// Two numbers, because the width of a time series only shows in its second value.
		n := 1
		if v.Type() == reflect.TypeFor[reports.Numbers]() && strings.Contains(path, "History") {
			n = 2
		}
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			numbers(t, v.Index(i), path, visit)
		}
	case kind == reflect.Map:
		element := reflect.New(v.Type().Elem()).Elem()
		numbers(t, element, path, visit)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), element)
	case v.CanInt() || v.CanUint() || v.CanFloat():
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
		visit(path, v)
	case v.Type() == reflect.TypeFor[reports.Verdict]():
		v.SetString(string(reports.Held))
	case kind != reflect.String && kind != reflect.Bool:
		t.Errorf("%s: this test does not know the kind %s", path, kind)
	}
}

// Every number of a report is changed in turn. A new field fails here until figures.Raw lists it.
func TestEveryFigureIsComparedAndExported(t *testing.T) {
	// full returns a report in which the n-th number is changed, and the paths of all numbers.
	skipped := map[string]bool{}
	full := func(n int) (runs []*reports.Report, paths []string) {
		r := &reports.Report{Scenario: reports.Scenario{Inputs: "the same"}}
		numbers(t, reflect.ValueOf(r).Elem(), "", func(path string, number reflect.Value) {
			if !number.IsValid() {
				skipped[path] = true
				return
			}
			if len(paths) == n {
				number.Set(reflect.ValueOf(7).Convert(number.Type()))
			}
			paths = append(paths, path)
		})
		return []*reports.Report{r}, paths
	}
	csv := func(runs []*reports.Report) string {
		var b strings.Builder
		if err := wording.WriteCSV(&b, runs); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	before, paths := full(-1)
	if same, _ := full(-1); Compare(before, same, DefaultThreshold).Regressed() || !slices.Contains(paths, ".Traffic.Losses.Count") {
		t.Fatalf("equal reports differ, or numbers are missing: %q", paths)
	}
	for n, path := range paths {
		after, _ := full(n)
		if !slices.Contains(codes(Compare(before, after, DefaultThreshold)), codeNotRepeated) {
			t.Errorf("a baseline does not compare %s", path)
		}
		if csv(before) == csv(after) {
			t.Errorf("the CSV does not have %s", path)
		}
	}
	for path := range notFigures {
		if !skipped[path] {
			t.Errorf("reports have no %s", path)
		}
	}
}

// codes returns the codes of all findings and notes.
func codes(r *Result) (all []reports.Code) {
	tally := r.Tally()
	for _, f := range tally.Findings {
		all = append(all, f.Code)
	}
	for _, n := range tally.Notes {
		all = append(all, n.Code)
	}
	return all
}

func served(r *reports.Report) {
	r.Traffic = []reports.Traffic{{Step: "c", Sent: 1000, Succeeded: 1000, Mean: .02, P50: .02}}
	r.Applications = []reports.Application{{Name: "web", Received: 1000, CPU: 20}}
	r.Autoscaling = &reports.Autoscaling{CostDollars: .1}
	r.Checks = []reports.CheckCoverage{{Guarantee: "one-leader", JudgedShare: 1}}
	r.Schedules = []reports.Schedule{{Step: "kill", Fired: 3}}
	r.Jobs = []reports.ReplayedJobs{{Step: "week", Metrics: map[string]float64{"waiting_seconds_mean": 100}}}
}

func TestRegressionsOfServiceCostAndCoverage(t *testing.T) {
	for metric, x := range map[string]struct {
		edit func(r *reports.Report)
		want string
	}{
		"share of lost requests of step c":     {func(r *reports.Report) { r.Traffic[0].Failed, r.Traffic[0].Succeeded = 310, 690 }, "31 <= 0"},
		"p50 latency of step c":                {func(r *reports.Report) { r.Traffic[0].P50 = .2 }, "0.2 <= 0.022"},
		"rejected requests of application web": {func(r *reports.Report) { r.Applications[0].Rejected = 50 }, "50 <= 1"},
		"mean waiting time of step week":       {func(r *reports.Report) { r.Jobs[0].Metrics["waiting_seconds_mean"] = 200 }, "200 <= 110"},
		"cost of nodes":                        {func(r *reports.Report) { r.Autoscaling.CostDollars = .2 }, "0.2 <= 0.11"},
		"judged share of check one-leader":     {func(r *reports.Report) { r.Checks[0].JudgedShare = .5 }, "50 >= 90"},
		"judged share of: it is up":            {func(r *reports.Report) { r.Expectations[0].JudgedShare = new(.25) }, "25 >= 90"},
		"missed faults of step kill":           {func(r *reports.Report) { r.Schedules[0].Missed = 2 }, "2 <= 0"},
	} {
		for _, seeds := range []int{1, 8} {
			good, bad := runs(seeds, served), runs(8, func(r *reports.Report) { served(r); x.edit(r) })
			found := Compare(good, bad, DefaultThreshold).Tally().Findings
			if len(found) != 1 {
				t.Fatalf("%s, %d seeds: got %v", metric, seeds, found)
			}
			f := found[0]
			got := f.Value.Seen + " " + f.Value.Operator + " " + f.Value.Bound
			if f.Code != codeRegression || f.Subject != "shop: "+metric || got != x.want || len(f.Seeds) != 8 {
				t.Errorf("%s: got %s about %q with %s and seeds %v, want %s", metric, f.Code, f.Subject, got, f.Seeds, x.want)
			}
			if better := Compare(bad, good, DefaultThreshold); better.Regressed() {
				t.Errorf("%s: an improvement fails: %q", metric, better.Regressions())
			}
		}
	}
}

func TestFiguresThatAnOlderBaselineLacks(t *testing.T) {
	older := runs(1, func(r *reports.Report) { served(r); r.Scenario.Inputs, r.Checks, r.Schedules = "a", nil, nil })
	result := Compare(older, runs(1, func(r *reports.Report) { served(r); r.Scenario.Inputs = "a" }), DefaultThreshold)
	if !slices.Equal(codes(result), []reports.Code{codeFiguresNotCompared}) || !strings.HasSuffix(result.Scenarios[0].Notes[0], ": checks, schedules") {
		t.Errorf("got %q", result.Lines())
	}
}

func TestFindingsAreMatchedByKey(t *testing.T) {
	with := func(code reports.Code, message string) []*reports.Report {
		failed := runs(2, nil)
		failed[1].Add(reports.Finding{Code: code, Object: "pod/default/a", Message: message})
		return failed
	}
	for _, x := range []struct {
		name          string
		before, after []*reports.Report
		isNew         bool
	}{
		{"other words", with("a", "one"), with("a", "two"), false},
		{"another code", with("a", "one"), with("b", "one"), true},
		{"an older release", with("", "one"), with("a", "two"), false},
	} {
		if got := Compare(x.before, x.after, DefaultThreshold); got.Regressed() != x.isNew || slices.Contains(codes(got), codeNewFailure) != x.isNew {
			t.Errorf("%s: got %q", x.name, got.Lines())
		}
	}
}

func TestConvergenceThatTheNextStepCutsShort(t *testing.T) {
	// An unnamed step ends at 10 s, and the next one begins after a pause.
	steps := func(convergence *float64, pause float64) []*reports.Report {
		return runs(8, func(r *reports.Report) {
			r.Timeline[0].Started = new(10 + pause)
			r.Timeline = append(r.Timeline, reports.Step{
				ID: "step-9d791e63", Unnamed: true, What: "reboot node-0", Verdict: reports.Held, Started: new(0.0), Ended: new(10.0), Convergence: convergence,
			})
			r.StepTotals.Steps = []string{"step-9d791e63", "rollout"}
		})
	}
	if got := Compare(steps(new(0.0), 0), steps(nil, 0), DefaultThreshold); !slices.Equal(codes(got), []reports.Code{codeUndecided}) {
		t.Errorf("the next step begins at once: got %q", got.Lines())
	}
	found := Compare(steps(new(20.0), 60), steps(nil, 60), DefaultThreshold).Tally().Findings
	want := `shop: convergence after “reboot node-0” is 200 % worse than in the baseline: at least 60 s, was 20 s`
	if len(found) != 1 || !strings.HasPrefix(found[0].Message, want) || strings.Contains(found[0].Message, "step-9d") || !strings.Contains(found[0].Subject, "step-9d791e63") {
		t.Errorf("a minute is no longer enough: got %v", found)
	}
}
