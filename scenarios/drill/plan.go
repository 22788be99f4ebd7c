package drill

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
)

// trial is a planned trial.
type trial struct {
	Trial
	drill *drill
	// restarts are the workloads of a roll-out, as indexes in the inventory.
	restarts []int
	// server is the one that the loss of a webhook's pods takes away.
	server *webhookServer
}

// rollOutsPerRun limits the workloads that one trial restarts, so that the trials can share the processors.
const rollOutsPerRun = 40

// planner lists the trials of a drill, from the cluster of its first run.
type planner struct {
	*drill
	first *cluster.Cluster
}

// planTrials sets the plan, and notes what it leaves out.
func (d planner) planTrials() {
	d.noteUntried()
	if slices.ContainsFunc(d.result.Workloads, func(w *Workload) bool { return !w.belongsToNodes() }) {
		d.plan = d.nodeTrials()
	}
	excluded := d.options.Skip != nil && d.options.Skip(NodeLoss)
	d.lacksNodeLoss = !excluded && !slices.ContainsFunc(d.plan, func(t trial) bool { return t.Kind == NodeLoss })
	for _, s := range d.result.webhookServers(d.first, d.inventory.workloads) {
		t := d.newTrial(webhookLoss, s.target(), nil)
		t.server = s
		d.plan = append(d.plan, t)
	}
	d.plan = slices.DeleteFunc(append(d.plan, d.rollOuts()...), func(t trial) bool { return d.skips(t.Name) })
	d.narrow()
	if limit := d.options.MaxTrials; limit > 0 && len(d.plan) > limit {
		d.cutShort(len(d.plan)-limit, "the number of trials is limited")
		d.plan = d.plan[:limit]
	}
}

// needsTrials is false if the first run is a test by itself: it deploys a change, or only Jobs and pods that never move to another node.
func (d *drill) needsTrials() bool {
	if d.isImported() {
		return d.options.scope == nil
	}
	if change.VersionsOf(d.scenario).MayBeEmpty() || d.hasOldVersion() {
		return false
	}
	canMove := slices.ContainsFunc(d.result.Workloads, func(w *Workload) bool { return !w.belongsToNodes() })
	return canMove || d.hasIdle || len(d.result.Workloads) == 0 && !d.completedJob
}

// noteUntried names the workloads about which the trials say little or nothing.
func (d planner) noteUntried() {
	r, inv := d.result, d.inventory
	finite, idle := inv.named(func(w *Workload) bool { return w.finite }), []string{}
	for _, resource := range d.first.Store().Resources() {
		if d.isImported() || resource != api.Pods && !resource.HasPodTemplate() {
			continue
		}
		for _, o := range d.first.Store().List(resource, "", nil) {
			switch _, replicated := api.ReplicasOf(o); {
			case api.ControllerOf(api.Meta(o)) != nil || inv.find(refs.Of(o)) != nil || refs.IsStub(o):
			case replicated:
				idle = append(idle, nameOf(refs.Of(o)))
			default:
				finite = append(finite, nameOf(refs.Of(o)))
			}
		}
	}
	r.leaveOutAll(finite, "", runToCompletion)
	idle = append(idle, inv.named(func(w *Workload) bool { return w.Replicas == 0 && !w.finite && !refs.IsStub(w.object) })...)
	d.hasIdle = len(idle) > 0
	r.leaveOutAll(idle, "", "no pod was ready before the trials")
	r.leaveOutAll(inv.named((*Workload).belongsToNodes), "loss and drain of nodes for ", boundToNodes)
	if !d.isImported() {
		r.leaveOutAll(inv.named(func(w *Workload) bool { return w.autoscaler != "" }), "load on ", "the trials begin with the replicas that its autoscaler leaves while it is idle")
	}
}

// nodeTrials lists the trials that take nodes away. An imported cluster has pools, which are lost and upgraded as a whole. For manifests,
// each node is drained alone.
func (d planner) nodeTrials() []trial {
	nodes, zones := d.nodeLosses(d.first.Store()), d.groupLosses(zoneLoss)
	switch {
	case !d.isImported():
		if len(zones) == 1 {
			zones = nil
			d.result.leaveOut(zoneLoss, "all nodes are in one")
		}
		return slices.Concat(nodes, zones, d.leaderLosses(), d.drains(nodes))
	case d.options.worstFirst():
		return slices.Concat(zones, d.groupLosses(poolLoss), nodes, d.upgrades(d.first))
	}
	return slices.Concat(nodes, zones, d.groupLosses(poolLoss), d.upgrades(d.first))
}

func (d planner) leaderLosses() []trial {
	switch i := d.first.EtcdLeader(); {
	case isExternal(d.first.Topology().ControlPlane):
		d.result.leaveOut(leaderLoss, externalControlPlane)
	case i < 0:
		d.result.leaveOut(leaderLoss, "no member led at the end of the first run")
	default:
		leader := d.first.ControlPlane()[i].Name()
		return []trial{d.newTrial(leaderLoss, leader, []string{leader})}
	}
	return nil
}

// drains has a drain for each loss of a node.
func (d planner) drains(losses []trial) (trials []trial) {
	for _, loss := range losses {
		t := d.newTrial(drain, loss.Target, loss.Lost)
		t.Equivalent, t.Total = loss.Equivalent, t.Total && d.inventory.ways[t.Target] == repair.Returns
		trials = append(trials, t)
	}
	return trials
}

// worstFirst reports whether the trials that take most away come first.
func (o *Options) worstFirst() bool { return o.StopAtFailure || o.MaxTrials > 0 }

// cutShort records that planned trials are not run.
func (d *drill) cutShort(trials int, why string) {
	d.cluster.LeftOut += trials
	d.result.leaveOut(units.Count(trials, "trial"), why)
}

// leaveOutAll is leaveOut with one entry for several things.
func (r *Result) leaveOutAll(names []string, prefix, why string) {
	if len(names) > 0 {
		r.leaveOut(prefix+abridge(names), why)
	}
	if len(names) > 1 {
		r.briefly[prefix+abridge(names)] = fmt.Sprintf("%s%s and %d more", prefix, names[0], len(names)-1)
	}
}

func (d *drill) newTrial(kind, target string, lost []string) trial {
	t := trial{Trial: Trial{Kind: trialKinds[kind], Name: kind, Target: target, Lost: lost}, drill: d}
	t.Total = len(lost) > 0 && !slices.ContainsFunc(d.cluster.Nodes, func(n Node) bool {
		return !n.Down && !slices.Contains(lost, n.Name) && !d.inventory.reserved[n.Name]
	})
	return t
}

// nodeLosses has a trial for one node of each class.
func (d planner) nodeLosses(store *cluster.Store) (trials []trial) {
	nodes := slices.Clone(d.cluster.Nodes)
	if d.options.worstFirst() {
		slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(b.Requested.MilliCPU, a.Requested.MilliCPU) })
	}
	classes, first := d.inventory.nodeClasses(store, nodes), map[string]int{}
	var down []string
	for _, n := range nodes {
		switch i, known := first[classes[n.Name]]; {
		case n.Down:
			down = append(down, n.Name)
		case !d.isImported() && !slices.ContainsFunc(d.result.Workloads, func(w *Workload) bool { return !w.belongsToNodes() && w.servingOn([]string{n.Name}) > 0 }):
		case known:
			trials[i].Equivalent = append(trials[i].Equivalent, n.Name)
		default:
			first[classes[n.Name]], trials = len(trials), append(trials, d.newTrial(nodeLoss, n.Name, []string{n.Name}))
		}
	}
	d.result.leaveOutAll(down, "loss of ", "not Ready before the trials")
	return trials
}

// groupLosses has a trial for each zone or each pool.
func (d planner) groupLosses(kind string) (trials []trial) {
	groups := map[string][]string{}
	var outside, inDomains []string
	for _, n := range d.cluster.Nodes {
		group := n.Pool
		if kind == zoneLoss {
			group = n.Zone
		}
		switch {
		case n.Down, kind == poolLoss && d.pools[n.Pool].Spot && !n.Spot: // Of a mixed pool, only the spot instances are reclaimed.
		case group != "":
			groups[group] = append(groups[group], n.Name)
		case kind == zoneLoss && isInFaultDomain(d.first.Store(), n.Name):
			inDomains = append(inDomains, n.Name)
		case kind == zoneLoss:
			outside = append(outside, n.Name)
		}
	}
	d.result.leaveOutAll(inDomains, zoneLoss+" for ", "on Azure a number in the zone label is a fault domain, so these nodes are in no availability zone")
	d.result.leaveOutAll(outside, zoneLoss+" for ", "the label topology.kubernetes.io/zone is missing")
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		trials = append(trials, d.newTrial(kind, name, groups[name]))
	}
	return trials
}

func (d planner) upgrades(c *cluster.Cluster) (trials []trial) {
	pools := map[string]bool{}
	var hosts, serverless []string
	for _, n := range d.cluster.Nodes {
		switch {
		case n.ControlPlane || c.Node(n.Name) == nil || d.pools[n.Pool].ControlPlane:
			hosts = append(hosts, n.Name)
		case d.pools[n.Pool].Serverless:
			serverless = append(serverless, n.Name)
		default:
			pools[n.Pool] = true
		}
	}
	d.result.leaveOutAll(hosts, "upgrade of ", hostsStay)
	d.result.leaveOutAll(serverless, "upgrade of ", "serverless nodes are not replaced with surge")
	for _, pool := range slices.Sorted(maps.Keys(pools)) {
		t := d.newTrial(poolUpgrade, pool, upgrade.Nodes(c, pool))
		t.Total = t.Total && len(t.Lost) == 1 && t.isInPlace()
		trials = append(trials, t)
	}
	return trials
}

func (d planner) rollOuts() (trials []trial) {
	var restarts []int
	heldBy := map[string][]string{}
	for i, w := range d.inventory.workloads {
		reason, owner := heldBack(w.object), api.ControllerOf(api.Meta(w.object))
		switch {
		case w.isPassive(), !d.options.scope.Has(w.ref):
			continue
		case w.ofOperator, owner != nil && isHandled(d.first, owner.Kind), d.isImported() && patches.IsOfPlatform(w.object):
			reason = "its operator decides that"
		case reason == "" && !api.ResourceOf(w.object).IsReady(w.object):
			reason = "not all its replicas were updated and ready before the trials"
		}
		if reason == "" {
			restarts = append(restarts, i)
		} else {
			heldBy[reason] = append(heldBy[reason], w.Name)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(heldBy)) {
		d.result.leaveOutAll(heldBy[reason], rollOut+" of ", reason)
	}
	for part := range slices.Chunk(restarts, rollOutsPerRun) {
		t := d.newTrial(rollOut, d.inventory.workloads[part[0]].Name, nil)
		if t.restarts = part; len(part) > 1 {
			t.Target += fmt.Sprintf(" and %d more", len(part)-1)
		}
		trials = append(trials, t)
	}
	return trials
}

// skips reports whether the options exclude a kind of trial, and notes that.
func (d planner) skips(kind string) bool {
	skip := d.options.Skip != nil && d.options.Skip(trialKinds[kind])
	if skip {
		d.result.leaveOut(kind, "it was excluded")
	}
	return skip
}

func isInFaultDomain(store *cluster.Store, node string) bool {
	o, _ := store.Get(api.Nodes, node)
	_, is := repair.ZoneOf(o.(*corev1.Node))
	return is
}

// isInPlace reports whether a drain or an upgrade keeps its machines, because no provider would replace them.
func (t *trial) isInPlace() bool {
	return t.drill.options.Surge == 0 && slices.ContainsFunc(t.Lost, func(node string) bool { return t.drill.inventory.ways[node] == repair.Returns })
}
