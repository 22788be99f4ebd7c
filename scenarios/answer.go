package scenarios

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
	"github.com/fauxkube/fauxkube/scenarios/internal/explain"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// reportCauses adds the histories of workloads, nodes and zones, and what they and the findings say about why the run has failed.
func (r *run) reportCauses(report *reports.Report) {
	report.Parts, report.PartsLeftOut = r.history.Parts(r.origin, r.exhibits.Concerned(report))
	if report.Held() {
		return
	}
	rows := map[*step]*reports.Step{}
	for i, s := range r.steps {
		rows[s] = &report.Timeline[i+1] // The first is the boot.
	}
	var acts []explain.Act
	for _, a := range r.disturbances(0) {
		act := explain.Act{Step: rows[a.step], At: *r.seconds(a.at), Objects: a.step.touched}
		if a.fault != nil {
			act.Objects = a.fault.Objects
		}
		acts = append(acts, act)
	}
	report.Explanations = r.exhibits.Explain(report, acts)
}

// reading says what a step that has failed was waiting for. It is nil if the step's error says more.
func (r *run) reading(s *step, row *reports.Step) (reading *reports.Reading) {
	switch {
	case s.waiting != nil:
		reading = s.waiting.Reading()
	case strings.Contains(row.What, "rollout status") && slices.Contains([]reports.Reason{reports.ReasonTimedOut, "ProgressDeadlineExceeded"}, row.Problem.Reason):
		for _, ref := range row.Problem.Objects {
			if _, o, exists := refs.Get(r.cluster.Store(), ref); exists && reading == nil {
				reading = expressions.Unready(o)
			}
		}
	}
	if reading != nil {
		reading.When = "after a wait of " + layout.Moment(r.simulation.Now().Sub(s.began).Seconds())
	}
	return reading
}
