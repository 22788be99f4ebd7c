package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/handlers"
	"github.com/fauxkube/fauxkube/sim"
)

// Execution is one run of a scenario that can be stopped at any moment, looked into and continued. Where it is stopped
// makes no difference to what happens in it. It is used from one goroutine.
//
//	run, err := scenarios.Start(scenario, scenarios.Options{Seed: 7})
//	...
//	defer run.Close()
//	err = run.RunUntil(ctx, scenarios.At(70*time.Second))
//	pods := run.Cluster().Store().List(api.Pods, "shop", nil)
//	report, err := run.Finish(ctx)
type Execution struct {
	*run
	// interruption is why a call was cut short, if one was.
	interruption error
	// final is the report that RunUntil has made at the end of the run, and finalSteps the kernel's steps until then. Making a report
	// decides the open expectations, so it is not made twice.
	final      *reports.Report
	finalSteps uint64
	// reportState tells the observer of the first context how far the run has come.
	reportState func(describe func() string)
	given       *arguments
	// steered says that the caller has acted on the cluster, so that the scenario alone does not repeat the run.
	steered bool
}

// arguments are those of Start.
type arguments struct {
	scenario *Scenario
	options  Options
}

// Start builds a scenario's cluster. Nothing has happened in it when Start returns: the cluster boots as soon as the run
// advances. The error says what is wrong with the scenario or the options.
func Start(s *Scenario, o Options) (*Execution, error) {
	o.Seed = cmp.Or(o.Seed, s.DefaultSeed)
	given := &arguments{s, o}
	if o.SkipUnknownKinds && !s.SkipUnknownKinds {
		skipping := *s
		skipping.SkipUnknownKinds = true
		s = &skipping
	}
	p, err := planning.CompileFor(s, o.controlPlane(), o.experiment.changes())
	if err != nil {
		return nil, err
	}
	if err := p.RefuseModelOnly(o.Bugs, len(o.Explain) > 0); err != nil {
		return nil, err
	}
	o.Mode = o.ModeOf(s)
	o.Bugs = slices.Concat(o.Bugs, s.Spec.Bugs)
	r, err := newRun(p, o)
	if err != nil {
		return nil, err
	}
	e := &Execution{run: r, given: given}
	p.FollowSecrets(r.cluster)
	e.useHandlers(o.Webhooks)
	r.boot()
	return e, nil
}

// Run runs a scenario from its beginning to its end: Start and Finish in one call. It then calls Execution.TraceCauses, unless the
// options have handlers, or functions other than Progress.
func Run(ctx context.Context, s *Scenario, o Options) (*reports.Report, error) {
	e, err := Start(s, o)
	if err != nil {
		return nil, err
	}
	defer e.Close()
	report, err := e.Finish(ctx)
	if err == nil && !o.callsBack() {
		e.TraceCauses(ctx, report)
	}
	return report, err
}

// Simulation is the simulation that the cluster runs in.
func (e *Execution) Simulation() *sim.Simulation { return e.simulation }

// Cluster is the simulated cluster.
func (e *Execution) Cluster() *cluster.Cluster { return e.cluster }

// Now is the virtual time since the steps began. Before that it is the time since the simulation's start.
func (e *Execution) Now() time.Duration { return e.now() }

// Ended reports whether the run is over: its steps have ended and its expectations are decided, or it has failed.
func (e *Execution) Ended() bool { return e.ended }

// Settled reports whether everything in the cluster is as it should be: see package desired. Real controllers must have started,
// and be at rest.
func (e *Execution) Settled() bool {
	_, settled := e.desired.Since()
	return settled && e.controllers.AtRest()
}

// Wait begins a wait for a condition of the caller's. See ending.Rule.Wait.
func (e *Execution) Wait(reach time.Duration) *ending.Wait { return e.endRule.Wait(reach) }

// EndAtRest lifts Options.Duration. The run then ends as others do, once the cluster has come to rest, but it waits for nothing that is
// only scheduled, such as the next Job of a CronJob.
func (e *Execution) EndAtRest() {
	e.options.Duration = 0
	e.limit = e.simulation.Now().Add(e.quiet())
	e.closing.latest = e.limit.Add(e.desired.Patience())
	e.simulation.World().After(0, e.endIfDone)
}

// DropExpectations removes the scenario's expectations from the rest of the run, and from its report.
// Unlike a run of the scenario without them, the run is the same as any other with its seed up to this time.
func (e *Execution) DropExpectations() { e.judge.Drop() }

// Unsettled says what is not as it should be.
func (e *Execution) Unsettled() []reports.Finding {
	findings := diagnosis.Diagnose(e.desired, judges.NewTolerated(e.cluster.Store(), nil), false)
	if len(findings) > 0 {
		e.exhibits.SetCauses(findings, e.explanations(findings))
	}
	return findings
}

// Broken returns the guarantees that were violated so far, by Fauxkube or by a bug that was planted.
func (e *Execution) Broken() []error { return e.broken }

// RunUntil runs the cluster up to a moment. It fails if the moment has passed, or if the run ends first. When ctx
// ends, RunUntil returns its cause, and the only thing left to do is Report. Other errors are a *sim.LivelockError. A panic of
// simulated code, which is a bug of Fauxkube, comes through.
func (e *Execution) RunUntil(ctx context.Context, m Moment) error {
	find := m.search(e.run)
	if at, known := find(); known && at < e.simulation.Now() {
		return fmt.Errorf("%s has passed: the run is at %v", m, e.now().Round(time.Millisecond))
	}
	err := e.advance(ctx, func() (sim.Time, bool) {
		if at, known := find(); !e.ended || known && at <= e.simulation.Now() {
			return at, known
		}
		return e.endedAt, true
	})
	if err != nil {
		return err
	}
	if at, known := find(); !known || at > e.simulation.Now() {
		if m.atEnd != nil && e.endedAt == e.simulation.Now() {
			if e.final, e.finalSteps = e.Report(), e.simulation.Steps(); m.atEnd(e.final) {
				return nil
			}
		}
		return fmt.Errorf("the run ended before %s, after %v%s", m, e.since(e.endedAt).Round(time.Millisecond), because(e.ending.Why))
	}
	return nil
}

func because(why string) string {
	if why == "" {
		return ""
	}
	return ", when " + why
}

// sliceSteps is the number of the kernel's steps, which take some milliseconds, between two looks at the context.
const sliceSteps = 10_000

// farFuture is never reached: a run has time limits of its own.
const farFuture = sim.Time(100 * 365 * 24 * time.Hour)

// advance runs the simulation until the time that find gives. As long as find does not know it, it is asked again after
// every step of the kernel, and at the time that it has given.
func (e *Execution) advance(ctx context.Context, find func() (sim.Time, bool)) error {
	e.plan.Until(ctx)
	if e.reportState == nil {
		e.reportState = batch.ObserverOf(ctx).Run()
	}
	defer context.AfterFunc(ctx, e.simulation.Interrupt)()
	defer e.simulation.StopWhen(nil)
	defer e.countEffort(ctx)()
	for {
		at, known := find()
		if known && at <= e.simulation.Now() {
			return nil
		}
		if ctx.Err() != nil {
			batch.Stopped(ctx)
			e.interruption = context.Cause(ctx)
			return e.interruption
		}
		if known {
			e.simulation.StopWhen(nil)
		} else {
			if at <= e.simulation.Now() {
				at = farFuture
			}
			e.simulation.StopWhen(func() bool { _, known := find(); return known })
		}
		e.reportState(func() string { return e.describeState() })
		e.simulation.StopAt(e.simulation.Steps() + sliceSteps)
		if err := e.simulation.Run(at); err != nil {
			return fmt.Errorf("%s with seed %d, after %v: %w", e.plan.Scenario.Metadata.Name, e.options.Seed, e.now(), err)
		}
		e.limitTrail()
		if e.options.Progress != nil {
			e.options.Progress(e.progress())
		}
	}
}

// countEffort returns a function that adds what has been simulated in the meantime to the totals of a context.
func (e *Execution) countEffort(ctx context.Context) func() {
	steps, revision := e.simulation.Steps(), e.cluster.Store().Revision()
	return func() {
		writes := max(e.cluster.Store().Revision()-revision, 0) // A restore of the store takes the revision back.
		batch.AddEffort(ctx, batch.Effort{KernelEvents: e.simulation.Steps() - steps, Writes: writes})
	}
}

// Kubectl runs a kubectl command on the operator's workstation and returns what it prints. The cluster goes on until the
// command is done; before the steps have begun, it boots first. The files that the command names are read as those of the
// scenario's own commands.
func (e *Execution) Kubectl(ctx context.Context, line string) (output string, err error) {
	if e.store != nil {
		return "", errors.New("this scenario runs the store alone: there is no API server to ask")
	}
	c, err := kubectl.Parse(line, kubectl.Files{Read: e.plan.ReadBinary, Resources: e.plan.Resources, Minor: e.plan.Cluster.Minor})
	if err != nil {
		return "", err
	}
	if !e.started {
		if err := e.RunUntil(ctx, At(0)); err != nil {
			return "", err
		}
	}
	e.steered = true
	done := false
	e.operator().Go("kubectl", func(t *sim.Task) {
		output, err = steps.RunCommand(stepRun{run: e.run}, t, c, new(kubectl.Progress))
		done = true
	})
	if stopped := e.advance(ctx, func() (sim.Time, bool) { return e.simulation.Now(), done }); stopped != nil {
		return "", stopped
	}
	return strings.TrimSuffix(output, "\n"), err
}

// Finish runs to the end, closes the simulation and returns the report. When ctx ends first, the report is marked as
// partial, which is no error. An error is one of RunUntil, or says that the trace could not be written; what did not hold
// is in the report. Only Finish looks for leaks and deadlocks in the real controllers that still run.
func (e *Execution) Finish(ctx context.Context) (*reports.Report, error) {
	if err := e.RunUntil(ctx, End()); err != nil && ctx.Err() == nil {
		return nil, err
	}
	if ctx.Err() == nil && !e.halted && !e.killed {
		e.cluster.Containers().InspectControllers()
	}
	report := e.Report()
	if err := e.finishRecording(report); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return report, e.Close()
}

// Report sums up what has happened so far. A run that has not ended ends with it, and the report is marked as partial.
func (e *Execution) Report() *reports.Report {
	if e.final != nil && e.finalSteps == e.simulation.Steps() {
		return e.final
	}
	if !e.ended {
		e.partial = fmt.Sprintf("stopped after %v of virtual time", e.now().Round(time.Millisecond))
		if e.interruption != nil {
			e.partial += ": " + e.interruption.Error()
		}
		e.end(expectations.Ending{Why: "the run was stopped", Broken: true})
	}
	e.cluster.CheckMutations()
	report := e.report()
	report.Printed = e.controllers.Printed(report.Lead())
	if redact, needed := e.plan.Redactor(e.cluster); needed {
		report.Redact(redact)
	}
	return report
}

// Close ends the simulation and releases what it holds; its objects can still be read. The error says that the trace could
// not be written. Closing twice is allowed.
func (e *Execution) Close() error {
	e.simulation.Close()
	e.repeating.close()
	return e.simulation.TraceError()
}

// HasFailed reports whether an expectation, a step or a guarantee has failed so far, or the run has timed out. Unlike Report, it does not
// end the run, so it does not know what is only found at the end, such as objects that are not ready.
func (e *Execution) HasFailed() bool {
	_, failed := e.judge.FirstFailure()
	return failed || e.failed() || e.causes.firstFailed != nil
}

// FollowMargins has an observer told how close the expectations come to failing. It is for package hunt.
func (e *Execution) FollowMargins(o expectations.MarginObserver) { e.judge.FollowMargins(o) }

// Saturated returns a note for each resource that the control plane has run out of so far. Unlike Report, it does not end the run.
func (e *Execution) Saturated() []reports.Note {
	return reports.SaturationNotes(e.saturation.Report())
}

// Pods returns the table of pods as it is now. It is for the commands that compare runs. Other programs set Options.Pods.
func (e *Execution) Pods() pods.Query { return e.records.AllPods() }

// FollowJobs records the Jobs that are created from now on, and the rows of replayed tables. The result returns what has become of them.
func (e *Execution) FollowJobs() func() *jobs.Outcome {
	ledger := e.work.JobLedger(e.cluster)
	return func() *jobs.Outcome { return ledger.Outcome(e.simulation.Now()) }
}

// BenchmarkFiles returns the results of a run of UseBenchmark's scenario in the formats of the benchmark's tool. report is that of
// the run.
func (e *Execution) BenchmarkFiles(report *reports.Report) []benchmark.File {
	if e.work.Driver == nil {
		return nil
	}
	return e.work.Driver.Files(report.Findings())
}

// Redactor returns a function that replaces the values of the run's Secrets in a text, and the free text of the objects that the run has
// quoted. Reports are already redacted. Use it for other texts about the run that people may pass on.
func (e *Execution) Redactor() func(string) string { return e.redactor() }

func (r *run) redactor() func(string) string {
	redact, _ := r.plan.Redactor(r.cluster)
	return redact
}

// useHandlers lets Options.Webhooks answer.
func (e *Execution) useHandlers(byName map[string]http.Handler) {
	if len(byName) == 0 {
		return
	}
	e.cluster.InterceptWebhooks(func(c *webhook.Call, reply func(webhook.Response)) bool {
		h := byName[c.Name]
		if h != nil {
			reply(handlers.Serve(context.Background(), h, c))
		}
		return h != nil
	})
}
