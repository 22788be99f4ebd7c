package scenarios

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// panel asks the judges of a run. judgeTable lists them.
type panel struct {
	rows []judgeRow

	// These judges have several rows, or the run itself uses them.
	admission   *judges.AdmissionJudge
	controllers *judges.ControllersJudge
	definitions *judges.DefinitionsJudge
	hooks       *judges.HooksJudge
	permissions *judges.PermissionsJudge
	review      *judges.Inactive
	serving     *judges.ServingJudge
	unknown     *judges.UnknownJudge
	writes      *judges.WritesJudge

	// figures is the report that is being made, and sent has judged its requests. addJudgeFigures sets both.
	figures *reports.Report
	sent    *judges.TrafficJudge
}

func (r *run) newPanel() panel {
	view := r.judgesView()
	p := panel{
		admission:   &judges.AdmissionJudge{Run: view, Webhooks: r.plan.Webhooks},
		controllers: r.newControllersJudge(),
		definitions: &judges.DefinitionsJudge{Run: view, Read: func() []*api.Resource { return r.plan.CustomReads }},
		hooks:       &judges.HooksJudge{Cluster: r.cluster, Now: r.simulation.Now, Receivers: r.receivers},
		permissions: r.newPermissionsJudge(),
		review:      r.newReview(),
		serving:     &judges.ServingJudge{Run: view, OnOutage: r.noteOutage},
		writes:      r.newWritesJudge(),
	}
	p.unknown = &judges.UnknownJudge{Run: view, Inactive: p.review}
	p.rows = r.judgeTable(&p)
	return p
}

// show passes a commit to all judges.
func (p *panel) show(c *cluster.Commit) {
	for i := range p.rows {
		p.rows[i].judge.Observe(c)
	}
}

// await adds what the judges wait for.
func (p *panel) await(a *judges.Agenda) {
	for _, last := range []bool{false, true} {
		for i := range p.rows {
			if p.rows[i].waitsLast == last {
				p.rows[i].judge.Pending(a)
			}
		}
	}
}

// addJudgeFigures adds what the judges have counted to the report of a run. It must come before askJudges, whose rows read them.
func (r *run) addJudgeFigures(report *reports.Report) {
	r.figures = report
	r.sent = r.newTrafficJudge()
	r.sent.AddFigures(report)
	report.Schedules = r.work.SchedulesJudge().Figures()
	report.Controllers = r.controllers.Figures()
	report.SetPrograms(r.controllers.Programs(report.Cluster.Kubernetes))
}

// askJudges adds the findings and notes of all judges to the report of a run.
func (r *run) askJudges(report *reports.Report) {
	clients := r.controllers.FailedClients()
	for _, row := range r.rows {
		if row.skipped != nil && row.skipped() {
			continue
		}
		findings, notes := row.judge.Report()
		for _, f := range findings {
			if clients.AreRepeatedBy(&f) {
				continue
			}
			if !row.ownTimes {
				f = r.seenNow(f)
			}
			report.Add(refs.RewordFinding(f))
		}
		for _, n := range notes {
			report.AddNote(n)
		}
	}
}

// seenNow gives a finding the present time and revision.
func (r *run) seenNow(f reports.Finding) reports.Finding {
	f.Revision = r.cluster.Store().Revision()
	f.At = r.seconds(r.simulation.Now())
	return f
}
