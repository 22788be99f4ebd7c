package wording

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestMeasuresOverSeeds(t *testing.T) {
	// A negative sample is a lower bound, and 0 is a run without a value.
	for want, samples := range map[string][]float64{
		"2 s | 1 s to 9 s":                   {9, 1, 2},
		"2 s | -":                            {2, 2},
		"2 s | 1 s to at least 9 s":          {-9, 1, 2},
		"at least 2 s | 1 s to at least 9 s": {9, 1, -2},
		"3 s [2 of 3 seeds] | 2 s to 4 s":    {2, 0, 4},
		"not measured | -":                   {0, 0},
	} {
		var runs []*reports.Report
		for i, x := range samples {
			m := reports.Measure{ID: "m", Metric: "job: elapsed_seconds", Bound: "at most 1m", Verdict: reports.Held, AtLeast: x < 0}
			if x != 0 {
				m.Value = new(max(x, -x))
			}
			runs = append(runs, &reports.Report{Seed: uint64(i + 1), Measures: []reports.Measure{m}})
		}
		var b strings.Builder
		s := SuiteSheet(runs)
		if err := s.WriteMarkdown(&b); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(b.String(), `\`, "")
		if !HasMeasures(s.Sections[0]) || !strings.Contains(text, "| duration of “job” | "+want+" | at most 1m |") {
			t.Errorf("%v: want %q in the first table of\n%s", samples, want, text)
		}
	}
}

func TestSeedsSayHowManyPodsNeverGotThere(t *testing.T) {
	var runs []*reports.Report
	for i, remark := range []string{"1 pod got no node", "2 pods got no node"} {
		m := reports.Measure{Metric: "job: elapsed_seconds", Value: new(1.0), Bound: reports.NoThreshold, Verdict: reports.Held}
		m.Unfinished, m.Remark = int64(i+1), remark
		runs = append(runs, &reports.Report{Seed: uint64(i + 1), Measures: []reports.Measure{m}})
	}
	if got := SuiteSheet(runs).Sections[1].Lines; len(got) != 1 || got[0].Text != "duration of “job”, seed 2: 2 pods got no node" {
		t.Errorf("got %v", got)
	}
}

func TestEachLineBelowTheHeadingNamesItsScenario(t *testing.T) {
	named := func(name string, r *reports.Report) *reports.Report {
		r.Scenario.Name = name
		return r
	}
	noted := func(name string, n reports.Note) *reports.Report {
		return named(name, &reports.Report{NoteValues: []reports.Note{n}})
	}
	short := func(name, component string) *reports.Report {
		s := reports.Saturation{Resource: reports.Disk, Component: component, To: 40}
		if component == "kubelet" {
			s.Resource = reports.RateLimit
		}
		return named(name, &reports.Report{Saturation: []reports.Saturation{s}})
	}
	notRun := &reports.Report{Partial: "no time", PartialProblem: &reports.Problem{Code: reports.CodeNotRun}}
	down := &reports.Report{Outages: []reports.Outage{{Workload: reports.Ref{Kind: "Pod", Name: "web"}}}}
	for want, runs := range map[string][]*reports.Report{
		"in “a”, the control plane was saturated":         {short("a", "etcd")},
		"in “a” and “b”, the control plane was saturated": {short("a", "etcd"), short("b", "etcd"), short("c", "kubelet")},
		"in “a”, “b” and 2 more scenarios, the control":   {short("a", ""), short("b", ""), short("c", ""), short("d", "")},
		"in “b”, kubelets reached their rate limit":       {short("a", "etcd"), short("b", "kubelet")},
		"in “a”, the exit code of client was not judged": {
			noted("a", reports.Note{Code: reports.CodeProgramUnfinished, Subject: "client"}),
		},
		"in “a”, 1 seed did not run":             {named("a", notRun)},
		"in “a”, pod/web had no serving replica": {named("a", down)},
		"in “defective”, ":                       {noted("defective", reports.Note{Code: "harm", Class: reports.ClassDefect})},
	} {
		s := SuiteSheet(append(runs, named("other", &reports.Report{})))
		if !slices.ContainsFunc(s.Summary()[1:], func(line string) bool { return strings.HasPrefix(line, want) }) {
			t.Errorf("want %q in %q", want, s.Summary())
		}
	}
}

func TestPeopleSeeNoHashes(t *testing.T) {
	const step = "step-0000abcd"
	cause := &reports.RootCause{
		Kind: reports.CauseUntraced, Text: "step " + step + " did it", Evidence: &reports.Evidence{Cleared: []string{step}},
	}
	failed := reports.Measure{
		ID: "measure-00000001", Metric: "job: elapsed_seconds", Bound: "at most 1m", Verdict: reports.Failed,
		Message: "no value after step " + step, Problem: &reports.Problem{Code: reports.CodeMeasureMissing, Cause: cause},
	}
	held := reports.Measure{ID: "measure-00000002", Metric: failed.Metric, Bound: "at most 1h", Verdict: reports.Held}
	again := held
	again.ID += "-2"
	r := &reports.Report{
		Timeline: []reports.Step{{ID: step, Unnamed: true, What: "drain a", Verdict: reports.Held}},
		Measures: []reports.Measure{failed, held, again},
	}
	r.AddNote(reports.Note{Code: reports.CodeNotMeasured, Subject: "x", Message: "nothing after step " + step})
	tally := &reports.Tally{}
	tally.AddRun(r)
	data, err := json.Marshal(&reports.Summary{Tallies: []*reports.Tally{tally}})
	var stored reports.Summary // Merged shards have only what JSON has.
	var b bytes.Buffer
	err = errors.Join(err, json.Unmarshal(data, &stored), WriteJUnit(&b, []*reports.Report{r}), WriteSummaryJUnit(&b, &stored))
	if err != nil {
		t.Fatal(err)
	}
	text := b.String()
	for _, name := range []string{"1m", "1h", "1h (2)"} {
		if !strings.Contains(text, `<testcase name="duration of “job”, at most `+name+`"`) {
			t.Errorf("no case has the bound %s:\n%s", name, text)
		}
	}
	if strings.Contains(text, "-0000") || !strings.Contains(text, `name="measure-missing: duration of “job”, at most 1m"`) {
		t.Errorf("JUnit has a hash:\n%s", text)
	}
	named := stored.Tallies[0].Findings[0].Cause
	want := []sheet.Fact{{Label: "ruled out", Text: "the failure remains without step “drain a”"}}
	if named.Text != "step “drain a” did it" || !slices.Equal(CauseFacts(named), want) || cause.Evidence.ClearedTitles != nil {
		t.Errorf("the cause is %q with %v, and the report's own has %v", named.Text, CauseFacts(named), cause.Evidence.ClearedTitles)
	}
}
