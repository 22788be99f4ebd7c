package baseline

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func printed(t rapid.TB, s *sheet.Sheet, width int) string {
	var b strings.Builder
	if err := s.WriteTerminal(&b, sheet.Screen{Width: width}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func onOneLine(t rapid.TB, s *sheet.Sheet, width int) string {
	return strings.Join(strings.Fields(printed(t, s, width)), " ")
}

// answered gives a run 1,000 requests, of which some are lost. Each of the others takes so many seconds longer.
func answered(lost int64, longer float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Traffic = []reports.Traffic{{
			Step: "buy", Sent: 1000, Succeeded: 1000 - lost, Failed: lost,
			Mean: .024 + longer, P50: .024 + longer, P90: .03 + longer, P99: .035 + longer, P999: .04 + 2*longer,
		}}
	}
}

func TestEveryWorsePercentileIsShown(t *testing.T) {
	r := Compare(runs(8, answered(0, 0)), runs(8, answered(0, .01)), DefaultThreshold)
	r.NameFiles("main/old.json", "branch/new.json")
	text := onOneLine(t, r.Sheet(), 100)
	for _, want := range []string{
		"failed new.json against old.json: p99.9 latency of step “buy” rose from 40 ms to 60 ms (50 % more), " +
			"and p50 from 24 ms to 34 ms",
		": the result is worse than in the baseline (8 seeds)",
		"p50 latency of step “buy” 24 ms 34 ms 42 % more p90 latency of step “buy” 30 ms 40 ms 33 % more p99 latency",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %s", want, text)
		}
	}
	if found := r.Tally().Findings; len(found) != 5 {
		t.Errorf("%d findings, want one for each metric", len(found))
	}
	var page strings.Builder
	if err := r.Page().WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"<figcaption>latency of step “buy”<", "24 → 34 ms (+42 %)", "new.json, worse", "main/old.json"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestHarmsThatTheBaselineHadTooAreNotGreen(t *testing.T) {
	stuck := func(r *reports.Report) {
		r.Expectations[0].Verdict, r.Expectations[0].Message = reports.Failed, "still false"
	}
	for _, x := range []struct {
		edit func(*reports.Report)
		tone sheet.Status
		want string
	}{
		{answered(0, 0), sheet.Held, "all simulated metrics of 8 runs are equal"},
		{answered(250, 0), sheet.Harmed, "; in the new report, 250 of 1,000 requests were lost"},
		{with(stuck, 3), sheet.Harmed, "; in the new report, 1 of 8 runs did not hold"},
	} {
		r := Compare(runs(8, x.edit), runs(8, x.edit), DefaultThreshold)
		if s := r.Sheet(); r.Regressed() || s.Tone() != x.tone || !strings.Contains(s.Heading(), x.want) {
			t.Errorf("%s: %s, want %s and %q", s.Tone(), s.Heading(), x.tone, x.want)
		}
	}
}

func TestTheHeadingNamesAProblem(t *testing.T) {
	s := Compare(runs(8, nil), runs(8, func(r *reports.Report) { r.Latencies = nil }), DefaultThreshold).Sheet()
	if want := "shop no longer has all metrics of the baseline"; s.Heading() != want {
		t.Errorf("the heading is %q, want %q", s.Heading(), want)
	}
}

func TestChangesOfRunsThatFailedAreShown(t *testing.T) {
	after := runs(8, func(r *reports.Report) {
		answered(250, 0)(r)
		r.Expectations[0].Verdict = reports.Failed
	})
	r := Compare(runs(8, answered(0, 0)), after, DefaultThreshold)
	want := "share of lost requests of step “buy” 0 % 25 % 25 points more"
	if text := onOneLine(t, r.Sheet(), 100); !strings.Contains(text, want) || len(r.Page().Page.Beside) == 0 {
		t.Errorf("no chart, or %q is not in %s", want, text)
	}
}

// drawnPair is two reports of several scenarios, with what a reader must learn from their difference.
type drawnPair struct {
	before, after []*reports.Report
	// factors has the factor by which each latency has changed, by scenario and metric.
	factors map[string]float64
	// worst is a part of the heading, or empty if nothing is bad. loses says that it is about lost requests.
	worst string
	loses bool
}

// prefixes begin the names of latencies.
var prefixes = []string{"wait_", "wait_for_the_scheduling_attempt_duration_seconds{profile=default,result=scheduled}_"}

func drawPair(t *rapid.T) *drawnPair {
	p, largest := &drawnPair{factors: map[string]float64{}}, 1+DefaultThreshold
	prefix := rapid.SampledFrom(prefixes).Draw(t, "prefix")
	steps := rapid.SliceOfNDistinct(rapid.IntRange(2, 200), 40, 40, rapid.ID).Draw(t, "factors, in twentieths")
	for i := range rapid.IntRange(1, 4).Draw(t, "scenarios") {
		name := fmt.Sprint("shop-", i)
		var was, is []reports.Latency
		for j := range rapid.IntRange(1, 10).Draw(t, "latencies") {
			metric, factor := fmt.Sprint(prefix, j), (float64(steps[10*i+j])+.5)/20
			was = append(was, reports.Latency{Name: metric, P50: 100, P99: 1000})
			is = append(is, reports.Latency{Name: metric, P50: 100, P99: 1000 * factor})
			if p.factors[name+" "+metric+" p99"] = factor; factor > largest && !p.loses {
				largest, p.worst = factor, metric+" p99 rose from 1 s"
			}
		}
		lost := rapid.SampledFrom([][2]int64{{0, 0}, {0, 0}, {0, 0}, {0, 0}, {30, 30}, {30, 10}, {10, 30}}).Draw(t, "lost")
		if lost[1] > 0 {
			p.worst, p.loses = "lost", true
		}
		p.before = append(p.before, runsOf(name, was, lost[0])...)
		p.after = append(p.after, runsOf(name, is, lost[1])...)
	}
	return p
}

func runsOf(scenario string, latencies []reports.Latency, lost int64) []*reports.Report {
	return runs(8, func(r *reports.Report) {
		r.Scenario.Name, r.Latencies = scenario, latencies
		answered(lost, 0)(r)
	})
}

// checkOrder checks that the latencies of a table are in descending order of their change, and returns their number.
func (p *drawnPair) checkOrder(t *rapid.T, table [][]sheet.Cell) (latencies int) {
	previous := math.Inf(1)
	for _, row := range table[1:] {
		scenario := "shop-0"
		if table[0][1].Text == "scenario" {
			scenario = row[1].Text
		}
		factor, isLatency := p.factors[scenario+" "+row[0].Text]
		if !isLatency {
			continue
		}
		size := math.Abs(factor - 1)
		if size > previous+1e-9 || (row[slices.Index(table[0], sheet.Cell{Text: "is"})].Status == sheet.Failed) != (factor > 1.1) {
			t.Fatalf("%v, with the factor %g, follows a change by %g", row, factor, previous)
		}
		previous, latencies = size, latencies+1
	}
	return latencies
}

func TestTheWorstIsNamedAndChangesAreOrdered(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := drawPair(t)
		r := Compare(p.before, p.after, DefaultThreshold)
		r.NameFiles("old.json", "new.json")
		s := r.Sheet()
		if !strings.Contains(s.Heading(), p.worst) || (s.Tone() == sheet.Held) != (p.worst == "") {
			t.Fatalf("%s: %s, want %q", s.Tone(), s.Heading(), p.worst)
		}
		shown := 0
		for _, section := range s.Sections {
			if len(section.Table) > 0 {
				shown += p.checkOrder(t, section.Table)
			}
		}
		if shown != len(p.factors) {
			t.Fatalf("the tables have %d of %d changes", shown, len(p.factors))
		}
		text := printed(t, s, rapid.IntRange(80, 200).Draw(t, "columns"))
		if heading, _, _ := strings.Cut(text, "\n\n"); !strings.Contains(withoutSpaces(heading), withoutSpaces(p.worst)) {
			t.Fatalf("the heading lacks %q:\n%s", p.worst, text)
		}
		checkRowsDiffer(t, text, s)
	})
}

// withoutSpaces undoes wrapping, which may break a long word.
func withoutSpaces(text string) string { return strings.Join(strings.Fields(text), "") }

// rowName matches the row of a latency up to its old value.
var rowName = regexp.MustCompile(`^  wait_.*?  1 s  `)

// checkRowsDiffer checks that no two rows of a table have the same name, and that the first of the worse rows is there.
func checkRowsDiffer(t *rapid.T, text string, s *sheet.Sheet) {
	var names []string
	for line := range strings.Lines(text) {
		if line == "\n" {
			names = nil
		}
		if name := rowName.FindString(line); name != "" && !strings.Contains(line, " rose ") {
			name = strings.Join(strings.Fields(name), " ")
			if slices.Contains(names, name) {
				t.Fatalf("two rows begin with %q:\n%s", name, text)
			}
			names = append(names, name)
		}
	}
	for _, section := range s.Sections {
		if len(section.Table) > 1 && section.Table[1][len(section.Table[0])-2].Status == sheet.Failed {
			if worst := section.Table[1][0].Text; !strings.Contains(text, "\n  "+worst[:len("wait_")]) {
				t.Fatalf("no row has %q:\n%s", worst, text)
			}
		}
	}
}
