package drill

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
)

// The codes of the notes about assumptions that can make a verdict wrong.
const (
	codeOperatorsAssumed reports.Code = "operators-assumed"
	codeEnlarged         reports.Code = "cluster-enlarged"
	codeRepairAssumed    reports.Code = "repair-assumed"
	codeSameNode         reports.Code = "volume-not-moved"
	codeLossesNotJudged  reports.Code = "losses-not-judged"
)

// stateAssumptions says what the planned trials take for granted.
func (d *drill) stateAssumptions(c *cluster.Cluster) {
	assume := func(applies bool, subject, text string) {
		if applies {
			d.cluster.Assumptions = append(d.cluster.Assumptions, text)
			d.result.Notes = append(d.result.Notes, reports.Note{Kind: reports.Assumed, Code: CodeDrillAssumes, Subject: subject, Message: text})
		}
	}
	var loses, replaces, keeps bool
	for _, t := range d.plan {
		loses, replaces, keeps = loses || t.Kind.loses(), replaces || t.Kind.evicts() && !t.isInPlace(), keeps || t.Kind.evicts() && t.isInPlace()
	}
	assume(loses, "loss", d.aboutRepairs())
	if loses && !d.options.NoRepair {
		d.warnOfHealthChecks(c)
	}
	assume(loses && c.Fleet() != nil && c.Topology().Autoscaler.Name != cluster.NoAutoscaler, "autoscaler", "the autoscaler can add nodes, but not in a zone or pool that is lost")
	assume(replaces, "upgrade", fmt.Sprintf("drains and upgrades replace %s at a time. A new machine takes %s to start, and has none of the old one's local volumes",
		units.Count(max(d.options.Surge, 1), "node"), units.ShortClock(upgrade.Provisioning)))
	assume(keeps, "maintenance", fmt.Sprintf("a node that no provider manages is drained without a new one, and uncordoned after %s",
		units.ShortClock(upgrade.Maintenance)))
	assume(replaces || keeps, "budgets", "a pod that blocks a drain is deleted so that the trial goes on, and that wait is not part of an upgrade's duration")
	assume(d.enlarged > 0, "size", fmt.Sprintf("the default nodes were made %d times as large, so that no trial runs out of room; --nodes or --cluster tests the room", enlargement))
	assume(d.secondNodes, "second nodes", "the default cluster has at least two nodes in each zone, and a new pod prefers a node to which "+
		"its ReadWriteOnce volume is not attached; --nodes or --cluster leaves that to the scheduler")
	groups := d.inventory.named(func(w *Workload) bool { return w.quorum.needsMajority })
	assume(len(groups) > 0, "majority", "these workloads need a majority of their replicas, because their budgets demand one: "+abridge(groups))
	var said []string
	for _, w := range d.result.Workloads {
		if says := w.behaviour.Says; says != "" && !slices.Contains(said, says) {
			said = append(said, says)
			assume(true, "operator of "+w.Name, w.Name+": "+says)
		}
	}
	if names := d.inventory.named(func(w *Workload) bool { return w.NotSimulated && !w.isPassive() }); len(names) > 0 {
		assume(true, "operators", "these operators are not simulated, and are assumed to create lost pods again: "+abridge(names))
		d.result.Notes[len(d.result.Notes)-1].Code = codeOperatorsAssumed
	}
}

// markUncounted marks the workloads whose lost requests cannot be computed, and adds a warning for each reason.
func (d *drill) markUncounted() {
	for _, reason := range []struct {
		why    clients.Unknown
		advice string
	}{
		{clients.HookLength, "to judge them, add a sleep to the hook, or give the image a preStop.takes in a scenario"},
		{clients.ClientNodes, "a client loses all requests while its node has no ready pod, which a scenario with requests can test"},
		{clients.ClientZones, "a client may lose all requests while a pod near it fails, which a scenario with requests can test"},
		{clients.StartHook, "to judge them, add a readiness probe"},
	} {
		var names []string
		note := reports.Note{Kind: reports.Skipped, Code: codeLossesNotJudged, Subject: string(reason.why)}
		for _, u := range d.inventory.clients.Uncounted {
			if w := d.inventory.find(u.Workload); u.Why == reason.why && w != nil && !w.isPassive() {
				w.LossesNotJudged, names, note.Objects = string(u.Why), append(names, w.Name), append(note.Objects, w.ref)
			}
		}
		if len(names) > 0 {
			note.Message = fmt.Sprintf("the lost requests of %s are not judged, because %s; %s", abridge(names), reason.why, reason.advice)
			d.result.Notes = append(d.result.Notes, note)
		}
	}
}

// knownStarts returns what the scenario and the dump say about when pods listen. The new pods of a twin lack the gates of the real ones.
func (d *drill) knownStarts() clients.KnownStarts {
	known := clients.KnownStarts{Gated: map[reports.Ref]bool{}, Applications: d.scenario.Spec.Cluster.Applications}
	for _, w := range d.inventory.workloads {
		known.Gated[w.ref] = slices.ContainsFunc(w.pods, func(pod *corev1.Pod) bool { return len(pod.Spec.ReadinessGates) > 0 })
	}
	if i := slices.IndexFunc(d.twin.Notes, func(n reports.Note) bool { return n.Code == "twin-readiness-gates" }); i >= 0 {
		for _, ref := range d.twin.Notes[i].Objects {
			known.Gated[ref] = true
		}
	}
	return known
}

func (d *drill) warnOfHealthChecks(c *cluster.Cluster) {
	var names []string
	for _, n := range d.cluster.Nodes {
		if repair.NeedsHealthCheck(c, n.Name) {
			names = append(names, n.Name)
		}
	}
	if len(names) > 0 {
		text := "a MachineHealthCheck is assumed to replace these machines when they are lost; if you have none, use --no-repair: "
		note := reports.Note{Kind: reports.Assumed, Code: codeRepairAssumed, Message: text + abridge(names)}
		d.result.Notes = append(d.result.Notes, note)
	}
}

func (d *drill) aboutRepairs() string {
	if d.options.NoRepair {
		return "lost nodes stay down, and their Node objects stay"
	}
	count := map[repair.Way]int{}
	for _, n := range d.cluster.Nodes {
		count[d.inventory.ways[n.Name]]++
	}
	var parts []string
	for _, way := range []struct {
		repair.Way
		words string
	}{{repair.Replaced, "replaced by its provider"}, {repair.Removed, "deleted and left to Karpenter"}, {repair.Returns, "started again"}} {
		if n := count[way.Way]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s (%s)", way.words, units.Count(n, "machine")))
		}
	}
	return fmt.Sprintf("after %s, or once its pods are evicted, a lost machine is %s; a lost zone returns",
		units.ShortClock(repairAfter), strings.Join(parts, " or "))
}
