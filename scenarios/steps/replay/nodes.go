package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Imported is what a twin began with. No job can wait for its cordons and lasting pods to go.
type Imported struct {
	Nodes []*corev1.Node
	Pods  []*corev1.Pod
}

// lastingPods returns the imported pods that never end and are still in their place, by rising priority. Pods that were placed during the
// run do not count: each scheduler would then get other jobs.
func lastingPods(c *cluster.Cluster, imported []*corev1.Pod) (pods []*corev1.Pod) {
	for _, was := range imported {
		o, _ := c.Store().Get(api.Pods, was.Namespace+"/"+was.Name)
		if pod, ok := o.(*corev1.Pod); ok && pod.Spec.NodeName == was.Spec.NodeName && pod.DeletionTimestamp == nil &&
			pod.Spec.RestartPolicy == corev1.RestartPolicyAlways && !usage.IsBackground(pod) {
			pods = append(pods, pod)
		}
	}
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(framework.Priority(a), framework.Priority(b)) })
	return pods
}

// neverFit is jobs.NeverFit beside those of the lasting pods that a job cannot preempt.
func neverFit(all []jobs.Job, nodes []*corev1.Node, lasting []*corev1.Pod) []bool {
	never, byVictims := make([]bool, len(all)), map[int][]bool{}
	for i := range all {
		victims, _ := slices.BinarySearchFunc(lasting, all[i].Priority, func(p *corev1.Pod, own int32) int { return cmp.Compare(framework.Priority(p), own) })
		if byVictims[victims] == nil {
			byVictims[victims] = jobs.NeverFit(all, beside(nodes, lasting[victims:]))
		}
		never[i] = byVictims[victims][i]
	}
	return never
}

// beside returns copies of nodes with what pods leave of them.
func beside(nodes []*corev1.Node, pods []*corev1.Pod) (rest []*corev1.Node) {
	byName := map[string]corev1.ResourceList{}
	for _, node := range nodes {
		node = node.DeepCopy()
		rest, byName[node.Name] = append(rest, node), node.Status.Allocatable
	}
	for _, pod := range pods {
		if pod.Spec.NodeName == "" || api.IsPodTerminal(pod) {
			continue
		}
		has, takes := byName[pod.Spec.NodeName], resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
		takes[corev1.ResourcePods] = resource.MustParse("1")
		for name, amount := range takes { //sim:unordered each has its own entry
			if left, ok := has[name]; ok {
				if left.Sub(amount); left.Sign() < 0 {
					left.Set(0)
				}
				has[name] = left
			}
		}
	}
	return rest
}

// possibleNodes returns the nodes as they are when empty and as healthy as at their import, and those that an autoscaler can add. complete
// is false if the autoscaler is not limited to pools.
func possibleNodes(c *cluster.Cluster, imported []*corev1.Node) (nodes []*corev1.Node, complete bool) {
	atImport, inPool := map[string]corev1.NodeSpec{}, map[string]int{}
	for _, node := range imported {
		atImport[node.Name] = node.Spec
	}
	for _, o := range c.Store().List(api.Nodes, "", nil) {
		node, was := o.(*corev1.Node).DeepCopy(), atImport[o.GetName()]
		node.Spec.Unschedulable = node.Spec.Unschedulable && was.Unschedulable
		node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool {
			return strings.HasPrefix(t.Key, "node.kubernetes.io/") && !slices.ContainsFunc(was.Taints, func(old corev1.Taint) bool { return old.Key == t.Key })
		})
		nodes = append(nodes, node)
		inPool[node.Labels["pool"]]++
	}
	var background []*corev1.Pod
	for _, o := range c.Store().List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); usage.IsBackground(pod) {
			background = append(background, pod)
		}
	}
	nodes = beside(nodes, background)
	t := c.Topology()
	if t.Autoscaler == nil {
		return nodes, true
	}
	for i := range t.NodePools {
		if pool := &t.NodePools[i]; pool.Scaling != nil {
			nodes = append(nodes, slices.Repeat([]*corev1.Node{nodeOf(pool)}, max(0, pool.Scaling.Max-inPool[pool.Name]))...)
		}
	}
	return nodes, t.Autoscaler.InstanceTypes == nil && !t.Autoscaler.IsExternal()
}

// nodeOf returns a node with the whole capacity of a pool's machines. The defaults are those of cluster.NodePool.
func nodeOf(pool *cluster.NodePool) *corev1.Node {
	node := &corev1.Node{}
	node.Labels, node.Spec.Taints = pool.Labels, pool.Taints
	node.Status.Allocatable = corev1.ResourceList{"cpu": resource.MustParse("4"), "memory": resource.MustParse("16Gi"), "pods": resource.MustParse("110")}
	maps.Copy(node.Status.Allocatable, pool.Capacity)
	maps.Copy(node.Status.Allocatable, pool.Allocatable)
	return node
}

// NodesOf returns a node of each pool.
func NodesOf(pools []cluster.NodePool) (nodes []*corev1.Node) {
	for i := range pools {
		nodes = append(nodes, nodeOf(&pools[i]))
	}
	return nodes
}

// AllNodesOf returns as many nodes of each pool as it can have.
func AllNodesOf(pools []cluster.NodePool) (nodes []*corev1.Node) {
	for i := range pools {
		count := pools[i].Count
		if scaling := pools[i].Scaling; scaling != nil {
			count = max(count, scaling.Max)
		}
		node := nodeOf(&pools[i])
		node.Name = "of the pool " + pools[i].Name
		nodes = append(nodes, slices.Repeat([]*corev1.Node{node}, count)...)
	}
	return nodes
}

// PoolsOf returns pools with the nodes of a trace. They keep the settings of the first pool that they replace.
func PoolsOf(nodes []*corev1.Node, replaced []cluster.NodePool) (pools []cluster.NodePool) {
	for _, node := range nodes {
		pool := cluster.NodePool{Name: fmt.Sprintf("trace%d", len(pools)), Labels: maps.Clone(node.Labels), Taints: node.Spec.Taints}
		pool.Capacity, pool.Allocatable = node.Status.Allocatable, node.Status.Allocatable
		delete(pool.Labels, corev1.LabelHostname)
		if len(replaced) > 0 {
			pool.Kubelet, pool.KubeProxy = replaced[0].Kubelet, replaced[0].KubeProxy
		}
		i := slices.IndexFunc(pools, func(p cluster.NodePool) bool {
			return maps.Equal(p.Labels, pool.Labels) && slices.Equal(p.Taints, pool.Taints) && maps.EqualFunc(p.Capacity, pool.Capacity, resource.Quantity.Equal)
		})
		if i < 0 {
			i, pools = len(pools), append(pools, pool)
		}
		pools[i].Count, pools[i].Names = pools[i].Count+1, append(pools[i].Names, node.Name)
	}
	return pools
}
