package drill

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/transition"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// isExternal reports whether the control plane runs on none of the nodes.
func isExternal(c cluster.ControlPlane) bool { return c.Headless && len(c.Hosts) == 0 }

// pause is the time between the last change of the first run and the trials.
const pause = 30 * time.Second

// survey does the first run, in which nothing is tried, and plans the trials. If the default cluster is too small, it does so again.
func (d *drill) survey(ctx context.Context) error {
	batch.Begin(ctx, batch.Stage{Name: "the run without faults"})
	nodes, err := batch.Promptly(ctx, func(ctx context.Context) (int, error) {
		return guarded(d, d.scenario, 0, func(run *scenarios.Execution) (int, error) { return d.observe(ctx, run) })
	})
	if err == nil {
		err = d.checkPrograms(ctx)
	}
	if err != nil || nodes == 0 && !d.lacksSecondNodes {
		return err
	}
	small := *d
	larger, err := newDrill(d.scenario, d.options)
	if err != nil {
		return err
	}
	*d, d.enlarged = *larger, cmp.Or(nodes, small.enlarged)
	if small.secondNodes || small.lacksSecondNodes {
		d.secondNodes, d.options.GetFlags = true, nil // No command looks at this cluster.
	}
	if err = d.survey(ctx); err != nil {
		return err
	}
	if small.lacksSecondNodes {
		d.withFirstNodes = &small
	}
	if failed := d.result.NotReady; failed != nil && small.lacksSecondNodes && small.waitsForOldVolumes(failed) {
		*d = small
		d.keepOldVolumes(failed)
	} else if failed != nil && !d.secondNodes && d.options.change == nil { // The commands in a report look at the cluster that run has.
		*d, d.enlargedRun = small, failed
	} else if first := cmp.Or(small.result.NotReady, small.result.PartlyReady); nodes > 0 && roomMatters(first, d.result) {
		if d.secondNodes {
			nodes = d.result.Nodes
		}
		d.result.Notes = append(d.result.Notes, reports.Note{Kind: reports.Assumed, Code: codeEnlarged, Message: fmt.Sprintf(
			"the pods do not fit on the default cluster, so the drill uses %d nodes of %d times the size; --nodes or --cluster tests the room", nodes, enlargement)})
	}
	return nil
}

// observe follows the first run. For the default cluster it returns nodesNeeded.
func (d *drill) observe(ctx context.Context, run *scenarios.Execution) (nodes int, err error) {
	if _, err := runUntilDeployment(ctx, run, d.scenario); err != nil {
		return 0, err
	}
	finishRows := d.watchRows(run)
	var applying *tracker
	var between *transition.Record
	var dangling []transition.Dangling
	var before []api.Object
	if d.options.change != nil {
		before = lint.Stored(run.Cluster().Store())
		applying, between = track(run.Cluster(), d.options.Baseline.inventory), transition.Watch(run.Cluster())
		dangling = transition.DanglingOf(run.Cluster().Store(), d.options.change.Unready)
	}
	d.begins = pause
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		d.completedJob = d.completedJob || slices.ContainsFunc(c.Changes, completesJob)
		if slices.ContainsFunc(c.Changes, isRearrangement) {
			d.begins = run.Now() + pause
		}
	})
	report, err := d.finishFirstRun(ctx, run)
	if err != nil || ctx.Err() != nil {
		return 0, cmp.Or(err, context.Cause(ctx))
	}
	if lastRest(d.scenario) != "" { // A change need not move any pod.
		d.begins = max(d.begins, endOfSteps(report)+pause)
	}
	finishRows()
	ready := d.isReady(run.Cluster(), report)
	d.judgeUnits()
	if d.options.change != nil {
		d.adviseOnChange(report, before)
		d.judgeDeletions(before, run.Cluster().Store())
	} else if d.deploysChange() {
		d.lintInstallation(run.Cluster().Store())
	} else if d.options.ExactRules {
		d.lintVersion(run.Cluster().Store())
	}
	if d.hasOldVersion() {
		d.result.established = servicesAmong(before)
	}
	if !ready && between != nil && isOnlyIneffective(report) {
		d.judgeTransition(between)
	}
	if !ready && d.scenario.DefaultNodes {
		d.awaitVolumes = d.waitingForOwnVolumes(run.Cluster())
		d.waitingJobs = jobsWaitingForOldVolumes(run.Cluster().Store(), before)
	}
	if !ready && d.scenario.DefaultNodes && d.deploysChange() {
		d.sharing = d.sharingGuessedClass(run.Cluster().Store())
	}
	if d.scenario.DefaultNodes && d.enlarged == 0 {
		nodes = max(nodesNeeded(run.Cluster(), report, ready), d.nodesForSurge(run.Cluster(), report))
	}
	if ready {
		if d.takeStock(run.Cluster(), before); applying != nil {
			d.judgeChange(run.Cluster().Store(), applying)
			d.judgeTransition(between)
			d.judgeProbes(before, run.Cluster())
			d.noteStaying(d.options.staying)
			d.judgeReferences(run.Cluster().Store(), dangling)
		}
		d.lacksSecondNodes = d.scenario.DefaultNodes && !d.secondNodes && needsSecondNodes(run.Cluster(), d.inventory)
	}
	return nodes, nil
}

// adapt changes the cluster of every run, since all must be the same up to their trial.
func (d *drill) adapt(t *cluster.Topology) {
	if d.isImported() { // No trial depends on this work.
		t.AvailabilityOnly = true
		withoutStandbys(t)
	}
	if d.enlarged > 0 {
		enlarge(t, d.enlarged)
	}
	if d.secondNodes {
		addSecondNodes(t)
	}
	if t.Scheduler == nil && (d.secondNodes || len(d.options.staying) > 0) { // A scheduler that the user has configured stays.
		t.Scheduler = schedulerWithOtherNode(d.options.staying)
	}
}

// withoutStandbys gives an external control plane one host, unless the scenario sizes it. No trial touches it, and its replicas would
// take much of the time of each run.
func withoutStandbys(t *cluster.Topology) {
	if c := &t.ControlPlane; isExternal(*c) && c.APIServers+c.EtcdMembers == 0 {
		c.APIServers, c.EtcdMembers = 1, 1
	}
}

func completesJob(c cluster.Change) bool {
	return c.Resource == api.Jobs && c.New != nil && api.Jobs.IsReady(c.New)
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

// isReady takes over the findings of the first run, and reports whether trials can follow.
func (d *drill) isReady(c *cluster.Cluster, report *reports.Report) bool {
	r, known := d.result, d.options.Baseline
	if r.Nodes = len(c.Nodes()); d.isImported() {
		r.Nodes = c.Store().Count(api.Nodes)
	}
	d.tally.AddRun(report)
	d.tally.Findings = slices.DeleteFunc(d.tally.Findings, func(f *reports.Tallied) bool {
		return known != nil && f.Source != reports.SourcePromise && hasLike(known.Findings, f)
	})
	if d.options.keepsFindings {
		return true
	}
	// If objects of an imported cluster are not as expected, that fails the drill, but the trials can still tell about the others.
	if report.Partial != "" || slices.ContainsFunc(d.tally.Findings, func(f *reports.Tallied) bool {
		return known != nil || !d.isImported() || f.Source != reports.SourceObject && f.Source != reports.SourceExpectation
	}) {
		if d.isPartlyReady(c, report) {
			d.goOnAfter(report)
			return true
		}
		r.NotReady, r.Inactive, r.changed = report, inactiveKinds(report), d.options.Before != nil
	}
	return r.NotReady == nil
}

func hasLike(all []*reports.Tallied, f *reports.Tallied) bool {
	return slices.ContainsFunc(all, func(other *reports.Tallied) bool { return other.Key() == f.Key() && other.Object == f.Object })
}

// takeStock describes the end of the first run, and plans the trials. before has the objects with which a change began.
func (d *drill) takeStock(c *cluster.Cluster, before []api.Object) {
	r, known := d.result, d.options.Baseline
	d.inventory = takeInventory(c, d.options.Operators.table(), d.twin.PodWebhooks)
	d.inventory.clients = d.inventory.clients.WithLateListeners(d.knownStarts())
	d.programPorts = d.inventory.clients.ProgramPorts(c)
	for _, w := range d.inventory.workloads {
		w.budgetsUnknown = d.isImported() && !d.twin.AllBudgets
	}
	d.cluster = &Cluster{
		Time: d.twin.Time, ServerVersion: d.twin.ServerVersion, Nodes: nodesOf(c), Trials: []Trial{}, TiedVolumes: d.inventory.tiedVolumes(c.Store()),
		Compared: known != nil,
	}
	for i := range d.cluster.Nodes {
		for _, pool := range d.twin.Pools {
			if n := &d.cluster.Nodes[i]; n.Pool == pool.Name || slices.Contains(pool.Nodes, n.Name) { // The simulation has no pools of control-plane hosts.
				n.Pool = pool.Name
			}
		}
	}
	r.tried = d.cluster
	if r.inventory = d.inventory; d.isImported() {
		r.Cluster = d.cluster
	}
	r.Workloads, r.Notes = d.inventory.workloads, append(r.Notes, d.inventory.clients.Notes...)
	r.accept(d.scenario.Spec.AcceptUnready)
	r.Workloads = slices.DeleteFunc(slices.Clone(r.Workloads), (*Workload).isPassive)
	if known != nil {
		d.baseline = newBaseline(known, d.inventory, d.options.Before != nil)
	}
	if d.options.change != nil {
		d.options.scope = planner{d, c}.reachOfChange(before)
	}
	planner{d, c}.planTrials()
	planner{d, c}.skipNeedlessTrials()
	d.stateAssumptions(c)
	d.markUncounted()
}
