package wording

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// says checks that terminal output fits 80 columns and contains some texts, wherever its lines break.
func says(t *testing.T, output string, texts ...string) {
	t.Helper()
	for line := range strings.SplitSeq(output, "\n") {
		if layout.Width(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
	for _, text := range texts {
		if !strings.Contains(layout.OneLine(output), text) {
			t.Errorf("no %q in\n%s", text, output)
		}
	}
}

func onTerminal(t *testing.T, r *reports.Report) string {
	t.Helper()
	var b strings.Builder
	if err := RunSheet(r).WriteTerminal(&b, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestNotesKeepTheirEnds(t *testing.T) {
	r := sample(1, reports.Held)
	r.Notes = []string{strings.Repeat("word ", 50) + "UDP port 53"}
	r.AddNote(reports.Note{Code: "names", Message: strings.Repeat("name, ", 500) + "the last one"})
	says(t, onTerminal(t, r), r.Notes[0], "name, the last one")
}

func TestExpectationsWithoutNamesShowTheirExpressions(t *testing.T) {
	for _, v := range []reports.Verdict{reports.Held, reports.Failed} {
		r := sample(1, v)
		r.Expectations[0].ID = "expect-37114dc0"
		if text := onTerminal(t, r); strings.Contains(text, "expect-") || !strings.Contains(text, "get('Deployment'") {
			t.Errorf("it says\n%s", text)
		}
	}
}

func TestChangingNumbersOfNodesAreShown(t *testing.T) {
	r, first := sample(1, reports.Held), 2
	r.Cluster.Nodes, r.Cluster.FirstNodes = 1, &first
	says(t, onTerminal(t, r), "2 nodes at first, 1 at the end")
	r.Autoscaling = &reports.Autoscaling{PeakNodes: 5}
	says(t, onTerminal(t, r), "up to 5 nodes, 1 at the end")
}

func TestLossesAreSummedOverSeeds(t *testing.T) {
	var runs []*reports.Report
	for i, lost := range []int64{2, 5, 1} {
		r := sample(uint64(i+1), reports.Held)
		r.Traffic = []reports.Traffic{{Step: "c", Sent: 1000, Succeeded: 1000 - lost, Failed: lost}}
		r.Notes, runs = []string{"always"}, append(runs, r)
		r.AddNote(reports.Note{Kind: reports.Remark, Code: reports.CodeRequestsSent, Subject: "c", Message: r.Traffic[0].String()})
	}
	runs[1].Notes, runs[2].TrafficNotes = append(runs[1].Notes, "once"), []string{"idle"}
	var b strings.Builder
	if err := SuiteSheet(runs).WriteTerminal(&b, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	says(t, b.String(), "in 3 runs, step c lost 8 of 3,000 requests; a run lost 1 to 5, most with seed 2",
		"warning: always; seed 2: once; seed 3: idle")
}

func TestTheSuccessRateIncludesUnsentRequests(t *testing.T) {
	if got := successRate(&reports.Traffic{Sent: 3, Succeeded: 3, Unsent: 1}); got != "75.000 %" {
		t.Errorf("got %s", got)
	}
}
