//go:build long && linux

package realplane

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// drainsPerCluster nodes are drained one after the other. The cluster is imported anew before each.
const drainsPerCluster = 2

// A drain blocks in the twin if and only if it blocks in the real cluster, and leaves the same number of pods of each workload on the node.
func TestDrainBlocksWhereItReallyDoes(t *testing.T) {
	drains, blocked := 0, 0
	eachCluster(t, []int{110}, func(c *randomCluster) {
		c.addGuardedWorkloads()
		for _, i := range c.Perm(len(c.nodes))[:min(drainsPerCluster, len(c.nodes))] {
			node := c.nodes[i].Name
			twin := drainTwin(c.t, c.importCluster(c.t, "before-"+node), node)
			actual := c.drain(node)
			if !maps.Equal(twin, actual) {
				c.t.Errorf("the drain of %s leaves %v in the twin, and %v in the real cluster", node, twin, actual)
			}
			drains, blocked = drains+1, blocked+min(1, len(actual))
			if c.oneIn(2) {
				c.cordon(node, false)
			}
		}
	})
	t.Logf("%d of %d drains were blocked", blocked, drains)
	if drains >= 100 && (blocked < drains/5 || blocked > drains*4/5) {
		t.Error("the clusters should have many drains of both kinds")
	}
}

// addGuardedWorkloads adds workloads with disruption budgets. They request nothing and have no constraints about each other, so the
// order in which replacements are scheduled does not decide which of them find a node.
func (c *randomCluster) addGuardedWorkloads() {
	if c.oneIn(2) {
		c.add(c.newWorkload(daemonSet, 0))
	}
	var sick []*workload
	for range 2 + c.IntN(2) {
		w := c.newWorkload(oneOf(c, deployment, deployment, parallelSet, orderedSet), 1+c.IntN(6))
		number := func(n int) *intstr.IntOrString { return new(intstr.FromInt(n)) }
		share := func(choices ...string) *intstr.IntOrString { return new(intstr.FromString(oneOf(c, choices...))) }
		budget := oneOf(c, policyv1.PodDisruptionBudgetSpec{MinAvailable: number(max(1, w.replicas-c.IntN(4)))},
			policyv1.PodDisruptionBudgetSpec{MinAvailable: share("30%", "50%", "60%", "75%", "100%")},
			policyv1.PodDisruptionBudgetSpec{MaxUnavailable: number(oneOf(c, 0, 1, 1, 1, 2, 2))},
			policyv1.PodDisruptionBudgetSpec{MaxUnavailable: share("0%", "10%", "25%", "34%", "50%")})
		switch {
		case c.oneIn(5):
			// Evictions at the same time would race with the scheduler's count of the pods on the drained node.
			c.spread(w, c.topologyKey())
			budget = policyv1.PodDisruptionBudgetSpec{MaxUnavailable: number(1)}
		case w.replicas >= 3 && w.kind != orderedSet && c.oneIn(2):
			// With fewer replicas a budget may want no healthy pod, and then the order of evictions matters. It also does in an ordered set.
			sick = append(sick, w)
			budget.UnhealthyPodEvictionPolicy = oneOf(c, nil, new(policyv1.IfHealthyBudget), new(policyv1.AlwaysAllow))
		}
		c.add(w)
		budget.Selector = w.selector()
		for i := range oneOf(c, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2) {
			meta := metav1.ObjectMeta{Name: fmt.Sprint(w.name, "-", i)}
			_, err := c.client.PolicyV1().PodDisruptionBudgets(w.namespace).Create(c.t.Context(), &policyv1.PodDisruptionBudget{ObjectMeta: meta, Spec: budget}, metav1.CreateOptions{})
			check(c.t, err)
		}
	}
	pods := c.settle()
	for _, w := range sick {
		// One pod stays ready, from which the twin knows that replacements become ready.
		ready := slices.DeleteFunc(w.pods(pods), func(pod *corev1.Pod) bool { return !isReady(pod) })
		for _, pod := range ready[:max(0, min(1+c.IntN(2), len(ready)-1))] {
			patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "true"}}}`, unreadyAnnotation)
			_, err := c.client.CoreV1().Pods(pod.Namespace).Patch(c.t.Context(), pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
			check(c.t, err)
		}
	}
	c.settle()
}

func (c *randomCluster) cordon(node string, on bool) []corev1.Pod {
	patch := fmt.Appendf(nil, `{"spec": {"unschedulable": %t}}`, on)
	_, err := c.client.CoreV1().Nodes().Patch(c.t.Context(), node, types.MergePatchType, patch, metav1.PatchOptions{})
	check(c.t, err)
	return c.settle()
}

func mustLeave(pod *corev1.Pod, node string) bool {
	return pod.Spec.NodeName == node && metav1.GetControllerOf(pod).Kind != "DaemonSet"
}

// drain evicts a node's pods until the cluster is at rest and the API server refuses all further evictions. It returns the number of pods
// that are left, by workload. kubectl would do the same, with five seconds between two tries.
func (c *randomCluster) drain(node string) map[string]int {
	for pods := c.cordon(node, true); ; pods = c.settle() {
		left, evicted := map[string]int{}, false
		for i := range pods {
			if !mustLeave(&pods[i], node) {
				continue
			}
			err := c.client.CoreV1().Pods(pods[i].Namespace).EvictV1(c.t.Context(), &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: pods[i].Name}})
			if apierrors.IsTooManyRequests(err) || apierrors.IsInternalError(err) { // The latter is for a pod with two budgets.
				left[pods[i].Labels["app"]]++
				continue
			}
			check(c.t, err)
			evicted = true
		}
		if !evicted {
			return left
		}
	}
}

// drainTwin runs kubectl drain in the twin, and returns the number of pods that are left, by workload.
func drainTwin(t *testing.T, file, node string) map[string]int {
	t.Helper()
	s, err := compose.FromCluster(file, compose.ClusterOptions{})
	check(t, err)

	run, err := scenarios.Start(compose.LeftAlone(s, time.Hour), scenarios.Options{Seed: 1})
	check(t, err)
	defer func() { check(t, run.Close()) }()
	_, blocked := run.Kubectl(t.Context(), "drain "+node+" --ignore-daemonsets --timeout=2m")
	left := map[string]int{}
	for _, o := range run.Cluster().Store().List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); mustLeave(pod, node) {
			left[pod.Labels["app"]]++
		}
	}
	if (blocked != nil) != (len(left) > 0) || len(run.Broken()) > 0 {
		t.Errorf("the twin's drain of %s leaves %v, and ends with: %v %v", node, left, blocked, run.Broken())
	}
	return left
}
