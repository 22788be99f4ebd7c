package scenarios

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// findIdleFaults finds faults that had no effect, because nothing happened that they would have affected. Where a step may fail, that is a
// note.
func (r *run) findIdleFaults(report *reports.Report) {
	if r.partial != "" || r.options.Duration > 0 {
		return
	}
	for _, s := range r.steps {
		for _, done := range s.injected {
			for _, text := range done.Idle() {
				if s.MayFail {
					report.AddNote(reports.Note{
						Kind: reports.Accepted, Code: reports.CodeFaultIdle, Subject: s.ID, Objects: refs.Distinct(s.touched),
						Message: fmt.Sprintf("step %s had no effect, as it may: %s", s.title(), text),
					})
					continue
				}
				r.add(report, reports.Finding{Code: reports.CodeFaultIdle, Subject: s.ID, Objects: refs.Distinct(s.touched), Object: "step " + s.title(), Message: text})
			}
		}
	}
}
