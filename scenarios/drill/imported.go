package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// clusterDrill is the state of the drill of an imported cluster.
type clusterDrill struct {
	*drill
	inventory *inventory
	// begins is when the trials begin, counted from the first step.
	begins time.Duration
	plan   []clusterTrial
	// pools are those of the dump, by name.
	pools map[string]scenarios.TwinPool
	twin  scenarios.Twin
	// baseline is nil unless the drill is compared with another one.
	baseline   *baseline
	weaknesses []weakness
	// byChance are the workloads that fare worse than in the baseline only because of where the scheduler has put pods.
	byChance []string
}

// runImported is Run for an imported cluster.
func runImported(ctx context.Context, s *scenarios.Scenario, o Options) (*Result, error) {
	var before *clusterDrill
	if o.Before != nil {
		if o.Batch.Shard.Of > 1 {
			return nil, errors.New("the drill of a change cannot be split into shards with verdicts of their own, because each trial is compared with all trials without the change: add --part FILE, and merge the parts")
		}
		var err error
		if before, err = survey(ctx, o.Before, Options{Seed: o.Seed, Repeat: o.Repeat, Started: o.Started, Skip: o.Skip, Surge: o.Surge}); err != nil {
			return nil, err
		}
		if o.Baseline = before.finish(); o.Baseline.NotReady != nil {
			return o.Baseline, nil
		}
	}
	d, err := survey(ctx, s, o)
	if err != nil {
		return nil, err
	}
	if d.result.NotReady == nil {
		if err = d.try(ctx, before); !o.Batch.Split.Sharding() {
			d.conclude()
		}
	}
	return d.finish(), err
}

// survey does the first run, in which nothing is tried, and plans the trials.
func survey(ctx context.Context, s *scenarios.Scenario, o Options) (*clusterDrill, error) {
	d := &clusterDrill{drill: newDrill(s, o), pools: map[string]scenarios.TwinPool{}}
	d.topology = forTrials
	twin, err := scenarios.TwinOf(s)
	if err != nil || twin == nil {
		return nil, cmp.Or(err, errors.New("the scenario has no imported cluster"))
	}
	d.twin = *twin
	for _, pool := range twin.Pools {
		d.pools[pool.Name] = pool
	}
	return batch.Promptly(ctx, func(ctx context.Context) (*clusterDrill, error) {
		return guarded(d.drill, s, 0, func(run *scenarios.Execution) (*clusterDrill, error) {
			if err := run.RunUntil(ctx, scenarios.At(0)); err != nil && !run.Ended() {
				return nil, err
			}
			var applying *tracker
			if o.Before != nil {
				applying = track(run.Cluster(), o.Baseline.inventory)
			}
			d.begins = pause
			run.Cluster().Store().OnCommit(func(c cluster.Commit) {
				if slices.ContainsFunc(c.Changes, isRearrangement) {
					d.begins = run.Now() + pause
				}
			})
			report, err := run.Finish(ctx)
			if err != nil || ctx.Err() != nil {
				return nil, cmp.Or(err, context.Cause(ctx))
			}
			if d.takeStock(run.Cluster(), report); applying != nil && d.result.NotReady == nil {
				d.judgeChange(applying)
			}
			return d, nil
		})
	})
}

// isExternal reports whether the control plane runs on none of the nodes.
func isExternal(c cluster.ControlPlane) bool { return c.Headless && len(c.Hosts) == 0 }

// forTrials leaves out the work that no trial depends on. The first run does so too, since all runs must be the same up to their trial.
func forTrials(t *cluster.Topology) {
	t.AvailabilityOnly = true
	withoutStandbys(t)
}

// withoutStandbys gives an external control plane one host, unless the scenario sizes it. No trial touches it, and its replicas would
// take much of the time of each run.
func withoutStandbys(t *cluster.Topology) {
	if c := &t.ControlPlane; isExternal(*c) && c.APIServers+c.EtcdMembers == 0 {
		c.APIServers, c.EtcdMembers = 1, 1
	}
}

// isRearrangement reports whether a change alters what a trial would find. Jobs come and go all the time, and do not count.
func isRearrangement(c cluster.Change) bool {
	switch c.Resource {
	case api.Events, api.Leases, api.Jobs, api.CronJobs, api.EndpointSlices, api.Endpoints:
		return false
	case api.Pods:
		pod := cmp.Or(c.New, c.Old).(*corev1.Pod)
		if owner := api.ControllerOf(&pod.ObjectMeta); owner != nil && owner.Kind == api.Jobs.Kind {
			return false
		}
		return c.Old == nil || c.New == nil || hasMoved(c.Old.(*corev1.Pod), pod)
	case api.Nodes:
		return c.Old == nil || c.New == nil || fingerprint(c.Old.(*corev1.Node).Spec) != fingerprint(c.New.(*corev1.Node).Spec)
	}
	return c.Old == nil || c.New == nil || c.Old.GetGeneration() != c.New.GetGeneration()
}

// takeStock takes over the end of the first run.
func (d *clusterDrill) takeStock(c *cluster.Cluster, report *reports.Report) {
	r, known := d.result, d.options.Baseline
	r.Nodes = c.Store().Count(api.Nodes)
	d.tally.AddRun(report)
	d.tally.Findings = slices.DeleteFunc(d.tally.Findings, func(f *reports.Tallied) bool {
		return known != nil && f.Source != reports.SourcePromise && slices.ContainsFunc(known.Findings, func(old *reports.Tallied) bool {
			return old.Key() == f.Key() && old.Object == f.Object
		})
	})
	// If objects of the cluster itself are not as expected, that fails the drill, but the trials can still tell about the others.
	if report.Partial != "" || slices.ContainsFunc(d.tally.Findings, func(f *reports.Tallied) bool {
		return known != nil || f.Source != reports.SourceObject && f.Source != reports.SourceExpectation
	}) {
		r.NotReady, r.Inactive, r.changed = report, inactiveKinds(report), d.options.Before != nil
		return
	}
	d.inventory = takeInventory(c)
	d.inventory.findGates(c.Store(), d.twin.PodWebhooks)
	for _, w := range d.inventory.workloads {
		w.budgetsUnknown = !d.twin.AllBudgets
	}
	r.inventory = d.inventory
	r.Cluster = &Cluster{Nodes: nodesOf(c), Trials: []Trial{}, TiedVolumes: d.inventory.tiedVolumes(c.Store()), Compared: known != nil}
	r.Cluster.Time, r.Cluster.ServerVersion = d.twin.Time, d.twin.ServerVersion
	for i := range r.Cluster.Nodes {
		for _, pool := range d.pools { //sim:unordered a node is in one pool
			if n := &r.Cluster.Nodes[i]; n.Pool == pool.Name || slices.Contains(pool.Nodes, n.Name) { // The simulation has no pools of control-plane hosts.
				n.Pool, n.Spot = pool.Name, pool.Spot
			}
		}
	}
	r.Workloads = d.inventory.workloads
	r.accept(d.scenario.Spec.AcceptUnready)
	r.Workloads = slices.DeleteFunc(slices.Clone(r.Workloads), (*Workload).isPassive)
	if known != nil {
		d.baseline = newBaseline(known, d.inventory, d.options.Before != nil)
	}
	d.planTrials(c)
	d.stateAssumptions(c)
}

// errDecided ends the trials for Options.StopAtFailure.
var errDecided = errors.New("a trial has failed")

// try runs the trials, after those of the drill without the change if before is not nil. It counts the results in the order of the
// trials, so that they do not depend on which run ends first, and so that the baseline is complete when it is needed.
func (d *clusterDrill) try(ctx context.Context, before *clusterDrill) error {
	if len(d.plan) == 0 {
		d.nothingTried()
		return nil
	}
	if d.options.Batch.Split.OfOtherBuild() {
		return d.takeParts(before)
	}
	jobs := d.plan
	if before != nil {
		jobs = slices.Concat(before.plan, d.plan)
	}
	progress := func(done int) {
		if d.options.Progress != nil {
			d.options.Progress(done, len(jobs))
		}
	}
	progress(0)
	o := d.options.Batch
	o.Jobs = cmp.Or(o.Jobs, 1)
	if o.Shard.Of > 1 {
		d.result.Cluster.OfAllShards = len(jobs)
	}
	results, done, counted := make([]*clusterResult, len(jobs)), 0, 0
	notes, err := batch.Run(ctx, o, jobs, func(ctx context.Context, t clusterTrial) (clusterResult, error) { return t.run(ctx) },
		func(i int, r clusterResult, err error) error {
			if err != nil {
				return fmt.Errorf("%s %s: %w", jobs[i].Name, jobs[i].Target, err)
			}
			results[i], done = &r, done+1
			for progress(done); counted < len(jobs) && results[counted] != nil; counted++ {
				if jobs[counted].drill.count(&jobs[counted], results[counted]); d.options.StopAtFailure && d.hasFailed() {
					return errDecided
				}
			}
			return nil
		})
	d.result.Notes = append(d.result.Notes, notes...)
	if errors.Is(err, errDecided) {
		if left := len(jobs) - counted - 1; left > 0 {
			d.cutShort(left, "the drill had already failed")
		}
		return nil
	}
	for i := counted; i < len(jobs) && (before == nil || counted >= len(before.plan)); i++ {
		if results[i] != nil {
			d.count(&jobs[i], results[i])
		}
	}
	if err != nil {
		d.stopped(len(d.plan))
	}
	return err
}

// hasFailed reports whether the trials so far fail the drill.
func (d *clusterDrill) hasFailed() bool {
	return slices.ContainsFunc(d.tally.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" }) ||
		slices.ContainsFunc(d.weaknesses, func(w weakness) bool { return !w.excused })
}
