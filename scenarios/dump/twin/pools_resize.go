package twin

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Machine is a type of node.
type Machine struct {
	// Labels describe the type. They replace those of the former type, unless they are nil.
	Labels                map[string]string
	Capacity, Allocatable corev1.ResourceList
}

// MachineOf returns the type of a node.
func MachineOf(n *corev1.Node) Machine {
	labels := map[string]string{}
	maps.Copy(labels, n.Labels)
	maps.DeleteFunc(labels, func(key, _ string) bool { return !describesMachine(key) })
	return Machine{labels, Capacity(n), Allocatable(n)}
}

// describesMachine reports whether a label follows from the instance type.
func describesMachine(key string) bool {
	return slices.ContainsFunc([]string{
		corev1.LabelInstanceTypeStable, corev1.LabelInstanceType, corev1.LabelArchStable, "beta.kubernetes.io/arch", "karpenter.k8s.aws/instance-",
		"eks.amazonaws.com/instance-", "karpenter.azure.com/sku-", "cloud.google.com/machine-family", "cloud.google.com/gke-accelerator", prices.CostLabel,
	}, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// Copy is a new node that is made from one of the dump.
type Copy struct{ Node, Original *corev1.Node }

// Resized returns the pool with a number of nodes, and those of them that are new. With a machine, all nodes are new ones of that type.
// taken has the names of all nodes, and gets those of the new ones.
func (p Pool) Resized(count int, machine *Machine, taken map[string]bool) (Pool, []Copy) {
	var kept []*corev1.Node
	if machine == nil {
		kept = slices.Clone(p.Nodes[:min(count, len(p.Nodes))])
	}
	inZone := map[string]int{}
	for _, n := range kept {
		inZone[Zone(n)]++
	}
	originals, typical := p.originals(), MachineOf(p.Typical())
	_, taints := p.Template()
	var copies []Copy
	for number := 0; len(kept) < count; number++ {
		name := fmt.Sprintf("%s-%d", p.Name, number)
		if taken[name] {
			continue
		}
		original := slices.MinFunc(originals, func(a, b *corev1.Node) int { return inZone[Zone(a)] - inZone[Zone(b)] })
		n := newNode(name, original, api.Deref(machine, typical), taints)
		taken[name], kept, copies = true, append(kept, n), append(copies, Copy{n, original})
		inZone[Zone(n)]++
	}
	p.Nodes = kept
	return p, copies
}

// originals returns the first node of each zone.
func (p *Pool) originals() (first []*corev1.Node) {
	for _, n := range p.Nodes {
		if !slices.ContainsFunc(first, func(other *corev1.Node) bool { return Zone(other) == Zone(n) }) {
			first = append(first, n)
		}
	}
	return first
}

func newNode(name string, original *corev1.Node, machine Machine, taints []corev1.Taint) *corev1.Node {
	labels := api.With(original.Labels, corev1.LabelHostname, name)
	if machine.Labels != nil {
		maps.DeleteFunc(labels, func(key, _ string) bool { return describesMachine(key) })
		maps.Copy(labels, machine.Labels)
	}
	for _, key := range api.SortedKeys(labels) {
		if labels[key] == original.Name && key != corev1.LabelTopologyZone { // CSI drivers for local disks have such labels.
			labels[key] = name
		}
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: uidOfCopy("node", name), CreationTimestamp: original.CreationTimestamp, Labels: labels},
		Spec:       corev1.NodeSpec{Taints: taints},
		Status:     corev1.NodeStatus{Capacity: machine.Capacity, Allocatable: machine.Allocatable},
	}
}

func uidOfCopy(of, name string) types.UID {
	h := sha256.Sum256([]byte("copy/" + of + "/" + name))
	return types.UID(fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16]))
}

// ObjectsOf returns new nodes with the pods of DaemonSets and the mirror pods that their originals run, as far as they fit. These pods
// thus have their room before any other is scheduled.
func ObjectsOf(m *Model, copies []Copy) (objects []api.Object) {
	local := map[string][]*corev1.Pod{}
	for _, pod := range m.Pods {
		owner := api.ControllerOf(&pod.ObjectMeta)
		if owner != nil && (owner.Kind == api.DaemonSets.Kind || owner.Kind == api.Nodes.Kind) && api.IsPodReady(pod) && pod.DeletionTimestamp == nil {
			local[pod.Spec.NodeName] = append(local[pod.Spec.NodeName], pod)
		}
	}
	for _, c := range copies {
		objects = append(objects, c.Node)
		room := c.Node.Status.Allocatable.DeepCopy()
		for _, pod := range local[c.Original.Name] {
			if takeRoom(room, pod) {
				objects = append(objects, podOn(c, pod))
			}
		}
	}
	return objects
}

// takeRoom subtracts the requests of a pod, if they fit.
func takeRoom(room corev1.ResourceList, pod *corev1.Pod) bool {
	left := corev1.ResourceList{}
	for name, request := range resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}) { //sim:unordered all must fit
		amount := room[name].DeepCopy()
		if amount.Sub(request); amount.Sign() < 0 {
			return false
		}
		left[name] = amount
	}
	maps.Copy(room, left)
	return true
}

func podOn(c Copy, original *corev1.Pod) *corev1.Pod {
	pod := api.Shallow(original)
	pod.UID, pod.Spec.NodeName = uidOfCopy(string(original.UID), c.Node.Name), c.Node.Name
	pod.Status.PodIP, pod.Status.PodIPs, pod.Status.HostIP, pod.Status.HostIPs = "", nil, "", nil
	owner := *api.ControllerOf(&pod.ObjectMeta)
	if owner.Kind == api.Nodes.Kind {
		owner.Name, owner.UID = c.Node.Name, c.Node.UID
		pod.Name, pod.OwnerReferences = strings.TrimSuffix(pod.Name, "-"+c.Original.Name)+"-"+c.Node.Name, []metav1.OwnerReference{owner}
		return pod
	}
	pod.Name = owner.Name + "-" + string(pod.UID[:8])
	affinity := api.Deref(pod.Spec.Affinity, corev1.Affinity{})
	affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{c.Node.Name}},
		}}},
	}}
	pod.Spec.Affinity = &affinity
	return pod
}
