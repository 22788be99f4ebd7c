package scenarios

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/expectations"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/admission"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/assumptions"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/autoscaling"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/controllers"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/definitions"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/effects"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/objects"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/permissions"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/rejections"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/serving"
	"github.com/fauxkube/fauxkube/sim"
)

// panel has the judges that exist from the start of a run. run.find decides in which order they report.
type panel struct {
	// judges see each commit, and say what is pending. The judge of writes must be the last.
	judges []judges.Judge

	admission   *admission.Judge
	controllers *controllers.Judge
	definitions *definitions.Judge
	lasting     *effects.Lasting
	permissions *permissions.Judge
	rejections  *rejections.Judge
	serving     *serving.Judge
	writes      *controllers.Writes
}

func newPanel(r *run) panel {
	view, from := viewOf(r), r.plan.imported
	p := panel{
		admission:   &admission.Judge{Run: view, Webhooks: r.plan.webhooks},
		controllers: &controllers.Judge{Run: view, InTwin: from != nil && len(from.Pods) > 0, LastStep: runProgress{r}.lastStep},
		definitions: &definitions.Judge{Run: view, Read: func() []*api.Resource { return r.plan.customReads }},
		lasting:     &effects.Lasting{Run: view, Operations: func() []effects.Operation { return lastingOperations(r.steps) }},
		permissions: &permissions.Judge{Run: view, Asked: func() bool { return r.plan.asksPermissions }, OnlyImported: r.plan.isImportedAndNotApplied},
		rejections:  &rejections.Judge{},
		serving:     &serving.Judge{Run: view, OnOutage: func(w reports.Ref) { r.exhibits.AddOutage(w, r.now()) }},
		writes: &controllers.Writes{
			Run: view, Patience: convergence.HuntPatience,
			OnEndless: func() { r.end(r.ending) },
			OnLoop:    func() { r.end(expectations.Ending{Why: "a controller writes in a loop", Broken: true}) },
		},
	}
	p.judges = []judges.Judge{p.admission, p.controllers, p.definitions, p.lasting, p.permissions, p.rejections, p.writes}
	return p
}

func newKarpenterJudge(r *run) judges.Judge {
	return &autoscaling.Karpenter{Run: viewOf(r), Manifests: r.plan.addOnObjects(addons.Karpenter), OnlyImported: r.plan.isImportedAndNotApplied}
}

func newKEDAJudge(r *run) judges.Judge {
	j := &autoscaling.KEDA{Run: viewOf(r), Accepted: r.plan.accepted}
	if r.cluster.KEDA() != nil {
		j.Resource = inCluster(r.cluster, r.plan.resources.ForKind(keda.APIVersion, keda.Kind))
	}
	return j
}

func newObjectsJudge(r *run) judges.Judge {
	return &objects.Judge{Run: viewOf(r), Tracker: r.settling, Inactive: r.inactive, Tolerated: r.plan.tolerated, HasLifetime: r.hasLifetime}
}

func newAssumptionsJudge(r *run) judges.Judge {
	return &assumptions.Judge{
		Run: viewOf(r), Tracker: r.settling, Inactive: r.inactive, OnlyImported: r.plan.isImportedAndNotApplied,
		UnusedImages: r.withoutBenchmarkImages(r.plan.ownImages(withoutJobImage(r.cluster.UnusedImages()))), Unexplained: r.decisions.unexplained(),
	}
}

// ask adds the findings and notes of judges to a report.
func (r *run) ask(report *reports.Report, all ...judges.Judge) {
	for _, j := range all {
		findings, notes := j.Report()
		for _, f := range findings {
			r.add(report, f)
		}
		for _, n := range notes {
			report.AddNote(n)
		}
	}
}

// addTimed is ask for a judge whose findings have their own times.
func addTimed(report *reports.Report, j judges.Judge) {
	findings, notes := j.Report()
	for _, f := range findings {
		report.Add(f)
	}
	for _, n := range notes {
		report.AddNote(n)
	}
}

func viewOf(r *run) judges.Run {
	return judges.Run{Progress: runProgress{r}, Simulation: r.simulation, Cluster: r.cluster, Scenario: r.plan.scenario}
}

// runProgress implements judges.Progress.
type runProgress struct{ r *run }

func (v runProgress) StepsDone() bool { return v.r.stepsDone() }

func (v runProgress) lastStep() (ended sim.Time) {
	for _, s := range v.r.steps {
		ended = max(ended, s.ended)
	}
	return ended
}

func (v runProgress) Failed() bool {
	_, failed := v.r.judge.FirstFailure()
	return failed
}

func (v runProgress) Undecided() bool { return v.r.judge.Undecided() }

func (v runProgress) Settled() bool {
	_, settled := v.r.settling.Since()
	return settled
}

func (v runProgress) Broken() bool                    { return v.r.ending.Broken }
func (v runProgress) Stopped() bool                   { return v.r.partial != "" }
func (v runProgress) HasDuration() bool               { return v.r.options.Duration > 0 }
func (v runProgress) AwaitsLift() bool                { return v.r.lifts > 0 }
func (v runProgress) LastFault() sim.Time             { return v.r.lastFault }
func (v runProgress) Closing() bool                   { return v.r.closing.begun }
func (v runProgress) ClosingSince() sim.Time          { return v.r.closing.from }
func (v runProgress) Quiet() time.Duration            { return v.r.quiet() }
func (v runProgress) SettleLimit() time.Duration      { return v.r.settling.Patience() }
func (v runProgress) Since(at sim.Time) time.Duration { return v.r.since(at) }
