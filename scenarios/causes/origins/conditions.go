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
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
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
	if c.Program.ExceededCost() {
		return nil
	}
	var found *chain
	parts := c.Program.UnmetParts(t.viewAt(c, t.Now), c.Want, c.Kinds)
	for _, part := range parts[:min(len(parts), maxPods)] {
		now := t.viewAt(c, t.Now)
		part.Met(now)
		if part.ExceededCost() {
			continue
		}
		u := &unmet{Condition: c, part: part, reads: now.reads}
		u.reading = api.Deref(part.Read(t.viewAt(c, t.Now), part.Want), reports.Reading{})
		if next := t.whyUnmet(u); !found.hasSource() || next.hasSource() && next.Lasts && !found.Lasts {
			found = cmp.Or(next, found)
		}
	}
	if len(parts) == 0 { // Only the cache of an API server does not show it.
		found = t.whyStalled(apiServer, t.Now.Add(-2*stallThreshold), t.Now)
	}
	return t.result(found)
}

func (t *Tracer) viewAt(c *Condition, at sim.Time) *view {
	return &view{View: c.View, run: t.Run, inCluster: c.InCluster, at: at}
}

func (t *Tracer) whyUnmet(u *unmet) *chain {
	switch {
	case len(u.part.Requests) > 0:
		return t.whyRequestsMissed(u)
	case len(u.part.Metrics) == 1 && u.part.Metrics[0].Name == catalogue.Unavailability:
		return t.whyShortfall(u.part.Metrics[0].Values["namespace"], u.part.Metrics[0].Values["workload"], 0)
	case len(u.reads.objects)+len(u.reads.lists) == 0:
		return nil
	}
	breaking := lastBreakingChange(t.versionsRead(&u.reads), func(at sim.Time) bool { return u.part.Met(t.viewAt(u.Condition, at)) })
	if u.part.ExceededCost() { // Its earlier values are unknown.
		return nil
	}
	if u.reads.others {
		breaking = nil
	}
	if breaking != nil && breaking.Of.Resource == api.Events {
		return t.whyWritten(breaking).withSuspects(t.admitters(breaking)...)
	}
	return firstOf(
		func() *chain { return t.whySizeMissesBound(u, breaking) },
		func() *chain { return t.whyJustBroken(u, breaking) },
		func() *chain { return t.whyPending(u, breaking) },
		func() *chain { return t.whyBroken(u, breaking) },
		func() *chain { return t.whyNeverMet(u) },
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

// whySizeMissesBound follows the size of a workload, if the condition has a bound on its replicas that this size cannot meet.
func (t *Tracer) whySizeMissesBound(u *unmet, breaking *past.Version) *chain {
	all := t.subjects(u)
	if len(all) == 0 {
		return nil
	}
	if h, isAutoscaler := all[0].(*autoscalingv2.HorizontalPodAutoscaler); isAutoscaler {
		all = []api.Object{t.Get(t.TargetOf(h), t.Now)}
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
		return t.whoSetAt(decision.Of(all[0]), "spec.replicas", t.Now)
	}
	found := t.whyNotScaled(all[0], toward, t.Now)
	if api.ResourceOf(all[0]) == api.DaemonSets && (breaking != nil || u.JustBroke) && found.hasSource() && found.Source.Creation {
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
func (t *Tracer) countsAllPods(u *unmet) bool {
	isOfPods := len(u.reads.lists) > 0 && u.reads.lists[0].kind == api.Pods
	return isOfPods && syntax.Parse(u.part.Text).ReadsOnlyLengths() && len(t.terminating(u)) == 0
}

// subjects returns the objects that a condition is about. The workloads behind a list of pods stand for it.
func (t *Tracer) subjects(u *unmet) (all []api.Object) {
	if len(u.reads.serving) > 0 {
		return slices.Compact(slices.Clone(u.reads.serving))
	}
	for _, name := range u.reads.objects {
		if o := t.Get(name, t.Now); o != nil {
			all = append(all, o)
		}
	}
	for _, l := range u.reads.lists {
		switch l.kind {
		case api.Events:
		case api.Pods:
			all = append(all, t.Producers(l.namespace, l.selector, t.Now)...)
		case api.Jobs:
			all = append(append(all, t.List(api.CronJobs, l.namespace, nil, t.Now)...), t.List(l.kind, l.namespace, l.selector, t.Now)...)
		default:
			all = append(all, t.List(l.kind, l.namespace, l.selector, t.Now)...)
		}
	}
	return all
}

// whyJustBroken follows the change that has broken a condition now.
func (t *Tracer) whyJustBroken(u *unmet, breaking *past.Version) *chain {
	if !u.JustBroke {
		return nil
	}
	if len(u.reads.serving) > 0 {
		var found *chain
		for _, o := range u.reads.serving {
			found = newest(found, t.whyReplicaLost(o, t.Now))
		}
		return found
	}
	if breaking == nil || t.Now.Sub(breaking.At) > stallThreshold {
		return nil
	}
	isStatusUpdate := !past.ChangesSpec(breaking) && !breaking.Deletes()
	if breaking.Object != nil && past.IsWorkload(breaking.Object) && isStatusUpdate && u.toward() != decision.Fewer {
		decided := t.explain(t.decisionBehind(breaking), nil)
		return cmp.Or(decided, t.whyReplicaLost(breaking.Object, t.Now), t.whyWritten(breaking).unlessOnlyCreation())
	}
	return t.whyWritten(breaking).withSuspects(t.admitters(breaking)...)
}

// whyPending says what holds back the objects of a condition that is about their state. That of the breaking change comes first.
func (t *Tracer) whyPending(u *unmet, breaking *past.Version) *chain {
	if len(u.reads.serving)+len(u.reads.lists) == 0 && !syntax.Parse(u.part.Text).ReadsState() {
		return nil
	}
	if breaking != nil && breaking.Of.Resource == api.Pods && breaking.Object != nil && isRestart(breaking) {
		return nil
	}
	if found := t.whyNodeCount(u); found != nil {
		return found
	}
	if leaving := t.terminating(u); len(leaving) > 0 && (u.toward() == decision.Fewer || !u.part.Want) {
		return t.whyAnyUnready(leaving, t.Now)
	}
	if u.toward() == decision.Fewer && u.countsReplicas() {
		return nil // A pod that is not ready is none too many.
	}
	if breaking != nil && breaking.Object != nil {
		if found := t.whyUnready(decision.Of(t.Top(breaking.Object, t.Now)), t.Now); found != nil {
			return found
		}
	}
	return t.whyAnyUnready(t.subjects(u), t.Now)
}

// whyNodeCount says why an autoscaler has not added or removed nodes, if a condition counts them.
func (t *Tracer) whyNodeCount(u *unmet) (found *chain) {
	if !slices.ContainsFunc(u.reads.lists, func(l listRead) bool { return l.kind == api.Nodes }) || u.toward() == 0 {
		return nil
	}
	kind, topic := api.Pods, decision.NewNode
	if u.toward() == decision.Fewer {
		kind, topic = api.Nodes, decision.Size
	}
	for _, o := range t.List(kind, "", nil, t.Now) {
		d := t.Decided(decision.Of(o), topic, 0, t.Now, anyEffect)
		if d == nil || d.Effect == decision.Allows || found != nil && found.Lasts {
			continue
		}
		if kind == api.Nodes {
			found = t.explain(d, nil)
		} else if pod := o.(*corev1.Pod); pod.Spec.NodeName == "" {
			found = t.whyNotServing(pod, t.Now)
		}
	}
	return found
}

func isRestart(v *past.Version) bool {
	old, existed := v.Old.(*corev1.Pod)
	return existed && restarts(v.Object.(*corev1.Pod)) > restarts(old)
}

// terminating returns the objects that a condition has read, and that are being deleted.
func (t *Tracer) terminating(u *unmet) (all []api.Object) {
	for _, name := range u.reads.objects {
		all = append(all, t.Get(name, t.Now))
	}
	for _, l := range u.reads.lists {
		all = append(all, t.List(l.kind, l.namespace, l.selector, t.Now)...)
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o == nil || o.GetDeletionTimestamp() == nil })
}

// whyBroken follows the change since which a condition has been false. A creation counts only if the object must not exist.
func (t *Tracer) whyBroken(u *unmet, breaking *past.Version) *chain {
	if breaking == nil {
		return nil
	}
	isAboutExistence := !u.part.Want || len(u.reads.lists) > 0 && !syntax.Parse(u.part.Text).ReadsState()
	if breaking.Old == nil && !u.JustBroke && !isAboutExistence {
		return nil
	}
	if breaking.Old != nil && u.toward() != decision.Fewer {
		return t.whyWritten(breaking).unlessOnlyCreation()
	}
	return t.whyWritten(breaking)
}

// whyNeverMet follows the last change of the value of a condition that has never been true.
func (t *Tracer) whyNeverMet(u *unmet) *chain {
	if u.reads.others || !t.HasLog() {
		return nil
	}
	for _, name := range u.reads.objects {
		if t.Get(name, t.Now) == nil {
			return t.whyAbsent(name)
		}
	}
	if found := t.whyStalled(controllerManager, t.Now.Add(-failoverTime), t.Now); found != nil {
		return found
	}
	present := u.part.Explain(t.viewAt(u.Condition, t.Now))
	last := lastBreakingChange(t.versionsRead(&u.reads), func(at sim.Time) bool {
		return !slices.Equal(u.part.Explain(t.viewAt(u.Condition, at)), present)
	})
	if last == nil || last.Old == nil {
		return nil // Nobody has acted on it, and the record does not say who should have.
	}
	return t.whyWritten(last).unlessOnlyCreation()
}

// whyAbsent says why an object does not exist: it was removed or refused, or the StatefulSet that names its pods so has not come to it.
func (t *Tracer) whyAbsent(name decision.Object) *chain {
	if t.LastKnown(name, t.Now) != nil {
		return t.whyCreatedOrRemoved(name, t.Now)
	}
	set := decision.Object{Resource: api.StatefulSets, Key: name.Key[:max(strings.LastIndexByte(name.Key, '-'), 0)]}
	if name.Resource == api.Pods && t.Get(set, t.Now) != nil {
		return cmp.Or(t.whyUnready(set, t.Now), t.whyNotScaled(t.Get(set, t.Now), decision.More, t.Now))
	}
	return t.explain(t.Decided(name, decision.Write, 0, t.Now, anyEffect), nil)
}
