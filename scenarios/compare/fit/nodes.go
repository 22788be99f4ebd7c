package fit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// Nodes looks for the cheapest nodes that carry the pods of a scenario's dump, and that are no worse than today's in losses of nodes and
// zones, roll-outs and upgrades. The scenario must be a result of compose.FromCluster.
func Nodes(ctx context.Context, s *scenarios.Scenario, o Options) (*Plan, error) {
	s = planning.WithoutHistory(s)
	twin, err := planning.TwinOf(s)
	if err = cmp.Or(err, checkForNodes(s, twin)); err != nil {
		return nil, err
	}
	j := &judge{ctx: ctx, options: o, today: *s, baselines: map[drill.TrialKind]*drill.Result{}}
	if twin.Autoscaler != "" || s.Spec.Cluster.Autoscaler != "" {
		j.today.Spec.Cluster.Autoscaler = cluster.NoAutoscaler
	}
	if j.model, err = modelOf(ctx, &j.today, twin, o); err != nil {
		return nil, err
	}
	best := j.findBest(cmp.Or(o.Tries, defaultTries(twin)))
	if j.err != nil {
		return nil, j.err
	}
	plan := j.plan(best, twin)
	if objects := objectsOf(twin.Notes, codeTwinDevices); len(objects) > 0 && plan.Smaller {
		plan.Findings = append(plan.Findings, reports.Finding{
			Source: reports.SourceObject, Code: CodeUnknown, Object: objects[0].String(), Objects: objects, Undecided: true,
			Message: unknownDevices,
		})
	}
	return plan, nil
}

func modelOf(ctx context.Context, s *scenarios.Scenario, twin *planning.Twin, o Options) (*model, error) {
	return guarded(ctx, keptOpen(s), scenarios.Options{Seed: o.Seed, Repeat: o.Repeat}, func(_ context.Context, run *scenarios.Execution) (*model, error) {
		return newModel(twin, run.Cluster().Store(), o.KeepTypes, s.Spec.Cluster.InstanceTypes != nil)
	})
}

func checkForNodes(s *scenarios.Scenario, twin *planning.Twin) error {
	c := &s.Spec.Cluster
	changesNodes := func(p format.ImportedPool) bool {
		return p.Count != nil || p.InstanceType != "" || len(p.Capacity) > 0 || p.Autoscaling != nil
	}
	switch {
	case twin == nil || !twin.HasWorkloads:
		return errors.New("the cluster has no pods to find nodes for: give a dump with pods and their workloads, such as fauxkube import writes, or a workload with -f")
	case len(s.Spec.Steps) > 0 || c.PlaceAfresh || len(c.NodePools) > 0 || slices.ContainsFunc(c.ImportedPools, changesNodes):
		return errors.New("the search for fewer nodes begins with the dump as it is: of its pools, only prices may be changed")
	}
	return nil
}

// defaultTries gives a large cluster fewer simulations, because each takes longer.
func defaultTries(twin *planning.Twin) int {
	const least, most, work, podsPerNode = 6, 40, 20_000, 10
	size := twin.Pods
	for _, p := range twin.Pools {
		size += podsPerNode * len(p.Nodes)
	}
	return min(most, max(least, work/size))
}

// judge simulates sizings, and compares them with today's cluster.
type judge struct {
	ctx     context.Context
	options Options
	today   scenarios.Scenario
	model   *model
	// baselines are the drills of today's cluster. Each is run when a sizing needs it.
	baselines map[drill.TrialKind]*drill.Result
	// notReady has the findings of a drill in which today's cluster was not ready.
	notReady []reports.Finding
	tried    []*attempt
	// left is the number of sizings that may still be simulated. ranOut is true if the search has asked for more.
	left   int
	ranOut bool
	// err is what has ended the search.
	err error
}

// attempt is a sizing that was simulated.
type attempt struct {
	sizing sizing
	afresh bool
	// placement is where the pods are before any trial. ready is true if they have all become ready.
	placement *placement
	ready     bool
	// worse is how it is worse than today's cluster, apart from the findings of its drills.
	worse *reports.Finding
	// results has its last drill of each kind.
	results map[drill.TrialKind]*drill.Result
}

// The kinds of trials that a sizing must pass.
var (
	losses     = []drill.TrialKind{drill.ZoneLoss, drill.NodeLoss}
	operations = []drill.TrialKind{drill.RollOut, drill.PoolUpgrade}
)

func (a *attempt) failures() (findings []reports.Finding) {
	for _, kind := range slices.Concat(losses, operations) {
		findings = append(findings, failures(a.results[kind])...)
	}
	if a.worse != nil {
		findings = append(findings, *a.worse)
	}
	return findings
}

func (a *attempt) confirmed() bool {
	return len(a.failures()) == 0 && !a.lacks(drill.NodeLoss) && !slices.ContainsFunc(operations, a.lacks)
}

// lacks reports whether trials of a kind have yet to be run.
func (a *attempt) lacks(kind drill.TrialKind) bool {
	return a.results[kind] == nil || a.results[kind].Cluster.LeftOut > 0
}

const (
	// screenedNodes is the number of nodes, those that carry most, whose loss is tried while the search goes on in a single zone.
	screenedNodes = 2
	// triesAfterFailure are added when the best sizing fails in the remaining trials, up to mostRounds times.
	triesAfterFailure, mostRounds = 2, 4
)

func (j *judge) stopped() bool { return j.err != nil || len(j.notReady) > 0 }

// findBest returns the cheapest sizing that it can confirm. The search tries only the worst losses, and its result then gets the others.
func (j *judge) findBest(tries int) sizing {
	j.left = tries
	for round := 0; !j.stopped(); round++ {
		s := &search{model: j.model, passes: j.screen, best: j.model.today()}
		for _, a := range j.tried {
			s.try(a.sizing)
		}
		s.run()
		a := j.find(s.best)
		if a == nil {
			break
		}
		for _, kind := range append([]drill.TrialKind{drill.NodeLoss}, operations...) {
			if len(a.failures()) == 0 && a.lacks(kind) {
				j.simulate(a, kind, 0)
			}
		}
		if !j.stopped() && a.confirmed() {
			return a.sizing
		}
		if round < mostRounds {
			j.left += triesAfterFailure
		}
	}
	return j.model.today()
}

func (j *judge) find(l sizing) *attempt {
	if i := slices.IndexFunc(j.tried, func(a *attempt) bool { return slices.Equal(a.sizing, l) }); i >= 0 {
		return j.tried[i]
	}
	return nil
}

// screen reports whether a sizing passes the worst losses: those of the zones, or of the fullest nodes if there is one zone. Only the pods
// of removed nodes move, as when those are drained. If they find no room, all pods are placed afresh.
func (j *judge) screen(l sizing) bool {
	if a := j.find(l); a != nil {
		return len(a.failures()) == 0
	}
	if j.left == 0 {
		j.ranOut = true
		return false
	}
	j.left--
	a, kind, trials := &attempt{sizing: l, results: map[drill.TrialKind]*drill.Result{}}, drill.ZoneLoss, 0
	if len(j.model.zones) == 1 {
		kind, trials = drill.NodeLoss, screenedNodes
	}
	j.place(a)
	keepsNodes := func(c choice) bool { return c.offer == nil && c.count > 0 }
	if !j.stopped() && !a.ready && slices.ContainsFunc(l, keepsNodes) {
		a.afresh = true
		j.place(a)
	}
	if !j.stopped() {
		a.worse = j.model.worseAtRest(a.placement)
	}
	if a.worse == nil || !a.ready { // The drill tells what is not ready, and whether that is so today.
		j.simulate(a, kind, trials)
	}
	if j.stopped() {
		return false
	}
	j.tried = append(j.tried, a)
	return len(a.failures()) == 0
}

// place lets the scheduler place the pods of a sizing.
func (j *judge) place(a *attempt) {
	if j.stopped() {
		return
	}
	s := j.today
	s.Spec.Cluster = j.clusterOf(a)
	o := scenarios.Options{Seed: j.options.Seed, Repeat: j.options.Repeat, Topology: asInDrill, AsPart: true}
	a.placement, j.err = guarded(j.inStage("placing pods"), &s, o, func(ctx context.Context, run *scenarios.Execution) (*placement, error) {
		report, err := run.Finish(ctx)
		if err != nil || ctx.Err() != nil {
			return nil, cmp.Or(err, context.Cause(ctx))
		}
		a.ready = report.Held()
		return placementOf(run.Cluster().Store(), allPods(run.Cluster().Store()), j.model.usage), nil
	})
}

// inStage returns the context for a simulation, whose observer learns how much of the search is left.
func (j *judge) inStage(what string) context.Context {
	return batch.InStage(j.ctx, fmt.Sprintf("%d of up to %d candidates tried: %s", len(j.tried), len(j.tried)+j.left+1, what))
}

// asInDrill gives a run the topology of a drill's runs, so that the scheduler makes the same choices.
func asInDrill(t *cluster.Topology) {
	t.AvailabilityOnly = true
	if c := &t.ControlPlane; c.Headless && len(c.Hosts) == 0 && c.APIServers+c.EtcdMembers == 0 {
		c.APIServers, c.EtcdMembers = 1, 1
	}
}

// simulate drills a sizing with at most a number of trials of a kind, or with all if that is 0.
func (j *judge) simulate(a *attempt, kind drill.TrialKind, trials int) {
	o := drill.Options{
		Seed: j.options.Seed, Repeat: j.options.Repeat, Batch: batch.Options{Jobs: j.options.Jobs}, Skip: func(k drill.TrialKind) bool { return k != kind },
	}
	if j.baselines[kind] == nil && !j.stopped() {
		j.baselines[kind] = j.drill("today's cluster", &j.today, o)
		if j.err == nil && j.baselines[kind].NotReady != nil {
			j.notReady = failures(j.baselines[kind])
		}
	}
	if !j.stopped() {
		s := j.today
		s.Spec.Cluster = j.clusterOf(a)
		o.Baseline, o.StopAtFailure, o.MaxTrials = j.baselines[kind], true, trials
		a.results[kind] = j.drill(j.model.describeSizing(a.sizing), &s, o)
	}
	if !j.stopped() && len(a.failures()) == 0 {
		a.worse = cmp.Or(worseOutcome(kind, o.Baseline, a.results[kind]), j.model.worseLoadAfter(kind, o.Baseline, a.results[kind], a.placement))
	}
}

func (j *judge) drill(what string, s *scenarios.Scenario, o drill.Options) (result *drill.Result) {
	if report := j.options.Progress; report != nil {
		o.Progress = func(done, of int) { report(fmt.Sprintf("%s: %d of %d trials", what, done, of)) }
	}
	result, j.err = drill.Run(j.inStage(what), s, o)
	if j.err == nil && o.Skip(drill.NodeLoss) && o.Skip(drill.ZoneLoss) { // A cluster may have nothing to roll out or to upgrade.
		result.Findings = slices.DeleteFunc(result.Findings, func(f *reports.Tallied) bool { return f.Code == drill.CodeNothingTried })
	}
	return result
}

// clusterOf describes the cluster of a sizing.
func (j *judge) clusterOf(a *attempt) format.ClusterSpec {
	c := j.today.Spec.Cluster
	c.PlaceAfresh = a.afresh
	for i, p := range j.model.pools {
		changed := format.ImportedPool{Name: p.Name, Count: new(a.sizing[i].count)}
		if o := a.sizing[i].offer; o != nil {
			changed.InstanceType, changed.Price = o.name, o.price
		} else if *changed.Count == len(p.nodes) {
			continue
		}
		c.ImportedPools = api.Append(c.ImportedPools, changed)
	}
	return c
}

// failures returns the findings that fail a drill, which may be nil.
func failures(r *drill.Result) (findings []reports.Finding) {
	for _, f := range api.Deref(r, drill.Result{}).Findings {
		if f.Excuse == "" {
			findings = append(findings, f.Finding)
		}
	}
	return findings
}
