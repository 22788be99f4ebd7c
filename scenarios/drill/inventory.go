package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/standin"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// inventory is what runs before the trials. All trials share it, and none changes it.
type inventory struct {
	// workloads are the owners of all pods that have not ended, except static pods.
	workloads []*Workload
	// index finds a workload by its name.
	index map[string]int
	// rules is a fingerprint of the objects other than workloads that decide where pods can run.
	rules string
	// clients has the entries for requests, and the dependencies.
	clients *clients.Map
	// ways says how each node is repaired.
	ways map[string]repair.Way
	// reserved has the hosts of the control plane that take no ordinary pods.
	reserved map[string]bool
	// autoscaler is the workload that adds nodes, or nil.
	autoscaler *Workload
	// autoscaled says that a node autoscaler runs, in the cluster or outside of it.
	autoscaled bool
	// configurations has the object that configures each webhook.
	configurations map[string]api.Object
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
func takeInventory(c *cluster.Cluster, operators *standin.Table, webhooks []planning.PodWebhook) *inventory {
	var gates []twin.PodWebhook
	for _, h := range webhooks {
		gates = append(gates, twin.PodWebhook(h))
	}
	store := c.Store()
	inv := &inventory{
		index: map[string]int{}, rules: rulesOf(store), clients: clients.Survey(c, gates...),
		ways: map[string]repair.Way{}, reserved: map[string]bool{}, configurations: webhookConfigurations(store),
	}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", nil)) {
		if api.IsPodTerminal(pod) || isStatic(pod) {
			continue
		}
		o := health.OwnerOf(store, pod)
		name := nameOf(o.Ref)
		i, known := inv.index[name]
		if !known {
			i, inv.index[name] = len(inv.workloads), len(inv.workloads)
			w := &Workload{Name: name, NotSimulated: o.Object == nil, Outcomes: []Outcome{}, ref: o.Ref, object: o.Object, behaviour: operators.Of(pod)}
			if w.NotSimulated {
				w.object, w.NotSimulated, w.ofOperator = pod, !isHandled(c, o.Ref.Kind), true
			}
			inv.workloads = append(inv.workloads, w)
		}
		inv.workloads[i].pods = append(inv.workloads[i].pods, pod)
	}
	nodes := api.Items[*corev1.Node](store.List(api.Nodes, "", nil))
	for _, w := range inv.workloads {
		w.Replicas = w.serving(health.Of(c))
		w.describe(store, nodes)
	}
	for _, n := range nodes {
		inv.reserved[n.Name] = describeNode(c, n).ControlPlane && !nodefit.Tolerates(&corev1.Pod{}, n)
		inv.ways[n.Name] = repair.WayOf(c, n.Name)
	}
	inv.autoscaled = c.Fleet() != nil
	if ref, inCluster := repair.Autoscaler(c); inCluster {
		inv.autoscaler = inv.find(ref)
	}
	for i := range inv.clients.Dependencies {
		dependency := &inv.clients.Dependencies[i]
		for _, ref := range dependency.Servers {
			if w := inv.find(ref); w != nil {
				w.provides = append(w.provides, dependency)
			}
		}
	}
	findQuorums(store, inv.workloads)
	inv.findGates(store, webhooks)
	return inv
}

// find returns the workload of an owner, or nil.
func (inv *inventory) find(ref reports.Ref) *Workload {
	if i, known := inv.index[nameOf(ref)]; known {
		return inv.workloads[i]
	}
	return nil
}

// isHandled reports whether a real controller handles a kind.
func isHandled(c *cluster.Cluster, kind string) bool {
	return slices.ContainsFunc(c.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return slices.ContainsFunc(a.Handles(), func(r *api.Resource) bool { return r.Kind == kind })
	})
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
	} else if _, isPod := w.object.(*corev1.Pod); !isPod || w.behaviour.Finite {
		w.finite = true
	}
	if w.Replicas = min(w.Replicas, wanted); w.Replicas < wanted && !w.finite {
		w.Wanted = wanted
	}
	w.budgets = budgetsOf(store, w.pods)
	w.needsMajority = api.Deref(w.behaviour.Majority, w.budgetDemandsMajority(store))
	w.singleNode = singleNodeVolume(store, w.object)
	w.storage = storageOf(store, w.pods)
	w.autoscaler = autoscalerOf(store, w.object)
	w.shape = shapeOf(w)
	w.findReach(nodes)
}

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
		Allocatable: resourcesOf(n.Status.Allocatable), Spot: twin.IsSpot(n),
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
