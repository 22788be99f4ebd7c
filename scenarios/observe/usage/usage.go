package usage

import (
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/meter"
)

// SampleInterval is how far the samples of a Usage are apart.
const SampleInterval = 10 * time.Second

// SchedulerNode is the node for the pods of an installed scheduler. It takes no jobs, and figures leave it out.
const SchedulerNode = "fauxkube-scheduler"

// Usage follows what pods ask of the nodes that they are bound to. It looks at requests,
// since these are what a scheduler decides by. Control-plane nodes are left out; a node is in use while a pod is bound
// to it that is neither static nor a DaemonSet's and has not ended.
type Usage struct {
	nodes map[string]*nodeUse
	pods  map[string]*podUse
	sum   sums
	// types counts what pods have asked for, the typical pods of the fragmentation measure.
	types map[meter.Amounts]int64

	gpus    *GPUs
	claimed map[string][]deviceID // by the key of the claim
	devices map[deviceID]*deviceUse

	begun  bool
	origin sim.Time
	now    sim.Time
	totals totals
	result UsageSummary
}

type nodeUse struct {
	meter.Node
	known  bool // the Node object is there, and it is no control-plane node
	object *corev1.Node
}

type podUse struct {
	node       *nodeUse
	request    meter.Amounts
	pending    bool // has been without a node, and is
	counted    bool // on its node
	background bool // static or a DaemonSet's
	preempted  bool
}

// sums are over all nodes. All of them are whole numbers, so that nothing is lost however often a node changes.
type sums struct {
	meter.Meter
	nodes          int64
	share, squares int64 // of thousandths of nodes' scarce resource, and their squares
	pending        int64
}

// UsageSample is the state at one instant after step time 0.
type UsageSample struct {
	After               time.Duration
	Allocation          float64 // percent
	NodesInUse, Pending int64
}

// UsageSummary is a run from step time 0 to its end.
type UsageSummary struct {
	// Means over the time: percent of the scarce resource, points, nodes, dollars an hour and watts.
	Allocation, PackingDensity, Fragmentation, Imbalance float64
	NodesInUse, CostPerHour, Watts                       float64
	// Seconds is the length of that time.
	Seconds     float64
	Preemptions int
	Samples     []UsageSample
	// Pods, and those without a node, at the end; and what was asked for on nodes then.
	Pods, Unscheduled                     int
	UsedCPUMilli, UsedBytes, UsedGPUMilli int64
}

// totals are integrals over the time.
type totals struct {
	seconds, inUseSeconds                                                       float64
	allocation, density, balance, nodes, dollars, watts, fragmentation, samples float64
}

// NewUsage counts from nothing: it must see every commit.
func NewUsage() *Usage {
	return &Usage{
		nodes: map[string]*nodeUse{}, pods: map[string]*podUse{}, types: map[meter.Amounts]int64{},
		gpus: NewGPUs(), claimed: map[string][]deviceID{}, devices: map[deviceID]*deviceUse{},
	}
}

// Begin is step time 0.
func (u *Usage) Begin(now sim.Time) { u.begun, u.origin, u.now = true, now, now }

// Commit takes over a commit.
func (u *Usage) Commit(c cluster.Commit) {
	u.advance(c.At)
	u.gpus.Commit(c)
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Nodes:
			node, _ := change.New.(*corev1.Node)
			u.setNode(change.Key, node)
		case api.Pods:
			pod, _ := change.New.(*corev1.Pod)
			u.setPod(change.Key, pod)
		case api.ResourceSlices:
			u.setSlice(change)
		case api.ResourceClaims:
			u.setClaim(change.Key)
		}
	}
}

// setNode takes over what is new about a node; nil is one that is gone.
func (u *Usage) setNode(name string, node *corev1.Node) {
	n := u.node(name)
	u.change(n, func() {
		n.object, n.known = node, node != nil && !isControlPlane(node) && name != SchedulerNode
		if n.known {
			n.SetCapacity(u.gpus.capacityOf(node), node.Labels)
		}
	})
	if node == nil {
		delete(u.nodes, name) // Its pods keep it until they are gone.
	}
}

// Price returns what a node costs in an hour. counts is false if figures leave the node out.
func (u *Usage) Price(node string) (microDollars int64, counts bool) {
	if n := u.nodes[node]; n != nil && n.known {
		return n.Rate.MicroDollarsPerHour, true
	}
	return 0, false
}

// GPUs returns the counter of GPUs.
func (u *Usage) GPUs() *GPUs { return u.gpus }

func isControlPlane(n *corev1.Node) bool {
	_, is := n.Labels["node-role.kubernetes.io/control-plane"]
	return is
}

func (u *Usage) node(name string) *nodeUse {
	n := u.nodes[name]
	if n == nil {
		n = &nodeUse{}
		u.nodes[name] = n
	}
	return n
}

// change lets a node be changed and keeps the sums true.
func (u *Usage) change(n *nodeUse, do func()) {
	u.sum.count(n, -1)
	do()
	u.sum.count(n, 1)
}

func (s *sums) count(n *nodeUse, sign int64) {
	if !n.known {
		return
	}
	share := n.Millionths(n.Used) / 1000
	s.Count(&n.Node, sign)
	s.nodes += sign
	s.share += sign * share
	s.squares += sign * share * share
}

// setPod takes over what is new about a pod; nil is one that is gone.
func (u *Usage) setPod(key string, pod *corev1.Pod) {
	p := u.pods[key]
	if pod == nil {
		if p != nil {
			u.forget(key, p)
		}
		return
	}
	if p == nil {
		p = &podUse{background: IsBackground(pod), request: u.gpus.requestOf(pod)}
		u.pods[key] = p
		if !p.background {
			u.types[p.request]++
		}
		if p.pending = pod.Spec.NodeName == ""; p.pending {
			u.sum.pending++
		}
	}
	if pod.Spec.NodeName != "" && p.node == nil {
		p.node = u.node(pod.Spec.NodeName)
		u.recountGPUs(p, pod)
		u.stopsWaiting(p)
	}
	if p.node != nil && p.counted == api.IsPodTerminal(pod) {
		u.count(p, !p.counted)
	}
	if !p.preempted && IsPreempted(pod) {
		p.preempted = true
		u.result.Preemptions++
	}
}

// recountGPUs is called when a pod gets its node. Only then is the size of its time slices and claims known.
func (u *Usage) recountGPUs(p *podUse, pod *corev1.Pod) {
	if p.request.GPU == 0 && len(pod.Spec.ResourceClaims) == 0 {
		return
	}
	if !p.background {
		u.types[p.request]--
		u.types[meter.Amounts{CPU: p.request.CPU, Memory: p.request.Memory, GPU: u.gpus.OfPod(pod)}]++
	}
	p.request = u.gpus.requestOf(pod)
}

// forget takes a pod away.
func (u *Usage) forget(key string, p *podUse) {
	if p.counted {
		u.count(p, false)
	}
	u.stopsWaiting(p)
	delete(u.pods, key)
}

// count puts a pod onto its node's account, or takes it from there.
func (u *Usage) count(p *podUse, on bool) {
	p.counted = on
	sign := int64(1)
	if !on {
		sign = -1
	}
	u.change(p.node, func() {
		p.node.Used.Add(p.request, sign)
		if !p.background {
			p.node.Pods += sign
		}
	})
}

// stopsWaiting ends a pod's time without a node, if it had one: pods may be made with a node.
func (u *Usage) stopsWaiting(p *podUse) {
	if p.pending {
		p.pending = false
		u.sum.pending--
	}
}

// IsBackground reports whether a pod comes with its node: a static pod, one of a DaemonSet, or one of an installed scheduler.
func IsBackground(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == "DaemonSet" ||
		pod.Spec.NodeName == SchedulerNode
}

// IsPreempted reports whether the scheduler has preempted a pod.
func IsPreempted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Reason == corev1.PodReasonPreemptionByScheduler
	})
}

// advance adds up the time until now, in which nothing has changed.
func (u *Usage) advance(now sim.Time) {
	if !u.begun || now <= u.now {
		return
	}
	first := (u.now.Duration() - u.origin.Duration() + SampleInterval - 1) / SampleInterval * SampleInterval
	for after := first; after < now.Duration()-u.origin.Duration(); after += SampleInterval {
		u.sample(after)
	}
	seconds := (now.Duration() - u.now.Duration()).Seconds()
	u.now = now
	t := &u.totals
	t.seconds += seconds
	t.allocation += float64(u.sum.Allocation() * seconds)
	t.balance += float64(u.sum.balance() * seconds)
	t.nodes += float64(float64(u.sum.NodesInUse) * seconds)
	t.dollars += float64(u.sum.DollarsPerHour() * seconds)
	t.watts += float64(u.sum.Watts() * seconds)
	if u.sum.NodesInUse > 0 {
		t.inUseSeconds += seconds
		t.density += float64(u.sum.PackingDensity() * seconds)
	}
}

// sample takes down the state that an instant begins with.
func (u *Usage) sample(after time.Duration) {
	u.totals.samples++
	u.totals.fragmentation += u.fragmentation()
	u.result.Samples = append(u.result.Samples, UsageSample{after, u.sum.Allocation(), u.sum.NodesInUse, u.sum.pending})
}

// balance is the deviation of the nodes' shares, in points.
func (s *sums) balance() float64 {
	if s.nodes == 0 {
		return 0
	}
	mean := float64(s.share) / float64(s.nodes)
	return math.Sqrt(max(0, float64(s.squares)/float64(s.nodes)-float64(mean*mean))) / 10
}

// fragmentation is how much of the scarce resource is free, but of no use to a pod drawn from those that have been
// created: the expectation that the FGD paper defines for GPUs (USENIX ATC 2023, section 4), in percent of the capacity.
func (u *Usage) fragmentation() float64 {
	all := u.sum.Capacity
	var pods, useless int64
	for request, count := range u.types { //sim:unordered sums of whole numbers
		if request.Scarce(all) == 0 {
			continue
		}
		pods += count
		for _, n := range u.nodes { //sim:unordered sums of whole numbers
			if free := n.free(); n.known && !free.Holds(request) {
				useless += count * max(0, free.Scarce(all))
			}
		}
	}
	if all.Scarce(all) == 0 {
		return 0
	}
	return 100 * float64(useless) / float64(max(pods, 1)*all.Scarce(all))
}

func (n *nodeUse) free() meter.Amounts {
	free := n.Capacity
	free.Add(n.Used, -1)
	return free
}

// Finish sums up; now is the end of the run. A served cluster goes on, so it may be called again.
func (u *Usage) Finish(now sim.Time) UsageSummary {
	u.advance(now)
	r, t := u.result, &u.totals
	mean := func(total, seconds float64) float64 { return total / max(seconds, math.SmallestNonzeroFloat64) }
	r.Seconds = t.seconds
	r.Allocation, r.Imbalance = mean(t.allocation, t.seconds), mean(t.balance, t.seconds)
	r.NodesInUse, r.CostPerHour, r.Watts = mean(t.nodes, t.seconds), mean(t.dollars, t.seconds), mean(t.watts, t.seconds)
	r.PackingDensity, r.Fragmentation = mean(t.density, t.inUseSeconds), mean(t.fragmentation, t.samples)
	for _, p := range u.pods { //sim:unordered counts
		if !p.background {
			r.Pods++
		}
		if p.node == nil {
			r.Unscheduled++
		}
	}
	r.UsedCPUMilli, r.UsedBytes, r.UsedGPUMilli = u.sum.Used.CPU, u.sum.Used.Memory, u.sum.Used.GPU
	return r
}
