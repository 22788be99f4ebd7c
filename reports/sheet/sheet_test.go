package sheet

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports/layout"
)

func render(t rapid.TB, write func(io.Writer) error) string {
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func onScreen(t rapid.TB, s *Sheet, screen Screen) string {
	return render(t, func(w io.Writer) error { return s.WriteTerminal(w, screen) })
}

func TestTheShapeOfAResult(t *testing.T) {
	s := &Sheet{
		Status: Failed, Subject: "shop", Reason: "checkout is down", Extent: "31 trials", Digest: "1",
		Findings: []Finding{{Text: "both replicas run on node-2", Affects: []string{"checkout", "shop"}, Facts: []Fact{Repeat("fauxkube drill")}}},
		Sections: []Section{{Table: Table([]string{"workload", "outage"}, [][]string{{"cart", "5 s"}})}, {Shown: Folded, Lines: Lines("folded")}},
		Notes: []Note{
			{Code: "a", Text: "one", Warning: true, Topic: "gap"},
			{Code: "c", Text: "other", Warning: true},
			{Code: "d", Text: "related", Warning: true, Topic: "gap"},
			{Code: "b", Text: "hidden"},
			{Code: "a", Text: "two", Warning: true},
		},
	}
	const want = `failed  shop: checkout is down

1. both replicas run on node-2
   affects: checkout, shop
   repeat with: fauxkube drill

  workload  outage
  cart         5 s

warning: one; two
  also: related
warning: other
31 trials; --verbose shows more, and 1 detail
digest: 1
`
	if got := onScreen(t, s, Screen{Width: 100}); got != want {
		t.Error(got)
	}
	if got := onScreen(t, s, Screen{Quiet: true}); !strings.Contains(got, "warning: one") || strings.Contains(got, "cart") {
		t.Error(got)
	}
	for _, got := range []string{onScreen(t, s, Screen{Verbose: true}), render(t, s.WriteMarkdown), render(t, s.WriteHTML), render(t, s.WriteCSV)} {
		for _, part := range []string{"failed", "checkout is down", "node-2", "fauxkube drill", "5 s", "two", "hidden", "folded"} {
			if !strings.Contains(got, part) {
				t.Errorf("%q is missing in\n%s", part, got)
			}
		}
	}
}

func TestAnySheetFitsAScreenAndKeepsItsWarnings(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		upTo := func(n int) int { return rapid.IntRange(0, n).Draw(t, "n") }
		text := func() string { return strings.Repeat("word 語 ", 1+upTo(100)) }
		many := func() []string { return slices.Repeat([]string{text()}, upTo(40)) }
		s := &Sheet{Status: Failed, Subject: text(), Reason: text(), Question: text(), Extent: text(), Digest: "1", Next: []Fact{{Text: text()}}}
		for range upTo(9) {
			s.Findings = append(s.Findings, Finding{Text: text(), Affects: many(), Facts: []Fact{{Label: "why", Text: text()}, Repeat("fauxkube")}})
		}
		for range upTo(4) {
			s.Sections = append(s.Sections, Section{Title: text(), Lines: Lines(many()...), Table: slices.Repeat([][]Cell{Cells(text(), "1")}, upTo(40))})
		}
		codes := upTo(10)
		for i := range 3 * codes {
			s.Notes = append(s.Notes, Note{Code: fmt.Sprint(i % codes), Text: text(), Warning: true})
		}
		got := onScreen(t, s, Screen{Width: 100})
		lines := strings.Split(strings.TrimSuffix(got, "\n"), "\n")
		if len(lines) > Height || strings.Count(got, "\nwarning: ") != codes || slices.ContainsFunc(lines, func(l string) bool { return layout.Width(l) > 100 }) {
			t.Fatal(got)
		}
	})
}

func TestALongErrorIsWholeWhereThereIsRoom(t *testing.T) {
	s := &Sheet{Status: Failed, Findings: []Finding{{Text: strings.Repeat("word ", 200) + "pathType"}}}
	if got := onScreen(t, s, Screen{}); !strings.Contains(got, "pathType") {
		t.Error(got)
	}
}

func TestTextStaysText(t *testing.T) {
	const x = "=<img src=x>\x1b[2J"
	s := &Sheet{
		Status: Held, Subject: x, Reason: x, Also: []string{x + "2"}, Question: x, Extent: x, Next: []Fact{Repeat(x)},
		Notes: []Note{
			{Code: x, Text: x, Warning: true},
			{Code: x, Text: x},
			{Code: x, Text: x, Warning: true, Role: Defect, Brief: x},
			{Code: x, Text: x, Warning: true, Role: Assumed},
			{Text: "a", Warning: true, Place: x},
		},
		Findings: []Finding{{Text: x, Affects: []string{x}, Facts: []Fact{{Label: x, Text: x}}}},
		Sections: []Section{{Title: x, Lines: Lines(x), Table: [][]Cell{Cells(x, x), Cells(x, x)}}},
	}
	for got, bad := range map[string]string{
		onScreen(t, s, Screen{}):              "\x1b",
		onScreen(t, s, Screen{Verbose: true}): "\x1b", render(t, s.WriteHTML): "<img", render(t, s.WriteMarkdown): "<img", render(t, s.WriteCSV): ",=",
	} {
		if strings.Contains(got, bad) || strings.Contains(got, "\x1b") {
			t.Errorf("%q is in\n%s", bad, got)
		}
	}
}
