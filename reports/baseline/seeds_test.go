package baseline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// seeded returns a run for each value of a measure, with the seeds 1, 2 and so on. A run with a negative value fails.
func seeded(values ...float64) []*reports.Report {
	return runs(len(values), func(r *reports.Report) {
		r.Timeline, r.Latencies = nil, nil
		bounded("at most 1000", values[r.Seed-1])(r)
		if values[r.Seed-1] < 0 {
			r.Expectations[0].Verdict = reports.Failed
		}
	})
}

// confirm runs the first seeds of later, and lets Confirm run the others. It is out of time after the last one.
func confirm(before, later []*reports.Report, first int) (r *Result, all []*reports.Report, extra []uint64) {
	r, all = Confirm(before, later[:first], DefaultThreshold, func(wanted []ExtraRun) ([]*reports.Report, error) {
		if run := find(later, wanted[0].Seed); run != nil {
			extra = append(extra, run.Seed)
			return []*reports.Report{run}, nil
		}
		return []*reports.Report{nil}, errors.New("out of time")
	})
	return r, all, extra
}

func TestMoreSeedsTellAChangeFromChance(t *testing.T) {
	const all = "[2 3 4 5 6 7 8]"
	for name, x := range map[string]struct {
		before, later []*reports.Report
		first         int
		extra         string
		tone          sheet.Status
		want          string
	}{
		"no suspect":  {seeded(10), seeded(10.9, 99), 1, "[]", sheet.Held, "nothing is worse"},
		"better":      {seeded(10), seeded(1, 99), 1, "[]", sheet.Held, "nothing is worse"},
		"chance":      {seeded(10), seeded(20, 20, 10.9, 20), 1, "[2 3]", sheet.Held, "ran 2 more seeds, because 1 metric looked"},
		"the eighth":  {seeded(10), seeded(20, 20, 20, 20, 20, 20, 20, 9), 1, all, sheet.Held, "other seeds did not confirm that"},
		"a change":    {seeded(10), seeded(12, 12, 13, 12, 12, 12, 13, 12, 9), 1, all, sheet.Failed, "1 is worse with all 8 seeds"},
		"from zero":   {seeded(0), seeded(1, 9, 5, 30, 2, 8, 4, 7), 1, all, sheet.Failed, "rose from 0 to 6"},
		"zero again":  {seeded(0), seeded(1, 0), 1, "[2]", sheet.Held, "other seeds did not confirm that"},
		"lucky":       {seeded(10), seeded(12, 20, 21, 22, 23, 24, 25, 26), 1, all, sheet.Undecided, "a baseline of 1 seed cannot tell"},
		"beyond luck": {seeded(10), seeded(12, 200, 210, 220, 230, 240, 250, 260), 1, all, sheet.Failed, "rose from 10 to 225"},
		"one far off": {seeded(10), seeded(20, 20, 20, 900, 20, 20, 20, 20), 1, all, sheet.Failed, "rose from 10 to 20"},
		"the median":  {seeded(1, 10, 10), seeded(20, 20, 20, 10), 3, "[4]", sheet.Held, "other seeds did not confirm that"},
		"seven":       {seeded(9, 9, 9, 9, 9, 9, 9), seeded(12, 12, 12, 12, 12, 12, 12, 12), 7, "[8]", sheet.Failed, "ran 1 more seed,"},
		"pairs": {
			seeded(50, 1, 2, 3, 50, 50, 50, 50), seeded(60, 2, 4, 6, 60, 60, 60, 60), 1, all, sheet.Failed, "1 is worse with all 8 seeds",
		},
		"failed before": {seeded(10, -1), seeded(20, -1, 10), 1, "[3]", sheet.Held, "other seeds did not confirm that"},
		"fails":         {seeded(10), seeded(20, -1, 10), 1, "[2]", sheet.Undecided, "the run with seed 2 did not hold"},
		"fails now":     {seeded(10, 10), seeded(20, -1, 10), 1, "[2]", sheet.Failed, "shop now fails with 1 seed"},
		"out of time":   {seeded(10), seeded(20, 20), 1, "[2]", sheet.Undecided, "no more were run: out of time"},
	} {
		r, runs, extra := confirm(x.before, x.later, x.first)
		s := r.Sheet()
		text := strings.Join(append(r.Lines(), s.Heading()), "\n")
		if fmt.Sprint(extra) != x.extra || len(runs) != x.first+len(extra) || s.Tone() != x.tone || !strings.Contains(text, x.want) {
			t.Errorf("%s: %s with the extra seeds %v, want %s with %s, and %q in\n%s", name, s.Tone(), extra, x.tone, x.extra, x.want, text)
		}
		verdict := (&reports.Summary{Tallies: []*reports.Tally{r.Tally()}}).Verdict()
		if wording.Status(verdict) != s.Status || r.Regressed() != (verdict != reports.Held) {
			t.Errorf("%s: the sheet says %s, the findings say %s, and Regressed is %t", name, s.Status, verdict, r.Regressed())
		}
		if slices.Contains(codes(r), codeSeedsNotInBaseline) {
			t.Errorf("%s: a warning about the extra seeds:\n%s", name, text)
		}
	}
}

func TestOnlyScenariosWithSuspectsRunMoreSeeds(t *testing.T) {
	later := map[string][]float64{"same": {10}, "chance": {20, 10}, "worse": {20, 20, 20, 20, 20, 20, 20, 20}}
	run := func(name string, seed uint64, values ...float64) *reports.Report {
		r := seeded(values...)[seed-1]
		r.Scenario.Name = name
		return r
	}
	var before, after []*reports.Report
	for _, name := range []string{"chance", "same", "worse"} {
		before, after = append(before, run(name, 1, 10)), append(after, run(name, 1, later[name]...))
	}
	r, all := Confirm(before, after, DefaultThreshold, func(wanted []ExtraRun) (extra []*reports.Report, _ error) {
		for _, w := range wanted {
			name := after[w.Like].Scenario.Name
			extra = append(extra, run(name, w.Seed, later[name]...))
		}
		return extra, nil
	})
	var order string
	for _, run := range all {
		order += fmt.Sprintf("%.1s%d ", run.Scenario.Name, run.Seed)
	}
	if got := r.Regressions(); order != "c1 c2 s1 w1 w2 w3 w4 w5 w6 w7 w8 " || len(got) != 1 || !strings.HasPrefix(got[0], "worse: ") {
		t.Errorf("the runs %s have the regressions %q", order, got)
	}
	if next := Compare(all, after, DefaultThreshold); next.Regressed() || len(codes(next)) > 0 {
		t.Errorf("as the next baseline: %q", next.Lines())
	}
}

func TestTooFewSeedsDoNotDecide(t *testing.T) {
	for seeds := 1; seeds < MinSeeds; seeds++ {
		r := Compare(runs(seeds, nil), runs(seeds, slower(20)), DefaultThreshold)
		s, suite := r.Sheet(), &sheet.Sheet{Status: sheet.Held, Reason: "all held"}
		r.AddTo(suite)
		for _, s := range []*sheet.Sheet{s, suite} {
			if s.Status != sheet.Undecided || !strings.Contains(s.Summary()[0], "2 metrics may be worse") {
				t.Errorf("%d seeds: %s: %s", seeds, s.Tone(), s.Heading())
			}
		}
		if text := shown(t, r); !r.Regressed() || !strings.Contains(text, "1-8") || len(r.Checks()[0].Failures) != 1 {
			t.Errorf("%d seeds: %+v\n%s", seeds, r.Checks(), text)
		}
	}
}

func TestFewSeedsThatDisagreeDoNotDecide(t *testing.T) {
	for want, later := range map[sheet.Status][][]float64{
		sheet.Undecided: {{880, 880, 10}, {880, 10, 10}, {880, 9}},
		sheet.Held:      {{10, 10, 10}, {10.9, 9, 1}},
	} {
		for _, values := range later {
			if s := Compare(seeded(10, 10, 10), seeded(values...), DefaultThreshold).Sheet(); s.Status != want {
				t.Errorf("%v: %s, want %s", values, s.Heading(), want)
			}
		}
	}
}

// A latency of failed attempts exists in few seeds. One of them cannot decide for all.
func TestAMetricOfOneSeedIsNoRegression(t *testing.T) {
	attempts := func(ms float64) []*reports.Report {
		return runs(8, with(func(r *reports.Report) {
			r.Latencies = append(r.Latencies, reports.Latency{Name: "attempts", Labels: "result=unschedulable", P50: ms, P99: ms})
		}, 3))
	}
	if r := Compare(attempts(2), attempts(5), DefaultThreshold); r.Regressed() {
		t.Error(r.Regressions())
	}
}
