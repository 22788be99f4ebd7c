package wording

import (
	"testing"

	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/reports"
)

func TestEachInvariantHasASentenceForItsViolation(t *testing.T) {
	for _, c := range invariants.Checks() {
		if violations[reports.Guarantee(c.ID)] == "" {
			t.Errorf("add %s to violations", c.ID)
		}
	}
}

func TestAFindingDoesNotRepeatTheFiguresOfTheFirstLine(t *testing.T) {
	reading := &reports.Reading{Subject: "deployment default/web", Seen: "no replica served", Wanted: "1 was wanted", When: "at 5s"}
	r := &reports.Report{Expectations: []reports.Expectation{{ID: "it serves", Kind: "always", Verdict: reports.Failed, Reading: reading}}}
	s := RunSheet(r)
	if s.Reason != "no replica served; 1 was wanted" || s.Findings[0].Text != "“it serves” was not met (at 5s)" {
		t.Errorf("got %q and %q", s.Reason, s.Findings[0].Text)
	}
}

func TestTheFirstLineSaysThatAFailedJobWasRemoved(t *testing.T) {
	f := &reports.Finding{Source: reports.SourceObject, Code: reports.CodeFailedAndRemoved, Object: "job default/backup"}
	if got := failureOf(new(reports.Report), f); got != "job default/backup failed, and was then removed" {
		t.Errorf("got %q", got)
	}
}
