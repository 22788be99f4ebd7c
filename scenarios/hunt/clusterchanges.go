package hunt

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// clusterChange gives the control plane work: an operation, a fault of a node or a pod, or a step of the scenario.
type clusterChange struct {
	// kind is empty for a step.
	kind
	at time.Duration
	// until is when the next step begins. lead is how long an operation has been going on when the fault begins.
	until, lead time.Duration
	// needsSurvey says that its time is right only in a run that repeats the survey.
	needsSurvey bool
}

const (
	// mostChangingSteps and mostChangedWorkloads keep the number of encounters and the size of a trial small.
	mostChangingSteps, mostChangedWorkloads = 8, 6
	// stepsApart is the least time between steps that count as two changes.
	stepsApart = 10 * second
	// workloadChanged is for how long an operation changes a workload.
	workloadChanged = 30 * second
)

// clusterChanges lists the changes that make sense in the scenario. Those of the hunt come when its steps are over.
func (g *Ground) clusterChanges() (all []clusterChange) {
	at := (g.steps + afterSteps).Round(second)
	suits := func(o *operation) bool {
		if o.onNode {
			return o.takes == aNode && len(g.nodes) > 1
		}
		return slices.ContainsFunc(g.workloads, func(w workload) bool { return o.appliesTo(&w) })
	}
	for i := range operations {
		if o := &operations[i]; suits(o) && !g.excludes(o.name) {
			all = append(all, clusterChange{kind: kind{operation: o}, at: at})
			if o.resizes { // Its end removes pods, and nothing else.
				all = append(all, clusterChange{kind: kind{operation: o}, at: at, lead: workloadChanged})
			}
		}
	}
	if suits(&replacement) && !g.excludes(replacement.name) && !g.needsItsPods() {
		all = append(all, clusterChange{kind: kind{operation: &replacement}, at: at, needsSurvey: true})
	}
	for _, name := range []string{"pod kill", "node crash"} {
		if k := g.faultNamed(name); k != nil && len(g.workloads) > 0 {
			all = append(all, clusterChange{kind: kind{fault: k}, at: at})
		}
	}
	began := slices.DeleteFunc(slices.Sorted(slices.Values(g.began)), func(at time.Duration) bool { return at < 0 }) // The cluster's start.
	began = slices.CompactFunc(began, func(a, b time.Duration) bool { return (a - b).Abs() < stepsApart })
	ends := append(slices.Clone(began), at)
	for _, from := range fromBothEnds(began)[:min(len(began), mostChangingSteps)] {
		until := ends[slices.Index(ends, from)+1]
		all = append(all, clusterChange{at: from.Truncate(time.Millisecond), until: until, needsSurvey: true})
	}
	return all
}

// needsItsPods reports whether a trial would fail if all pods of a workload were gone for a moment.
func (g *Ground) needsItsPods() bool {
	spec := &g.scenario.Spec
	return g.application || g.traffic || len(spec.KeepServing)+len(spec.Expect) > 0
}

// place adds the change to a plan, and reports whether that was possible. An operation on workloads goes to all that it suits.
func (c *clusterChange) place(p *plan, l *ledger, d draws) (placed bool) {
	g := l.ground
	if c.kind == (kind{}) {
		return true
	}
	_, lasts := c.durations()
	m := move{kind: c.kind, draws: d, at: c.at, lasts: lasts}
	if c.operation != nil && !c.operation.onNode {
		m.lasts = min(lasts, workloadChanged)
		for i := range g.workloads[:min(len(g.workloads), mostChangedWorkloads)] {
			if m.workload = &g.workloads[i]; c.operation.appliesTo(m.workload) {
				placed = p.place(l, m) || placed
			}
		}
		return placed
	}
	nodes := g.nodes
	if len(g.workloads) > 0 {
		m.workload = &g.workloads[d.below("workload", len(g.workloads))]
		if used := (aim{record: g.record, workload: m.workload, at: g.steps}).nodes(g); len(used) > 0 {
			nodes = used
		}
	}
	if len(nodes) == 0 {
		return false
	}
	m.who = pick(d, "node", nodes...)
	return p.place(l, m)
}

// replacement deletes a workload, and creates it again under its name. It is not among the operations, because no application survives it.
var replacement = operation{
	name: "replacement", suits: func(w *workload) bool { return !w.resource.Custom },
	begin: func(o *drawnOperation) string { return "delete " + o.on() },
	restores: func(o *drawnOperation) []format.Step {
		return []format.Step{{Do: kubectl("apply -f -"), Manifest: manifestOf(o.workload.object)}}
	},
}

// manifestOf returns a workload without what the cluster has added to it.
func manifestOf(o api.Object) string {
	tree, err := api.ToMap(o)
	if err != nil {
		panic(err)
	}
	delete(tree, "status")
	tree["metadata"] = struct {
		Name      string            `json:"name"`
		Namespace string            `json:"namespace"`
		Labels    map[string]string `json:"labels,omitempty"`
	}{o.GetName(), o.GetNamespace(), o.GetLabels()}
	data, err := json.Marshal(tree)
	if err != nil {
		panic(err)
	}
	return string(data)
}
