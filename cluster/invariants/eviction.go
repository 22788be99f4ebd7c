package invariants

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// evictions records the NoExecute taints of nodes, and checks the taint eviction controller.
//
// Pods can be deleted from healthy nodes for other reasons, such as drains, preemption, scaling down, and manual
// deletions. These requests come from other users. An eviction may be delayed by the client's rate limit. During an
// uninterrupted series of evictions, each may therefore have been decided when the first one was. The time for
// tolerations starts with the first taint and is measured with a clock that may drift.
//
// The controller evicts by name, without a precondition on the UID (addConditionAndDeletePod in pkg/controller/tainteviction).
// An eviction that has started therefore deletes a new pod that has taken the name in the meantime, wherever that pod is.
type evictions struct {
	*Checker
	broken report
	paused func() bool
	nodes  map[string]*tainted
	pods   map[string]int // by node
	// last is the time of the last eviction, and busy that of the first eviction in the same uninterrupted series.
	last, busy sim.Time
	// due is when a pod that could have been evicted was removed, by key.
	due map[string]sim.Time
}

// tainted is a node that has, or had, a NoExecute taint.
type tainted struct {
	since sim.Time
	// ended is when the last taint was removed, or 0 if there still is one.
	ended  sim.Time
	taints []pastTaint // all taints since the node was first tainted
	pods   int         // the most that the node had when it was tainted
}

// pastTaint is a taint that a node has or had. gone is when it was removed, 0 if it was not.
type pastTaint struct {
	corev1.Taint
	since, gone sim.Time
}

func checkEvictions(c *Checker, broken report) {
	e := &evictions{Checker: c, broken: broken, nodes: map[string]*tainted{}, pods: map[string]int{}}
	e.paused, e.due = c.pausedBy(c.unsteady(&c.managers, steadyAfter)), map[string]sim.Time{}
	on(c, api.Nodes, e.nodeChanged)
	on(c, api.Pods, e.podChanged)
}

func (e *evictions) nodeChanged(_, node *corev1.Node) {
	if node == nil {
		return // Its pods may still be evicted because of earlier taints.
	}
	t := e.nodes[node.Name]
	if len(node.Spec.Taints) == 0 && t == nil {
		return
	}
	any := false
	for _, taint := range node.Spec.Taints {
		if taint.Effect != corev1.TaintEffectNoExecute {
			continue
		}
		if any = true; t == nil || t.ended > 0 && e.now.Sub(t.ended) > staleness {
			t = &tainted{since: e.now}
			e.nodes[node.Name] = t
		}
		t.ended, t.pods = 0, max(t.pods, e.pods[node.Name])
		t.add(taint, e.now)
	}
	if t != nil {
		t.noteRemoved(node, e.now)
	}
	switch {
	case any || t == nil:
	case t.ended == 0:
		t.ended = e.now
	case e.now.Sub(t.ended) > forgetAfter:
		delete(e.nodes, node.Name)
	}
}

// forgetAfter is how long removed taints are remembered.
const forgetAfter = time.Hour

func (t *tainted) add(taint corev1.Taint, now sim.Time) {
	for i := range t.taints {
		if p := &t.taints[i]; p.gone == 0 && p.MatchTaint(&taint) && p.Value == taint.Value {
			return
		}
	}
	t.taints = append(t.taints, pastTaint{Taint: taint, since: now})
}

// noteRemoved marks the taints that a node no longer has.
func (t *tainted) noteRemoved(node *corev1.Node, now sim.Time) {
	for i := range t.taints {
		p := &t.taints[i]
		if p.gone == 0 && !slices.ContainsFunc(node.Spec.Taints, func(has corev1.Taint) bool { return has.MatchTaint(&p.Taint) && has.Value == p.Value }) {
			p.gone = now
		}
	}
}

// evictionPause is the length of a pause after which the client's rate limit cannot have delayed an eviction. An
// eviction needs three requests, and the limit is 20 per second.
const evictionPause = 2 * time.Second

// evictionTime is how long these three requests take at a low limit of 5 per second. The controller reads and marks all pods of a node
// before it deletes the first, including those that go away meanwhile.
const evictionTime = 600 * time.Millisecond

// count keeps the number of pods on each node.
func (e *evictions) count(old, new *corev1.Pod) {
	if old != nil && new != nil && old.Spec.NodeName == new.Spec.NodeName {
		return
	}
	if old != nil {
		if e.pods[old.Spec.NodeName]--; e.pods[old.Spec.NodeName] <= 0 {
			delete(e.pods, old.Spec.NodeName)
		}
	}
	if new != nil {
		e.pods[new.Spec.NodeName]++
	}
}

func (e *evictions) podChanged(old, new *corev1.Pod) {
	e.count(old, new)
	if old != nil && old.DeletionTimestamp == nil && (new == nil || new.DeletionTimestamp != nil) && e.by(nodeController) {
		e.evicted(old)
	}
	if new == nil && e.nodes[old.Spec.NodeName] != nil && e.objection(old, e.now) == "" {
		key, at := api.KeyOf(old), e.now
		e.due[key] = at
		e.later(at.Add(forgetAfter), func() {
			if e.due[key] == at {
				delete(e.due, key)
			}
		})
	}
}

func (e *evictions) evicted(pod *corev1.Pod) {
	if e.now.Sub(e.last) > evictionPause {
		e.busy = e.now
	}
	e.last = e.now
	if e.paused() {
		return
	}
	if why := e.objection(pod, e.busy); why != "" && !e.meantForPredecessor(pod) {
		e.broken(pod, "%s", why)
	}
}

// meantForPredecessor reports whether the eviction of an earlier pod of the same name may still have been in progress. Its
// requests wait for the rate limit together with those for the pods of all tainted nodes.
func (e *evictions) meantForPredecessor(pod *corev1.Pod) bool {
	removed, ok := e.due[api.KeyOf(pod)]
	if !ok {
		return false
	}
	pods := 0
	for _, t := range e.nodes { //sim:unordered a sum
		pods += t.pods
	}
	return min(e.busy, e.now.Add(-time.Duration(pods)*evictionTime)).Sub(removed) <= staleness
}

// objection returns why a pod must not be evicted now, or "". The eviction may have been decided at an earlier time.
func (e *evictions) objection(pod *corev1.Pod, decided sim.Time) string {
	node := pod.Spec.NodeName
	t := e.nodes[node]
	switch {
	case node == "":
		return "it was evicted although it was not bound to a node"
	case t == nil:
		return fmt.Sprintf("it was evicted from %s, which had no NoExecute taint", node)
	}
	decided = min(decided, e.now.Add(-time.Duration(t.pods)*evictionTime))
	if t.ended > 0 && decided.Sub(t.ended) > staleness {
		return fmt.Sprintf("it was evicted from %s %v after the last NoExecute taint had been removed", node, e.now.Sub(t.ended).Round(time.Second))
	}
	stay, since, ends := t.tolerated(pod, decided)
	if !ends {
		return fmt.Sprintf("it was evicted from %s, whose taints it tolerates", node)
	}
	if after := e.now.Sub(since); after < stay-stay/10 {
		return fmt.Sprintf("it was evicted from %s %v after the taint had been added, but tolerates it for %v", node, after.Round(time.Second), stay)
	}
	return ""
}

// tolerated returns the minimum time for which a pod may stay, considering all taints that the controller may have seen at a time. It
// counts from since, when the first of them came, or one that they followed. ends is false if the pod may stay forever.
func (t *tainted) tolerated(pod *corev1.Pod, at sim.Time) (stay time.Duration, since sim.Time, ends bool) {
	since = at
	for i := len(t.taints) - 1; i >= 0; i-- {
		p := &t.taints[i]
		seconds, forEver := tolerationOf(pod, &p.Taint)
		if forEver || p.gone > 0 && since.Sub(p.gone) > staleness {
			continue
		}
		since = min(since, p.since)
		if d := time.Duration(seconds) * time.Second; !ends || d < stay {
			stay, ends = d, true
		}
	}
	return stay, since, ends
}

// tolerationOf returns how long a pod tolerates a taint.
func tolerationOf(pod *corev1.Pod, taint *corev1.Taint) (seconds int64, forEver bool) {
	for i := range pod.Spec.Tolerations {
		if t := &pod.Spec.Tolerations[i]; matches(t, taint) {
			return max(api.Deref(t.TolerationSeconds, 0), 0), t.TolerationSeconds == nil
		}
	}
	return 0, false
}

// matches reports whether a toleration matches a taint. Empty fields match everything.
func matches(t *corev1.Toleration, taint *corev1.Taint) bool {
	return (t.Effect == "" || t.Effect == taint.Effect) && (t.Key == "" || t.Key == taint.Key) &&
		(t.Operator == corev1.TolerationOpExists || t.Value == taint.Value)
}
