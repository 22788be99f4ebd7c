package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/reach"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/usage"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// This file limits the drill of a change to the workloads and trials that the change can affect.

const codeUnaffected reports.Code = "unaffected"

// reachOfChange returns nil if everything must be tried. before has the objects with which the deployment began.
func (d planner) reachOfChange(before []api.Object) reach.Set {
	o := &d.options
	if o.Full || o.Batch.Split.OfOtherBuild() || !d.baseline.neutral || d.hasUnknownCalls() {
		return nil
	}
	old := o.Baseline.inventory
	if slices.ContainsFunc(old.workloads, func(w *Workload) bool { return !w.finite && d.inventory.find(w.ref) == nil }) {
		return nil
	}
	found := reach.Of(old.state(before), d.inventory.state(lint.Stored(d.first.Store())))
	if scaler := d.inventory.autoscaler; scaler != nil && found.Has(scaler.ref) {
		return nil
	}
	if !slices.ContainsFunc(d.result.Workloads, func(w *Workload) bool { return !found.Has(w.ref) }) {
		return nil
	}
	return found
}

// onlyAnnotations is the subject of the note about a change that needs no trials for this reason.
const onlyAnnotations = "only annotations differ"

// skipNeedlessTrials empties the plan if no trial can depend on the change. The rows decide that. As a safeguard, the first run must
// also have left the replicas, their rules of placement, their resources and the dependencies between workloads as they were.
func (d planner) skipNeedlessTrials() {
	o := &d.options
	if !d.hasOldVersion() || d.rows == nil || o.Full || o.Batch.Split != nil || !d.baseline.neutral {
		return
	}
	if !reach.SameDependencies(o.Baseline.inventory.clients.Dependencies, d.inventory.clients.Dependencies) {
		return
	}
	var why string
	switch hasPrograms := d.hasUnknownCalls(); {
	case usage.IsInert(d.rows, hasPrograms):
		why = "no trial depends on what differs"
		d.skipsRedeploying = !usage.MayChangeDeployment(d.rows)
	case !hasPrograms && usage.EditsOnlyUnreadAnnotations(d.rows, lint.Stored(d.first.Store())):
		why = onlyAnnotations
	default:
		return
	}
	d.plan, d.skipsTrials = nil, true
	message := "no fault was tried, because " + why + "; --full tries them"
	d.result.Notes = append(d.result.Notes, reports.Note{Kind: reports.Remark, Code: codeUnaffected, Subject: why, Message: message})
}

// hasUnknownCalls reports whether programs or described applications run, which can make any workload depend on another.
func (d planner) hasUnknownCalls() bool {
	return len(d.first.Containers().ControllerActivities())+len(d.scenario.Spec.Cluster.Applications) > 0
}

func (inv *inventory) state(objects []api.Object) reach.State {
	s := reach.State{Objects: objects, Dependencies: inv.clients.Dependencies}
	for _, w := range inv.workloads {
		s.Workloads = append(s.Workloads, reach.Workload{Ref: w.ref, Object: w.object, Pods: w.pods})
	}
	return s
}

// narrow removes the trials that concern no workload of the scope, and notes the other workloads.
func (d planner) narrow() {
	if d.options.scope == nil {
		return
	}
	d.plan = slices.DeleteFunc(d.plan, func(t trial) bool { return !t.concerns(d.options.scope) })
	others := d.inventory.named(func(w *Workload) bool { return !w.isPassive() && !d.options.scope.Has(w.ref) })
	if d.result.Change != nil {
		d.result.Change.Unaffected = others
		message := "not tried, because the change cannot affect them: " + abridge(others) + "; --full tries all workloads"
		d.result.Notes = append(d.result.Notes, reports.Note{Kind: reports.Remark, Code: codeUnaffected, Message: message})
	}
}

// concerns reports whether a trial restarts one of some workloads, or takes away its nodes or something that it needs.
func (t *trial) concerns(scope reach.Set) bool {
	inv := t.drill.inventory
	if t.Kind == RollOut {
		return slices.ContainsFunc(t.restarts, func(i int) bool { return scope.Has(inv.workloads[i].ref) })
	}
	isLost := func(pod *corev1.Pod) bool { return slices.Contains(t.Lost, pod.Spec.NodeName) }
	return slices.ContainsFunc(inv.workloads, func(w *Workload) bool {
		return scope.Has(w.ref) && (t.Kind == WebhookLoss || slices.ContainsFunc(w.pods, isLost))
	})
}

// narrowOld limits the trials without the change to the scope, and to those that the change has too.
func (d *drill) narrowOld(old *drill) {
	scope := d.options.scope
	if scope == nil || old == nil {
		return
	}
	for i := range old.plan {
		t := &old.plan[i]
		t.restarts = slices.DeleteFunc(slices.Clone(t.restarts), func(i int) bool { return !scope.Has(old.inventory.workloads[i].ref) })
	}
	old.plan = slices.DeleteFunc(old.plan, func(t trial) bool {
		isSame := func(own trial) bool {
			return own.Kind == t.Kind && t.Kind != RollOut && (own.Target == t.Target || slices.Contains(t.Equivalent, own.Target))
		}
		return !t.concerns(scope) && !slices.ContainsFunc(d.plan, isSame)
	})
}

// inScope returns the hits that are judged.
func (d *drill) inScope(hits []hit) []hit {
	return slices.DeleteFunc(slices.Clone(hits), func(h hit) bool { return !d.options.scope.Has(d.inventory.workloads[h.Workload].ref) })
}
