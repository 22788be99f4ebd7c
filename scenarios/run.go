package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/saturation"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/rare"
)

// run is one scenario with one seed on its way.
type run struct {
	plan       *planning.Plan
	options    Options
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	judge      *expectations.Judge
	disturbed  *disturbance.Tracker
	desired    *desired.Tracker
	endRule    *ending.Rule
	limit      sim.Time // the end that the scenario's timeout sets
	phases     *measures.Phases
	records    *verdict.Records
	history    *measures.History
	silence    health.Silence
	stepTotals *verdict.StepTotals
	ledger     *verdict.Ledger
	requested  requested
	// measured has the rows of the scenario's measures in the last report, by their IDs.
	measured   map[string]reports.Measure
	saturation *saturation.Monitor
	// store is the work of a run on the store alone, nil in others.
	store *storeLoad

	// origin is when the steps began.
	origin  sim.Time
	started bool
	// firstNodes is the number of workers at that time.
	firstNodes int
	steps      []*step
	byID       map[string]*step
	current    *step
	work       *steps.Work
	// stepsEnd, if not 0, is the time from which no step begins; see splitDeadlines.
	stepsEnd sim.Time
	// refusals counts the pods that kubelets have refused, by their owner.
	refusals map[types.UID]int
	// lifts counts faults that are still to be lifted.
	lifts int
	// lastFault is when a fault last acted or was lifted.
	lastFault sim.Time

	panel
	namedSecrets planning.SecretWriter

	script  script
	closing closing
	// halted says that the run has ended because a real controller broke down, and killed that the host has killed one.
	halted, killed bool
	// ended is set with the ending and its time, when the run is over.
	ended   bool
	endedAt sim.Time
	ending  expectations.Ending
	// broken lists the violated guarantees.
	broken []error
	// exceeded is set if the run was stopped because it exceeded a limit.
	exceeded *reports.Finding
	// violations describes them.
	violations []*cluster.Violation

	// moved is what has happened to the pods and nodes of an imported cluster.
	moved planning.Movements

	partial string
	problem string // what went wrong outside of any step

	decisions explain.Decisions
	exhibits  explain.Exhibits
	causes    causes
	repeating repeating
}

func newRun(p *planning.Plan, o Options) (*run, error) {
	r := &run{plan: p, options: o, byID: map[string]*step{}, work: steps.NewWork(p.Preparation)}
	r.work.Seed, r.work.VaryJobs, r.work.WritesNothing = o.Seed, o.VaryJobs, o.writesNothing
	r.moved.Plan, r.decisions.Patterns = p, o.Explain
	topology := p.Cluster
	topology.Checkpoint = o.Checkpoint
	if o.Restore != nil && p.Imported != nil {
		return nil, errors.New("a run begins with a saved store or with a dump of a cluster, not with both")
	}
	if err := restoreFrom(o.Restore, &topology); err != nil {
		return nil, err
	}
	if err := r.repeating.prepare(p, &o, &topology); err != nil {
		return nil, err
	}
	r.simulation = sim.New(configOf(p, &o, &topology))
	decisions := decision.Open(r.simulation, r.simulation.Now)
	r.decisions.Subscribe(r.simulation, &topology)
	r.observeComponents(&topology)
	if o.Topology != nil {
		o.Topology(&topology)
	}
	if err := p.EquipForJobs(&topology); err != nil {
		r.simulation.Close()
		return nil, err
	}
	if o.Started != nil {
		o.Started(r.simulation)
	}
	switchOn(r.simulation, p, o.Bugs)
	var err error
	if r.cluster, err = cluster.New(r.simulation, topology); err != nil {
		r.simulation.Close()
		return nil, &format.Error{File: p.Scenario.File, Field: "spec.cluster", What: err.Error(), Cause: err}
	}
	r.namedSecrets = planning.SecretWriter{Cluster: r.cluster, Secrets: p.AddOnSecrets}
	if err := planning.RequireControllers(p.Scenario, r.cluster.Containers().RegisteredControllers()); err != nil {
		r.simulation.Close()
		return nil, err
	}
	r.cluster.OnViolation(func(err error) {
		r.broken, r.violations = append(r.broken, err), append(r.violations, r.cluster.Identify(err))
		r.end(expectations.Ending{}) // Nothing after a violation is meaningful.
	})
	if p.Scenario.Spec.Store != nil {
		r.store = r.newStoreLoad()
	}
	r.skipHeartbeats()
	r.startTraffic()
	if err := r.observe(); err != nil {
		r.simulation.Close()
		return nil, err
	}
	if err := r.requested.follow(r); err != nil {
		r.simulation.Close()
		return nil, err
	}
	r.causes.record = past.NewRecord(r.cluster, decisions) // Last, so that a log does not change the order of the store's subscribers.
	r.addSteps()
	r.work.FollowHistory(r.cluster)
	if o.Placed != nil {
		o.Placed(r.cluster)
	}
	r.trackDisturbances()
	return r, nil
}

// addSteps adds the planned steps that are not part of the setup or of a checkpoint.
func (r *run) addSteps() {
	for _, planned := range r.plan.Steps {
		if planned.Setup || r.options.Checkpoint != nil {
			continue
		}
		s := r.add(r.options.experiment.vary(planned))
		if planned.EndsGroup != "" {
			r.byID[planned.EndsGroup] = s
		}
	}
}

// configOf returns the configuration of a run's simulation.
func configOf(p *planning.Plan, o *Options, topology *cluster.Topology) sim.Config {
	config := sim.Config{Seed: o.Seed, Mode: o.Mode, Start: p.Scenario.Spec.StartTime.Time, Trace: o.Trace, Scenario: hash(p.Scenario)}
	if config.Start.IsZero() && topology.Restore != nil {
		config.Start = topology.Restore.Taken.Time()
	}
	if config.Start.IsZero() && p.Imported != nil {
		if config.Start = p.Imported.Time; p.Imported.Replay != nil {
			config.Start = p.Imported.Replay.Start
		}
	}
	if o.Checkpoint != nil {
		resumeAt(o.Checkpoint, &config)
	}
	config.Paths = wantsSplits(p.Scenario, o)
	// A controller's process has its own watchdog, which tells a hang from a loaded host.
	config.NoWatchdog = len(foreign.Images()) > 0 || p.Programs.Any()
	if o.Configure != nil {
		o.Configure(&config)
	}
	if o.Trail {
		keepTrail(&config)
	}
	return config
}

func hash(s *Scenario) uint64 { return sim.HashString(string(s.Source)) }

// observeComponents subscribes to what reports need and the store's commits do not show.
func (r *run) observeComponents(t *cluster.Topology) {
	r.history = measures.NewHistory(r.simulation.Now())
	t.OnResponse = func(code int, ago time.Duration) {
		if r.history.Response(r.simulation.Now().Add(-ago), code); ago == 0 {
			r.silence.Answered(r.simulation.Now())
		}
	}
	t.OnSchedulingAttempt = func(pod string) { r.records.Pods.SchedulingAttempt(types.UID(pod), r.simulation.Now()) }
}

// observe subscribes everything that follows the state of the cluster to its changes.
func (r *run) observe() error {
	r.ledger = verdict.NewLedger(r.simulation, r.cluster)
	r.phases, r.saturation = measures.NewPhases(), saturation.Watch(r.cluster)
	r.stepTotals = verdict.NewStepTotals()
	table := placement.NewPodTable(r.cluster)
	r.history.Follow(r.cluster)
	r.desired = desired.NewTracker(r.simulation, r.cluster, r.endIfDone)
	r.endRule = ending.NewRule(r.desired)
	if slices.ContainsFunc(r.plan.Scenario.Spec.Steps, func(s format.Step) bool { return s.Disturbance || s.GoTest != "" }) {
		r.endRule.FindsOrphans = true // A trial of a hunt can have the mode of its scenario.
	}
	r.desired.SetReadiness(r.plan.Readiness)
	if from := r.plan.Imported; from != nil {
		r.desired.Baseline = from.Baseline
	}
	r.records = &verdict.Records{Cluster: r.cluster, Ledger: r.ledger, Pods: table, Recorder: r.recordConvergence(table)}
	r.records.Follow(r.plan.Scenario.Spec.Measure)
	r.keepExamples()
	r.panel = r.newPanel()
	r.judge = expectations.New(r.simulation, verdict.Source{Objects: r.cluster.Store(), Ledger: r.ledger, Cluster: r.cluster,
		Sent: r.work.RequestsOf})
	r.judge.Revision = r.cluster.Store().Revision
	r.judge.IsSilent, r.judge.UnknownLosses = r.desired.IsSilent, r.unknownLosses
	// A replay ends with its history.
	r.endRule.MeasuresConvergence = slices.ContainsFunc(r.plan.Scenario.Spec.Measure, boundsConvergence) && r.work.Recording() == nil
	r.endRule.Watches = func(kind *api.Resource) bool { return r.work.Recording() == nil && r.judge.Watches(kind) }
	r.judge.Extension = func(time.Duration) time.Duration { return r.extension() }
	r.judge.OnChange(r.endIfDone)
	r.exhibits = explain.Exhibits{Store: r.cluster.Store(), Now: r.clusterTime, GetFlags: r.options.getFlags(r.plan.Scenario)}
	r.judge.OnFailure(func(id string, reads []expressions.Lookup) {
		if r.store == nil {
			r.traceExpectation(id, r.exhibits.AddUnready(id, r.desired))
		}
		r.exhibits.AddFailure(id, readsInCluster(r.cluster, reads))
	})
	for i := range r.cluster.APIServerProcesses() {
		name := planning.ViewName(i)
		view, ok := r.cluster.View(name)
		if !ok {
			return fmt.Errorf("the cluster has no view of %s", name)
		}
		r.judge.AddView(name, verdict.Source{Objects: view, Ledger: r.ledger, Cluster: r.cluster, Sent: r.work.RequestsOf})
		view.OnChange(func(resource *api.Resource, key string) {
			var room [1]expectations.Change
			for _, change := range r.plan.AppendChange(room[:0], resource, key) {
				r.judge.ViewChanged(name, change)
			}
		})
	}
	for i, program := range r.plan.Expectations {
		if err := r.judge.Expect(&r.plan.Scenario.Spec.Expect[i], program); err != nil {
			return err
		}
	}
	r.cluster.Containers().OnControllerBreakdown(r.controllerBrokeDown)
	r.cluster.Store().OnCommit(r.commit)
	r.writes.Subscribe()
	r.serving.Subscribe()
	return nil
}

// commit is called at each commit of the store.
func (r *run) commit(c cluster.Commit) {
	r.causes.record.Commit(&c)
	r.phases.Commit(&c)
	r.history.Commit(&c)
	r.endRule.Commit(&c)
	r.desired.Commit(&c)
	r.records.Recorder.Commit(&c)
	r.panel.show(&c)
	r.namedSecrets.Commit(&c)
	r.enforceReplicaLimit(&c)
	r.records.Pods.Commit(&c)
	r.moved.Commit(&c)
	if !r.started {
		return
	}
	r.countRefusals(&c)
	if r.work.Traffic != nil {
		r.exhibits.NoteRemovals(&c)
	}
	for _, l := range r.work.Loads {
		l.Commit(&c)
	}
	changes := make([]expectations.Change, 0, len(c.Changes))
	for i := range c.Changes {
		first := len(changes)
		changes = r.plan.AppendChange(changes, c.Changes[i].Resource, c.Changes[i].Key)
		for n := first; n < len(changes); n++ {
			changes[n].Old, changes[n].New = c.Changes[i].Old, c.Changes[i].New
		}
	}
	r.judge.Commit(c.Revision, changes)
}

// now is the virtual time since the simulation's start, since the steps began where they have.
func (r *run) now() time.Duration {
	if !r.started {
		return r.simulation.Now().Duration()
	}
	return r.since(r.simulation.Now())
}

// clusterTime is the time of day in the cluster.
func (r *run) clusterTime() time.Time { return r.simulation.Start().Add(r.simulation.Now().Duration()) }

func (r *run) since(at sim.Time) time.Duration { return at.Duration() - r.origin.Duration() }

func (r *run) progress() Progress {
	p := Progress{Simulated: r.simulation.Now().Duration(), Steps: r.simulation.Steps(), Pods: r.phases.Counts(), Step: "boot"}
	if r.started {
		p.Step = ""
	}
	if r.current != nil {
		p.Step = r.current.ID
	}
	return p
}

// switchOn enables what components look for when they start: planted bugs, rare events and kinds.
func switchOn(s *sim.Simulation, p *planning.Plan, bugs []string) {
	for _, bug := range bugs {
		failpoints.Plant(s, bug)
	}
	for _, event := range p.Scenario.Spec.Rare {
		failpoints.Plant(s, event)
	}
	rare.Postpone(s, true) // A slow boot would move the first step to another time of day.
	for _, kind := range p.DefaultReads {
		api.TableOf(s).Use(kind)
	}
}

// restoreFrom lets a cluster begin with a backup, where there is one.
func restoreFrom(data []byte, topology *cluster.Topology) error {
	if data == nil {
		return nil
	}
	b, err := cluster.ReadBackup(bytes.NewReader(data))
	topology.Restore = b
	if err != nil {
		return fmt.Errorf("the store cannot be restored: %w", err)
	}
	return nil
}

// keepTrail makes a run record what is needed to follow a failure back to its origin.
func keepTrail(c *sim.Config) {
	if c.Log == nil {
		c.Log = &sim.Log{OnlyCauses: true}
	}
}
