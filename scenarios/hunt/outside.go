package hunt

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
)

// Codes of the notes about expectations with outsideFaults.
const (
	codeJudgedInPart reports.Code = "hunt-judged-in-part"
	codeNeverJudged  reports.Code = "hunt-never-judged"
)

// judgement sums up the trials that have judged an expectation. Shares are in millionths, so that the sum does not depend on their order.
type judgement struct{ trials, millionths int }

func (h *Hunt) countJudged(t *trials.Trial, r *trials.Result) {
	if t.Origin.ID.Alone == 0 && r.Invalid == "" {
		h.withExpectations++
	}
	for id, share := range r.Judged { //sim:unordered sums of integers
		j := h.judged[id]
		h.judged[id] = judgement{j.trials + 1, j.millionths + int(share*1e6)}
	}
}

// judgedNotes says how much of each expectation with outsideFaults the hunt has judged.
func (h *Hunt) judgedNotes() (notes []reports.Note) {
	expect := h.ground.Scenario.Complete().Spec.Expect
	for i := range expect {
		e := &expect[i]
		if e.OutsideFaults == nil || h.ground.Ignores(e.Name) || h.Tried == 0 {
			continue
		}
		n := reports.Note{Kind: reports.Skipped, Code: codeNeverJudged, Subject: e.ID}
		n.Message = fmt.Sprintf("not checked in any run, because faults and their recovery left too little: %q", e.ID)
		if j := h.judged[e.ID]; j.trials > 0 {
			of := "time"
			if syntax.Parse(e.Always + e.Never + e.Finally).ReadsRequests() {
				of = "requests"
			}
			n.Code = codeJudgedInPart
			n.Message = fmt.Sprintf("judged in %d of %d runs, for %d %% of its %s: %q", j.trials, h.withExpectations, j.millionths/j.trials/1e4, of, e.ID)
		}
		notes = append(notes, n)
	}
	return notes
}
