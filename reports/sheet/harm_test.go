package sheet

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestHeadingNamesTheWorst(t *testing.T) {
	few, many := Harm{Severity: Loss, Size: 1, Text: "few are lost"}, Harm{Severity: Loss, Size: 9, Text: "many are lost"}
	slow, down := Harm{Severity: Degradation, Size: 99, Text: "it is slow"}, Harm{Severity: Outage, Text: "web is down"}
	named := Harm{Severity: Outage, Size: 1, Text: "db is down", InReason: true}
	defect := []Note{{Role: Defect, Warning: true, Brief: "a hook is missing"}}
	for want, s := range map[string]Sheet{
		"held: fine":                                    {Status: Held},
		"harmed: fine; it is slow":                      {Status: Done, Harms: []Harm{slow}},
		"harmed: fine; many are lost":                   {Status: Held, Harms: []Harm{few, slow, many}},
		"harmed: fine; web is down; many are lost":      {Status: Held, Harms: []Harm{few, many, down}},
		"harmed: fine; a hook is missing":               {Status: Held, Notes: defect},
		"harmed: fine; few are lost; a hook is missing": {Status: Held, Harms: []Harm{few}, Notes: defect},
		"harmed: fine":                                  {Status: Held, Harms: []Harm{down, named}},
		"failed: fine; few are lost":                    {Status: Failed, Harms: []Harm{named, few}, Notes: defect},
		"not decided: fine; few are lost":               {Status: Undecided, Harms: []Harm{few}},
	} {
		if s.Reason = "fine"; string(s.Tone())+": "+s.Heading() != want {
			t.Errorf("%s: %s, want %s", s.Tone(), s.Heading(), want)
		}
	}
}

// crowdedSheet draws a sheet that has no room for all its rows. Each row and line has a name of its own.
func crowdedSheet(t *rapid.T) *Sheet {
	upTo := func(n int) int { return rapid.IntRange(0, n).Draw(t, "n") }
	text := func() string { return strings.Repeat("somewhat-longer-word ", 1+upTo(15)) }
	statuses := rapid.SampledFrom([]Status{"", "", "", Held, Harmed, Failed})
	s := &Sheet{Status: rapid.SampledFrom([]Status{Held, Done, Undecided, Failed}).Draw(t, "status"), Subject: text(), Reason: text()}
	for range upTo(7) {
		s.Findings = append(s.Findings, Finding{Text: text(), Facts: []Fact{{Label: "why", Text: text()}}})
	}
	for i := range upTo(3) {
		section := Section{Table: [][]Cell{Cells("workload", "what")}}
		for j := range upTo(12) {
			name := fmt.Sprintf("deployment/%srow-%d-%d.", strings.Repeat("namespace", upTo(9))+"/", i, j)
			section.Table = append(section.Table, []Cell{{Text: name}, {Text: text(), Status: statuses.Draw(t, "row")}})
			section.Lines = append(section.Lines, Line{Text: fmt.Sprintf("line-%d-%d. %s", i, j, text()), Status: statuses.Draw(t, "line")})
		}
		s.Sections = append(s.Sections, section)
	}
	for i := range upTo(4) {
		h := Harm{Severity: Severity(upTo(3)), Size: float64(i), Text: fmt.Sprintf("%sharm-%d.", text(), i), InReason: upTo(3) == 0}
		if s.Harms = append(s.Harms, h); h.InReason {
			s.Reason += h.Text
		}
	}
	return s
}

func TestNoRenderingHidesTheWorstHarm(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := crowdedSheet(t)
		screen := Screen{Width: rapid.IntRange(80, 200).Draw(t, "width"), Color: true, Quiet: rapid.Bool().Draw(t, "quiet")}
		terminal := onScreen(t, s, screen)
		page := render(t, s.WriteHTML)
		isGreen := len(s.Harms) == 0 && (s.Status == Held || s.Status == Done)
		if strings.HasPrefix(terminal, "\x1b[32m") != isGreen || strings.Contains(page, `<h1 class="held`) != isGreen {
			t.Fatalf("with %d harms:\n%s", len(s.Harms), terminal)
		}
		if len(s.Harms) == 0 {
			return
		}
		worst := map[Severity]string{}
		for _, h := range s.Harms { // Their sizes grow.
			worst[h.Severity] = h.Text
		}
		if len(worst) > 1 {
			delete(worst, Degradation)
		}
		for output, end := range map[string]string{terminal: "\n\n", page: `<div class="first-screen`, render(t, s.WriteMarkdown): "###"} {
			heading, _, _ := strings.Cut(output, end)
			for _, text := range worst {
				if !strings.Contains(strings.Join(strings.Fields(heading), " "), text) {
					t.Fatalf("%q is not in the heading of\n%s", text, output)
				}
			}
		}
	})
}

func TestATerminalLeavesOutTheLeastHarmful(t *testing.T) {
	harm := map[Status]int{Harmed: 1, Failed: 2}
	rapid.Check(t, func(t *rapid.T) {
		s := crowdedSheet(t)
		got := onScreen(t, s, Screen{Width: rapid.IntRange(80, 200).Draw(t, "width")})
		check := func(name string, statuses []Status) {
			mildestShown, worstHidden := harm[Failed], 0
			for j, status := range statuses {
				if strings.Contains(got, fmt.Sprintf("%s-%d.", name, j)) {
					mildestShown = min(mildestShown, harm[status])
				} else {
					worstHidden = max(worstHidden, harm[status])
				}
			}
			if worstHidden > mildestShown {
				t.Fatalf("of %s with %q, it shows:\n%s", name, statuses, got)
			}
		}
		for i, section := range s.Sections {
			var lines, rows []Status
			for j, l := range section.Lines {
				lines, rows = append(lines, l.Status), append(rows, section.Table[1+j][1].Status)
			}
			check(fmt.Sprint("line-", i), lines)
			check(fmt.Sprint("row-", i), rows)
		}
	})
}

func TestHarmGetsRoomBeforeTheFactsOfFindings(t *testing.T) {
	long := strings.Repeat("word ", 100)
	s := &Sheet{
		Status: Failed, Findings: slices.Repeat([]Finding{{Text: long, Facts: slices.Repeat([]Fact{{Text: long}}, 4)}}, 9),
		Sections: []Section{{Lines: append(Lines(slices.Repeat([]string{long}, 9)...), Line{Text: "the zone is needed", Status: Harmed})}},
	}
	if got := onScreen(t, s, Screen{}); !strings.Contains(got, "the zone is needed") || strings.Count(got, "\n") > Height {
		t.Error(got)
	}
}

func TestAHeaderGivesWayToTheCells(t *testing.T) {
	s := &Sheet{Status: Failed, Sections: []Section{{Table: Table(
		[]string{"workload", "trial (worst of)", "fewest serving", "recovered", "requests lost"},
		[][]string{{"deployment/shop", "loss of the store's leader", "0 of 3", "after 13s (fails)", "1,300"}},
	)}}}
	for width, want := range map[int]string{84: " serving  recovered ", 120: "fewest serving"} {
		if got := onScreen(t, s, Screen{Width: width}); !strings.Contains(got, want) || strings.Contains(got, "…") {
			t.Errorf("in %d columns:\n%s", width, got)
		}
	}
}
