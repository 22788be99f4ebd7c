package origins

import (
	"cmp"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/syntax"
	"github.com/fauxkube/fauxkube/scenarios/measures"
	"github.com/fauxkube/fauxkube/sim"
)

// Condition is an expression that does not have the value that it must have.
type Condition struct {
	Program *expressions.Program
	Want    bool
	// JustBroke says that it had to keep its value, and has lost it now. Otherwise somebody has waited for it.
	JustBroke bool
	// View is the present state, and Kinds are the kinds with which the program was compiled.
	View  expressions.View
	Kinds *api.Table
	// InCluster returns the resource that one of Kinds stands for, or nil.
	InCluster func(*api.Resource) *api.Resource
	// Senders returns the selector of the pods that send the requests of a step. It is nil if they come from outside.
	Senders       func(step string) (namespace string, selector labels.Selector)
	OutsideFaults bool
}

// unmet is one condition of an expression, with what it has read.
type unmet struct {
	*Condition
	part    expressions.Part
	reads   reads
	reading reports.Reading
}

// Condition says why an expression does not have its value. Of several conditions that would do, the one that failed last counts.
func (t *Tracer) Condition(c *Condition) *Result {
	var found *trail
	parts := c.Program.UnmetParts(t.viewAt(c, t.Now), c.Want, c.Kinds)
	for _, part := range parts[:min(len(parts), mostPods)] {
		now := t.viewAt(c, t.Now)
		part.Met(now)
		u := &unmet{Condition: c, part: part, reads: now.reads}
		u.reading = api.Deref(part.Read(t.viewAt(c, t.Now), part.Want), reports.Reading{})
		if next := t.unmet(u); !found.known() || next.known() && next.lasts && !found.lasts {
			found = cmp.Or(next, found)
		}
	}
	if len(parts) == 0 { // Only the cache of an API server does not show it.
		found = t.stalled(apiServer, t.Now.Add(-2*patience), t.Now)
	}
	return t.result(found)
}

func (t *Tracer) viewAt(c *Condition, at sim.Time) *view {
	return &view{View: c.View, tracer: t, inCluster: c.InCluster, at: at}
}

func (t *Tracer) unmet(u *unmet) *trail {
	switch {
	case len(u.part.Requests) > 0:
		return t.ofRequests(u)
	case len(u.part.Metrics) == 1 && u.part.Metrics[0].Name == measures.Unavailability:
		return t.shortfall(u.part.Metrics[0].Values["namespace"], u.part.Metrics[0].Values["workload"], 0)
	case len(u.reads.objects)+len(u.reads.lists) == 0:
		return nil
	}
	turn := lastTurn(t.changes(&u.reads), func(at sim.Time) bool { return u.part.Met(t.viewAt(u.Condition, at)) })
	if u.reads.others {
		turn = nil
	}
	if turn != nil && turn.of.Resource == api.Events {
		return t.change(turn).suspecting(t.admitters(turn)...)
	}
	return first(
		func() *trail { return t.ofSize(u, turn) },
		func() *trail { return t.justBroken(u, turn) },
		func() *trail { return t.pending(u, turn) },
		func() *trail { return t.afterTurn(u, turn) },
		func() *trail { return t.neverMet(u) },
	)
}

// toward returns the direction in which the value of a condition has to change, or 0 if it has none.
func (u *unmet) toward() decision.Direction {
	if r := &u.reading; r.Number != nil && r.Limit != nil {
		if v := u.part.Unmet(u.View, u.part.Want); *r.Number == *r.Limit && v != nil && v.Operator == "<" {
			return decision.Fewer
		}
		return decision.Direction(cmp.Or(cmp.Compare(*r.Limit, *r.Number), 1))
	}
	return 0
}

// ofSize follows the size of a workload, if the condition compares a number of its replicas with a bound that this size cannot meet.
func (t *Tracer) ofSize(u *unmet, turn *version) *trail {
	all := t.subjects(u)
	if h, isAutoscaler := firstOf(all).(*autoscalingv2.HorizontalPodAutoscaler); isAutoscaler {
		all = []api.Object{t.get(t.targetOf(h), t.Now)}
	}
	if len(all) != 1 || all[0] == nil || !u.countsReplicas() && !t.countsAllPods(u) {
		return nil
	}
	replicas, has := api.ReplicasOf(all[0])
	toward, desired := u.toward(), float64(replicas.Desired)
	if !has || toward == 0 {
		return nil
	}
	// The size is no reason if it has a value that would do.
	if limit := *u.reading.Limit; desired != *u.reading.Number && decision.Direction(cmp.Compare(limit, desired)) != toward {
		return nil
	}
	if u.JustBroke && api.ResourceOf(all[0]) != api.DaemonSets {
		return t.field(decision.Field(decision.Of(all[0]), "spec.replicas"), &decision.Recorded{At: t.Now})
	}
	found := t.size(all[0], toward, t.Now)
	if api.ResourceOf(all[0]) == api.DaemonSets && (turn != nil || u.JustBroke) && found.known() && found.source.creation {
		return nil // That node had no pod either while the condition was true.
	}
	return found
}

func firstOf(all []api.Object) api.Object {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// countsReplicas reports whether the condition compares a number of replicas or of pods.
func (u *unmet) countsReplicas() bool {
	ofPods := slices.ContainsFunc(u.reads.lists, func(l listRead) bool { return l.kind == api.Pods })
	return len(u.reads.serving) > 0 || syntax.Parse(u.part.Text).CountsReplicas(ofPods && u.toward() == decision.More)
}

// countsAllPods reports whether the condition compares the length of a whole list of pods, none of which is being deleted.
func (t *Tracer) countsAllPods(u *unmet) bool {
	isOfPods := len(u.reads.lists) > 0 && u.reads.lists[0].kind == api.Pods
	return isOfPods && syntax.Parse(u.part.Text).ReadsOnlyLengths() && len(t.leaving(u)) == 0
}

// subjects returns the objects that a condition is about. The workloads behind a list of pods stand for it.
func (t *Tracer) subjects(u *unmet) (all []api.Object) {
	if len(u.reads.serving) > 0 {
		return slices.Compact(slices.Clone(u.reads.serving))
	}
	for _, name := range u.reads.objects {
		if o := t.get(name, t.Now); o != nil {
			all = append(all, o)
		}
	}
	for _, l := range u.reads.lists {
		switch l.kind {
		case api.Events:
		case api.Pods:
			all = append(all, t.producers(l.namespace, l.selector, t.Now)...)
		case api.Jobs:
			all = append(append(all, t.list(api.CronJobs, l.namespace, nil, t.Now)...), t.list(l.kind, l.namespace, l.selector, t.Now)...)
		default:
			all = append(all, t.list(l.kind, l.namespace, l.selector, t.Now)...)
		}
	}
	return all
}

// justBroken follows the change that has broken a condition now.
func (t *Tracer) justBroken(u *unmet, turn *version) *trail {
	if !u.JustBroke {
		return nil
	}
	if len(u.reads.serving) > 0 {
		var found *trail
		for _, o := range u.reads.serving {
			found = newest(found, t.dropped(o, t.Now))
		}
		return found
	}
	if turn == nil || t.Now.Sub(turn.at) > patience {
		return nil
	}
	if turn.object != nil && isWorkload(turn.object) && !changesSpec(turn) && !turn.deletes() && u.toward() != decision.Fewer {
		return cmp.Or(t.explain(t.actBehind(turn), nil), t.dropped(turn.object, t.Now), t.change(turn).unlessOnlyCreation())
	}
	return t.change(turn).suspecting(t.admitters(turn)...)
}

// pending says what holds back the objects of a condition that is about their state. That of the last turn comes first.
func (t *Tracer) pending(u *unmet, turn *version) *trail {
	if len(u.reads.serving)+len(u.reads.lists) == 0 && !syntax.Parse(u.part.Text).ReadsState() {
		return nil
	}
	if turn != nil && turn.of.Resource == api.Pods && turn.object != nil && t.isRestart(turn) {
		return nil
	}
	if found := t.ofNodeCount(u); found != nil {
		return found
	}
	if leaving := t.leaving(u); len(leaving) > 0 && (u.toward() == decision.Fewer || !u.part.Want) {
		return t.worstOf(leaving, t.Now)
	}
	if u.toward() == decision.Fewer && u.countsReplicas() {
		return nil // A pod that is not ready is none too many.
	}
	if turn != nil && turn.object != nil {
		if found := t.unready(decision.Of(t.top(turn.object, t.Now)), t.Now); found != nil {
			return found
		}
	}
	return t.worstOf(t.subjects(u), t.Now)
}

// ofNodeCount says why an autoscaler has not added or removed nodes, if a condition counts them.
func (t *Tracer) ofNodeCount(u *unmet) (found *trail) {
	if !slices.ContainsFunc(u.reads.lists, func(l listRead) bool { return l.kind == api.Nodes }) || u.toward() == 0 {
		return nil
	}
	kind, topic := api.Pods, decision.NewNode
	if u.toward() == decision.Fewer {
		kind, topic = api.Nodes, decision.Size
	}
	for _, o := range t.list(kind, "", nil, t.Now) {
		d := t.decided(decision.Of(o), topic, 0, t.Now, anyEffect)
		if d == nil || found != nil && found.lasts {
			continue
		}
		if kind == api.Nodes {
			found = t.explain(d, nil)
		} else if pod := o.(*corev1.Pod); pod.Spec.NodeName == "" {
			found = t.pod(pod, t.Now)
		}
	}
	return found
}

func (t *Tracer) isRestart(v *version) bool {
	old, existed := v.old.(*corev1.Pod)
	return existed && restarts(v.object.(*corev1.Pod)) > restarts(old)
}

// leaving returns the objects that a condition has read, and that are being deleted.
func (t *Tracer) leaving(u *unmet) (all []api.Object) {
	for _, name := range u.reads.objects {
		all = append(all, t.get(name, t.Now))
	}
	for _, l := range u.reads.lists {
		all = append(all, t.list(l.kind, l.namespace, l.selector, t.Now)...)
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o == nil || o.GetDeletionTimestamp() == nil })
}

// afterTurn follows the change since which a condition has been false. A creation counts only if the object must not exist.
func (t *Tracer) afterTurn(u *unmet, turn *version) *trail {
	if turn == nil {
		return nil
	}
	isAboutExistence := !u.part.Want || len(u.reads.lists) > 0 && !syntax.Parse(u.part.Text).ReadsState()
	if turn.old == nil && !u.JustBroke && !isAboutExistence {
		return nil
	}
	if turn.old != nil && u.toward() != decision.Fewer {
		return t.change(turn).unlessOnlyCreation()
	}
	return t.change(turn)
}

// neverMet follows the last change of the value of a condition that has never been true.
func (t *Tracer) neverMet(u *unmet) *trail {
	if u.reads.others || !t.HasLog() {
		return nil
	}
	for _, name := range u.reads.objects {
		if t.get(name, t.Now) == nil {
			return t.absent(name)
		}
	}
	if found := t.stalled(controllerManager, t.Now.Add(-election), t.Now); found != nil {
		return found
	}
	present := u.part.Explain(t.viewAt(u.Condition, t.Now))
	last := lastTurn(t.changes(&u.reads), func(at sim.Time) bool {
		return !slices.Equal(u.part.Explain(t.viewAt(u.Condition, at)), present)
	})
	if last == nil || last.old == nil {
		return nil // Nobody has acted on it, and the record does not say who should have.
	}
	return t.change(last).unlessOnlyCreation()
}

// absent says why an object does not exist: it was removed or refused, or the StatefulSet that names its pods so has not come to it.
func (t *Tracer) absent(name decision.Object) *trail {
	if t.lastKnown(name, t.Now) != nil {
		return t.existence(name, t.Now)
	}
	set := decision.Object{Resource: api.StatefulSets, Key: name.Key[:max(strings.LastIndexByte(name.Key, '-'), 0)]}
	if name.Resource == api.Pods && t.get(set, t.Now) != nil {
		return cmp.Or(t.unready(set, t.Now), t.size(t.get(set, t.Now), decision.More, t.Now))
	}
	return t.explain(t.decided(name, decision.Write, 0, t.Now, anyEffect), nil)
}
