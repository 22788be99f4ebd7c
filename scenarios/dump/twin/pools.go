package twin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Pool is a group of nodes that are managed together.
type Pool struct {
	// Name can be a part of a node's name.
	Name string
	// Nodes are in the order in which they are kept when the pool shrinks.
	Nodes []*corev1.Node
	// Karpenter says that the pool is a NodePool, and Serverless that a node is made for one pod or stands for a service.
	ControlPlane, Karpenter, Serverless bool
}

const (
	karpenterPoolLabel = "karpenter.sh/nodepool"
	rolePrefix         = "node-role.kubernetes.io/"
	controlPlaneRole   = "control-plane"
)

// poolLabels have the name of a node's pool. The first one that a node has counts.
var poolLabels = []string{
	karpenterPoolLabel,               // also EKS Auto Mode and AKS's node auto-provisioning
	"eks.amazonaws.com/nodegroup",    // EKS's managed node groups
	"alpha.eksctl.io/nodegroup-name", // eksctl
	"cloud.google.com/gke-nodepool",
	"kubernetes.azure.com/agentpool", "agentpool",
	"kops.k8s.io/instancegroup",
	"hypershift.openshift.io/nodePool",
	"doks.digitalocean.com/node-pool",
	"worker.gardener.cloud/pool",
	"pool", // Fauxkube
}

// spotLabels mark the nodes that a cloud may reclaim. An empty value stands for any.
var spotLabels = []struct{ key, value string }{
	{"karpenter.sh/capacity-type", "spot"},
	{"eks.amazonaws.com/capacityType", "spot"},
	{"node-lifecycle", "spot"}, // eksctl
	{"node.kubernetes.io/lifecycle", "spot"},
	{"cloud.google.com/gke-spot", "true"},
	{"cloud.google.com/gke-preemptible", "true"},
	{"kubernetes.azure.com/scalesetpriority", "spot"},
	{rolePrefix + "spot-worker", ""}, // kOps
	{"machine.openshift.io/interruptible-instance", ""},
}

// IsSpot reports whether the cloud may reclaim a node.
func IsSpot(n *corev1.Node) bool {
	for _, l := range spotLabels {
		if value, has := n.Labels[l.key]; has && (l.value == "" || strings.EqualFold(value, l.value)) {
			return true
		}
	}
	return false
}

// InstanceType returns the type of a node, or "". The type k3s is no machine.
func InstanceType(n *corev1.Node) string {
	if name := cmp.Or(n.Labels[corev1.LabelInstanceTypeStable], n.Labels[corev1.LabelInstanceType]); name != "k3s" && name != "rke2" {
		return name
	}
	return ""
}

// Zone returns the zone of a node, or "".
func Zone(n *corev1.Node) string {
	return cmp.Or(n.Labels[corev1.LabelTopologyZone], n.Labels[corev1.LabelFailureDomainBetaZone])
}

// sizeOf returns the instance type of a node, or else its size. Equal machines differ a little in their memory.
func sizeOf(n *corev1.Node) string {
	size := Capacity(n)
	return cmp.Or(InstanceType(n), fmt.Sprintf("%dcpu-%dgi", size.Cpu().Value(), (size.Memory().Value()+1<<29)>>30))
}

// Capacity returns the capacity of a node. Files that people have written may only say what is allocatable.
func Capacity(n *corev1.Node) corev1.ResourceList {
	return merged(n.Status.Allocatable, n.Status.Capacity)
}

// Allocatable returns what pods can request of a node.
func Allocatable(n *corev1.Node) corev1.ResourceList {
	return merged(n.Status.Capacity, n.Status.Allocatable)
}

func merged(base, over corev1.ResourceList) corev1.ResourceList {
	all := corev1.ResourceList{}
	maps.Copy(all, base)
	maps.Copy(all, over)
	return all
}

// poolKey is equal for the nodes of one pool.
type poolKey struct {
	name string
	// size and taints are only set for nodes whose labels name no pool.
	size, taints                        string
	controlPlane, karpenter, serverless bool
}

func poolKeyOf(n *corev1.Node) poolKey {
	var roles []string
	for _, key := range api.SortedKeys(n.Labels) {
		if role, ok := strings.CutPrefix(key, rolePrefix); ok {
			roles = append(roles, role)
		}
	}
	switch {
	case slices.Contains(roles, controlPlaneRole) || slices.Contains(roles, "master") || slices.Contains(roles, "controlplane"):
		return poolKey{name: controlPlaneRole, controlPlane: true}
	case n.Labels["eks.amazonaws.com/compute-type"] == "fargate":
		return poolKey{name: "fargate", serverless: true}
	case n.Labels["type"] == "virtual-kubelet":
		return poolKey{name: "virtual-kubelet", serverless: true}
	}
	for _, label := range poolLabels {
		if name := n.Labels[label]; name != "" {
			return poolKey{name: name, karpenter: label == karpenterPoolLabel}
		}
	}
	if len(roles) > 1 { // OpenShift's infra nodes are workers too.
		roles = slices.DeleteFunc(roles, func(role string) bool { return role == "worker" || role == "node" })
	}
	key := poolKey{name: append(roles, "worker")[0], size: sizeOf(n)}
	if IsSpot(n) {
		key.size += "-spot"
	}
	for _, t := range lastingTaints(n) {
		key.taints += t.ToString() + ","
	}
	return key
}

// Pools recognises the pools of a model's nodes. They are sorted by name.
func Pools(m *Model) (pools []Pool) {
	var keys []poolKey
	members, namesakes := map[poolKey][]*corev1.Node{}, map[string]int{}
	for _, n := range m.Nodes {
		key := poolKeyOf(n)
		if members[key] == nil {
			keys = append(keys, key)
			namesakes[key.name]++
		}
		members[key] = append(members[key], n)
	}
	ties, taken := tiesOf(m), map[string]bool{}
	for _, key := range keys {
		base := key.name
		if namesakes[base] > 1 && key.size != "" {
			base += "-" + key.size
		}
		name := nodeNamePart(base)
		for i := 2; taken[name]; i++ {
			name = fmt.Sprintf("%s-%d", nodeNamePart(base), i)
		}
		taken[name] = true
		pools = append(pools, Pool{name, keepOrder(members[key], ties), key.controlPlane, key.karpenter, key.serverless})
	}
	slices.SortFunc(pools, func(a, b Pool) int { return cmp.Compare(a.Name, b.Name) })
	return pools
}

// nodeNamePart makes the value of a label fit for the names of nodes, which are values of a label too.
func nodeNamePart(text string) string {
	const longest = 54
	text = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r == '.' {
			return r
		}
		return '-'
	}, strings.ToLower(text))
	return cmp.Or(strings.Trim(text[:min(len(text), longest)], "-."), "pool")
}

// tiesOf counts the volumes and the selectors of pods that name a node or a zone, by the value of the label.
func tiesOf(m *Model) map[string]int {
	ties := map[string]int{}
	for _, o := range m.Objects {
		switch o := o.(type) {
		case *corev1.Pod:
			ties[o.Spec.NodeSelector[corev1.LabelHostname]]++
			ties[o.Spec.NodeSelector[corev1.LabelTopologyZone]]++
		case *corev1.PersistentVolume:
			if a := o.Spec.NodeAffinity; a != nil && a.Required != nil && o.Spec.ClaimRef != nil {
				for _, term := range a.Required.NodeSelectorTerms {
					for _, e := range slices.Concat(term.MatchExpressions, term.MatchFields) {
						for _, value := range e.Values {
							ties[value]++
						}
					}
				}
			}
		}
	}
	delete(ties, "")
	return ties
}

// keepOrder puts the nodes first that volumes or pods are tied to, and those last that take no pods. Otherwise zones take turns.
func keepOrder(nodes []*corev1.Node, ties map[string]int) []*corev1.Node {
	rank := func(n *corev1.Node) int {
		switch ready := api.NodeCondition(n, corev1.NodeReady); {
		case ties[n.Name] > 0 || ties[n.Labels[corev1.LabelHostname]] > 0:
			return 0
		case n.Spec.Unschedulable || ready != nil && ready.Status != corev1.ConditionTrue:
			return 2
		}
		return 1
	}
	slices.SortStableFunc(nodes, func(a, b *corev1.Node) int { return rank(a) - rank(b) })
	turn, inZone := map[*corev1.Node]int{}, map[string]int{}
	for _, n := range nodes {
		turn[n] = inZone[Zone(n)]
		inZone[Zone(n)]++
	}
	slices.SortStableFunc(nodes, func(a, b *corev1.Node) int {
		return cmp.Or(rank(a)-rank(b), turn[a]-turn[b], ties[Zone(b)]-ties[Zone(a)], cmp.Compare(Zone(a), Zone(b)))
	})
	return nodes
}

// Typical returns a node of the pool's most common type or size.
func (p *Pool) Typical() (typical *corev1.Node) {
	counts := map[string]int{}
	for _, n := range p.Nodes {
		counts[sizeOf(n)]++
	}
	most := 0
	for _, n := range p.Nodes {
		if count := counts[sizeOf(n)]; count > most {
			typical, most = n, count
		}
	}
	return typical
}

// Mixed reports whether the nodes differ in their type or size.
func (p *Pool) Mixed() bool {
	return slices.ContainsFunc(p.Nodes, func(n *corev1.Node) bool { return sizeOf(n) != sizeOf(p.Nodes[0]) })
}

// Zones returns the zones of the nodes, sorted.
func (p *Pool) Zones() (zones []string) {
	for _, n := range p.Nodes {
		if zone := Zone(n); zone != "" && !slices.Contains(zones, zone) {
			zones = append(zones, zone)
		}
	}
	slices.Sort(zones)
	return zones
}

// Template returns the labels and taints of a new node: those that all nodes of the most common type have. The labels for the host and
// the zone are left out.
func (p *Pool) Template() (map[string]string, []corev1.Taint) {
	typical := p.Typical()
	size, labels, taints := sizeOf(typical), maps.Clone(typical.Labels), lastingTaints(typical)
	for _, n := range p.Nodes {
		if sizeOf(n) != size || IsSpot(n) != IsSpot(typical) {
			continue
		}
		maps.DeleteFunc(labels, func(key, value string) bool {
			other, has := n.Labels[key]
			return !has || other != value || key == corev1.LabelHostname || key == corev1.LabelTopologyZone
		})
		taints = slices.DeleteFunc(taints, func(t corev1.Taint) bool {
			return !slices.ContainsFunc(n.Spec.Taints, func(other corev1.Taint) bool { return other.MatchTaint(&t) })
		})
	}
	return labels, taints
}

// lastingTaints leaves out the taints that describe the present state of a node.
func lastingTaints(n *corev1.Node) []corev1.Taint {
	return slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(t corev1.Taint) bool {
		return strings.HasPrefix(t.Key, "node.kubernetes.io/") || strings.HasPrefix(t.Key, "node.cloudprovider.kubernetes.io/") ||
			strings.HasSuffix(t.Key, "ClusterAutoscaler") || t.Key == "karpenter.sh/disrupted" || t.Key == "karpenter.sh/unregistered"
	})
}
