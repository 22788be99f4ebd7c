package surveys

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// LongestBackOff is the kubelet's longest wait before it pulls an image or starts a container again.
const LongestBackOff = 5 * time.Minute

// Workload is an object that keeps a number of pods, and exists at the end.
type Workload struct {
	Object          api.Object
	Key             string // as in a feedback.Record
	HasLiveness     bool   // the first container has a liveness probe
	Resource        *api.Resource
	Namespace, Name string
	Selector        metav1.LabelSelector
	Mounts          []corev1.VolumeMount // of the first container
	Image           string               // of the first container
	Container       string               // the name of the first container
	Paused          bool
	Replicas        int
	Created         time.Duration
	Scaled          bool     // by an autoscaler
	Claims          []string // of a StatefulSet's first pod
	uid             types.UID
	// SizedBy is the step after which the scenario leaves the number of replicas alone, and SizedAt when it ends without faults.
	SizedBy string
	SizedAt time.Duration
	// IsController says that it runs a real controller, which may be correct with one replica only.
	IsController bool
	// HasRealData says that it runs a built program, which may rely on what it has synced.
	HasRealData bool
	// Operated says that another object controls it. Faults hit its pods, but operations are left to its operator.
	Operated bool
}

// findServices has a step for each Service with pods, which waits at the end until its addresses are right. Nothing else would notice:
// an application has its pods all the same.
func (g *Facts) findServices(c *cluster.Cluster) {
	for _, o := range c.Store().List(api.Services, "", nil) {
		s := o.(*corev1.Service)
		if s.Namespace == "kube-system" || len(s.Spec.Selector) == 0 || s.Spec.PublishNotReadyAddresses || len(s.Spec.IPFamilies) != 1 {
			continue
		}
		expression := findings.AddressCheck(api.KeyOf(s))
		name := g.UnusedName(findings.AddressesOf + s.Name + findings.InNamespace + s.Namespace)
		g.Finally = append(g.Finally, format.Expectation{Name: name + " stay right", Finally: expression, AllowEmpty: true})
		// The time that they may take is added with the plan.
		g.AtEnd = append(g.AtEnd, format.Step{
			Name: name, HasAt: true, Within: format.Duration(time.Second), Do: steps.Wait(expression),
		})
	}
}

// longestStartUp returns how long the pods of the slowest workload take to become ready. The fastest pod of each counts, since the others
// may have been disturbed.
func longestStartUp(c *cluster.Cluster) (longest time.Duration) {
	fastest := map[string]time.Duration{}
	for _, o := range c.Store().List(api.Pods, "", nil) {
		pod, owner := o.(*corev1.Pod), api.ControllerOf(api.Meta(o))
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		})
		if i < 0 || owner == nil || pod.Status.StartTime == nil || pod.Namespace == "kube-system" {
			continue
		}
		took := pod.Status.Conditions[i].LastTransitionTime.Sub(pod.Status.StartTime.Time)
		if least, known := fastest[string(owner.UID)]; !known || took < least {
			fastest[string(owner.UID)] = took
		}
	}
	for _, took := range fastest { //sim:unordered a maximum
		longest = max(longest, took)
	}
	return min(longest, LongestBackOff) // The pods of an imported cluster may have become ready again after days.
}

func (w *Workload) String() string { return strings.ToLower(w.Resource.Kind) + "/" + w.Name }

// followResizing records when each workload last got another number of replicas.
func followResizing(run *scenarios.Execution) map[types.UID]sim.Time {
	resized := map[types.UID]sim.Time{}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if change.New == nil || change.Resource != api.Deployments && change.Resource != api.StatefulSets &&
				!api.IsRollout(change.Resource) {
				continue
			}
			if change.Old == nil || desiredReplicas(change.Old) != desiredReplicas(change.New) {
				resized[change.New.GetUID()] = c.At
			}
		}
	})
	return resized
}

func desiredReplicas(o api.Object) int {
	replicas, _ := api.ReplicasOf(o)
	return int(replicas.Desired)
}

// findWorkloads lists what keeps pods running and is no part of another workload. origin is when the steps began.
func (g *Facts) findWorkloads(c *cluster.Cluster, origin time.Time) {
	g.StartUp = longestStartUp(c)
	scaled := map[string]bool{}
	for _, o := range c.Store().List(api.HorizontalPodAutoscalers, "", nil) {
		target := o.(*autoscalingv2.HorizontalPodAutoscaler).Spec.ScaleTargetRef
		scaled[target.Kind+" "+api.Key(o.GetNamespace(), target.Name)] = true
	}
	for _, r := range append([]*api.Resource{api.Deployments, api.StatefulSets, api.DaemonSets}, rollouts.In(c.Store().Resources())...) {
		for _, o := range c.Store().List(r, "", nil) {
			replicas, counts := api.ReplicasOf(o)
			if o.GetNamespace() == "kube-system" || g.broken[refs.Of(o)] || health.OwnerOf(c.Store(), o).Ref != refs.Of(o) || !counts ||
				replicas.Desired == 0 || o.GetDeletionTimestamp() != nil ||
				len(api.PodSpecOf(o).Containers) == 0 {
				continue
			}
			g.Workloads = append(g.Workloads, Workload{
				Key: refs.Of(o).String(), HasLiveness: api.PodSpecOf(o).Containers[0].LivenessProbe != nil,
				Object: o, Claims: claimsOf(o), uid: o.GetUID(), Mounts: api.PodSpecOf(o).Containers[0].VolumeMounts,
				Container: api.PodSpecOf(o).Containers[0].Name, Image: api.PodSpecOf(o).Containers[0].Image,
				Paused:   r == api.Deployments && o.(*appsv1.Deployment).Spec.Paused || rollouts.View(o).Spec.Paused,
				Resource: r, Namespace: o.GetNamespace(), Name: o.GetName(), Selector: *api.PodSelector(o), Replicas: int(replicas.Desired),
				Created: max(o.GetCreationTimestamp().Sub(origin), 0), Scaled: scaled[r.Kind+" "+api.KeyOf(o)],
				Operated: api.ControllerOf(api.Meta(o)) != nil,
			})
		}
	}
}

// claimsOf are the names of the claims of a StatefulSet's first pod.
func claimsOf(o api.Object) (names []string) {
	if set, ok := o.(*appsv1.StatefulSet); ok {
		for i := range set.Spec.VolumeClaimTemplates {
			names = append(names, set.Spec.VolumeClaimTemplates[i].Name+"-"+set.Name+"-0")
		}
	}
	return names
}

// addOwners notes the other objects that had pods, such as Jobs and those that are gone at the end. They get no operations.
func (g *Facts) addOwners(all []*feedback.Owner) {
	known := map[string]bool{}
	for i := range g.Workloads {
		known[g.Workloads[i].Key] = true
	}
	for _, o := range all {
		if c := &o.Pod.Spec.Containers[0]; !o.IsOld && !known[o.Ref.String()] {
			g.Owners = append(g.Owners, Workload{
				Key: o.Ref.String(), Namespace: o.Pod.Namespace, Name: o.Ref.Name, Selector: metav1.LabelSelector{MatchLabels: o.Labels},
				Container: c.Name, Image: c.Image, Mounts: c.VolumeMounts, HasLiveness: c.LivenessProbe != nil, Created: o.Created,
				Operated: true,
			})
		}
	}
}
