package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// FaultStep is a step that has injected faults.
type FaultStep struct {
	ID, Title string
	MayFail   bool
	Touched   []reports.Ref
	// Idle has a sentence for each fault that had no effect.
	Idle []string
}

// FaultsJudge finds faults that had no effect.
type FaultsJudge struct {
	Run
	Steps []FaultStep
}

// Report implements Reporter.
func (j *FaultsJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findIdleFaults)
}

// findIdleFaults finds faults that had no effect, because nothing happened that they would have affected. Where a step may fail, that is a
// note.
func (j *FaultsJudge) findIdleFaults(found *Found) {
	if j.Stopped() || j.HasDuration() {
		return
	}
	for _, s := range j.Steps {
		for _, text := range s.Idle {
			if s.MayFail {
				found.AddNote(reports.Note{
					Kind: reports.Accepted, Code: reports.CodeFaultIdle, Subject: s.ID, Objects: refs.Distinct(s.Touched),
					Message: fmt.Sprintf("step %s had no effect, as it may: %s", s.Title, text),
				})
				continue
			}
			found.Add(reports.Finding{Code: reports.CodeFaultIdle, Subject: s.ID, Objects: refs.Distinct(s.Touched), Object: "step " + s.Title, Message: text})
		}
	}
}
