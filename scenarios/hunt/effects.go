package hunt

import (
	"cmp"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Plans are drawn by the machines that their faults hit. Their effect can be larger: two nodes that fail one after the other are missed at
// the same time if no scheduler runs in between. Such a plan must still converge and keep all guarantees, but the application need not
// stay available during it.

const (
	// pressureTransition is how long a node keeps its taint after its disk has room again (the kubelet's evictionPressureTransitionPeriod).
	pressureTransition = 5 * minute
	// longestBackOff is the kubelet's longest wait before it pulls an image or starts a container again.
	longestBackOff = 5 * minute
	// heartbeatSlack is how late a heartbeat may be seen: node-monitor-grace-period, less the time between two heartbeats.
	heartbeatSlack = 40 * second
	// longestStop is for how long a plan kills or pauses all schedulers or controller managers at most.
	longestStop = minute
)

// impact is what a fault or an operation takes from an application.
type impact struct {
	entry
	// pods says that running pods are lost, and room that the node takes no new ones.
	pods, room bool
	// stalls says that lost pods may not be replaced in the meantime.
	stalls bool
}

// impactOf returns the effect of an item of a plan.
func (p *plan) impactOf(i item) impact {
	onNodes := i.class != nothing && i.class != aHost
	e := impact{entry: i.entry, pods: onNodes, room: onNodes}
	if n := slices.IndexFunc(operations, func(o operation) bool { return o.name == i.kind }); n >= 0 {
		o := &operations[n]
		e.pods, e.when.to = e.pods || o.deletesPod, e.when.to+o.lingers
		e.room = o.onNode && o.name != drain // A disruption budget can make a drain wait until there is room.
		e.class, e.who = aNode, cmp.Or(e.who, i.step)
		return e
	}
	e.stalls = !onNodes
	e.addFault(p.faults[i.step])
	return e
}

// addFault adds what only the details of a fault tell.
func (e *impact) addFault(spec fault.Spec) {
	lasts := e.when.to - e.when.from
	backOff := min(lasts, longestBackOff) // It doubles, so the last wait is as long as all before it.
	switch f := spec.(type) {
	case *fault.NodeChaos:
		if f.Action == "disk-full" {
			e.when.to += pressureTransition
		}
	case *fault.RuntimeChaos, *fault.VolumeChaos:
		e.when.to += backOff
	case *fault.PodChaos, *fault.DNSChaos, *fault.IOChaos, *fault.StressChaos:
		e.room, e.when.to = false, e.when.to+backOff
	case *fault.NetworkChaos:
		e.room = e.room && len(f.Selector.Namespaces) == 0
	case *fault.ControlPlaneChaos:
		missesHeartbeats := f.Action == "stale-cache" || f.Action == "pause" && f.Component == "controller-manager"
		if missesHeartbeats && lasts >= heartbeatSlack { // All nodes look dead.
			e.class, e.pods = allNodes, true
		}
	case *fault.WatchChaos:
		e.when.to = e.when.from + f.Duration.Duration()
		if hitsAllNodes(f) {
			e.class, e.pods = allNodes, true
		}
	}
}

// hitsAllNodes reports whether a late watch disturbs the agents of all nodes, or makes all nodes look dead.
func hitsAllNodes(w *fault.WatchChaos) bool {
	late := cmp.Or(w.Delay, w.Duration).Duration()
	switch w.Component {
	case "kubelet", "kube-proxy":
		return late > 0 && len(w.Selector.Nodes) == 0
	case "controller-manager":
		return late >= heartbeatSlack && (len(w.Resources) == 0 || slices.Contains(w.Resources, api.Leases.Name))
	}
	return false
}

// exceedsInEffect says how the effects of some items of a plan go beyond a budget, or returns "".
func (g *Ground) exceedsInEffect(p *plan, items []item, b Budget) string {
	if p.blindsControlPlane(items) {
		return blindControlPlane
	}
	var effects []impact
	for _, i := range items {
		effects = append(effects, p.impactOf(i))
	}
	sorting.Stable(effects, func(a, b impact) int { return cmp.Compare(a.when.from, b.when.from) })
	unlimited := Budget{Nodes: math.MaxInt, Zones: math.MaxInt}
	pods, room := newLedger(g, unlimited), newLedger(g, unlimited)
	for _, e := range effects {
		for _, other := range effects {
			if other.stalls && other.when.overlaps(span{e.when.from, e.when.to + recovery + g.startUp}) {
				e.when.to = max(e.when.to, other.when.to)
			}
		}
		e.when.to += g.startUp
		if e.pods && !pods.take(e.class, e.who, e.when) || e.room && !room.take(e.class, e.who, e.when) {
			return "the effect of a zone and a node at a time"
		}
	}
	if how := cmp.Or(pods.exceeds(b), room.exceeds(b)); how != "" {
		return "the effect of " + how
	}
	return ""
}

// judgesDuringFaults reports whether a finding is about something that gives the application no time to recover.
func (g *Ground) judgesDuringFaults(f *Finding) bool {
	if code := f.reported().Code; code == reports.CodeRequestsFailed || code == reports.CodeRequestsUnsent {
		return true
	}
	isIt := func(e format.Expectation) bool { return f.Object == cmp.Or(e.Name, e.ID) }
	waits := func(e format.Expectation) bool { return isIt(e) && (e.Eventually != "" || e.OutsideFaults != nil) }
	return f.Class == Outage || f.Class == Expectation && !slices.ContainsFunc(g.finally, isIt) && !slices.ContainsFunc(g.scenario.Complete().Spec.Expect, waits)
}

// longestStartUp returns how long the pods of the slowest workload take to become ready. The fastest pod of each counts, since the others may
// have been disturbed.
func longestStartUp(c *cluster.Cluster) (longest time.Duration) {
	fastest := map[string]time.Duration{}
	for _, o := range c.Store().List(api.Pods, "", nil) {
		pod, owner := o.(*corev1.Pod), api.ControllerOf(api.Meta(o))
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
		if i < 0 || owner == nil || pod.Status.StartTime == nil || pod.Namespace == "kube-system" {
			continue
		}
		took := pod.Status.Conditions[i].LastTransitionTime.Sub(pod.Status.StartTime.Time)
		if least, known := fastest[string(owner.UID)]; !known || took < least {
			fastest[string(owner.UID)] = took
		}
	}
	for _, took := range fastest { //sim:unordered a maximum
		longest = max(longest, took)
	}
	return min(longest, longestBackOff) // The pods of an imported cluster may have become ready again after days.
}
