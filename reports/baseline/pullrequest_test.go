package baseline

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func TestTheRangeIsThatOfTheChangesOnTheSameSeed(t *testing.T) {
	for want, factors := range map[string][]float64{
		"(20 seeds)":                       {2},
		"(20 seeds, from 50 % to 200 %)":   {1.5, 2, 3, 2},
		"(20 seeds, from -0.5 % to 100 %)": {2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, .995},
	} {
		after := runs(20, func(r *reports.Report) { slower(factors[int(r.Seed)%len(factors)])(r) })
		if got := Compare(runs(20, nil), after, DefaultThreshold).Regressions(); len(got) == 0 || !strings.Contains(got[0], want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEventsAreComparedByTheKindOfTheirObjects(t *testing.T) {
	events := func(pod string, count int64) []*reports.Report {
		return runs(1, func(r *reports.Report) {
			r.Events = []reports.Event{{Type: "Warning", Reason: "Unhealthy", Count: count, Object: "pod/default/" + pod}}
		})
	}
	before := events("web-654cdc8b8d-znpkx", 39)
	if got := Compare(before, events("web-6dd477fc6-v7cg6", 39), DefaultThreshold).figureTable().Table; got != nil {
		t.Errorf("another name is a change: %v", got)
	}
	got := Compare(before, events("web-6dd477fc6-v7cg6", 78), DefaultThreshold).figureTable().Table
	want := sheet.Cells("events: Unhealthy type=Warning,object=pod", "39", "78", "100 % more")
	if len(got) != 2 || !slices.Equal(got[1], want) {
		t.Errorf("got %v, want one row: %v", got, want)
	}
}

// suiteOf returns the runs of n scenarios. Those with an even number take factor times as long.
func suiteOf(n int, factor float64) (all []*reports.Report) {
	for i := range n {
		all = append(all, runs(8, func(r *reports.Report) {
			r.Scenario.Name, r.Scenario.File = fmt.Sprint("s", i), fmt.Sprint(i, ".yaml")
			slower([]float64{factor, 1}[i%2])(r)
		})...)
	}
	return all
}

func TestInJUnitTheScenarioThatGotWorseFails(t *testing.T) {
	after := suiteOf(4, 2)
	var text strings.Builder
	if err := wording.WriteJUnit(&text, after, Compare(suiteOf(2, 1), after, DefaultThreshold).Checks()...); err != nil {
		t.Fatal(err)
	}
	var suites junit.Testsuites
	if err := xml.Unmarshal([]byte(text.String()), &suites); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range suites.Suites {
		got = append(got, fmt.Sprintf("%s: %d failed, %d skipped", s.Name, s.Failures, s.Skipped))
	}
	want := []string{"s0: 1 failed, 0 skipped", "s1: 0 failed, 0 skipped", "s2: 0 failed, 1 skipped", "s3: 0 failed, 1 skipped"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if checks := Compare(runs(8, nil), after, DefaultThreshold).Checks(); len(checks[len(checks)-1].Failures) != 1 {
		t.Errorf("nothing was compared, but the checks are %+v", checks)
	}
}

func TestTheMarkdownOfManyRegressionsIsShort(t *testing.T) {
	var text strings.Builder
	if err := Compare(suiteOf(60, 1), suiteOf(60, 2), DefaultThreshold).Sheet().WriteMarkdown(&text); err != nil {
		t.Fatal(err)
	}
	if got := text.String(); len(got) > 5000 || strings.Contains(got, "|---") || !strings.Contains(got, "more findings") {
		t.Errorf("%d bytes:\n%s", len(got), got)
	}
}

func TestAWaitForOneMoreWriteIsNoRegression(t *testing.T) {
	on := func(apiServers int, factor float64) []*reports.Report {
		return runs(MinSeeds, func(r *reports.Report) {
			r.Cluster.APIServers = apiServers
			slower(factor)(r)
		})
	}
	for name, c := range map[string]struct {
		after []*reports.Report
		want  bool
	}{
		"5 ms":                     {on(3, 1.5), false},
		"20 ms":                    {on(3, 3), true},
		"5 ms with other settings": {on(1, 1.5), true},
	} {
		if r := Compare(on(3, 1), c.after, DefaultThreshold); r.Regressed() != c.want {
			t.Errorf("%s: the regressions are %q", name, r.Regressions())
		}
	}
}

// The second scenario is still somewhat worse without the harmful edit, as it can be by chance.
func TestAHarmlessEditIsNotBlamedBesideAKnownCulprit(t *testing.T) {
	scenario := func(name string, factor float64) []*reports.Report {
		return runs(MinSeeds, func(r *reports.Report) {
			r.Scenario.Name = name
			slower(factor)(r)
		})
	}
	r := Compare(slices.Concat(scenario("a", 1), scenario("b", 1)), slices.Concat(scenario("a", 5), scenario("b", 1.15)), DefaultThreshold)
	r.Blame([]Edit{{Field: "label"}, {Field: "probe"}}, func([]*reports.Report, []int) bool { return true },
		func(later []*reports.Report, undone []int) ([]*reports.Report, error) {
			switch name := later[0].Scenario.Name; {
			case !slices.Contains(undone, 1):
				return later, nil
			case name == "b" && len(undone) == 1:
				return scenario(name, 1.09), nil
			default:
				return scenario(name, 1), nil
			}
		})
	all := r.Sheet().Findings
	if len(all) != 1 || !strings.HasPrefix(all[0].Text, "probe") || !slices.Contains(all[0].Affects, "scenario b") {
		t.Errorf("got the findings %+v, want one about the probe in both scenarios", all)
	}
}

func TestRemovedAndEditedChecksAreNamed(t *testing.T) {
	checking := func(texts ...string) []*reports.Report {
		return runs(1, func(r *reports.Report) {
			for _, text := range texts {
				e := reports.Expectation{ID: text[:1], Kind: "always", Text: text, Verdict: reports.Held}
				r.Expectations = append(r.Expectations, e)
			}
		})
	}
	text := strings.Join(Compare(checking("a > 1", "b > 1", "c > 1"), checking("a > 1", "b > 0"), DefaultThreshold).Lines(), "\n")
	if want := "removes or edits these checks: “b”, “c”"; !strings.Contains(text, want) {
		t.Errorf("got %q, want %q", text, want)
	}
}

// The hooks of a chart count in the measure of its step, but not in that step's row of the timeline.
func TestAMeasureIsComparedAlthoughAStepHasItsName(t *testing.T) {
	measuring := func(seconds float64) []*reports.Report {
		return runs(MinSeeds, func(r *reports.Report) {
			r.Measures = []reports.Measure{{Metric: `convergence_seconds{fault="rollout"}`, Value: &seconds, Verdict: reports.Held}}
		})
	}
	all := Compare(measuring(100), measuring(200), DefaultThreshold).Regressions()
	if len(all) != 1 || !strings.Contains(all[0], "200 s, was 100 s") {
		t.Errorf("got the regressions %q, want that of the measure", all)
	}
}
