package wording

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// texts are what names and messages are made of: among them everything that an output could take for its own markup.
var texts = rapid.Custom(func(t *rapid.T) string {
	parts := []string{
		"web", "seed 1: ", "\n", " ", "```", "]]>", "|", "<b>", "&amp;", "\x1b[31m", "\r", "\xff", "\u202e", "é", "# ", "held", ": ",
	}
	return strings.Join(rapid.SliceOfN(rapid.SampledFrom(parts), 0, 6).Draw(t, "text"), "")
})

// anyReport draws a report and counts, apart from the code under test, what keeps it from having held.
func anyReport(t *rapid.T, seed uint64) (r *reports.Report, wrong int) {
	verdicts := rapid.SampledFrom([]reports.Verdict{reports.Held, reports.Held, reports.Held, reports.Failed, reports.NotSeen, ""})
	draw := func() reports.Verdict {
		v := verdicts.Draw(t, "verdict")
		if v != reports.Held {
			wrong++
		}
		return v
	}
	name := rapid.SampledFrom([]string{"shop", "pay | <b>"}).Draw(t, "scenario")
	r = &reports.Report{
		Version: reports.Version, Scenario: reports.Scenario{Name: name}, Seed: seed, Repeat: "fauxkube run " + name,
		Timeline: []reports.Step{}, Expectations: []reports.Expectation{},
	}
	for i := range rapid.IntRange(0, 3).Draw(t, "steps") {
		r.Timeline = append(r.Timeline, reports.Step{ID: fmt.Sprint("step-", i), Verdict: draw(), Error: texts.Draw(t, "error")})
	}
	for i := range rapid.IntRange(0, 2).Draw(t, "expectations") {
		e := reports.Expectation{
			ID: fmt.Sprint("expectation-", i), Kind: "always", Text: "true", Verdict: draw(), Message: texts.Draw(t, "message"),
		}
		e.Sides = rapid.SliceOfN(texts, 0, 2).Draw(t, "sides")
		r.Expectations = append(r.Expectations, e)
	}
	for i := range rapid.IntRange(0, 2).Draw(t, "measures") {
		r.Measures = append(r.Measures, reports.Measure{ID: fmt.Sprint("measure-", i), Verdict: draw(), Message: texts.Draw(t, "message")})
	}
	for range rapid.IntRange(0, 2).Draw(t, "added") {
		source := rapid.SampledFrom([]reports.Source{"", reports.SourceObject, reports.SourcePromise}).Draw(t, "source")
		r.Add(reports.Finding{Source: source, Object: texts.Draw(t, "object"), Message: texts.Draw(t, "message")})
		wrong++
	}
	if rapid.IntRange(0, 4).Draw(t, "partial") == 0 {
		r.Partial = "stopped"
		wrong++
	}
	return r, wrong
}

// A run held if nothing was found, and every output tells the same findings.
func TestOutputsAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var runs []*reports.Report
		var told []string // What the JSON says, as JUnit has to.
		for seed := range rapid.IntRange(1, 3).Draw(t, "runs") {
			r, wrong := anyReport(t, uint64(seed))
			runs = append(runs, r)
			if r.Held() != (wrong == 0) || (r.Verdict() == reports.Held) != (wrong == 0) || len(r.Findings()) != wrong {
				t.Fatalf("%d things are wrong; %s with %v", wrong, r.Verdict(), r.Findings())
			}
			told = append(told, inJSON(t, r)...)
		}
		slices.Sort(told)
		if got := inJUnit(t, runs); !slices.Equal(got, told) {
			t.Errorf("JUnit says\n%q\nJSON says\n%q", got, told)
		}
		checkMarkdown(t, runs)
	})
}

// The terminal has the verdict in its first line, shows what there is room for, and with Verbose every word.
func TestTerminalTellsTheSame(t *testing.T) {
	blanks := strings.NewReplacer(" ", "", "\n", "")
	rapid.Check(t, func(t *rapid.T) {
		r, wrong := anyReport(t, 7)
		r.Notes = rapid.SliceOfN(texts, 0, 5).Draw(t, "notes")
		s := sheet.Screen{Width: rapid.IntRange(60, 200).Draw(t, "width")}
		var brief, whole strings.Builder
		if err := RunSheet(r).WriteTerminal(&brief, s); err != nil {
			t.Fatal(err)
		}
		s.Verbose = true
		if err := RunSheet(r).WriteTerminal(&whole, s); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSuffix(brief.String(), "\n"), "\n")
		if len(lines) > sheet.Height {
			t.Errorf("%d lines:\n%s", len(lines), brief.String())
		}
		for _, line := range lines {
			if layout.Width(line) > s.Width && !strings.HasPrefix(line, "   repeat with: ") {
				t.Errorf("%d columns in a terminal of %d: %s", layout.Width(line), s.Width, line)
			}
		}
		if strings.HasPrefix(lines[0], "held") != (wrong == 0) || !strings.HasPrefix(lines[0], string(r.Verdict())) {
			t.Errorf("%d findings, and the first line is %s", wrong, lines[0])
		}
		for _, f := range r.Findings() {
			if want := blanks.Replace(layout.Printable(r.NameSteps(f.String()))); !strings.Contains(blanks.Replace(whole.String()), want) {
				t.Errorf("%s is not in\n%s", want, whole.String())
			}
		}
	})
}

// inJSON reads the findings out of a report's JSON.
func inJSON(t *rapid.T, r *reports.Report) []string {
	var read struct {
		Verdict  reports.Verdict
		Findings []reports.Finding
	}
	data := r.JSON()
	if err := json.Unmarshal(data, &read); err != nil {
		t.Fatal(err)
	}
	if (read.Verdict == reports.Held) != (len(read.Findings) == 0) {
		t.Errorf("%s with %d findings", read.Verdict, len(read.Findings))
	}
	again, err := reports.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	data = bytes.ReplaceAll(data, []byte(`\ufffd`), []byte("\uFFFD")) // So it writes bytes that are no text.
	if !bytes.Equal(again.JSON(), data) {
		t.Errorf("the report changed on its way through JSON:\n%s\n%s", data, again.JSON())
	}
	var all []string
	for _, f := range read.Findings {
		text := f.Message
		if f.Source != reports.SourceExpectation && f.Source != reports.SourceMeasure {
			text = f.String()
		}
		all = append(all, fmt.Sprintf("seed %d: %s", r.Seed, strings.Join(append([]string{text}, f.Details...), "\n")))
	}
	for i := range all {
		all[i] = strings.ReplaceAll(layout.Printable(all[i]), "\n", "\n  ")
	}
	return all
}

// atMargin is where a finding begins in JUnit.
var atMargin = regexp.MustCompile(`(?m)^seed `)

func findingsOf(text string) (all []string) {
	starts := atMargin.FindAllStringIndex(text, -1)
	for i, start := range starts {
		end := len(text) + 1
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		all = append(all, text[start[0]:end-1])
	}
	return all
}

func inJUnit(t *rapid.T, runs []*reports.Report) (all []string) {
	var out bytes.Buffer
	if err := WriteJUnit(&out, runs); err != nil {
		t.Fatal(err)
	}
	var suites junitSuites
	if err := xml.Unmarshal(out.Bytes(), &suites); err != nil {
		t.Fatalf("%v in\n%s", err, out.String())
	}
	for _, s := range suites.Suite {
		failures := 0
		for _, c := range s.Case {
			if c.Failure != nil {
				failures++
				all = append(all, findingsOf(c.Failure.Data)...)
			}
		}
		if failures != s.Failures {
			t.Errorf("suite %s counts %d failures and has %d", s.Name, s.Failures, failures)
		}
	}
	slices.Sort(all)
	return all
}

// checkMarkdown looks for every finding of every seed in the code blocks.
func checkMarkdown(t *rapid.T, runs []*reports.Report) {
	var out bytes.Buffer
	if err := SuiteSheet(runs).WriteMarkdown(&out); err != nil {
		t.Fatal(err)
	}
	blocks, rest := "", out.String()
	for {
		fence := regexp.MustCompile("(?m)^````*$").FindString(rest)
		if fence == "" {
			break
		}
		parts := strings.SplitN(rest, "\n"+fence+"\n", 3)
		if len(parts) != 3 {
			t.Fatalf("a code block does not end:\n%s", rest)
		}
		blocks, rest = blocks+" "+layout.OneLine(parts[1]), parts[2]
	}
	for _, r := range runs {
		for _, f := range r.Findings() {
			want := layout.OneLine(fmt.Sprintf("seed %d: %s %s", r.Seed, r.NameSteps(f.String()), strings.Join(f.Details, " ")))
			if !strings.Contains(blocks, want) {
				t.Errorf("%q is not in\n%s", want, &out)
			}
		}
	}
	held := !slices.ContainsFunc(runs, func(r *reports.Report) bool { return !r.Held() })
	if strings.HasPrefix(out.String(), "## held") != held || held && blocks != "" {
		t.Errorf("held is %t, and Markdown says\n%s", held, &out)
	}
}

// Where nothing ran, nothing has passed.
func TestNothingPassesWhereNothingRan(t *testing.T) {
	var out strings.Builder
	if err := WriteJUnit(&out, []*reports.Report{{Version: reports.Version, Partial: "nothing ran: no such file"}}); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(out.String(), "<testcase"); n != 1 || !strings.Contains(out.String(), "<failure") {
		t.Errorf("%d cases in\n%s", n, out.String())
	}
}
