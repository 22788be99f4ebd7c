package feedback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// Owner is an object that has had pods, such as a Deployment or a CronJob.
type Owner struct {
	Ref reports.Ref
	// Pod is the first of them, and Created when that was created.
	Pod     *corev1.Pod
	Created time.Duration
	// IsOld says that it had pods before the steps began.
	IsOld bool
	// Labels are those that all of them have with every seed.
	Labels map[string]string

	stays []*Stay
	// counts are the current sums over its pods.
	counts counts
	series [len(counts{})]series
	// crowding is that of its own pods, and all that of all workloads.
	crowding crowding
	all      *crowding
}

// The things that are counted for each workload.
const (
	missing  = iota // pods that serve, as a negative number
	existing        // pods that have not ended, also those that terminate
	starting        // pods that have not become ready
	unplaced        // pods without a node
	lost            // restarts of containers, and pods that have failed or were deleted before their work was done
)

type counts [lost + 1]int

var countNames = [len(counts{})]string{"fewest ready", "most pods", "most starting", "most without a node", "most lost"}

// podState is what a pod adds to the counts of its owner.
type podState struct {
	owner  *Owner
	stay   Stay
	counts counts
	// occupies is the node on which it counts, or empty.
	occupies string
}

// adopt begins to follow a pod.
func (o *Owner) adopt(pod *corev1.Pod, now time.Duration) *podState {
	if o.Pod == nil {
		o.Pod, o.Created, o.Labels = pod, now, maps.Clone(pod.Labels)
	}
	controller := api.ControllerOf(api.Meta(pod))
	maps.DeleteFunc(o.Labels, func(key, value string) bool {
		return pod.Labels[key] != value || controller != nil && value == string(controller.UID)
	})
	p := &podState{owner: o, stay: Stay{Span: Span{now, Open}, Ready: Open}}
	o.stays = append(o.stays, &p.stay)
	return p
}

// update takes the pod's new state.
func (p *podState) update(pod *corev1.Pod, gone bool, now time.Duration) {
	ended := gone || api.IsPodTerminal(pod)
	leaves := ended || pod.DeletionTimestamp != nil
	p.stay.Node = pod.Spec.NodeName
	p.occupy(now, leaves)
	if api.IsPodReady(pod) {
		p.stay.Ready = min(p.stay.Ready, now)
	}
	if leaves {
		p.stay.To = min(p.stay.To, now)
	}
	p.setCounts(now, counts{
		missing:  -oneIf(!leaves && api.IsPodReady(pod)),
		existing: oneIf(!ended),
		starting: oneIf(!leaves && p.stay.Ready == Open),
		unplaced: oneIf(!leaves && pod.Spec.NodeName == ""),
		lost:     restartsOf(pod) + oneIf(leaves && isUnfinished(pod)),
	})
}

func (p *podState) setCounts(now time.Duration, c counts) {
	o := p.owner
	for i := range c {
		o.counts[i] += c[i] - p.counts[i]
		o.series[i].set(now, float64(o.counts[i]))
	}
	p.counts = c
}

// occupy counts the pod on its node until it leaves.
func (p *podState) occupy(now time.Duration, leaves bool) {
	node := p.stay.Node
	if leaves {
		node = ""
	}
	if node != p.occupies {
		p.owner.crowding.move(now, p.occupies, node)
		p.owner.all.move(now, p.occupies, node)
		p.occupies = node
	}
}

// crowding follows the most pods that one node has.
type crowding struct {
	pods map[string]int
	// nodes has the number of nodes with 1, 2, 3... pods or more.
	nodes  []int
	series series
}

// move counts a pod on another node. An empty name stands for none.
func (c *crowding) move(now time.Duration, from, to string) {
	if c.pods == nil {
		c.pods = map[string]int{}
	}
	if from != "" {
		c.pods[from]--
		c.nodes[c.pods[from]]--
		c.nodes = slices.DeleteFunc(c.nodes, func(n int) bool { return n == 0 })
	}
	if to != "" {
		if c.pods[to] == len(c.nodes) {
			c.nodes = append(c.nodes, 0)
		}
		c.nodes[c.pods[to]]++
		c.pods[to]++
	}
	c.series.set(now, float64(len(c.nodes)))
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func restartsOf(pod *corev1.Pod) (n int) {
	for i := range pod.Status.ContainerStatuses {
		n += int(pod.Status.ContainerStatuses[i].RestartCount)
	}
	return n
}

func isUnfinished(pod *corev1.Pod) bool {
	return pod.Spec.RestartPolicy != corev1.RestartPolicyAlways && pod.Status.Phase != corev1.PodSucceeded
}

// placedStays returns up to limit stays on nodes. It leaves out whole nodes first.
func (o *Owner) placedStays(limit int) (all []Stay) {
	for _, s := range o.stays {
		if s.Node != "" {
			all = append(all, *s)
		}
	}
	slices.SortStableFunc(all, func(a, b Stay) int { return cmp.Compare(a.Node, b.Node) })
	return all[:min(len(all), limit)]
}
