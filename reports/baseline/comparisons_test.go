package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// contest compares two candidates with the given waiting times on eight seeds. The runs of those that are named fail.
func contest(spread, pack float64, failing ...string) *comparison.Document {
	h := comparison.Header{Schedulers: []string{"spread", "pack"}, Scenarios: []comparison.Scenario{{Name: "week"}}}
	var all []comparison.Run
	for seed := range uint64(8) {
		h.Seeds = append(h.Seeds, seed)
		for i, seconds := range []float64{spread, pack} {
			run := comparison.Run{Scheduler: h.Schedulers[i], Scenario: "week", Seed: seed}
			run.Measures = []catalogue.Measure{{Metric: "wait", Value: seconds + float64(seed%2)}}
			if slices.Contains(failing, run.Scheduler) {
				run.Findings = []reports.Finding{{Code: "stuck", Object: "pod/a", Message: "is stuck"}}
			}
			all = append(all, run)
		}
	}
	metric := comparison.Metric{Name: "wait", Title: "waiting time", Unit: "s", Difference: "s", Better: catalogue.Lower, Digits: 1}
	return comparison.New(h, []comparison.Metric{metric}, all)
}

func TestTwoComparisons(t *testing.T) {
	other := contest(20, 30)
	other.Scenarios[0].Name = "month"
	for _, x := range []struct {
		before, after *comparison.Document
		tone          sheet.Status
		want          string
	}{
		{contest(20, 30), contest(20, 30), sheet.Held, "all simulated metrics of 16 runs are equal"},
		{contest(20, 30), contest(20, 10), sheet.Held, "the winner on week is now pack, and was spread; nothing is worse"},
		{contest(20, 21), contest(20, 20), sheet.Held, "spread no longer wins on week"},
		{contest(20, 30), contest(20, 60), sheet.Failed, "for pack, waiting time rose from 30.5 s to 60.5 s (98 % more)"},
		{contest(20, 30), contest(40, 30), sheet.Failed, "to 40.5 s (98 % more); the winner on week is now pack, and was spread"},
		{contest(20, 30), contest(20, 30, "pack"), sheet.Failed, "pack on week now fails with 8 seeds"},
		{contest(20, 30, "pack"), contest(20, 30, "pack"), sheet.Harmed, "8 of 8 runs did not hold (pack on week: "},
		{contest(20, 30), other, sheet.Undecided, "nothing could be compared"},
	} {
		r := CompareCandidates(x.before, x.after, DefaultThreshold)
		s := r.Page()
		if s.Tone() != x.tone || !strings.Contains(s.Heading(), x.want) {
			t.Errorf("%s: %s, want %s and %q", s.Tone(), s.Heading(), x.tone, x.want)
		}
		if drawn := len(slices.Concat(s.Page.Beside, s.Page.Overview)[0].Charts) > 0; drawn == (x.tone == sheet.Undecided) {
			t.Errorf("%s: drawn is %t", x.want, drawn)
		}
		if r.Regressed() != (x.tone == sheet.Failed || x.tone == sheet.Undecided) {
			t.Errorf("%s: the regressions are %q", x.want, r.Regressions())
		}
	}
}

func TestWorkThatACandidateLeavesUndoneIsAHarm(t *testing.T) {
	d := contest(20, 30)
	all := slices.Clone(d.Runs())
	for i := range all {
		all[i].Measures = append(slices.Clone(all[i].Measures), catalogue.Measure{Metric: "pending", Value: 3})
	}
	d.Metrics[0].Guard = "pending"
	pending := comparison.Metric{Name: "pending", Title: "pending pods", Better: catalogue.Lower}
	d = comparison.New(d.Header, append(d.Metrics, pending), all)
	s := CompareCandidates(d, d, DefaultThreshold).Sheet()
	if want := "spread on week left work undone (pending pods: 3)"; s.Tone() != sheet.Harmed || !strings.Contains(s.Heading(), want) {
		t.Errorf("%s: %s, want %q", s.Tone(), s.Heading(), want)
	}
}

func TestComparisonsOfTwoVersionsWarnAboutSpeed(t *testing.T) {
	older := contest(20, 30)
	runs := older.Runs()
	for i := range runs {
		runs[i].Notes = []reports.Note{{Code: reports.CodeKubernetesVersion, Subject: "v1.34"}}
	}
	older = comparison.New(older.Header, older.Metrics, runs)
	got := shown(t, CompareCandidates(older, contest(20, 30), DefaultThreshold))
	if !strings.Contains(got, "between Kubernetes v1.34 and v1.36") {
		t.Error(got)
	}
}

func TestAComparisonWithoutAVersionIsOfTheEarlierDefault(t *testing.T) {
	newer := contest(20, 30)
	newer.Kubernetes = "v1.37"
	got := shown(t, CompareCandidates(contest(20, 30), newer, DefaultThreshold))
	if !strings.Contains(got, "between Kubernetes v1.36 and v1.37") {
		t.Error(got)
	}
}

func TestPowerOfCandidatesIsComparedOnlyOnRequest(t *testing.T) {
	withPower := func(kilowatts float64, asked bool) *comparison.Document {
		d, power := contest(20, 30), comparison.MetricOf("power_kilowatts")
		all := slices.Clone(d.Runs())
		for i := range all {
			all[i].Measures = append(slices.Clone(all[i].Measures), catalogue.Measure{Metric: power.Name, Value: kilowatts})
		}
		power.Asked = asked
		return comparison.New(d.Header, append(d.Metrics, power), all)
	}
	for _, asked := range []bool{false, true} {
		r := CompareCandidates(withPower(1, !asked), withPower(2, asked), DefaultThreshold)
		if heading := r.Page().Heading(); r.Regressed() != asked || strings.Contains(heading, "power") != asked {
			t.Errorf("asked is %t: %s", asked, heading)
		}
	}
}

// changed returns a comparison with another header, the given name for its metric, and only the first seeds.
func changed(d *comparison.Document, metric string, seeds uint64, edit func(*comparison.Header)) *comparison.Document {
	all := slices.DeleteFunc(slices.Clone(d.Runs()), func(r comparison.Run) bool { return r.Seed >= seeds })
	for i := range all {
		all[i].Measures[0].Metric = metric
	}
	d.Metrics[0].Name, d.Seeds = metric, d.Seeds[:seeds]
	if edit != nil {
		edit(&d.Header)
	}
	return comparison.New(d.Header, d.Metrics, all)
}

func TestComparisonsWithFewSeedsOrOtherDefinitions(t *testing.T) {
	exact := func(h *comparison.Header) { h.Scenarios[0].Exact = true }
	newer := func(h *comparison.Header) { h.Definitions = 2 }
	for _, x := range []struct {
		metric           string
		earlier, later   uint64
		editOld, editNew func(*comparison.Header)
		fails            bool
		want             string
	}{
		{"wait", 2, 2, nil, nil, true, "1 metric may be worse, but 2 seeds cannot tell"},
		{"wait", 2, 8, nil, nil, true, "waiting time rose"},
		{"wait", 1, 1, exact, exact, true, "waiting time rose"},
		{"wait", 8, 8, nil, newer, true, "waiting time rose"},
		{"unavailability_seconds", 8, 8, nil, newer, false, "definitions differ"},
		{"pending_seconds_mean", 8, 8, nil, newer, false, "definitions differ"},
		{"pending_seconds_mean", 8, 8, newer, newer, true, "waiting time rose"},
	} {
		before, after := changed(contest(20, 30), x.metric, x.earlier, x.editOld), changed(contest(20, 60), x.metric, x.later, x.editNew)
		r := CompareCandidates(before, after, DefaultThreshold)
		if got := r.Sheet().Reason; r.Regressed() != x.fails || !strings.Contains(got, x.want) {
			t.Errorf("%s, %d and %d seeds: fails is %t, with %q; want %q", x.metric, x.earlier, x.later, r.Regressed(), got, x.want)
		}
	}
}
