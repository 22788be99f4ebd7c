package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/fault"
)

// Schedule is a Schedule of Chaos Mesh with its step.
type Schedule struct {
	Step, Title string
	fault.Repetitions
}

// SchedulesJudge says how often each Schedule fired.
type SchedulesJudge struct {
	All []Schedule
	// Endless is the title of the first step whose requests have no end, or "".
	Endless string
}

// Figures returns the rows of the report.
func (j *SchedulesJudge) Figures() (rows []reports.Schedule) {
	for _, x := range j.All {
		rows = append(rows, reports.Schedule{Step: x.Step, Expression: x.Schedule, Fired: x.Fired, Forbidden: x.Forbidden, Missed: x.Missed})
	}
	return rows
}

// Report implements judges.Reporter.
func (j *SchedulesJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, x := range j.All {
		text := fmt.Sprintf("step %s: the schedule %q fired %s", x.Title, x.Schedule, units.Count(x.Fired, "time"))
		if x.Forbidden > 0 {
			text += fmt.Sprintf("; %s the previous fault still lasted", units.Count(x.Forbidden, "time"))
		}
		if x.Missed > 0 {
			text += fmt.Sprintf("; %s it could not be injected", units.Count(x.Missed, "time"))
		}
		note := reports.Note{Kind: reports.Remark, Code: reports.CodeScheduleFired, Subject: x.Step, Message: text}
		if x.OutOfWork && j.Endless != "" {
			note.Kind, note.Code = reports.Skipped, reports.CodeScheduleEnded
			note.Message += fmt.Sprintf("; it did not go on during the requests of step %s, which have no end: set their field for", j.Endless)
		}
		notes = append(notes, note)
	}
	return nil, notes
}
