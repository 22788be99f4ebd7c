package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelper "k8s.io/component-helpers/resource"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
)

// inventory is what runs on an imported cluster before the trials. All trials share it, and none changes it.
type inventory struct {
	// workloads are the owners of all pods that have not ended, except static pods.
	workloads []*Workload
	// index finds a workload by its name.
	index map[string]int
	// rules is a fingerprint of the objects other than workloads that decide where pods can run.
	rules string
}

// nameOf returns the Workload.Name of an owner.
func nameOf(ref reports.Ref) string {
	if ref.Namespace == metav1.NamespaceDefault {
		ref.Namespace = ""
	}
	return api.ObjectName(ref.Kind, ref.Namespace, ref.Name)
}

func isStatic(pod *corev1.Pod) bool {
	ref := api.ControllerOf(&pod.ObjectMeta)
	return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" || ref != nil && ref.Kind == api.Nodes.Kind
}

// takeInventory groups the pods by their owners.
func takeInventory(c *cluster.Cluster) *inventory {
	store := c.Store()
	inv := &inventory{index: map[string]int{}, rules: rulesOf(store)}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", nil)) {
		if api.IsPodTerminal(pod) || isStatic(pod) {
			continue
		}
		o := health.OwnerOf(store, pod)
		name := nameOf(o.Ref)
		i, known := inv.index[name]
		if !known {
			i, inv.index[name] = len(inv.workloads), len(inv.workloads)
			w := &Workload{Name: name, NotSimulated: o.Object == nil, Outcomes: []Outcome{}, ref: o.Ref, object: o.Object}
			if w.NotSimulated {
				w.object = pod
			}
			inv.workloads = append(inv.workloads, w)
		}
		inv.workloads[i].pods = append(inv.workloads[i].pods, pod)
	}
	hasNodePools, nodes := slices.ContainsFunc(store.Resources(), karpenter.IsNodePool), api.Items[*corev1.Node](store.List(api.Nodes, "", nil))
	for _, w := range inv.workloads {
		w.hasNodePools, w.Replicas = hasNodePools, w.serving(health.Of(c))
		w.describe(store, nodes)
	}
	return inv
}

// describe sets what the store says about a workload with its pods, and limits Replicas to those that it wants.
func (w *Workload) describe(store *cluster.Store, nodes []*corev1.Node) {
	wanted := 0
	for _, pod := range w.pods {
		if pod.DeletionTimestamp == nil {
			wanted++
		}
	}
	if replicas, counts := api.ReplicasOf(w.object); counts {
		wanted = int(replicas.Desired)
	} else if _, isPod := w.object.(*corev1.Pod); !isPod {
		w.finite = true
	}
	if w.Replicas = min(w.Replicas, wanted); w.Replicas < wanted && !w.finite {
		w.Wanted = wanted
	}
	w.budgets, w.service = budgetsOf(store, w.pods[0]), serviceOf(store, w.pods[0])
	w.singleNode = singleNodeVolume(store, w.object)
	w.autoscaler, w.scaledObject = autoscalerOf(store, w.object)
	w.shape = shapeOf(w)
	w.findReach(nodes)
}

// findReach sets reach and anywhere.
func (w *Workload) findReach(nodes []*corev1.Node) {
	required, zones := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *api.PodSpecOf(w.object)}), map[string]bool{}
	w.reach, w.anywhere = map[string]int{}, true
	for _, n := range nodes {
		if matches, err := required.Match(n); !matches || err != nil {
			w.anywhere = false
		} else if !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
			return t.Effect != corev1.TaintEffectPreferNoSchedule && !corev1helpers.TolerationsTolerateTaint(klog.Logger{}, w.pods[0].Spec.Tolerations, &t, false)
		}) {
			zones[zoneOf(n)] = true
			w.reach[corev1.LabelHostname]++
		}
	}
	w.reach[corev1.LabelTopologyZone] = len(zones)
}

func (w *Workload) isImported() bool { return len(w.pods) > 0 }

// isPassive reports whether a workload has no availability to lose. It can still block an upgrade.
func (w *Workload) isPassive() bool { return w.finite || w.Replicas == 0 }

// named lists the names of the workloads for which match returns true.
func (inv *inventory) named(match func(*Workload) bool) (names []string) {
	for _, w := range inv.workloads {
		if match(w) {
			names = append(names, w.Name)
		}
	}
	return names
}

// nodesOf describes the cluster's nodes.
func nodesOf(c *cluster.Cluster) []Node {
	nodes, index := []Node{}, map[string]int{}
	for _, n := range api.Items[*corev1.Node](c.Store().List(api.Nodes, "", nil)) {
		index[n.Name], nodes = len(nodes), append(nodes, describeNode(c, n))
	}
	for _, pod := range api.Items[*corev1.Pod](c.Store().List(api.Pods, "", nil)) {
		if i, bound := index[pod.Spec.NodeName]; bound && !api.IsPodTerminal(pod) {
			sum, r := &nodes[i].Requested, requestsOf(pod)
			sum.MilliCPU, sum.MemoryBytes, sum.Pods = sum.MilliCPU+r.MilliCPU, sum.MemoryBytes+r.MemoryBytes, sum.Pods+1
		}
	}
	return nodes
}

// describeNode leaves out what is requested.
func describeNode(c *cluster.Cluster, n *corev1.Node) Node {
	node := Node{
		Name: n.Name, Zone: zoneOf(n), InstanceType: n.Labels[corev1.LabelInstanceTypeStable], Down: !api.IsNodeReady(n), Cordoned: n.Spec.Unschedulable,
		Allocatable: resourcesOf(n.Status.Allocatable),
	}
	if worker := c.Node(n.Name); worker != nil {
		node.Pool = worker.Pool
	}
	for _, m := range c.ControlPlane() {
		node.ControlPlane = node.ControlPlane || m.Name() == n.Name
	}
	return node
}

func resourcesOf(list corev1.ResourceList) Resources {
	return Resources{MilliCPU: list.Cpu().MilliValue(), MemoryBytes: list.Memory().Value(), Pods: list.Pods().Value()}
}

func requestsOf(pod *corev1.Pod) Resources {
	return resourcesOf(resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}))
}

// claimsOf lists the keys of the claims that outlive a pod.
func claimsOf(pod *corev1.Pod) (keys []string) {
	for i := range pod.Spec.Volumes {
		if claim := pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			keys = append(keys, api.Key(pod.Namespace, claim.ClaimName))
		}
	}
	return keys
}

// tiedVolumes lists the volumes that only one node, or only the nodes of one zone, can reach.
func (inv *inventory) tiedVolumes(store *cluster.Store) (tied []TiedVolume) {
	nodes := api.Items[*corev1.Node](store.List(api.Nodes, "", nil))
	for _, w := range inv.workloads {
		seen := map[string]bool{}
		for _, pod := range w.pods {
			for _, key := range claimsOf(pod) {
				volume := volumeOf(store, key)
				if volume == nil || seen[key] || w.finite {
					continue
				}
				seen[key] = true
				if node, zone := tieOf(volume, nodes); node+zone != "" {
					tied = append(tied, TiedVolume{Workload: w.Name, Claim: key, Node: node, Zone: zone})
				}
			}
		}
	}
	slices.SortStableFunc(tied, func(a, b TiedVolume) int { return cmp.Compare(a.Zone, b.Zone) }) // Those of nodes come first.
	return tied
}

func volumeOf(store *cluster.Store, claim string) *corev1.PersistentVolume {
	o, ok := store.Get(api.PersistentVolumeClaims, claim)
	if !ok {
		return nil
	}
	o, _ = store.Get(api.PersistentVolumes, o.(*corev1.PersistentVolumeClaim).Spec.VolumeName)
	volume, _ := o.(*corev1.PersistentVolume)
	return volume
}

// tieOf returns the node or else the zone to which a volume is tied, if any.
func tieOf(volume *corev1.PersistentVolume, nodes []*corev1.Node) (node, zone string) {
	if volume.Spec.NodeAffinity == nil {
		return "", ""
	}
	reached := slices.DeleteFunc(slices.Clone(nodes), func(n *corev1.Node) bool { return !claims.IsReachable(volume, n.Labels) })
	if len(reached) == 0 || slices.ContainsFunc(reached, func(n *corev1.Node) bool { return zoneOf(n) != zoneOf(reached[0]) }) {
		return "", ""
	}
	twin := map[string]string{}                 // The labels of another node like the first one.
	for key, value := range reached[0].Labels { //sim:unordered fills a map
		if key != corev1.LabelHostname && value != reached[0].Name {
			twin[key] = value
		}
	}
	if len(reached) == 1 && !claims.IsReachable(volume, twin) {
		return reached[0].Name, ""
	}
	return "", zoneOf(reached[0])
}

// abridge lists the first few names, and how many more there are.
func abridge(names []string) string {
	const shown = 3
	if len(names) <= shown+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}
