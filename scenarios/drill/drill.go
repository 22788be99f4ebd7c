package drill

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/webhooks"
	"github.com/fauxkube/fauxkube/sim"
)

// Options say how the runs of a drill are done.
type Options struct {
	Seed uint64
	// Repeat is the command that the report of a failed first run shows for repeating the drill.
	Repeat string
	// GetFlags are passed on as scenarios.Options.GetFlags for the first run.
	GetFlags []string
	// Started, where it is not nil, is called with the simulation of each run before its first step.
	Started func(*sim.Simulation)
	// Skip, if not nil, leaves out the kinds of trials for which it returns true. The result has a note about each.
	Skip func(TrialKind) bool
	// Batch says how the trials are run. Unless it sets Jobs, they run one at a time.
	Batch batch.Options
	// Accept, if not nil, has known weaknesses. Their findings are excused.
	Accept *Accepted

	// The following options apply only to a scenario whose spec.cluster.from has workloads.

	// Surge is the number of nodes that an upgrade adds and replaces at a time. 0 means 1.
	Surge int
	// Baseline, if not nil, is the result of another drill of the same workloads. Only what is worse than there is then a finding.
	// Outcomes are compared by workload and kind of trial, so the two clusters may have different nodes.
	Baseline *Result
	// Before, if not nil, is the scenario without a change. Run drills it too, and uses the result as Baseline.
	Before *scenarios.Scenario
	// StopAtFailure ends the drill after the first trial that fails it. The trials that take most away are run first.
	StopAtFailure bool
	// MaxTrials, if not 0, limits the drill to the first trials in that order. Cluster.LeftOut counts the others.
	MaxTrials int
	// Progress, if not nil, is called on Run's goroutine before the first trial and after each one.
	Progress func(done, of int)
}

// Run carries out a drill with a scenario of scenarios.FromManifests or scenarios.FromCluster. All runs have the options' seed, so that they are the same
// up to the trial. A panic or a livelock is returned as a *batch.Bug. If an error ends the trials, Run also returns the result so far.
// If Batch.Split is a shard, there is no result.
func Run(ctx context.Context, s *scenarios.Scenario, o Options) (*Result, error) {
	o.Batch.Name = "the drill of " + s.Metadata.Name
	result, err := runAny(ctx, s, o)
	if o.Batch.Split.Sharding() {
		return nil, err
	}
	if result != nil {
		result.unfinished = err != nil
	}
	return result, err
}

func runAny(ctx context.Context, s *scenarios.Scenario, o Options) (*Result, error) {
	if twin, err := scenarios.TwinOf(s); err != nil {
		return nil, err
	} else if twin != nil && twin.HasWorkloads {
		return runImported(ctx, s, o)
	}
	d := newDrill(s, o)
	trials, err := batch.Promptly(ctx, func(ctx context.Context) ([]trial, error) {
		return guarded(d, s, 0, func(run *scenarios.Execution) ([]trial, error) { return d.survey(ctx, run) })
	})
	if err != nil {
		return nil, err
	}
	if d.result.NotReady == nil {
		err = d.try(ctx, slices.DeleteFunc(trials, func(t trial) bool { return d.skips(t.kind) }))
		if !o.Batch.Split.Sharding() {
			d.judge()
		}
	}
	return d.finish(), err
}

func newDrill(s *scenarios.Scenario, o Options) *drill {
	return &drill{
		scenario: s, options: o, result: &Result{
			Version: Version, name: s.Metadata.Name, repeat: o.Repeat, partial: o.Batch.Shard.Of > 1,
			trials: map[*reports.Tallied]TrialKind{}, reasons: map[*reports.Tallied]string{}, outcomes: map[*reports.Tallied]Outcome{},
		},
		byTrial: map[string]*reports.Tally{}, tally: reports.Tally{Findings: []*reports.Tallied{}}, used: map[*acceptance]bool{},
	}
}

// finish returns the result with its findings and notes.
func (d *drill) finish() *Result {
	d.result.Findings, d.result.Notes = d.tally.Findings, slices.Concat(d.result.Notes, d.tally.Notes)
	for i := range d.result.Notes {
		if n := &d.result.Notes[i]; n.Code == webhooks.CodeIdle || n.Code == "policy-unused" { // A trial may have made such a request.
			n.Message = "before the trials, " + n.Message
		}
	}
	return d.result
}

// drill is the state of Run.
type drill struct {
	scenario *scenarios.Scenario
	options  Options
	result   *Result
	tally    reports.Tally
	// byTrial groups the findings of each kind of trial.
	byTrial map[string]*reports.Tally
	// topology is scenarios.Options.Topology for all runs.
	topology func(*cluster.Topology)
	// used has the entries of Options.Accept that a weakness has matched.
	used map[*acceptance]bool
}

// guarded starts a run of a scenario and passes it to f. duration is scenarios.Options.Duration.
func guarded[R any](d *drill, s *scenarios.Scenario, duration time.Duration, f func(*scenarios.Execution) (R, error)) (R, error) {
	o := &d.options
	label := batch.Label{Run: fmt.Sprintf("drill of %s, seed %d", s.Metadata.Name, o.Seed), Repeat: o.Repeat, TraceName: s.Metadata.Name}
	return batch.Guard(label, func(watch func(*sim.Simulation)) (none R, err error) {
		run, err := scenarios.Start(s, scenarios.Options{
			Seed: o.Seed, Repeat: o.Repeat, GetFlags: o.GetFlags, Duration: duration, Topology: d.topology, SecondRun: s == d.scenario,
		})
		if err != nil {
			return none, err
		}
		defer run.Close()
		if watch(run.Simulation()); o.Started != nil {
			o.Started(run.Simulation())
		}
		return f(run)
	})
}

// pause is the time between the moment at which everything is ready and the trial, unless autoscalers or accepted workloads need more.
const pause = 30 * time.Second

// survey finishes the first run, in which the application only has to become ready, and returns the trials.
func (d *drill) survey(ctx context.Context, run *scenarios.Execution) ([]trial, error) {
	report, err := run.Finish(ctx)
	if err != nil || ctx.Err() != nil {
		return nil, cmp.Or(err, context.Cause(ctx))
	}
	r := d.result
	r.Nodes = len(run.Cluster().Nodes())
	d.tally.AddRun(report)
	if !report.Held() {
		r.NotReady, r.Inactive = report, inactiveKinds(report)
		return nil, nil
	}
	r.findWorkloads(run.Cluster())
	r.accept(d.scenario.Spec.AcceptUnready)
	rest := pause
	if len(d.scenario.Spec.AcceptUnready) > 0 { // No expectation waits for these, so they get the time that they have needed.
		rest += health.Of(run.Cluster()).Progress().Duration()
	}
	if slices.ContainsFunc(r.Workloads, func(w *Workload) bool { return w.autoscaler != "" || w.operated }) {
		rest = max(rest, run.Simulation().Now().Duration()) // By then autoscalers had scaled down what is idle, and operators had done their work.
	}
	trials := r.plan(run.Cluster(), isExternal(run.Cluster().Topology().ControlPlane))
	for i := range trials {
		trials[i].rest = rest
	}
	return trials, nil
}

// skips reports whether the options exclude a kind of trial, and notes that.
func (d *drill) skips(kind string) bool {
	skip := d.options.Skip != nil && d.options.Skip(trialKinds[kind])
	if skip {
		d.result.leaveOut(kind, "it was excluded")
	}
	return skip
}

func (d *drill) nothingTried() {
	d.add(reports.Finding{Source: reports.SourceRun, Code: CodeNothingTried, Message: "nothing was tried: no workload can be drilled", Undecided: true})
}

// stopped records that an error has ended the trials.
func (d *drill) stopped(planned int) {
	d.result.partial = true
	d.add(reports.Finding{
		Source: reports.SourceRun, Code: reports.CodeStopped, Undecided: true,
		Message: fmt.Sprintf("the drill stopped after %d of %s", d.result.Trials, layout.Count(planned, "trial")),
	})
}

// try runs the trials and adds their results in the order of the trials, so that the result does not depend on which run ends first.
func (d *drill) try(ctx context.Context, trials []trial) error {
	if len(trials) == 0 {
		d.nothingTried()
		return nil
	}
	o := d.options.Batch
	if o.Split.OfOtherBuild() {
		return d.takeParts(trials)
	}
	o.Jobs = cmp.Or(o.Jobs, 1)
	results := make([]*trialResult, len(trials))
	notes, err := batch.Run(ctx, o, trials, func(ctx context.Context, t trial) (trialResult, error) {
		return guarded(d, withTrial(d.scenario, t), 0, func(run *scenarios.Execution) (trialResult, error) {
			return t.observe(ctx, run, d.result.Workloads)
		})
	}, func(i int, r trialResult, err error) error {
		if err != nil {
			return fmt.Errorf("%s %s: %w", trials[i].kind, trials[i].target, err)
		}
		results[i] = &r
		return nil
	})
	d.result.Notes = append(d.result.Notes, notes...)
	for i, r := range results {
		if r != nil {
			d.count(&trials[i], r)
		}
	}
	if err != nil {
		d.stopped(len(trials))
	}
	return err
}

// count adds the result of a trial.
func (d *drill) count(t *trial, r *trialResult) {
	d.result.Trials++
	for _, o := range r.Outcomes {
		o.watched, o.podsFail, o.cause = o.Watched, o.PodsFail, o.Cause
		d.result.Workloads[o.Workload].add(o.Outcome)
	}
	d.addAll(t.kind, t.target, r.Findings)
	d.addNotes(t.kind, t.target, r.Notes)
}

// addNotes adds the notes of a trial's run. Those about saturation get the trial's name, because their times are of that run.
func (d *drill) addNotes(kind, target string, notes []reports.Note) {
	for _, n := range notes {
		if n.Code == reports.CodeRepeatUnchecked { // The first run has checked whether real controllers repeat.
			continue
		}
		if n.Code == reports.CodeSaturated {
			n.Message += fmt.Sprintf("; trial: %s (%s)", kind, target)
		}
		d.tally.AddNote(n)
	}
}

// addAll adds the findings of a trial's run.
func (d *drill) addAll(kind, target string, findings []reports.Finding) {
	for _, f := range findings {
		f.Details = append(f.Details, fmt.Sprintf("trial: %s (%s)", kind, target))
		d.addOfTrial(kind, d.tallied(f))
	}
}
