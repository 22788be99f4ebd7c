package drill

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
)

const (
	// lookEvery is the time between two looks at whether a trial is decided.
	lookEvery = 2 * time.Second
	// noticed is the time after which a cluster has noticed lost machines.
	noticed = time.Minute
	// undoReach is how long an undone roll-out may go without progress. After that, a new run is cheaper.
	undoReach = 2 * time.Minute
	// endless keeps a run going until the drill closes it.
	endless = 365 * 24 * time.Hour
)

// attempt is one run of a trial.
type attempt struct {
	// updated is the Rollout whose update began last, or nil.
	updated *Workload
	*trial
	run     *scenarios.Execution
	cluster *cluster.Cluster
	tracker *tracker
	meter   *clients.Meter
	// stranded has the workloads that were short of replicas when the repair began.
	stranded map[int]hit
	result   *trialResult
}

// runFrom carries out the trial, cold if from is nil. Roll-outs need a further run after each one that cannot be undone.
func (t trial) runFrom(ctx context.Context, from *cluster.Checkpoint) (result trialResult, err error) {
	s := t.drill.scenarioOfTrials(from)
	defer func() { result.Of, result.Changed = &t.Trial, t.drill.options.Before != nil }()
	for again := true; again && err == nil; {
		again, err = guardedFrom(t.drill, s, from, endless, func(run *scenarios.Execution) (bool, error) {
			a := &attempt{trial: &t, run: run, cluster: run.Cluster(), result: &result}
			err := a.perform(ctx)
			if err == nil {
				err = a.judgeAnswers(ctx)
			}
			if run.Ended() && ctx.Err() == nil {
				result = trialResult{Findings: run.Report().Findings(), Aborted: true}
				return false, nil
			}
			if err == nil {
				err = a.close(ctx)
			}
			return len(t.restarts) > 0, err
		})
	}
	return result, err
}

func (a *attempt) perform(ctx context.Context) error {
	if err := a.reachBeginning(ctx); err != nil {
		return err
	}
	a.run.DropExpectations() // The first run has checked them.
	a.tracker, a.meter = track(a.cluster, a.drill.inventory), a.drill.inventory.clients.Watch(a.cluster)
	a.tracker.taken = a.Lost
	a.drill.options.Operators.table().Start(a.cluster)
	began := a.run.Now()
	defer func() { a.result.Watched += a.run.Now() - began }()
	switch a.Kind {
	case RollOut:
		return a.rollOut(ctx)
	case Drain, PoolUpgrade:
		return a.upgrade(ctx)
	case WebhookLoss:
		return a.loseWebhook(ctx)
	}
	return a.lose(ctx)
}

// advance runs the cluster until done returns true.
func (a *attempt) advance(ctx context.Context, done func() bool) error {
	for {
		if err := a.run.RunUntil(ctx, scenarios.At(a.run.Now()+lookEvery)); err != nil {
			return err
		}
		a.traceOutages()
		if done() {
			return nil
		}
	}
}

// await runs the cluster until done returns true, or nothing makes progress or is due. For reach, see ending.Rule.Wait.
func (a *attempt) await(ctx context.Context, reach time.Duration, done func() bool) (*ending.Wait, error) {
	wait := a.run.Wait(reach)
	return wait, a.advance(ctx, func() bool { return done() || wait.Expired() || !wait.GoesOn() })
}

// isFinal reports whether a workload would stay as it is after a wait.
func (a *attempt) isFinal(wait *ending.Wait, i int) bool {
	return !wait.Expired() && !slices.ContainsFunc(a.tracker.podsOf(i), wait.HasDeadline)
}

// added describes the nodes that have appeared and are still there.
func (a *attempt) added() (nodes []Node) {
	if len(a.tracker.added) == 0 {
		return nil
	}
	return slices.DeleteFunc(nodesOf(a.cluster), func(n Node) bool {
		return !slices.ContainsFunc(a.tracker.added, func(added *corev1.Node) bool { return added.Name == n.Name })
	})
}

// close takes over what else has gone wrong in the run. Judging that is worth its time only for manifests, and needs a control plane.
func (a *attempt) close(ctx context.Context) error {
	if a.drill.isImported() || a.result.ControlPlaneDown {
		a.result.Findings, a.result.Saturated = append(a.result.Findings, a.run.Breakdowns()...), append(a.result.Saturated, a.run.Saturated()...)
		return nil
	}
	a.run.EndAtRest()
	report, err := a.run.Finish(ctx)
	if err != nil || ctx.Err() != nil {
		return cmp.Or(err, context.Cause(ctx))
	}
	recovered := !slices.ContainsFunc(a.result.Hits, func(h hit) bool { return !h.Recovered })
	for _, f := range report.Findings() {
		if f.Missing != nil || a.drill.result.wasThereAtFirst(&f) { // Trials lack the steps behind a failure, and their objects.
			continue
		}
		if f.Code == reports.CodeCutShort { // A trial ends when it is over, and has no expectations about loads.
			continue
		}
		// The outcomes stand for what is not ready, except for containers that keep dying after a recovery.
		if f.Code != reports.CodeNotReady || recovered && keepsDying(&f) {
			a.result.Findings = append(a.result.Findings, f)
		}
	}
	a.addImagesOfSteps(&report.Cluster)
	a.result.Notes = append(a.result.Notes, report.AllNotes()...)
	return nil
}

// letClientsCatchUp goes on for as long as requests are being lost, but no longer than load balancers need to notice a change.
func (a *attempt) letClientsCatchUp(ctx context.Context) error {
	before, until := a.meter.Losses(), a.run.Now()+noticed
	if len(before) == 0 {
		return nil
	}
	return a.advance(ctx, func() bool {
		now := a.meter.Losses()
		same := slices.Equal(now, before)
		before = now
		return same || a.run.Now() >= until
	})
}

func keepsDying(f *reports.Finding) bool {
	return f.Reason == runtime.ReasonOOMKilled || f.Reason == "CrashLoopBackOff"
}
