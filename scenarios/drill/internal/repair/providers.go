package repair

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Way is how a lost machine is repaired.
type Way string

const (
	// Returns means that the machine is powered on again.
	Returns Way = "returns"
	// Replaced means that a provider deletes the machine and its Node, and starts a like one without the local volumes.
	Replaced Way = "replaced"
	// Removed means that the machine and its Node are deleted. Only Karpenter launches another.
	Removed Way = "removed"
)

// WayOf returns how a node is repaired. The run may be closed.
func WayOf(c *cluster.Cluster, node string) Way {
	n, t := c.Node(node), c.Topology()
	o, exists := c.Store().Get(api.Nodes, node)
	if n == nil || !exists || slices.Contains(t.ControlPlane.Hosts, node) {
		return Returns
	}
	scaled := c.Fleet() != nil && c.Fleet().Instance(node) != nil
	imported := t.Existing != nil && slices.ContainsFunc(t.NodePools, func(p cluster.NodePool) bool { return p.Name == n.Pool && len(p.Names) > 0 })
	switch {
	case scaled && t.Autoscaler.Name == karpenter.Name, t.Autoscaler.IsExternal() && !imported && o.GetLabels()[karpenter.NodePoolLabel] != "":
		return Removed
	case scaled, !imported && !t.FromKind && !assumesK3s(c), isManaged(o.(*corev1.Node)):
		return Replaced
	}
	return Returns
}

// assumesK3s reports whether a stub stands for the local volumes of k3s, which replaces no machines.
func assumesK3s(c *cluster.Cluster) bool {
	o, _ := c.Store().Get(api.StorageClasses, "local-path")
	class, exists := o.(*storagev1.StorageClass)
	return exists && refs.IsStub(class) && class.Provisioner == "rancher.io/local-path"
}

// groupKeys are the labels and annotations of nodes whose machines a provider replaces.
var groupKeys = []string{
	karpenter.NodePoolLabel, "karpenter.sh/provisioner-name", // for NodePools that are not simulated
	"eks.amazonaws.com/nodegroup", "eks.amazonaws.com/compute-type", "alpha.eksctl.io/nodegroup-name",
	"cloud.google.com/gke-nodepool",
	"kubernetes.azure.com/agentpool", "agentpool",
	"oci.oraclecloud.com/node-pool-id", "oci.oraclecloud.com/virtual-node-pool-id",
	"doks.digitalocean.com/node-pool",
	"kops.k8s.io/instancegroup",
	"worker.gardener.cloud/pool",
}

// checkedKeys are those of Cluster API and of OpenShift, which replace a machine only if the user has defined a MachineHealthCheck for
// it (The Cluster API Book, "Configure a MachineHealthCheck"). A dump does not show that: the object is often in another cluster.
var checkedKeys = []string{"cluster.x-k8s.io/machine", "machine.openshift.io/machine", "hypershift.openshift.io/nodePool"}

func hasKey(n *corev1.Node, keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return n.Labels[key] != "" || n.Annotations[key] != "" })
}

// NeedsHealthCheck reports whether a node is replaced only if a MachineHealthCheck covers it.
func NeedsHealthCheck(c *cluster.Cluster, node string) bool {
	o, _ := c.Store().Get(api.Nodes, node)
	n, exists := o.(*corev1.Node)
	return exists && WayOf(c, node) == Replaced && hasKey(n, checkedKeys) && !hasKey(n, groupKeys)
}

// Schemes of providerID: bare metal and kind keep their machines even in a machine set.
var fixedSchemes = []string{"baremetalhost", "metal3", "tinkerbell", "kind"}

func isManaged(n *corev1.Node) bool {
	scheme, _, _ := strings.Cut(n.Spec.ProviderID, "://")
	_, isControlPlane := n.Labels["node-role.kubernetes.io/control-plane"]
	if isControlPlane || slices.Contains(fixedSchemes, scheme) || n.Labels["eks.amazonaws.com/compute-type"] == "hybrid" {
		return false
	}
	return twin.IsSpot(n) || n.Labels["type"] == "virtual-kubelet" || strings.Contains(n.Spec.ProviderID, "/virtualMachineScaleSets/") ||
		hasKey(n, groupKeys) || hasKey(n, checkedKeys)
}

// ZoneOf returns the availability zone of a node, or "". On Azure, a node in no zone has the number of its fault domain in that label
// (cloud-provider-azure, "Use Availability Zones").
func ZoneOf(n *corev1.Node) (zone string, faultDomain bool) {
	zone = twin.Zone(n)
	onAzure := strings.HasPrefix(n.Spec.ProviderID, "azure:") || n.Labels["kubernetes.azure.com/agentpool"] != "" || n.Labels["kubernetes.azure.com/cluster"] != ""
	if onAzure && zone != "" && strings.Trim(zone, "0123456789") == "" {
		return "", true
	}
	return zone, false
}
