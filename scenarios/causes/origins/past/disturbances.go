package past

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Disturbance is a fault or a load of a step.
type Disturbance struct {
	Step *Step
	// What says in a few words what it does.
	What     string
	From, To sim.Time
	Aspects  decision.Aspect
	// Delay is what it adds to each operation, if that is known.
	Delay time.Duration
	// Objects are the pods and nodes that it has hit, and Processes the programs.
	Objects   []reports.Ref
	Processes []Process
	// Namespace and Selector select the pods of a load. Without a selector, it may concern any.
	Namespace string
	Selector  labels.Selector
}

// Process is a program on a machine.
type Process struct{ Program, Machine string }

// Aftermath is how long the effects of a fault can still appear after it has ended: the time in which a machine restarts, and is noticed.
const Aftermath = 2 * time.Minute

// LastsAt reports whether the disturbance acts at a time.
func (h *Disturbance) LastsAt(at sim.Time) bool { return h.From <= at && at <= h.To }

// strength is greater for a disturbance that is more likely to have had an effect at a time.
func (h *Disturbance) strength(at sim.Time) (n int) {
	if h.To >= at.Add(-10*time.Second) { // A probe or a request may have begun that much earlier.
		n += 2
	}
	if h.Aspects != decision.Latency {
		n++
	}
	return n
}

// StrongestDisturbance returns the fault or load that has disturbed an object at a time, or nil.
func (run *Run) StrongestDisturbance(o decision.Object, aspects decision.Aspect, at sim.Time) (found *Disturbance) {
	for i := range run.Disturbances {
		h := &run.Disturbances[i]
		if h.Aspects&aspects == 0 || h.From > at || h.To < at.Add(-Aftermath) && h.Aspects&decision.Containers == 0 || !run.hits(h, o, at) {
			continue
		}
		if found == nil || cmp.Or(h.strength(at)-found.strength(at), cmp.Compare(h.From, found.From)) > 0 {
			found = h
		}
	}
	return found
}

// hits reports whether a disturbance acts on an object, on its node, or on one of its pods.
func (run *Run) hits(h *Disturbance, name decision.Object, at sim.Time) bool {
	if name.Resource == nil || h.Aspects&(decision.Load|decision.Traffic) != 0 && h.Selector == nil {
		return true
	}
	if name.Resource == api.Nodes {
		return run.HitsNode(h, name.Key, at)
	}
	o := run.LastKnown(name, at)
	if o == nil {
		return slices.Contains(h.Objects, RefOf(name))
	}
	_, pods := run.Family(o, at)
	return slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
		if h.Selector != nil {
			return pod.Namespace == h.Namespace && h.Selector.Matches(labels.Set(pod.Labels))
		}
		return slices.Contains(h.Objects, refs.Of(pod)) || pod.Spec.NodeName != "" && run.HitsNode(h, pod.Spec.NodeName, at)
	})
}

// HitsNode reports whether a disturbance acts on a node, or on a pod that shares the disturbed part of it.
func (run *Run) HitsNode(h *Disturbance, node string, at sim.Time) bool {
	if slices.ContainsFunc(h.Processes, func(p Process) bool { return p.Machine == node }) {
		return true
	}
	return slices.ContainsFunc(h.Objects, func(ref reports.Ref) bool {
		if ref.Kind == api.Nodes.Kind {
			return ref.Name == node
		}
		pod, known := run.LastKnown(run.NameOf(ref), at).(*corev1.Pod)
		if !known || pod.Spec.NodeName != node {
			return false
		}
		return h.Aspects&(decision.CPU|decision.Memory) != 0 || pod.Spec.HostNetwork && h.Aspects&(decision.Packets|decision.Latency) != 0
	})
}
