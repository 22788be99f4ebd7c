package episodes

import (
	"reflect"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/sim"
)

// autoscaling is what a recorder knows of the reasons for which autoscalers act.
type autoscaling struct {
	loads []load
	// longestDelay is that of the autoscalers of pods that steps have written.
	longestDelay time.Duration
	// unneeded has the nodes that a node autoscaler removes of its own accord. stopped is when a fault or an action last hit each node.
	unneeded map[string]bool
	stopped  map[string]convergence.Moment
	// poolChanges has the last update of one of Karpenter's objects, which may replace all nodes of a pool.
	poolChanges []convergence.Touch
}

// load is a change to which an autoscaler of pods may react.
type load struct {
	change  *convergence.Change
	reaches func(workload api.Object) bool
}

// addLoad records a change that an autoscaler may react to. varied is nil if it is made now, and stays.
func (r *Recorder) addLoad(c *convergence.Change, reaches func(workload api.Object) bool, varied func() sim.Time) {
	if now := r.cluster.Simulation().Now(); varied == nil {
		varied = func() sim.Time { return now }
	}
	c.Varied, r.loads = varied, append(r.loads, load{c, reaches})
}

func (r *Recorder) loadsOn(workload api.Object) (all []convergence.Touch) {
	for _, l := range r.loads {
		if l.reaches(workload) {
			varied := convergence.Moment{At: l.change.Varied(), Order: l.change.Start.Order}
			all = append(all, convergence.Touch{Moment: varied, Change: l.change})
		}
	}
	return all
}

func (r *Recorder) dueScalings() (all []convergence.Scaling) {
	if r.DueAutoscalers == nil || len(r.loads) == 0 {
		return nil
	}
	for _, hpa := range r.DueAutoscalers() {
		target := hpa.Spec.ScaleTargetRef
		if _, o, exists := refs.Get(r.cluster.Store(), r.named(target.APIVersion, target.Kind, hpa.Namespace, target.Name)); exists {
			all = append(all, convergence.Scaling{Workload: r.subjectOf(o), Candidates: r.loadsOn(o)})
		}
	}
	return all
}

// window returns the longest time for which an autoscaler of pods holds a change back.
func (r *Recorder) window() time.Duration {
	settings := r.cluster.Topology().ControllerManager
	if settings == nil {
		return 0
	}
	pods := &settings.PodAutoscaler
	return max(r.longestDelay, pods.DownscaleStabilization) + 2*pods.SyncPeriod + convergence.ScaleUpReaction
}

// followAutoscaling notes the steps that change what autoscalers go by, and the nodes that are found unneeded. by may be nil.
func (r *Recorder) followAutoscaling(change *cluster.Change, by *convergence.Change) {
	if by == nil {
		if node, isNode := change.New.(*corev1.Node); isNode {
			r.followRemoval(node)
		}
		return
	}
	if name := r.scalingInputOf(change); name != "" {
		namespace := change.New.GetNamespace()
		r.addLoad(by, func(o api.Object) bool { return o.GetName() == name && o.GetNamespace() == namespace }, nil)
	}
	if change.Old != nil && strings.HasPrefix(change.Resource.Group, "karpenter.") {
		r.poolChanges = []convergence.Touch{{Moment: by.Start, Change: by}}
	}
}

// scalingInputOf returns the name of the workload whose autoscaler, size or resources a write has changed, or "".
func (r *Recorder) scalingInputOf(change *cluster.Change) string {
	switch o := change.New.(type) {
	case nil:
	case *autoscalingv2.HorizontalPodAutoscaler:
		if old, _ := change.Old.(*autoscalingv2.HorizontalPodAutoscaler); old == nil || !reflect.DeepEqual(old.Spec, o.Spec) {
			r.longestDelay = max(r.longestDelay, r.cluster.Topology().ControllerManager.PodAutoscaler.Window(o).In)
			return o.Spec.ScaleTargetRef.Name
		}
	case *api.Custom: // KEDA's ScaledObject has these fields.
		name, _ := o.FieldOf(".spec.scaleTargetRef.name").(string)
		cooldown, _ := o.FieldOf(".spec.cooldownPeriod").(int64)
		polling, _ := o.FieldOf(".spec.pollingInterval").(int64)
		if old := change.Old; name != "" && (old == nil || old.GetGeneration() != o.Generation || pauseOf(old) != pauseOf(o)) {
			r.longestDelay = max(r.longestDelay, time.Duration(cooldown+polling)*time.Second)
			return name
		}
	}
	if change.Old == nil || change.New == nil || !change.Resource.HasPodTemplate() || !r.isAutoscaled(change.New) {
		return ""
	}
	hasSame := func(a, b corev1.Container) bool { return reflect.DeepEqual(a.Resources, b.Resources) }
	if old, new := api.PodSpecOf(change.Old), api.PodSpecOf(change.New); desiredReplicas(change.Old) != desiredReplicas(change.New) ||
		old != nil && new != nil && !slices.EqualFunc(old.Containers, new.Containers, hasSame) {
		return change.New.GetName()
	}
	return ""
}

func pauseOf(scaledObject api.Object) [2]string {
	all := scaledObject.GetAnnotations()
	return [2]string{all["autoscaling.keda.sh/paused"], all["autoscaling.keda.sh/paused-replicas"]}
}

func (r *Recorder) isAutoscaled(workload api.Object) bool {
	return slices.ContainsFunc(r.cluster.Store().List(api.HorizontalPodAutoscalers, workload.GetNamespace(), nil), func(o api.Object) bool {
		return o.(*autoscalingv2.HorizontalPodAutoscaler).Spec.ScaleTargetRef.Name == workload.GetName()
	})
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
	hit, wasHit := r.stopped[node.Name]
	isOfStep := wasHit && r.cluster.Simulation().Now().Sub(hit.At) <= convergence.CloseTogether || node.DeletionTimestamp != nil
	if old != nil && !slices.ContainsFunc(old.Spec.Taints, isRemovalTaint) && !isOfStep {
		r.unneeded[node.Name] = true
		t := convergence.Trigger{Moment: r.Now(), Kind: reports.NodeUnneeded, Candidates: r.poolChanges}
		r.log.Episodes = append(r.log.Episodes, &convergence.Episode{
			Subject: refs.Of(node), Triggers: []convergence.Trigger{t}, To: r.Now(), Topics: convergence.Nodes,
		})
	}
}
