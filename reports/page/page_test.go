package page

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func seconds(s float64) *float64 { return &s }

// failing is a run in which an expectation fails during a fault.
func failing() *reports.Report {
	values := reports.Numbers{3, 3, 2, 3}
	return &reports.Report{
		Scenario: reports.Scenario{Name: "shop <&>"}, Seed: 7, SimulatedSeconds: 42, Repeat: "fauxkube run shop --seed 7",
		Timeline: []reports.Step{
			{ID: "boot", Verdict: reports.Held, Started: seconds(-2), Ended: seconds(0)},
			{ID: "outage", What: "node web-0 crashes", Verdict: reports.Held, Started: seconds(10), Ended: seconds(10), Fault: true, FaultEnded: seconds(30)},
		},
		Expectations: []reports.Expectation{{ID: "always three", Kind: "always", Verdict: reports.Failed, At: seconds(20), Message: "was false at 20s; below 3 for 10s"}},
		Latencies:    []reports.Latency{{Name: "pod_startup", Count: 3, P50: 30, P90: 50, P99: 50, Max: 50}},
		Starts:       []reports.Stage{{Name: "scheduling", Pods: 3, Mean: 10}, {Name: "images", Pods: 3, Mean: 30}},
		History: &reports.History{Width: 10, Lines: []reports.Line{
			{Name: reports.LineWanted, Low: reports.Numbers{3, 3, 3, 3}, High: reports.Numbers{3, 3, 3, 3}}, {Name: reports.LineAvailable, Low: values, High: values},
		}},
	}
}

func written(t *testing.T, runs ...*reports.Report) string {
	t.Helper()
	var b strings.Builder
	if err := illustrated(runs, nil).WriteHTML(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// firstScreen returns a page up to the end of its first timeline, without what is folded.
func firstScreen(text string) string {
	first, _, _ := strings.Cut(text[strings.Index(text, "<body>"):], "</figure>")
	return regexp.MustCompile(`(?s)<details.*?</details>`).ReplaceAllString(first, "")
}

// The first screen says what failed, when, and how to repeat it, and draws the fault and the dip where they were.
func TestFirstScreen(t *testing.T) {
	text := written(t, failing())
	first := firstScreen(text)
	if !strings.Contains(text, `style="width:75%"`) {
		t.Error("the page does not show where the time of a pod's start went")
	}
	for _, want := range []string{
		"“always three” was not met</h1>", "was false at 20s", "below 3 for 10s", "shop &lt;&amp;&gt;, seed 7", "fauxkube run shop --seed 7",
		`class="bar fault" style="left:25%;width:50%"`,
		`class="when" style="left:50%"`, // 20 s of 40
		"M0.0 0.0H500.0V33.3H750.0V0.0H1000.0",
		"2 to 3",
	} {
		if !strings.Contains(first, want) {
			t.Errorf("the first screen lacks %q:\n%s", want, first)
		}
	}
}

// A suite shows each scenario once, with its failed seeds, and the first failure in full.
func TestSuites(t *testing.T) {
	held := failing()
	held.Seed, held.Expectations = 1, nil
	other := failing()
	other.Scenario.Name, other.Expectations = "other", nil
	text := written(t, other, held, failing())
	for _, want := range []string{"1 of 2 scenarios failed", "3 runs", "1 held, 1 failed</td>", "seed 7: ", `<a href="#run-3">shop`, `<a href="#run-1">other`} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(text, `id="run-2"`) || strings.Index(text, `id="run-3"`) > strings.Index(text, `id="run-1"`) {
		t.Error("the failed run does not come first, or takes no other's place")
	}
}

// Beside each objective is how it has changed, if there is a baseline.
func TestBaseline(t *testing.T) {
	run := func(seconds float64) (all []*reports.Report) {
		for seed := range uint64(baseline.MinSeeds) {
			r := failing()
			r.Seed, r.Expectations = seed, nil
			r.Measures = []reports.Measure{{Metric: "pod_startup p95", Value: &seconds, Bound: "at most 1m", Verdict: reports.Held}}
			all = append(all, r)
		}
		return all
	}
	var b strings.Builder
	if err := illustrated(run(15), baseline.Compare(run(10), run(15), baseline.DefaultThreshold)).WriteHTML(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"compared with the baseline, ", "start-up time of pods p95 rose from 10 s to 15 s (50 % more)",
		"change from baseline: 50 % more, was 10 s<",
		`<span class="badge failed">failed</span>`} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(b.String(), `badge held`) {
		t.Error("a run is called held beside a regression")
	}
	if _, body, _ := strings.Cut(strings.Split(written(t, run(15)...), "</main>")[0], "<body>"); strings.Contains(body, "baseline") {
		t.Error("a page without a baseline speaks of one")
	}
}

// Every element is closed, with an empty report as well.
func TestPagesAreWellFormed(t *testing.T) {
	for i, runs := range [][]*reports.Report{nil, {{}}, {failing()}, {failing(), {}}} {
		text := written(t, runs...)
		body, _, _ := strings.Cut(text[strings.Index(text, "<body>"):], "<script>\n")
		d := xml.NewDecoder(strings.NewReader(body))
		d.Entity = xml.HTMLEntity
		for {
			_, err := d.Token()
			if err == nil {
				continue
			}
			var syntax *xml.SyntaxError
			if !errors.As(err, &syntax) && err != io.EOF || errors.As(err, &syntax) && syntax.Msg != "unexpected EOF" {
				t.Errorf("%d: %v", i, fmt.Errorf("line %v: %w", d.InputOffset(), err))
			}
			break
		}
	}
}

// A fault that nobody ends is drawn to the end of the run, and a planted bug is named beside the headline.
func TestLastingFaults(t *testing.T) {
	r := failing()
	r.Timeline[1].FaultEnded, r.Timeline[1].FaultLasts, r.Planted = nil, true, []string{"kind/name: it is wrong"}
	text := written(t, r)
	for _, want := range []string{`class="bar fault" style="left:25%;width:75%"`, "This bug was planted", "kind/name: it is wrong"} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// A run that breaks a promise before anything was counted has the moment of its end, and no chart.
func TestRunsThatFailAtOnce(t *testing.T) {
	r := failing()
	r.Expectations, r.Timeline = nil, r.Timeline[:1]
	r.SimulatedSeconds = 2.031
	r.Add(reports.Finding{Source: reports.SourcePromise, Object: "pod default/web", Message: "broken"})
	r.History = &reports.History{From: -2, Width: 1.5, Lines: []reports.Line{{Name: reports.LineNodes, Low: reports.Numbers{0, 0}, High: reports.Numbers{0, 3}}}}
	text := written(t, r)
	if !strings.Contains(text, ">failed at 31ms<") || strings.Contains(text, "nodes ready") {
		t.Errorf("the page has a chart of nothing, or another time:\n%s", text[strings.Index(text, "<body>"):])
	}
}

// A failure without a chain of causes is explained by what was not ready, in a suite's summary too. That is not called its cause.
func TestFirstScreenSaysWhy(t *testing.T) {
	r := failing()
	r.Expectations[0].Sides, r.Unready = []string{"replicas is 2"}, map[string][]string{"always three": {"pod web: no room"}}
	r.History.Lines[0].High = reports.Numbers{9, 9, 9, 9}
	first := firstScreen(written(t, r, &reports.Report{}))
	const known = "not established; at that time, pod web: no room"
	for _, want := range []string{"<dt>cause</dt><dd>" + known, "<span>2 to 3<"} {
		if !strings.Contains(first, want) {
			t.Errorf("the first screen lacks %q", want)
		}
	}
}

func TestFaultsAfterManyStepsAreShaded(t *testing.T) {
	r := failing()
	outage := r.Timeline[1]
	r.Timeline = r.Timeline[:1]
	for range maxBars {
		r.Timeline = append(r.Timeline, reports.Step{Verdict: reports.Held, Started: seconds(1)})
	}
	r.Timeline = append(r.Timeline, outage)
	if !strings.Contains(written(t, r), `class="shade" style="left:25%`) {
		t.Error("the fault is not drawn")
	}
}

// The first screen says that requests were lost, and draws when. Their step is a bar.
func TestRequestsOverTime(t *testing.T) {
	r, lost := failing(), reports.Numbers{0, 0, 7, 0}
	r.Timeline = append(r.Timeline, reports.Step{ID: "ask", Verdict: reports.Held, Started: seconds(4), Ended: seconds(4)})
	r.Traffic, r.TrafficNotes = []reports.Traffic{{Step: "ask", Sent: 100, Failed: 7, Ended: seconds(12)}}, []string{"a pod received nothing"}
	r.TrafficHistory = &reports.History{Width: 4, Lines: []reports.Line{{Name: reports.LineLost, Low: lost, High: lost}}}
	first := firstScreen(written(t, r))
	for _, want := range []string{
		"step “ask” lost 7 of 100 requests", "a pod received nothing", `class="bar" style="left:10%;width:20%"`,
		"7 requests failed, up to 1.75/s", "M0.0 100.0H200.0V12.5H300.0V100.0H1000.0",
	} {
		if !strings.Contains(first, want) {
			t.Errorf("the first screen lacks %q", want)
		}
	}
}

// Question, answer and cause come first, in that order, and expressions and revisions only after the answer.
func TestAnswerComesFirst(t *testing.T) {
	r := failing()
	r.Scenario.Description = "Do we survive?"
	e := &r.Expectations[0]
	e.Text, e.Message = "replicas >= 3", "was false at revision 17"
	e.Reading = &reports.Reading{Subject: "web", Seen: "2 were available", Wanted: "3 were wanted", Value: "2", Bound: "at least 3"}
	r.Explanations = []reports.Explanation{{Source: reports.SourceExpectation, Object: e.ID, Text: "a node was down", Established: true, Focus: "node b"}}
	r.Breakdowns = []reports.Breakdown{{Name: "node a"}, {Name: "node b"}}
	first := firstScreen(written(t, r))
	if strings.Contains(first, "replicas &gt;= 3") || strings.Contains(first, "--html") {
		t.Errorf("the first screen has the expression, or advises a page: %s", first)
	}
	_, rest, _ := strings.Cut(written(t, r), "<details")
	order := `(?s)Do we survive\?.*>2 were available; 3 were wanted</h1>.*class="findings">.*a node was down.*>at least 3<.*<option selected="">node b<`
	if !regexp.MustCompile(order).MatchString(first) {
		t.Errorf("the first screen is %s", first)
	}
	for _, detail := range []string{"revision 17", "replicas &gt;= 3"} {
		if strings.Contains(first, detail) || !strings.Contains(rest, detail) {
			t.Errorf("%q is not below the first screen", detail)
		}
	}
}

func TestIdleTimeIsLeftOut(t *testing.T) {
	r := failing()
	r.SimulatedSeconds = 3602
	a := newAxis(r)
	if len(a.Cuts) != 1 || a.Idle < 3500 || a.at(30) < 60 || a.at(3600) != 100 {
		t.Errorf("30 s of an hour end at %v %%: %+v", a.at(30), a)
	}
	rate := slices.Repeat(reports.Numbers{5}, 60)
	r.TrafficHistory = &reports.History{Width: 60, Lines: []reports.Line{{Name: reports.LineRate, Low: rate, High: rate}}}
	if a := newAxis(r); len(a.Cuts) > 0 {
		t.Errorf("time with requests is left out: %+v", a.Cuts)
	}
}

func TestSpreadOverSeeds(t *testing.T) {
	var runs []*reports.Report
	for seed, value := range []float64{4, 6, 12} {
		m := reports.Measure{Metric: "start", Value: &value, Bound: "at most 10s", Verdict: reports.Held}
		if value > 10 {
			m.Verdict = reports.Failed
		}
		runs = append(runs, &reports.Report{Seed: uint64(seed), Measures: []reports.Measure{m}})
	}
	text := written(t, runs...)
	for _, want := range []string{
		"1 of 3 runs failed", "start was 12 s; at most 10s was wanted</h1>", "4 s to 12 s", `class="limit" style="left:66.5%"`,
		`class="dot" style="left:40%" title="seed 1: 6 s"`, `class="dot failed" style="left:80%"`, `style="left:100%">15 s<`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestStepsAreNotShownByHashes(t *testing.T) {
	const id = "step-0123abcd"
	r := failing()
	r.Timeline[1].ID, r.Timeline[1].Unnamed = id, true
	r.Traffic, r.Objects = []reports.Traffic{{Step: id, Sent: 2, Succeeded: 1, Failed: 1}}, []reports.Object{{Step: id}}
	r.Causes = []reports.Cause{{Text: "step " + id + " begins: node web-0 crashes"}}
	if text := written(t, r, r); strings.Contains(text, id) {
		t.Errorf("the page has the hash: %s", text[strings.Index(text, id)-100:][:200])
	}
}

// Commands write all formats from one sheet, so asking for a page must not change the others.
func TestOnlyThePageIsIllustrated(t *testing.T) {
	r := failing()
	r.Traffic = []reports.Traffic{{Step: "outage", Sent: 100, Failed: 7}}
	for i, s := range []*sheet.Sheet{wording.RunSheet(r), wording.SuiteSheet([]*reports.Report{r, r})} {
		text := func() string {
			var b strings.Builder
			if err := errors.Join(s.WriteMarkdown(&b), s.WriteTerminal(&b, sheet.Screen{Width: 100})); err != nil {
				t.Fatal(err)
			}
			return b.String()
		}
		before := text()
		if Illustrate(s, []*reports.Report{r, r}[:i+1], nil); text() != before {
			t.Errorf("%s\nbecame\n%s", before, text())
		}
	}
}

func TestFindingsAfterTheFifthAreFolded(t *testing.T) {
	r := failing()
	for i := range 7 {
		r.Add(reports.Finding{Source: reports.SourceObject, Object: fmt.Sprint("pod ", i), Message: "is broken"})
	}
	open, rest, _ := strings.Cut(written(t, r), `<summary>3 more findings</summary><ol class="findings" start="6">`)
	if strings.Count(open, "<li><b>") != 5 || strings.Count(rest, "<li><b>") != 3 {
		t.Errorf("the findings are not divided into 5 and 3:\n%s", firstScreen(open))
	}
}

func TestScenariosOfOneNameHaveTheirOwnLinks(t *testing.T) {
	a, b := failing(), failing()
	a.Scenario, b.Scenario = reports.Scenario{Name: "shop", File: "a.yaml"}, reports.Scenario{Name: "shop", File: "b.yaml"}
	for _, want := range []string{`"#run-1">shop (a.yaml)`, `"#run-2">shop (b.yaml)`} {
		if !strings.Contains(written(t, a, b), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// illustrated returns the page of runs. compared may be nil.
func illustrated(runs []*reports.Report, compared *baseline.Result) *sheet.Sheet {
	s := wording.SuiteSheet(runs)
	if len(runs) == 1 {
		s = wording.RunSheet(runs[0])
	}
	if compared != nil {
		compared.AddTo(s)
	}
	Illustrate(s, runs, compared)
	return s
}
