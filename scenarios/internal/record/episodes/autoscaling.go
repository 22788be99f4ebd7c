package episodes

import (
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// autoscaling is what a recorder knows of the reasons for which autoscalers act.
type autoscaling struct {
	loads []load
	// unneeded has the nodes that a node autoscaler removes of its own accord. touched is when a step last changed each node.
	unneeded map[string]bool
	touched  map[string]convergence.Moment
	// poolChanges has the last update of one of Karpenter's objects, which may replace all nodes of a pool.
	poolChanges []convergence.Touch
}

// load is a change to which an autoscaler of pods may react.
type load struct {
	change  *convergence.Change
	reaches func(workload api.Object) bool
	// varied returns when the load last changed.
	varied func() sim.Time
}

func (r *Recorder) loadsOn(workload api.Object) (all []convergence.Touch) {
	for _, l := range r.loads {
		if l.reaches(workload) {
			all = append(all, convergence.Touch{Moment: convergence.Moment{l.varied(), l.change.Start.Order}, Change: l.change})
		}
	}
	return all
}

// followAutoscaling notes the steps that write autoscalers, and the nodes that are found unneeded. by may be nil.
func (r *Recorder) followAutoscaling(change *cluster.Change, by *convergence.Change) {
	if by == nil {
		if node, isNode := change.New.(*corev1.Node); isNode {
			r.followRemoval(node)
		}
		return
	}
	if name := scaleTargetOf(change.New); name != "" {
		at, namespace := r.cluster.Simulation().Now(), change.New.GetNamespace()
		reaches := func(o api.Object) bool { return o.GetName() == name && o.GetNamespace() == namespace }
		r.loads = append(r.loads, load{by, reaches, func() sim.Time { return at }})
	}
	if change.Old != nil && strings.HasPrefix(change.Resource.Group, "karpenter.") {
		r.poolChanges = []convergence.Touch{{Moment: by.Start, Change: by}}
	}
}

// scaleTargetOf returns the name of what a HorizontalPodAutoscaler or a custom object like it scales, or "".
func scaleTargetOf(o api.Object) (name string) {
	switch o := o.(type) {
	case *autoscalingv2.HorizontalPodAutoscaler:
		name = o.Spec.ScaleTargetRef.Name
	case *api.Custom:
		name, _ = o.FieldOf(".spec.scaleTargetRef.name").(string)
	}
	return name
}

// isRemovalTaint reports whether the cluster autoscaler or Karpenter sets a taint before it drains a node.
func isRemovalTaint(t corev1.Taint) bool {
	return t.Key == "ToBeDeletedByClusterAutoscaler" || t.Key == "karpenter.sh/disrupted"
}

// followRemoval takes a node for unneeded if it gets an autoscaler's taint, unless a step has just interrupted or deleted it. An episode
// without length and without a step is there for the replacement of the node to follow.
func (r *Recorder) followRemoval(node *corev1.Node) {
	if !slices.ContainsFunc(node.Spec.Taints, isRemovalTaint) {
		delete(r.unneeded, node.Name)
		return
	}
	old, _ := r.event.change.Old.(*corev1.Node)
	touched, wasTouched := r.touched[node.Name]
	isOfStep := wasTouched && r.cluster.Simulation().Now().Sub(touched.At) <= convergence.CloseTogether
	if old != nil && !slices.ContainsFunc(old.Spec.Taints, isRemovalTaint) && !isOfStep {
		r.unneeded[node.Name] = true
		t := convergence.Trigger{Moment: r.Now(), Kind: reports.NodeUnneeded, Candidates: r.poolChanges}
		r.log.Episodes = append(r.log.Episodes, &convergence.Episode{Subject: refs.Of(node), Triggers: []convergence.Trigger{t}, To: r.Now(), Topics: convergence.Nodes})
	}
}
