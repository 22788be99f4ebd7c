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
	writes      *judges.WritesJudge

	// figures is the report that is being made, and sent has judged its requests. addFigures sets both.
	figures *reports.Report
	sent    *judges.TrafficJudge
}

func newPanel(r *run) panel {
	view := viewOf(r)
	p := panel{
		admission:   &judges.AdmissionJudge{Run: view, Webhooks: r.plan.Webhooks},
		controllers: newControllersJudge(r),
		definitions: &judges.DefinitionsJudge{Run: view, Read: func() []*api.Resource { return r.plan.CustomReads }},
		hooks:       &judges.HooksJudge{Cluster: r.cluster, Now: r.simulation.Now},
		permissions: newPermissionsJudge(r),
		review:      newReview(r),
		serving:     &judges.ServingJudge{Run: view, OnOutage: r.noteOutage},
		writes:      newWritesJudge(r),
	}
	p.rows = judgeTable(r, &p)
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

// addFigures adds what the judges have counted to the report of a run. It must come before ask, since some rows read the figures.
func (p *panel) addFigures(r *run, report *reports.Report) {
	p.figures = report
	p.sent = newTrafficJudge(r)
	p.sent.AddFigures(report)
	report.Schedules = r.work.SchedulesJudge().Figures()
	report.Controllers = p.controllers.Figures()
	report.SetPrograms(p.controllers.Programs(report.Cluster.Kubernetes))
}

// ask adds the findings and notes of all judges to the report of a run.
func (p *panel) ask(r *run, report *reports.Report) {
	clients := p.controllers.FailedClients()
	for _, row := range p.rows {
		if row.skipped != nil && row.skipped(r) {
			continue
		}
		findings, notes := row.judge.Report()
		for _, f := range findings {
			if clients.AreRepeatedBy(&f) {
				continue
			}
			if !row.ownTimes {
				f = seenNow(r, f)
			}
			report.Add(refs.RewordFinding(f))
		}
		for _, n := range notes {
			report.AddNote(n)
		}
	}
}

// seenNow gives a finding the present time and revision.
func seenNow(r *run, f reports.Finding) reports.Finding {
	f.Revision = r.cluster.Store().Revision()
	f.At = r.seconds(r.simulation.Now())
	return f
}
