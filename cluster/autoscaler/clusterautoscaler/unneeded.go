package clusterautoscaler

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
)

// Annotations of nodes and pods.
const (
	scaleDownDisabled  = "cluster-autoscaler.kubernetes.io/scale-down-disabled"
	safeToEvict        = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	safeToEvictVolumes = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"
	podScaleUpDelay    = "cluster-autoscaler.kubernetes.io/pod-scale-up-delay"
	evictDaemon        = "cluster-autoscaler.kubernetes.io/enable-ds-eviction"
)

const gpuResource corev1.ResourceName = "nvidia.com/gpu"

// findUnneeded returns nodes that could all be removed together, and notes since when that has been so.
func (c *Controller) findUnneeded(s *autoscaler.Snapshot) (nodes []*autoscaler.Node) {
	now, since := c.Clock(), map[string]time.Time{}
	maps.DeleteFunc(c.unremovable, func(_ string, until time.Time) bool { return !until.After(now) })
	planned := map[*policyv1.PodDisruptionBudget]int32{} // evictions from the nodes so far
	for _, n := range c.candidates(s) {
		if until, ok := c.unremovable[n.Name]; ok {
			if c.changed.After(until.Add(-recheckUnremovable)) { // Otherwise the next check has the same result.
				c.waits(until)
			}
			continue
		}
		without := s.Clone()
		homeless := func(p *autoscaler.Pod) bool {
			return without.Place(without.Fit(p, false), 0, len(without.Nodes)) == nil
		}
		blocks := func(p *autoscaler.Pod) bool { return c.blocks(p, planned) }
		if slices.ContainsFunc(c.toMove(n), blocks) || slices.ContainsFunc(c.toMove(without.Remove(n.Name)), homeless) {
			c.unremovable[n.Name] = now.Add(recheckUnremovable)
			continue
		}
		for _, p := range c.toMove(n) {
			for _, b := range c.BudgetsOf(p) {
				planned[b]++
			}
		}
		s, nodes, since[n.Name] = without, append(nodes, n), cmp.Or(c.unneeded[n.Name], now)
	}
	c.unneeded = since
	return nodes
}

// candidates returns the underutilized nodes: first the empty ones, then those that were unneeded before.
func (c *Controller) candidates(s *autoscaler.Snapshot) []*autoscaler.Node {
	var empty, before, others []*autoscaler.Node
	for _, n := range s.Nodes {
		switch {
		case n.Group == nil || n.Upcoming || n.Leaving || n.Annotations[scaleDownDisabled] == "true" || c.Spare(n.Group.Pool) <= 0 || !c.underutilized(n):
		case len(c.toMove(n)) == 0:
			empty = append(empty, n)
		case !c.unneeded[n.Name].IsZero():
			before = append(before, n)
		default:
			others = append(others, n)
		}
	}
	return slices.Concat(empty, before, others)
}

func (c *Controller) toMove(n *autoscaler.Node) []*autoscaler.Pod {
	return slices.DeleteFunc(n.Movable(), c.expendable)
}

func (c *Controller) underutilized(n *autoscaler.Node) bool {
	if n.Allocatable(gpuResource) > 0 {
		return c.atMost(n, gpuResource, gpuThresholdMilli)
	}
	return c.atMost(n, corev1.ResourceCPU, c.settings.UtilizationThresholdMilli) && c.atMost(n, corev1.ResourceMemory, c.settings.UtilizationThresholdMilli)
}

func (c *Controller) atMost(n *autoscaler.Node, name corev1.ResourceName, thresholdMilli int64) bool {
	requested, allocatable := int64(0), n.Allocatable(name)
	for _, p := range n.Pods {
		switch {
		case c.expendable(p), p.DeletionTimestamp != nil && c.Clock().After(p.DeletionTimestamp.Add(evictionHeadroom)):
		case p.Daemon && c.settings.IgnoreDaemonSetsUtilization:
			allocatable -= p.Request(name)
		default:
			requested += p.Request(name)
		}
	}
	return requested*1000 <= thresholdMilli*allocatable
}

// blocks reports whether a pod prevents the removal of its node.
func (c *Controller) blocks(p *autoscaler.Pod, planned map[*policyv1.PodDisruptionBudget]int32) bool {
	budgets := c.BudgetsOf(p)
	switch {
	case p.Annotations[safeToEvict] == "true": // A budget may still make the drain fail.
		return false
	case slices.ContainsFunc(budgets, func(b *policyv1.PodDisruptionBudget) bool { return b.Status.DisruptionsAllowed <= planned[b] }):
		return true
	case p.Annotations[safeToEvict] == "false" || p.Annotations[safeToEvict] == "on-completion" || api.ControllerOf(&p.ObjectMeta) == nil:
		return true
	case c.settings.SkipNodesWithSystemPods && p.Namespace == metav1.NamespaceSystem && len(budgets) == 0 && c.Clock().Sub(p.CreationTimestamp.Time) < systemPodTimeout:
		return true
	}
	return c.settings.SkipNodesWithLocalStorage && hasLocalStorage(p)
}

func hasLocalStorage(p *autoscaler.Pod) bool {
	safe := strings.Split(p.Annotations[safeToEvictVolumes], ",")
	for i := range p.Spec.Volumes {
		v := &p.Spec.Volumes[i]
		if (v.HostPath != nil || v.EmptyDir != nil && v.EmptyDir.Medium != corev1.StorageMediumMemory) && !slices.Contains(safe, v.Name) {
			return true
		}
	}
	return false
}

// CheckAnnotations returns an error if a pod has an annotation of the cluster autoscaler that is not simulated.
func CheckAnnotations(pod *corev1.Pod) error {
	if pod.Annotations[evictDaemon] == "false" {
		return errors.New("the annotation " + evictDaemon + " is not simulated")
	}
	return nil
}
