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
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
	"github.com/fauxkube/fauxkube/sim"
)

// conditionQuestions asks which change has made an expression false, or what it waits for.
type conditionQuestions struct {
	*inquiry
	changes   *changeQuestions
	fields    *fieldQuestions
	inputs    *inputQuestions
	measures  *measureQuestions
	objects   *objectQuestions
	pods      *podQuestions
	requests  *requestQuestions
	sizes     *sizeQuestions
	stalls    *stallQuestions
	workloads *workloadQuestions
}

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

// condition says why an expression does not have its value. Of several conditions that would do, the one that failed last counts.
func (q *conditionQuestions) condition(c *Condition) *trails.Trail {
	if c.Program.ExceededCost() {
		return nil
	}
	var found *trails.Trail
	parts := c.Program.UnmetParts(q.viewAt(c, q.Now), c.Want, c.Kinds)
	for _, part := range parts[:min(len(parts), mostPods)] {
		now := q.viewAt(c, q.Now)
		part.Met(now)
		if part.ExceededCost() {
			continue
		}
		u := &unmet{Condition: c, part: part, reads: now.reads}
		u.reading = api.Deref(part.Read(q.viewAt(c, q.Now), part.Want), reports.Reading{})
		if next := q.unmet(u); !found.Known() || next.Known() && next.Lasts && !found.Lasts {
			found = cmp.Or(next, found)
		}
	}
	if len(parts) == 0 { // Only the cache of an API server does not show it.
		found = q.stalls.stalled(apiServer, q.Now.Add(-2*patience), q.Now)
	}
	return found
}

func (q *conditionQuestions) viewAt(c *Condition, at sim.Time) *view {
	return &view{View: c.View, run: q.Run, inCluster: c.InCluster, at: at}
}

func (q *conditionQuestions) unmet(u *unmet) *trails.Trail {
	switch {
	case len(u.part.Requests) > 0:
		return q.requests.ofRequests(u)
	case len(u.part.Metrics) == 1 && u.part.Metrics[0].Name == catalogue.Unavailability:
		return q.measures.shortfall(u.part.Metrics[0].Values["namespace"], u.part.Metrics[0].Values["workload"], 0)
	case len(u.reads.objects)+len(u.reads.lists) == 0:
		return nil
	}
	turn := lastTurn(q.versionsRead(&u.reads), func(at sim.Time) bool { return u.part.Met(q.viewAt(u.Condition, at)) })
	if u.part.ExceededCost() { // Its earlier values are unknown.
		return nil
	}
	if u.reads.others {
		turn = nil
	}
	if turn != nil && turn.Of.Resource == api.Events {
		return q.changes.why(turn).Suspecting(q.fields.admitters(turn)...)
	}
	return trails.First(
		func() *trails.Trail { return q.ofSize(u, turn) },
		func() *trails.Trail { return q.justBroken(u, turn) },
		func() *trails.Trail { return q.pending(u, turn) },
		func() *trails.Trail { return q.afterTurn(u, turn) },
		func() *trails.Trail { return q.neverMet(u) },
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
func (q *conditionQuestions) ofSize(u *unmet, turn *past.Version) *trails.Trail {
	all := q.subjects(u)
	if len(all) == 0 {
		return nil
	}
	if h, isAutoscaler := all[0].(*autoscalingv2.HorizontalPodAutoscaler); isAutoscaler {
		all = []api.Object{q.Get(q.TargetOf(h), q.Now)}
	}
	if len(all) != 1 || all[0] == nil || !u.countsReplicas() && !q.countsAllPods(u) {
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
		return q.fields.origin(decision.Field(decision.Of(all[0]), "spec.replicas"), &decision.Recorded{At: q.Now})
	}
	found := q.sizes.kept(all[0], toward, q.Now)
	if api.ResourceOf(all[0]) == api.DaemonSets && (turn != nil || u.JustBroke) && found.Known() && found.Source.Creation {
		return nil // That node had no pod either while the condition was true.
	}
	return found
}

// countsReplicas reports whether the condition compares a number of replicas or of pods.
func (u *unmet) countsReplicas() bool {
	ofPods := slices.ContainsFunc(u.reads.lists, func(l listRead) bool { return l.kind == api.Pods })
	return len(u.reads.serving) > 0 || syntax.Parse(u.part.Text).CountsReplicas(ofPods && u.toward() == decision.More)
}

// countsAllPods reports whether the condition compares the length of a whole list of pods, none of which is being deleted.
func (q *conditionQuestions) countsAllPods(u *unmet) bool {
	isOfPods := len(u.reads.lists) > 0 && u.reads.lists[0].kind == api.Pods
	return isOfPods && syntax.Parse(u.part.Text).ReadsOnlyLengths() && len(q.leaving(u)) == 0
}

// subjects returns the objects that a condition is about. The workloads behind a list of pods stand for it.
func (q *conditionQuestions) subjects(u *unmet) (all []api.Object) {
	if len(u.reads.serving) > 0 {
		return slices.Compact(slices.Clone(u.reads.serving))
	}
	for _, name := range u.reads.objects {
		if o := q.Get(name, q.Now); o != nil {
			all = append(all, o)
		}
	}
	for _, l := range u.reads.lists {
		switch l.kind {
		case api.Events:
		case api.Pods:
			all = append(all, q.Producers(l.namespace, l.selector, q.Now)...)
		case api.Jobs:
			all = append(append(all, q.List(api.CronJobs, l.namespace, nil, q.Now)...), q.List(l.kind, l.namespace, l.selector, q.Now)...)
		default:
			all = append(all, q.List(l.kind, l.namespace, l.selector, q.Now)...)
		}
	}
	return all
}

// justBroken follows the change that has broken a condition now.
func (q *conditionQuestions) justBroken(u *unmet, turn *past.Version) *trails.Trail {
	if !u.JustBroke {
		return nil
	}
	if len(u.reads.serving) > 0 {
		var found *trails.Trail
		for _, o := range u.reads.serving {
			found = trails.Newest(found, q.workloads.dropped(o, q.Now))
		}
		return found
	}
	if turn == nil || q.Now.Sub(turn.At) > patience {
		return nil
	}
	if turn.Object != nil && past.IsWorkload(turn.Object) && !past.ChangesSpec(turn) && !turn.Deletes() && u.toward() != decision.Fewer {
		decided := q.inputs.explain(q.changes.actBehind(turn), nil)
		return cmp.Or(decided, q.workloads.dropped(turn.Object, q.Now), q.changes.why(turn).UnlessOnlyCreation())
	}
	return q.changes.why(turn).Suspecting(q.fields.admitters(turn)...)
}

// pending says what holds back the objects of a condition that is about their state. That of the last turn comes first.
func (q *conditionQuestions) pending(u *unmet, turn *past.Version) *trails.Trail {
	if len(u.reads.serving)+len(u.reads.lists) == 0 && !syntax.Parse(u.part.Text).ReadsState() {
		return nil
	}
	if turn != nil && turn.Of.Resource == api.Pods && turn.Object != nil && q.isRestart(turn) {
		return nil
	}
	if found := q.ofNodeCount(u); found != nil {
		return found
	}
	if leaving := q.leaving(u); len(leaving) > 0 && (u.toward() == decision.Fewer || !u.part.Want) {
		return q.objects.worstOf(leaving, q.Now)
	}
	if u.toward() == decision.Fewer && u.countsReplicas() {
		return nil // A pod that is not ready is none too many.
	}
	if turn != nil && turn.Object != nil {
		if found := q.objects.unready(decision.Of(q.Top(turn.Object, q.Now)), q.Now); found != nil {
			return found
		}
	}
	return q.objects.worstOf(q.subjects(u), q.Now)
}

// ofNodeCount says why an autoscaler has not added or removed nodes, if a condition counts them.
func (q *conditionQuestions) ofNodeCount(u *unmet) (found *trails.Trail) {
	if !slices.ContainsFunc(u.reads.lists, func(l listRead) bool { return l.kind == api.Nodes }) || u.toward() == 0 {
		return nil
	}
	kind, topic := api.Pods, decision.NewNode
	if u.toward() == decision.Fewer {
		kind, topic = api.Nodes, decision.Size
	}
	for _, o := range q.List(kind, "", nil, q.Now) {
		d := q.Decided(decision.Of(o), topic, 0, q.Now, anyEffect)
		if d == nil || d.Effect == decision.Allows || found != nil && found.Lasts {
			continue
		}
		if kind == api.Nodes {
			found = q.inputs.explain(d, nil)
		} else if pod := o.(*corev1.Pod); pod.Spec.NodeName == "" {
			found = q.pods.notServing(pod, q.Now)
		}
	}
	return found
}

func (q *conditionQuestions) isRestart(v *past.Version) bool {
	old, existed := v.Old.(*corev1.Pod)
	return existed && restarts(v.Object.(*corev1.Pod)) > restarts(old)
}

// leaving returns the objects that a condition has read, and that are being deleted.
func (q *conditionQuestions) leaving(u *unmet) (all []api.Object) {
	for _, name := range u.reads.objects {
		all = append(all, q.Get(name, q.Now))
	}
	for _, l := range u.reads.lists {
		all = append(all, q.List(l.kind, l.namespace, l.selector, q.Now)...)
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o == nil || o.GetDeletionTimestamp() == nil })
}

// afterTurn follows the change since which a condition has been false. A creation counts only if the object must not exist.
func (q *conditionQuestions) afterTurn(u *unmet, turn *past.Version) *trails.Trail {
	if turn == nil {
		return nil
	}
	isAboutExistence := !u.part.Want || len(u.reads.lists) > 0 && !syntax.Parse(u.part.Text).ReadsState()
	if turn.Old == nil && !u.JustBroke && !isAboutExistence {
		return nil
	}
	if turn.Old != nil && u.toward() != decision.Fewer {
		return q.changes.why(turn).UnlessOnlyCreation()
	}
	return q.changes.why(turn)
}

// neverMet follows the last change of the value of a condition that has never been true.
func (q *conditionQuestions) neverMet(u *unmet) *trails.Trail {
	if u.reads.others || !q.HasLog() {
		return nil
	}
	for _, name := range u.reads.objects {
		if q.Get(name, q.Now) == nil {
			return q.absent(name)
		}
	}
	if found := q.stalls.stalled(controllerManager, q.Now.Add(-election), q.Now); found != nil {
		return found
	}
	present := u.part.Explain(q.viewAt(u.Condition, q.Now))
	last := lastTurn(q.versionsRead(&u.reads), func(at sim.Time) bool {
		return !slices.Equal(u.part.Explain(q.viewAt(u.Condition, at)), present)
	})
	if last == nil || last.Old == nil {
		return nil // Nobody has acted on it, and the record does not say who should have.
	}
	return q.changes.why(last).UnlessOnlyCreation()
}

// absent says why an object does not exist: it was removed or refused, or the StatefulSet that names its pods so has not come to it.
func (q *conditionQuestions) absent(name decision.Object) *trails.Trail {
	if q.LastKnown(name, q.Now) != nil {
		return q.changes.existence(name, q.Now)
	}
	set := decision.Object{Resource: api.StatefulSets, Key: name.Key[:max(strings.LastIndexByte(name.Key, '-'), 0)]}
	if name.Resource == api.Pods && q.Get(set, q.Now) != nil {
		return cmp.Or(q.objects.unready(set, q.Now), q.sizes.kept(q.Get(set, q.Now), decision.More, q.Now))
	}
	return q.inputs.explain(q.Decided(name, decision.Write, 0, q.Now, anyEffect), nil)
}
