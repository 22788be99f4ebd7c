package upgrade

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
)

// doNotDisrupt blocks drift, by which Karpenter upgrades nodes. A duration in place of "true" only delays it.
const doNotDisrupt = "karpenter.sh/do-not-disrupt"

// annotationBlocks returns what keeps Karpenter from replacing a node. A terminationGracePeriod overrides only the annotations of pods.
func annotationBlocks(c *cluster.Cluster, name string, pods []*corev1.Pod) (blocks []Block) {
	node, exists := c.Store().Get(api.Nodes, name)
	if !exists || node.GetLabels()[karpenter.NodePoolLabel] == "" {
		return nil
	}
	if node.GetAnnotations()[doNotDisrupt] == "true" {
		blocks = append(blocks, Block{Node: name, Annotation: doNotDisrupt})
	}
	if specOf(c, node.GetLabels()[karpenter.NodePoolLabel]).Template.Spec.TerminationGracePeriod != "" {
		return blocks
	}
	for _, pod := range pods {
		owner := api.ControllerOf(&pod.ObjectMeta)
		if pod.Spec.NodeName == name && pod.Annotations[doNotDisrupt] == "true" && api.IsPodActive(pod) && (owner == nil || owner.Kind != api.Jobs.Kind) {
			blocks = append(blocks, Block{Node: name, Pod: pod, Annotation: doNotDisrupt})
		}
	}
	return blocks
}

// nodePoolSpec has the parts of a NodePool that can block an upgrade.
type nodePoolSpec struct {
	Template struct {
		Spec struct{ TerminationGracePeriod string }
	}
	Disruption struct {
		Budgets []struct {
			Nodes, Schedule string
			Reasons         []string
		}
	}
}

// specOf is zero if there is no such NodePool.
func specOf(c *cluster.Cluster, pool string) (spec nodePoolSpec) {
	for _, r := range c.Store().Resources() {
		if o, exists := c.Store().Get(r, pool); exists && karpenter.IsNodePool(r) {
			if data, err := json.Marshal(o.(*api.Custom).Fields["spec"]); err == nil && json.Unmarshal(data, &spec) == nil {
				return spec
			}
		}
	}
	return nodePoolSpec{}
}

// FrozenBy returns the name of a node's NodePool if its disruption budgets never let Karpenter replace a drifted node, and otherwise "".
func FrozenBy(c *cluster.Cluster, node string) string {
	o, exists := c.Store().Get(api.Nodes, node)
	if !exists {
		return ""
	}
	pool := o.GetLabels()[karpenter.NodePoolLabel]
	for _, b := range specOf(c, pool).Disruption.Budgets {
		if (b.Nodes == "0" || b.Nodes == "0%") && b.Schedule == "" && (len(b.Reasons) == 0 || slices.Contains(b.Reasons, "Drifted")) {
			return pool
		}
	}
	return ""
}
