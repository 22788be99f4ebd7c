package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/reach"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/planning"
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
	// Operators, if not nil, extends the table of what operators do with their pods.
	Operators *Operators
	// NoRepair leaves lost machines down, and their Nodes in the cluster.
	NoRepair bool
	// Strict makes a finding of each defect that is not known, such as the outage of a single replica or lost requests.
	Strict bool
	// TryFixes proposes a change for each cause, and repeats the affected trials with it. A drill that is incomplete tries none.
	TryFixes bool
	// DeployAgain deploys the manifests of the scenario a second time, and notes the harm that only this does.
	DeployAgain bool
	// Full tries all workloads, also those that a change cannot affect, and lets each trial repeat the whole first run.
	Full bool

	// The following options apply only to a scenario whose spec.cluster.from has workloads.

	// Surge is the number of nodes that an upgrade adds and replaces at a time. 0 means 1.
	Surge int
	// Baseline, if not nil, is the result of another drill of the same workloads. Only what is worse than there is then a finding.
	// Outcomes are compared by workload and kind of trial, so the two clusters may have different nodes.
	Baseline *Result
	// Before, if not nil, is the scenario without a change. Run drills it too, and uses the result as Baseline.
	Before *scenarios.Scenario
	// ExactRules applies the exact rules that need no run to manifests without an old version. They always apply to a change.
	ExactRules bool
	// StopAtFailure ends the drill after the first trial that fails it. The trials that take most away are run first.
	StopAtFailure bool
	// MaxTrials, if not 0, limits the drill to the first trials in that order. Cluster.LeftOut counts the others.
	MaxTrials int
	// Progress, if not nil, is called on Run's goroutine before the first trial and after each one. It begins anew for the trials of fixes.
	Progress func(done, of int)

	// change is nil unless the scenario deploys a change. Before and Baseline are then those of the old version.
	change *changeRun
	// keepsFindings lets trials follow a first run with findings.
	keepsFindings bool
	// warmAtAnySize lets tests ignore leastWarmPods.
	warmAtAnySize bool
	// staying are workloads of the old version whose new pods are assumed to come to the node that has their volume.
	staying []*Workload
	// scope has the workloads that are tried. The first run of a change sets it.
	scope reach.Set
}

// Run carries out a drill with a scenario of scenarios.FromManifests, FromChange or FromCluster. All runs have the options' seed,
// so that they are the same up to the trial.
// A panic or a livelock is returned as a *batch.Bug. If an error ends the trials, Run also returns the result so far.
// If Batch.Split is a shard, there is no result.
func Run(ctx context.Context, s *scenarios.Scenario, o Options) (*Result, error) {
	s, o.Before = planning.WithoutHistory(s), planning.WithoutHistory(o.Before)
	o.Batch.Name = "the drill of " + s.Metadata.Name
	result, err := run(ctx, s, o)
	if o.Batch.Split.Sharding() {
		return nil, err
	}
	if result != nil {
		result.unfinished = err != nil
		result.judgeDefects(&o, s.Spec.AcceptUnready)
		result.settleRows()
		result.withholdIfHidden(s.AllNotes(), o.Seed)
		result.setPlaces()
	}
	return result, err
}

func run(ctx context.Context, s *scenarios.Scenario, o Options) (*Result, error) {
	if result := withoutRun(s, o); result != nil {
		return result, nil
	}
	d, err := begin(ctx, s, o)
	if err != nil {
		return nil, err
	}
	if before := d.options.change.drillBefore(); before != nil && before.result.NotReady != nil {
		return before.result, nil
	}
	if err := d.surveyLikeOld(ctx); err != nil {
		return nil, err
	}
	if d, err = d.withFurtherAssumptions(ctx, o); err != nil {
		return nil, err
	}
	if next, err := d.assumingOutside(s); err != nil {
		return nil, err
	} else if next != nil {
		return run(ctx, next, o)
	}
	if d.result.NotReady != nil {
		d.traceFirstRun(ctx)
		return d.finish(), nil
	}
	d.narrowOld(d.options.change.drillBefore())
	if err = d.try(ctx, d.options.change.drillBefore()); o.Batch.Split.Sharding() {
		return nil, err
	}
	d.result.Causes = groupByCause(d.weaknesses)
	if err == nil && d.isComplete() {
		err = d.tryDeployments(batch.InStage(ctx, "deploying again"))
	}
	if err == nil && o.TryFixes && d.isComplete() && !o.Batch.Split.OfOtherBuild() {
		err = d.tryFixes(ctx)
	}
	d.conclude()
	d.requireNodeLoss()
	return d.finish(), err
}

// drill is the state of Run.
type drill struct {
	scenario *scenarios.Scenario
	options  Options
	// twin is zero without a dump. pools are its pools, by name.
	twin  planning.Twin
	pools map[string]planning.TwinPool
	// enlarged is the number of larger nodes that replace the default ones, or 0.
	enlarged int
	// enlargedRun is the report of a first run that has failed on those nodes too.
	enlargedRun *reports.Report
	// secondNodes is true if the default cluster has got a second node in each zone, and lacksSecondNodes if it has yet to.
	secondNodes, lacksSecondNodes bool
	// withFirstNodes is the drill before it got second nodes, or nil.
	withFirstNodes *drill

	// The first run sets these. begins is when the trials begin, counted from the first step.
	inventory *inventory
	begins    time.Duration
	plan      []trial
	// programPorts are the ports of Services that lead to built programs.
	programPorts []*clients.ProgramPort
	// checkpoint is nil if trials start cold. Otherwise firstFigures are those of the first run.
	checkpoint   *cluster.Checkpoint
	firstFigures reports.Cluster
	// lacksNodeLoss is true if there is no node whose loss could be tried, and the options have not excluded that kind of trial.
	lacksNodeLoss bool
	// completedJob is true if a Job has completed in the first run, and hasIdle if a workload has no ready pod at its end.
	completedJob, hasIdle bool
	// awaitVolumes is the result of waitingForOwnVolumes, and waitingJobs that of jobsWaitingForOldVolumes.
	awaitVolumes, waitingJobs []reports.Ref
	// sharing is the result of sharingGuessedClass.
	sharing []reports.Ref
	// rows is nil unless the manifests are compared with an old version.
	rows *change.Rows
	// skipsTrials is true if no trial can depend on the change. skipsRedeploying is true if going back and deploying again cannot either.
	skipsTrials, skipsRedeploying bool
	// baseline is nil unless the drill is compared with another one.
	baseline *baseline

	result *Result
	// cluster has the trials. Only the result of an imported cluster includes it.
	cluster *Cluster
	tally   reports.Tally
	// observed has all weaknesses, and weaknesses those that count in comparison with the baseline.
	observed, weaknesses []weakness
	// byChance are the workloads that fare worse than in the baseline only because of where the scheduler has put pods.
	byChance []string
	// used has the entries of Options.Accept that a weakness has matched.
	used map[*acceptance]bool
}

func newDrill(s *scenarios.Scenario, o Options) (*drill, error) {
	twin, err := planning.TwinOf(s)
	if err != nil {
		return nil, err
	}
	d := &drill{
		scenario: s, options: o, twin: api.Deref(twin, planning.Twin{}), pools: map[string]planning.TwinPool{},
		result: &Result{
			Version: Version, name: s.Metadata.Name, repeat: o.Repeat, partial: o.Batch.Shard.Of > 1, places: s.Places,
			trials: map[*reports.Tallied][]TrialKind{}, reasons: map[*reports.Tallied]string{}, briefly: map[string]string{},
			courses: map[courseID]*course{},
		},
		tally: reports.Tally{Findings: []*reports.Tallied{}}, used: map[*acceptance]bool{},
	}
	for _, pool := range d.twin.Pools {
		d.pools[pool.Name] = pool
	}
	if o := &d.options; !d.isImported() {
		o.Surge, o.StopAtFailure, o.MaxTrials = 0, false, 0
	}
	if o.change != nil {
		d.result.Change = o.change.describe()
	} else if !d.isImported() {
		d.options.Baseline, d.options.Before = nil, nil
	}
	return d, nil
}

// isImported reports whether the workloads come from a dump.
func (d *drill) isImported() bool { return d.twin.HasWorkloads }

// isComplete reports whether all planned trials were run.
func (d *drill) isComplete() bool { return !d.result.partial && d.cluster.LeftOut == 0 }

// sameTrials returns options for the same trials of another scenario, without those that decide what counts.
func (o *Options) sameTrials() Options {
	return Options{
		Seed: o.Seed, Repeat: o.Repeat, Started: o.Started, Skip: o.Skip, Surge: o.Surge, NoRepair: o.NoRepair, Operators: o.Operators,
		Batch: batch.Options{Jobs: o.Batch.Jobs}, staying: o.staying, Full: o.Full, scope: o.scope, warmAtAnySize: o.warmAtAnySize,
	}
}

// finish returns the result with its findings and notes.
func (d *drill) finish() *Result {
	r := d.result
	r.Findings, r.Notes = d.tally.Findings, slices.Concat(r.Notes, d.tally.Notes)
	r.Notes = slices.DeleteFunc(r.Notes, r.repeatsALoss)
	d.markImportedDefects()
	if r.NotReady == nil { // The note about assumed operators takes its place.
		r.Notes = slices.DeleteFunc(r.Notes, func(n reports.Note) bool { return n.Code == "twin-unmanaged-pods" })
	}
	for i := range r.Notes {
		if n := &r.Notes[i]; n.Code == webhooks.CodeIdle || n.Code == "policy-unused" { // A trial may have made such a request.
			n.Message = "before the trials, " + n.Message
		}
	}
	if d.hasOldVersion() {
		d.options.change.markKnown(r.Notes)
	}
	return r
}

// guarded starts a run of a scenario and passes it to f. duration is scenarios.Options.Duration.
func guarded[R any](d *drill, s *scenarios.Scenario, duration time.Duration, f func(*scenarios.Execution) (R, error)) (R, error) {
	return guardedFrom(d, s, nil, duration, f)
}

// guardedFrom is guarded for a run that begins with a checkpoint, unless that is nil.
func guardedFrom[R any](
	d *drill, s *scenarios.Scenario, from *cluster.Checkpoint, duration time.Duration, f func(*scenarios.Execution) (R, error),
) (R, error) {
	o := &d.options
	label := batch.Label{Run: fmt.Sprintf("drill of %s, seed %d", s.Metadata.Name, o.Seed), Repeat: o.Repeat, TraceName: s.Metadata.Name}
	return batch.Guard(label, func(watch func(*sim.Simulation)) (none R, err error) {
		run, err := scenarios.Start(s, scenarios.Options{
			Seed: o.Seed, Repeat: o.Repeat, GetFlags: o.GetFlags, Duration: duration, Topology: d.adapt, SecondRun: s == d.scenario,
			Checkpoint: from, AsPart: true,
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
