package scenarios

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// This file gives each judge what it needs to know of a run.

func (r *run) newControllersJudge() *judges.ControllersJudge {
	from := r.plan.Imported
	return &judges.ControllersJudge{
		Run: r.judgesView(), InTwin: from != nil && len(from.Pods) > 0, LastStep: r.lastStepEnd, Tolerated: r.plan.Tolerated,
	}
}

func (r *run) lastStepEnd() (ended sim.Time) {
	for _, s := range r.steps {
		ended = max(ended, s.Ended)
	}
	return ended
}

func (r *run) newWritesJudge() *judges.WritesJudge {
	return &judges.WritesJudge{
		Run: r.judgesView(), Patience: desired.HuntPatience,
		OnEndless: func() { r.end(r.ending) },
		OnLoop:    func() { r.end(expectations.Ending{Why: "a controller writes in a loop", Broken: true}) },
	}
}

func (r *run) newPermissionsJudge() *judges.PermissionsJudge {
	return &judges.PermissionsJudge{
		Run:          r.judgesView(),
		Asked:        func() bool { return r.plan.AsksPermissions },
		OnlyImported: r.plan.IsImportedAndNotApplied,
	}
}

func (r *run) newLastingJudge() judges.Judge {
	limit := func() sim.Time {
		if r.options.EndWhenQuiet {
			return 0
		}
		return r.limit
	}
	operations := func() []judges.Operation { return r.work.LastingOperations() }
	return judges.AwaitedUpTo(limit, &judges.LastingJudge{Run: r.judgesView(), Operations: operations})
}

func (r *run) newLoadsJudge() judges.Reporter {
	return &judges.LoadsJudge{Summaries: r.cluster.Loads(), HasRequests: len(r.work.Clients) > 0}
}

func (r *run) newFaultsJudge() judges.Reporter {
	return &judges.FaultsJudge{Run: r.judgesView(), Steps: r.work.IdleFaults()}
}

func (r *run) newKarpenterJudge() judges.Reporter {
	return &judges.KarpenterJudge{
		Run: r.judgesView(), Manifests: r.plan.AddOnObjects(addons.Karpenter), OnlyImported: r.plan.IsImportedAndNotApplied,
	}
}

func (r *run) newKEDAJudge() judges.Reporter {
	j := &judges.KEDAJudge{Run: r.judgesView(), Accepted: r.plan.Accepted, Tolerated: r.plan.Tolerated}
	if r.cluster.KEDA() != nil {
		j.Resource = api.TableOf(r.cluster.Operator()).Counterpart(r.plan.Resources.ForKind(keda.APIVersion, keda.Kind))
	}
	return j
}

func (r *run) newReview() *judges.Inactive {
	i := judges.NewInactive(r.cluster, r.clusterTime, r.plan.Accepted, r.plan.CustomKinds)
	i.SetReadiness(r.plan.Readiness)
	i.SetObsolete(r.plan.ObsoleteTest())
	if r.plan.Scenario.Spec.AssumeAddOns {
		i.AssumeAddOns()
	}
	if from := r.plan.Imported; from != nil {
		i.BeginWith(from.Baseline, r.work.IsRecorded)
	}
	return i
}

func (r *run) newObjectsJudge(i *judges.Inactive) judges.Judge {
	return &diagnosis.Judge{
		Run: r.judgesView(), Tracker: r.desired, Inactive: i, Tolerated: r.plan.Tolerated, HasLifetime: r.work.HasLifetime,
		MayBeUnfinished: r.work.MayBeUnfinished, FindsOrphans: r.endRule.FindsOrphans, LateReaction: r.endRule.LateReaction,
		StillToCome: func(tolerated *judges.Tolerated) []reports.Finding {
			// A hunt sets the time limits of its runs itself.
			if !r.closing.begun || r.options.EndWhenQuiet || r.causes.firstFailed != nil || r.simulation.Mode() == sim.Hunt {
				return nil
			}
			return r.endRule.StillToCome(tolerated, r.leaks(), slices.ContainsFunc(r.plan.Steps, planning.IsOfManifests))
		},
	}
}

func (r *run) newAssumptionsJudge() judges.Reporter {
	return &judges.AssumptionsJudge{
		Run: r.judgesView(), LastDue: r.endRule.LastDue, Inactive: r.review, OnlyImported: r.plan.IsImportedAndNotApplied,
		UnusedImages: r.work.WithoutBenchmarkImages(r.plan.OwnImages(steps.WithoutJobImage(r.cluster.UnusedImages()))),
		Unexplained:  r.decisions.Unexplained(),
	}
}

func (r *run) judgesView() judges.Run {
	return judges.Run{Progress: runProgress{r}, Simulation: r.simulation, Cluster: r.cluster, Scenario: r.plan.Scenario}
}

// runProgress implements judges.Progress. As methods of run, these would become part of the API of Execution.
type runProgress struct{ r *run }

func (v runProgress) StepsDone() bool { return v.r.stepsDone() }

func (v runProgress) Failed() bool {
	_, failed := v.r.judge.FirstFailure()
	return failed
}

func (v runProgress) Undecided() bool { return v.r.judge.Undecided() }

func (v runProgress) Settled() bool {
	_, settled := v.r.desired.Since()
	return settled
}

func (v runProgress) Broken() bool { return v.r.ending.Broken }

func (v runProgress) Stopped() bool { return v.r.partial != "" }

func (v runProgress) HasDuration() bool { return v.r.options.Duration > 0 }

func (v runProgress) AwaitsLift() bool { return v.r.lifts > 0 }

func (v runProgress) LastFault() sim.Time { return v.r.lastFault }

func (v runProgress) Closing() bool { return v.r.closing.begun }

func (v runProgress) ClosingSince() sim.Time { return v.r.closing.from }

func (v runProgress) Quiet() time.Duration { return v.r.quiet() }

func (v runProgress) SettleLimit() time.Duration { return v.r.desired.Patience() }

func (v runProgress) Since(at sim.Time) time.Duration { return v.r.since(at) }
