package episodes

import (
	"cmp"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
)

// event is one change in a commit, or something that has happened to an object without a commit.
type event struct {
	commit *cluster.Commit
	change *cluster.Change
	// by is nil unless a step or a client has made the commit.
	by *convergence.Change
	// object is set without a commit. isOfPower says that a machine has stopped or started.
	object    api.Object
	isOfPower bool
	// recorded is the episode that has last got the event as a trigger.
	recorded *openEpisode
}

func (e *event) isScaling() bool {
	return e.by == nil && e.commit != nil && e.commit.Author != nil && e.commit.Author.Subresource == "scale"
}

// isFailure reports whether a pod that is neither new nor being deleted has changed by itself.
func (e *event) isFailure() bool {
	return e.by == nil && (e.isOfPower || e.change != nil && e.change.Resource == api.Pods && e.kind() == reports.Unready)
}

// kind says what has happened, as far as the event alone shows that.
func (e *event) kind() reports.Trigger {
	o := e.object
	if c := e.change; c != nil {
		isRemoved := c.New == nil || c.New.GetDeletionTimestamp() != nil
		switch o = c.New; {
		case e.by != nil && c.Old != nil && !isRemoved && c.Resource.HasPodTemplate() && keepsPods(c.Old, c.New):
			return reports.Edited
		case e.by != nil:
			return reports.Written
		case c.Old == nil || isRemoved:
			return reports.Controlled
		case e.isScaling() && desiredReplicas(c.New) < desiredReplicas(c.Old):
			return reports.ScaledDown
		case e.isScaling():
			return reports.ScaledUp
		}
	}
	switch pod, isPod := o.(*corev1.Pod); {
	case e.isOfPower:
		return reports.Switched
	case isPod && pod.Status.Phase == corev1.PodSucceeded:
		return reports.Succeeded
	case isPod && api.PodCondition(pod, corev1.DisruptionTarget) != nil:
		return reports.Controlled
	case isPod, o != nil && api.ResourceOf(o) == api.Nodes:
		return reports.Unready
	}
	return reports.Updated
}

func desiredReplicas(o api.Object) int32 {
	replicas, _ := api.ReplicasOf(o)
	return replicas.Desired
}

// keepsPods reports whether only the metadata of a workload has changed.
func keepsPods(old, new api.Object) bool {
	describesItself := !reflect.DeepEqual(old.GetAnnotations(), new.GetAnnotations()) || old.GetGeneration() == new.GetGeneration()
	return describesItself && desiredReplicas(old) == desiredReplicas(new) && reflect.DeepEqual(api.PodTemplate(old), api.PodTemplate(new))
}

// trigger describes the present event. lagging is the object that begins an episode with it, or nil.
func (r *Recorder) trigger(lagging api.Object) convergence.Trigger {
	e := &r.event
	t, o := convergence.Trigger{Moment: r.Now(), Kind: e.kind(), By: e.by}, e.object
	if e.change != nil {
		o = cmp.Or(e.change.New, e.change.Old)
	}
	if e.by != nil || o == nil {
		return t
	}
	switch o := o.(type) {
	case *corev1.Pod:
		if !isPreempted(o) { // Otherwise another workload is the reason, whatever has happened to the pod and its node.
			t.Pod, t.Node = refs.Of(o), nodeRef(api.TargetNode(o))
		}
	case *corev1.Node:
		t.Node = refs.Of(o)
	case *appsv1.DaemonSet:
		t.Node = convergence.AnyNode
	}
	if lagging != nil && t.Kind != reports.Unready {
		t.Owner = r.ownerOf(lagging, t.Node)
	}
	switch {
	case r.unneeded[t.Node.Name]:
		t.Kind, t.Candidates = reports.NodeUnneeded, r.poolChanges
	case t.Kind == reports.ScaledUp, t.Kind == reports.ScaledDown:
		t.Candidates = r.loadsOn(o)
	}
	return t
}

func nodeRef(name string) reports.Ref {
	if name == "" {
		return reports.Ref{}
	}
	return refs.To(api.Nodes, name)
}

func isPreempted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == corev1.PodReasonPreemptionByScheduler
}

// ownerOf returns the object that an object follows: its namespace if that is being deleted, the target of an autoscaler, the node of a
// DaemonSet's pod, or the custom object that controls it.
func (r *Recorder) ownerOf(o api.Object, node reports.Ref) reports.Ref {
	if namespace := refs.To(api.Namespaces, o.GetNamespace()); r.open[namespace] != nil {
		return namespace
	}
	if hpa, ok := o.(*autoscalingv2.HorizontalPodAutoscaler); ok {
		return r.named(hpa.Spec.ScaleTargetRef.APIVersion, hpa.Spec.ScaleTargetRef.Kind, hpa.Namespace, hpa.Spec.ScaleTargetRef.Name)
	}
	if r.subjectOf(o).Kind == api.DaemonSets.Kind && node.Name != "" {
		return node
	}
	if owner := api.ControllerOf(api.Meta(o)); owner != nil && api.ForKind(owner.APIVersion, owner.Kind) == nil {
		return r.named(owner.APIVersion, owner.Kind, o.GetNamespace(), owner.Name)
	}
	return reports.Ref{}
}

// named returns the zero reference if the kind is not served.
func (r *Recorder) named(apiVersion, kind, namespace, name string) reports.Ref {
	if resource := api.TableOf(r.cluster.Simulation()).ForKind(apiVersion, kind); resource != nil {
		return refs.To(resource, api.Key(namespace, name))
	}
	return reports.Ref{}
}

func topicsOf(o api.Object) (all convergence.Topic) {
	switch o := o.(type) {
	case *corev1.Node:
		return convergence.Nodes
	case *corev1.PersistentVolumeClaim, *corev1.PersistentVolume, *storagev1.VolumeAttachment:
		return convergence.Storage
	case *appsv1.StatefulSet:
		if len(o.Spec.VolumeClaimTemplates) > 0 {
			return convergence.Storage
		}
	case *corev1.Pod:
		if o.Spec.NodeName == "" && api.PodCondition(o, corev1.PodScheduled) != nil {
			all = convergence.Nodes
		}
		if slices.ContainsFunc(o.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil }) {
			all |= convergence.Storage
		}
	}
	return all
}
