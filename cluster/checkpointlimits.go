package cluster

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// checkResumable returns an error if the future of a cluster depends on more than a Checkpoint holds.
func checkResumable(c *Cluster, nodes []*corev1.Node, pods []*corev1.Pod) error {
	if what := hiddenState(c); what != "" {
		return errors.New("the cluster has " + what)
	}
	if !hasFirstNodes(c, nodes) {
		return errors.New("nodes were added or removed")
	}
	for _, n := range nodes {
		if k := c.kubeletOf(n.Name); k == nil || !k.Synced() || !isHealthy(n) {
			return fmt.Errorf("the node %s is not healthy", n.Name)
		}
	}
	for _, pod := range pods {
		if !isAtRest(c, pod) {
			return fmt.Errorf("the pod %s is not at rest", api.KeyOf(pod))
		}
	}
	return nil
}

// hiddenState names a part of the cluster whose state is not in its objects, or returns "".
func hiddenState(c *Cluster) string {
	switch t := &c.topology; {
	case c.containers.HasControllers() || len(c.containers.Programs()) > 0 || t.Replay != nil:
		return "built programs"
	case t.Autoscaler != nil || c.providers.fleet != nil:
		return "a node autoscaler"
	case t.KEDA || t.Rollouts || len(t.Extenders) > 0:
		return "KEDA, Argo Rollouts or extenders"
	case t.Traffic.Enabled || len(c.Loads()) > 0:
		return "traffic or loads"
	case c.cloud != nil:
		return "a cloud"
	case t.Restore != nil || t.ControlPlane.StoreOnly:
		return "a restored store, or only a store"
	case c.store.Count(api.ResourceClaims) > 0:
		return "claims for devices"
	case len(c.webhooks.existing.changedPolicies) > 0:
		return "NetworkPolicies that have changed since the import"
	}
	return ""
}

// hasFirstNodes reports whether the Nodes and the machines are those with which the topology begins.
func hasFirstNodes(c *Cluster, nodes []*corev1.Node) bool {
	var names []string
	for _, p := range c.topology.NodePools {
		for i := range p.Count {
			names = append(names, p.nodeName(i))
		}
	}
	slices.Sort(names)
	if !slices.Equal(names, api.SortedKeys(c.nodes)) {
		return false
	}
	for _, h := range c.hosts {
		if h.kubelet != nil {
			names = append(names, h.machine.Name())
		}
	}
	slices.Sort(names)
	return slices.EqualFunc(names, nodes, func(name string, n *corev1.Node) bool { return name == n.Name })
}

func isHealthy(n *corev1.Node) bool {
	pressures := []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure}
	return usable(n) && !slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Status == corev1.ConditionTrue && slices.Contains(pressures, c.Type)
	})
}

// isAtRest reports whether a pod stays as it is until something happens to it.
func isAtRest(c *Cluster, pod *corev1.Pod) bool {
	imported := importedPod(c, pod)
	switch {
	case pod.DeletionTimestamp != nil:
		return false
	case api.IsPodTerminal(pod), pod.Spec.NodeName == "":
		return true
	case imported != nil && !existing.IsRunning(imported): // It keeps its status.
		return !existing.IsRunning(pod)
	case imported != nil && restartsOf(pod) != restartsOf(imported):
		return false
	case imported == nil && (restartsOf(pod) > 0 || pod.Spec.RestartPolicy != corev1.RestartPolicyAlways):
		return false
	}
	return existing.IsRunning(pod) && len(pod.Spec.EphemeralContainers) == 0 && hasConstantContainers(c, pod)
}

// importedPod returns a pod as Topology.Existing has it, or nil if it has started in the simulation.
func importedPod(c *Cluster, pod *corev1.Pod) *corev1.Pod {
	if n := c.topology.Existing.node(pod.Spec.NodeName); n != nil {
		for _, was := range n.Pods {
			if was.UID == pod.UID && existing.HasStarted(was) {
				return was
			}
		}
	}
	return nil
}

func hasConstantContainers(c *Cluster, pod *corev1.Pod) bool {
	for i := range pod.Spec.InitContainers {
		container := &pod.Spec.InitContainers[i]
		if image := c.Container(pod, container); writesFiles(image) || api.IsSidecar(container) && !isConstant(container, image) {
			return false
		}
	}
	for i := range pod.Spec.Containers {
		container := &pod.Spec.Containers[i]
		if image := c.Container(pod, container); writesFiles(image) || !isConstant(container, image) {
			return false
		}
	}
	return true
}

func writesFiles(i *runtime.Image) bool { return len(i.Volumes)+len(i.Writes) > 0 }

// isConstant reports whether a ready container behaves the same at any age. The end of a command follows from the pod's status.
func isConstant(c *corev1.Container, i *runtime.Image) bool {
	ends := i.RunFor > 0 && !i.ByCommand || i.Work.Run > 0 || i.FailLiveness || runtime.FailingProbesOf(c)[runtime.Liveness]
	return !ends && i.Settles() == 0 && i.Program == nil
}

func restartsOf(pod *corev1.Pod) (count int32) {
	for _, list := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range list {
			count += list[i].RestartCount
		}
	}
	return count
}
