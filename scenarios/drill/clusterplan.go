package drill

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/upgrade"
)

// clusterTrial is a planned trial on an imported cluster.
type clusterTrial struct {
	Trial
	drill *clusterDrill
	// restarts are the workloads of a roll-out, as indexes in the inventory.
	restarts []int
	// server is the one that the loss of a webhook's pods takes away.
	server *webhookServer
}

// rollOutsPerRun limits the workloads that one trial restarts, so that the trials can share the processors.
const rollOutsPerRun = 40

// planTrials lists the trials, and notes what they leave out.
func (d *clusterDrill) planTrials(c *cluster.Cluster) {
	r, inv := d.result, d.inventory
	r.leaveOutAll(inv.named(func(w *Workload) bool { return w.finite }), "", "Jobs keep no fixed number of pods available")
	r.leaveOutAll(inv.named(func(w *Workload) bool { return w.isPassive() && !w.finite }), "", "no pod was ready before the trials")
	r.leaveOutAll(inv.named((*Workload).isDaemonSet), "loss and upgrade of nodes for ", "the pods of a DaemonSet belong to their nodes")
	if slices.ContainsFunc(r.Workloads, func(w *Workload) bool { return !w.isDaemonSet() }) {
		nodes, zones, pools := d.nodeLosses(c.Store()), d.groupLosses(zoneLoss), d.groupLosses(poolLoss)
		if d.options.worstFirst() {
			d.plan = slices.Concat(zones, pools, nodes)
		} else {
			d.plan = slices.Concat(nodes, zones, pools)
		}
		d.plan = append(d.plan, d.upgrades(c)...)
	}
	for _, s := range r.webhookServers(c, inv.workloads) {
		t := d.newTrial(webhookLoss, s.target(), nil)
		t.server = s
		d.plan = append(d.plan, t)
	}
	d.plan = slices.DeleteFunc(append(d.plan, d.rollOuts()...), func(t clusterTrial) bool { return d.skips(t.Name) })
	if limit := d.options.MaxTrials; limit > 0 && len(d.plan) > limit {
		d.cutShort(len(d.plan)-limit, "the number of trials is limited")
		d.plan = d.plan[:limit]
	}
}

// worstFirst reports whether the trials that take most away come first.
func (o *Options) worstFirst() bool { return o.StopAtFailure || o.MaxTrials > 0 }

// cutShort records that planned trials are not run.
func (d *clusterDrill) cutShort(trials int, why string) {
	d.result.Cluster.LeftOut += trials
	d.result.leaveOut(layout.Count(trials, "trial"), why)
}

// leaveOutAll is leaveOut with one entry for several things.
func (r *Result) leaveOutAll(names []string, prefix, why string) {
	if len(names) > 0 {
		r.leaveOut(prefix+abridge(names), why)
	}
	if len(names) > 1 {
		if r.briefly == nil {
			r.briefly = map[string]string{}
		}
		r.briefly[prefix+abridge(names)] = fmt.Sprintf("%s%s and %d more", prefix, names[0], len(names)-1)
	}
}

func (d *clusterDrill) newTrial(kind, target string, lost []string) clusterTrial {
	t := clusterTrial{Trial: Trial{Kind: trialKinds[kind], Name: kind, Target: target, Lost: lost}, drill: d}
	t.Total = len(lost) > 0 && !slices.ContainsFunc(d.result.Cluster.Nodes, func(n Node) bool { // Hosts of the control plane take few pods, if any.
		return !n.Down && !slices.Contains(lost, n.Name) && (!n.ControlPlane || kind != poolLoss)
	})
	return t
}

// nodeLosses has a trial for one node of each class.
func (d *clusterDrill) nodeLosses(store *cluster.Store) (trials []clusterTrial) {
	nodes := slices.Clone(d.result.Cluster.Nodes)
	if d.options.worstFirst() {
		slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(b.Requested.MilliCPU, a.Requested.MilliCPU) })
	}
	classes, first := d.inventory.nodeClasses(store, nodes), map[string]int{}
	var down []string
	for _, n := range nodes {
		switch i, known := first[classes[n.Name]]; {
		case n.Down:
			down = append(down, n.Name)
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
func (d *clusterDrill) groupLosses(kind string) (trials []clusterTrial) {
	groups := map[string][]string{}
	var outside []string
	for _, n := range d.result.Cluster.Nodes {
		group := n.Pool
		if kind == zoneLoss {
			group = n.Zone
		}
		switch {
		case n.Down:
		case group != "":
			groups[group] = append(groups[group], n.Name)
		case kind == zoneLoss:
			outside = append(outside, n.Name)
		}
	}
	d.result.leaveOutAll(outside, zoneLoss+" for ", "the label topology.kubernetes.io/zone is missing")
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		trials = append(trials, d.newTrial(kind, name, groups[name]))
	}
	return trials
}

func (d *clusterDrill) upgrades(c *cluster.Cluster) (trials []clusterTrial) {
	pools := map[string]bool{}
	var hosts, serverless []string
	for _, n := range d.result.Cluster.Nodes {
		switch {
		case n.ControlPlane || c.Node(n.Name) == nil || d.pools[n.Pool].ControlPlane:
			hosts = append(hosts, n.Name)
		case d.pools[n.Pool].Serverless:
			serverless = append(serverless, n.Name)
		default:
			pools[n.Pool] = true
		}
	}
	d.result.leaveOutAll(hosts, "upgrade of ", "hosts of the control plane are not replaced with surge")
	d.result.leaveOutAll(serverless, "upgrade of ", "serverless nodes are not replaced with surge")
	for _, pool := range slices.Sorted(maps.Keys(pools)) {
		trials = append(trials, d.newTrial(poolUpgrade, pool, nil))
	}
	return trials
}

func (d *clusterDrill) rollOuts() (trials []clusterTrial) {
	var restarts []int
	heldBy := map[string][]string{}
	for i, w := range d.inventory.workloads {
		reason := heldBack(w.object)
		switch {
		case w.isPassive():
			continue
		case w.NotSimulated:
			reason = "its operator is not simulated"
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

// stateAssumptions says what the planned trials take for granted.
func (d *clusterDrill) stateAssumptions(c *cluster.Cluster) {
	assume := func(subject, text string) {
		d.result.Cluster.Assumptions = append(d.result.Cluster.Assumptions, text)
		d.result.Notes = append(d.result.Notes, reports.Note{Kind: reports.Assumed, Code: CodeDrillAssumes, Subject: subject, Message: text})
	}
	plans := func(kinds ...TrialKind) bool {
		return slices.ContainsFunc(d.plan, func(t clusterTrial) bool { return slices.Contains(kinds, t.Kind) })
	}
	if plans(NodeLoss, ZoneLoss, PoolLoss) {
		text := "lost nodes stay down, their Node objects stay, and no new nodes come. A provider that replaces them, or an autoscaler, can end what says \"never\""
		if hasAutoscaler(c) {
			text = "lost nodes stay down, and their Node objects stay. The autoscaler can add nodes, but not in a lost zone or pool"
		}
		assume("loss", text)
	}
	if plans(PoolUpgrade) {
		assume("upgrade", fmt.Sprintf("an upgrade replaces %s at a time. A new machine takes %s to start and has none of the old one's local volumes, and pods "+
			"stop as fast as their hooks allow. If a budget blocks a drain, its pod is deleted so that the upgrade goes on, and that wait is not part of the duration",
			layout.Count(max(d.options.Surge, 1), "node"), layout.ShortClock(upgrade.Provisioning)))
	}
	if names := d.inventory.named(func(w *Workload) bool { return w.NotSimulated }); len(names) > 0 && len(d.plan) > 0 {
		assume("operators", "nothing replaces the pods of operators that are not simulated, so their replacements take no room from others: "+abridge(names))
	}
}

func hasAutoscaler(c *cluster.Cluster) bool {
	return c.Fleet() != nil && c.Topology().Autoscaler.Name != cluster.NoAutoscaler
}
