package wording

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// noted returns a report with a note from every source, and parts of their texts.
func noted(seed uint64, v reports.Verdict) (*reports.Report, []string) {
	r := sample(seed, v)
	r.Notes = []string{"plain text"}
	r.Cluster.DefaultImages, r.Cluster.AssumedExits, r.Cluster.AssumedUsage = []string{"unknown:1"}, []string{"exits:1"}, []string{"uses:1"}
	r.Cluster.SkippedKinds = []string{"Widget"}
	r.Expectations = append(r.Expectations, reports.Expectation{
		ID: "quiet", Kind: "always", Verdict: reports.Held, Message: fmt.Sprintf("empty until %ds", seed),
	})
	r.AddNote(reports.Note{Kind: reports.Remark, Code: "twice", Subject: "step", Message: "first line"})
	r.AddNote(reports.Note{Kind: reports.Remark, Code: "twice", Subject: "step", Message: "second line"})
	r.AddNote(reports.Note{Kind: reports.Skipped, Code: "idle", Message: "no requests", Traffic: true})
	r.AddNote(reports.Note{Kind: reports.Accepted, Code: "allowed", Message: "may fail"})
	return r, []string{
		"plain text", "unknown:1", "exits:1", "uses:1", "Widget", "empty until", "first line", "second line", "no requests", "may fail",
	}
}

func TestATallyKeepsEachNoteOnce(t *testing.T) {
	first, texts := noted(1, reports.Held)
	second, _ := noted(2, reports.Held)
	var tally reports.Tally
	tally.AddRun(first)
	tally.AddRun(second)
	if len(tally.Notes) != len(texts) {
		t.Errorf("got %d notes, want %d: %v", len(tally.Notes), len(texts), tally.Notes)
	}
	for _, n := range tally.Notes {
		if n.Kind == "" || n.Code == "" {
			t.Errorf("no kind or code: %+v", n)
		}
	}
}

func TestVerboseShowsAllNotesAndShortListsKeepOmissions(t *testing.T) {
	for _, c := range []struct {
		verdict reports.Verdict
		verbose bool
	}{{reports.Held, true}, {reports.Failed, true}, {reports.Held, false}} {
		first, want := noted(1, c.verdict)
		second, _ := noted(2, c.verdict)
		if !c.verbose {
			want = []string{"Widget", "may fail", "no requests", "(1 of 100)"}
			for i := range 100 { // More than a report has room for.
				first.AddNote(reports.Note{Kind: reports.Remark, Code: "filler", Subject: fmt.Sprint(i), Message: fmt.Sprint("filler ", i)})
			}
		}
		var one, both strings.Builder
		s := sheet.Screen{Width: 80, Verbose: c.verbose}
		if err := RunSheet(first).WriteTerminal(&one, s); err != nil {
			t.Fatal(err)
		}
		if err := SuiteSheet([]*reports.Report{first, second}).WriteTerminal(&both, s); err != nil {
			t.Fatal(err)
		}
		says(t, one.String(), append(want, "first line")...)
		says(t, both.String(), want...)
	}
}
