package cache

import (
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// Cache holds the nodes and their pods. It is not safe for concurrent use.
type Cache struct {
	// Groups tracks the pods of PodGroups; it may be nil.
	Groups *PodGroups
	// ForgetsPodsOfNodes plants a bug: a deleted node takes its pods out of the cache.
	ForgetsPodsOfNodes bool

	symbols *framework.Symbols
	pods    map[types.UID]podState
	assumed map[types.UID]struct{}
	nodes   map[string]*node
	bySlot  []*node // nil for free slots
	newest  *node   // head of the list of nodes, which is sorted by descending generation
	tree    nodeTree
	images  map[string]*image

	generation int64
	freeSlots  []int32
	// expected is the slot at which a node is looked for first.
	expected int32
}

type podState struct {
	info *framework.PodInfo
	node *node // it stays in the cache as long as it has pods
}

// node is a cached node. It is an element of the list sorted by generation.
type node struct {
	name         string
	info         framework.NodeInfo
	images       []*image // in the order the node reports them
	newer, older *node
}

// New returns an empty cache.
func New(symbols *framework.Symbols) *Cache {
	return &Cache{
		symbols: symbols,
		pods:    map[types.UID]podState{},
		assumed: map[types.UID]struct{}{},
		nodes:   map[string]*node{},
		tree:    newNodeTree(),
		images:  map[string]*image{},
	}
}

// Counts returns the values of the metric scheduler_cache_size.
func (c *Cache) Counts() (nodes, pods, assumed int) { return len(c.nodes), len(c.pods), len(c.assumed) }

// Expect tells the cache the slot of the node that it will be asked for next, which saves a search by name. It changes no result.
func (c *Cache) Expect(slot int32) { c.expected = slot }

// AssumePod adds a pod to the node chosen for it, before the pod is bound.
func (c *Cache) AssumePod(info *framework.PodInfo) error {
	pod := info.Pod
	if _, known := c.pods[pod.UID]; known {
		return fmt.Errorf("pod %v(%v/%v) is in the cache, so can't be assumed", pod.UID, pod.Namespace, pod.Name)
	}
	c.addPod(info)
	c.assumed[pod.UID] = struct{}{}
	c.Groups.move(pod, assumed)
	return nil
}

// ForgetPod removes an assumed pod from its node. It is not an error if the pod is no longer in the cache.
func (c *Cache) ForgetPod(pod *corev1.Pod) error {
	state, known := c.pods[pod.UID]
	if !known {
		return nil
	}
	if state.node.name != pod.Spec.NodeName {
		return fmt.Errorf("pod %v(%v/%v) was assumed on %v but assigned to %v", pod.UID, pod.Namespace, pod.Name, pod.Spec.NodeName, state.node.name)
	}
	if !c.IsAssumed(pod) {
		return fmt.Errorf("pod %v(%v/%v) wasn't assumed so cannot be forgotten", pod.UID, pod.Namespace, pod.Name)
	}
	c.removePod(state)
	c.Groups.move(pod, unscheduled)
	return nil
}

// IsAssumed reports whether a pod is assumed, that is, neither confirmed nor forgotten.
func (c *Cache) IsAssumed(pod *corev1.Pod) bool {
	_, assumed := c.assumed[pod.UID]
	return assumed
}

// Pod returns the cached version of a pod, or nil. An assumed pod has its node name set.
func (c *Cache) Pod(pod *corev1.Pod) *corev1.Pod {
	if state, known := c.pods[pod.UID]; known {
		return state.info.Pod
	}
	return nil
}

// AddPod adds a pod that is bound according to the API server. If the pod was assumed, this confirms it, even on
// another node.
func (c *Cache) AddPod(pod *corev1.Pod) error {
	state, known := c.pods[pod.UID]
	switch {
	case !known:
		c.addPod(c.symbols.NewPodInfo(pod))
	case c.IsAssumed(pod):
		c.removePod(state)
		c.addPod(c.symbols.With(state.info, pod))
	default:
		return fmt.Errorf("pod %v(%v/%v) was already in added state", pod.UID, pod.Namespace, pod.Name)
	}
	c.Groups.set(pod, assigned, true)
	return nil
}

// ErrMoved means that a bound pod is on another node than before, or on none. That is impossible unless it is another pod of the same
// name.
var ErrMoved = errors.New("Pod updated on a different node than previously added to. Scheduler cache is corrupted and can badly affect scheduling decisions")

// UpdatePod updates a bound pod. The new version may be another pod of the same name, if an informer has missed the deletion of the
// first.
func (c *Cache) UpdatePod(before, pod *corev1.Pod) error {
	state, known := c.pods[before.UID]
	if !known {
		return fmt.Errorf("pod %v(%v/%v) is not added to scheduler cache, so cannot be updated", before.UID, pod.Namespace, pod.Name)
	}
	if c.IsAssumed(before) {
		return fmt.Errorf("assumed pod %v(%v/%v) should not be updated", before.UID, pod.Namespace, pod.Name)
	}
	if state.node.name != pod.Spec.NodeName {
		return ErrMoved
	}
	c.removePod(state)
	if before.UID == pod.UID {
		c.addPod(c.symbols.With(state.info, pod))
	} else {
		c.addPod(c.symbols.NewPodInfo(pod))
	}
	return nil
}

// RemovePod removes a deleted pod from its node.
func (c *Cache) RemovePod(pod *corev1.Pod) error {
	state, known := c.pods[pod.UID]
	if !known {
		return fmt.Errorf("pod %v(%v/%v) is not found in scheduler cache, so cannot be removed from it", pod.UID, pod.Namespace, pod.Name)
	}
	c.removePod(state)
	c.Groups.Remove(pod)
	return nil
}

func (c *Cache) addPod(info *framework.PodInfo) {
	n := c.node(info.Pod.Spec.NodeName)
	n.info.AddPod(info)
	c.touch(n)
	c.pods[info.Pod.UID] = podState{info: info, node: n}
}

func (c *Cache) removePod(state podState) {
	n := state.node
	if !n.info.RemovePodInfo(state.info) {
		panic(fmt.Sprintf("scheduler cache: pod %s/%s is not among those of node %s", state.info.Pod.Namespace, state.info.Pod.Name, n.name))
	}
	delete(c.pods, state.info.Pod.UID)
	delete(c.assumed, state.info.Pod.UID)
	c.Expect(n.info.Slot) // An update adds the pod again.
	c.touchOrDrop(n)
}
