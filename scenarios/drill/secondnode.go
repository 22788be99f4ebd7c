package drill

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// With one node in a zone, all pods that use a volume of that zone come to the same node. With two, a new pod can come to the other
// node, and waits there for as long as a pod on the first one has the volume. If that can happen to a workload, the default cluster
// gets a second node in each zone, and a scheduler that prefers that node.

// needsSecondNodes reports whether a new pod may ask for a volume that another pod keeps attached to a node of the default cluster.
func needsSecondNodes(c *cluster.Cluster, inv *inventory) bool {
	users := map[string]int{}
	for _, w := range inv.workloads {
		for _, pod := range w.pods {
			if w.isPassive() || !canGetSecondNode(c, pod) {
				continue
			}
			for _, claim := range slices.Compact(slices.Sorted(slices.Values(claimsOf(pod)))) {
				users[claim]++
				if (users[claim] > 1 || keepsOldPods(w.object)) && movesBetweenNodes(c.Store(), claim) {
					return true
				}
			}
		}
	}
	return false
}

// keepsOldPods reports whether the roll-out of a workload may wait for a new pod before it stops the last old one.
func keepsOldPods(workload api.Object) bool {
	deployment, ok := workload.(*appsv1.Deployment)
	if !ok {
		return api.IsRollout(api.ResourceOf(workload))
	}
	limits, replicas := deployment.Spec.Strategy.RollingUpdate, int(api.Deref(deployment.Spec.Replicas, 1))
	if limits == nil {
		return false
	}
	surge, _ := intstr.GetScaledValueFromIntOrPercent(limits.MaxSurge, replicas, true) // The API server has checked both.
	unavailable, _ := intstr.GetScaledValueFromIntOrPercent(limits.MaxUnavailable, replicas, false)
	return surge > 0 && unavailable < replicas
}

// movesBetweenNodes reports whether the volume of a claim is attached to one node at a time, and other nodes can attach it too.
// ReadWriteOncePod is left out, because it keeps a second pod from starting on any node.
func movesBetweenNodes(store *cluster.Store, claim string) bool {
	volume := volumeOf(store, claim)
	if volume == nil || !isForOneNode(volume.Spec.AccessModes) || slices.Contains(volume.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return false
	}
	attachments := api.Items[*storagev1.VolumeAttachment](store.List(api.VolumeAttachments, "", nil))
	isAttached := slices.ContainsFunc(attachments, func(a *storagev1.VolumeAttachment) bool {
		return api.Deref(a.Spec.Source.PersistentVolumeName, "") == volume.Name
	})
	node, _ := tieOf(volume, api.Items[*corev1.Node](store.List(api.Nodes, "", nil)))
	return isAttached && node == ""
}

// canGetSecondNode reports whether a pod runs in a pool to which addSecondNodes applies.
func canGetSecondNode(c *cluster.Cluster, pod *corev1.Pod) bool {
	node := c.Node(pod.Spec.NodeName)
	return node != nil && slices.ContainsFunc(c.Topology().NodePools, func(p cluster.NodePool) bool {
		return p.Name == node.Pool && isInvented(&p)
	})
}

// isInvented reports whether the drill chooses the number of a pool's nodes. It does not for stubs, or if an autoscaler does.
func isInvented(p *cluster.NodePool) bool { return len(p.Names) == 0 && p.Scaling == nil }

// addSecondNodes gives the default cluster at least two nodes in each zone.
func addSecondNodes(t *cluster.Topology) {
	t.NodePools = slices.Clone(t.NodePools)
	for i := range t.NodePools {
		if pool := &t.NodePools[i]; isInvented(pool) {
			pool.Count = max(pool.Count, 2*max(len(pool.Zones), 1))
		}
	}
}

// otherNodeProfile adds the plugin to the default profile. With this weight it outweighs the scores for resources and images, but
// not a preferred affinity.
const otherNodeProfile = `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{plugins: {score: {enabled: [{name: OtherNode, weight: 2}]}}}]`

func schedulerWithOtherNode(staying []*Workload) *config.Configuration {
	create := func(_ *runtime.Unknown, h *framework.Handle) (framework.Plugin, error) {
		return otherNode{h, staying}, nil
	}
	plugins := map[string]config.Factory{otherNode{}.Name(): create}
	c, err := config.Load("the drill's scheduler", []byte(otherNodeProfile), config.Options{OutOfTree: plugins})
	if err != nil {
		panic(err)
	}
	return c
}

// otherNode is a Score plugin that takes chance out of where pods with a volume for one node go. Pods that start together stay
// together. A later pod avoids the node on which a ready pod has its volume.
type otherNode struct {
	handle *framework.Handle
	// staying are the workloads whose later pods prefer that node instead.
	staying []*Workload
}

// stays reports whether a pod belongs to one of them. The name of its ReplicaSet is that of the workload with a hash.
func (p otherNode) stays(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && slices.ContainsFunc(p.staying, func(w *Workload) bool {
		hash, isOwn := strings.CutPrefix(owner.Name, w.ref.Name+"-")
		return isOwn && !strings.Contains(hash, "-") && pod.Namespace == w.ref.Namespace
	})
}

// Name implements framework.Plugin.
func (otherNode) Name() string { return "OtherNode" }

// Score implements framework.ScorePlugin.
func (p otherNode) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	score := int64(framework.MaxNodeScore / 2)
	stays := p.stays(c.Pod.Pod)
	if stays {
		score = framework.MinNodeScore
	}
	for _, other := range node.Pods {
		switch {
		case other.Pod.DeletionTimestamp != nil || !p.shareVolume(c.Pod.Pod, other.Pod):
		case api.IsPodReady(other.Pod) && !stays:
			return framework.MinNodeScore, nil
		default:
			score = framework.MaxNodeScore
		}
	}
	return score, nil
}

// shareVolume reports whether two pods name the same claim for one node.
func (p otherNode) shareVolume(pod, other *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		if v.PersistentVolumeClaim == nil || !slices.Contains(claimsOf(other), api.Key(pod.Namespace, v.PersistentVolumeClaim.ClaimName)) {
			return false
		}
		claim := p.handle.Storage.PersistentVolumeClaim(pod.Namespace, v.PersistentVolumeClaim.ClaimName)
		return claim != nil && isForOneNode(claim.Spec.AccessModes)
	})
}
