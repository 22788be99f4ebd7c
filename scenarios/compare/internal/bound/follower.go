// Package bound follows the pods of a run, and finds a cost and a number of nodes in use that no scheduler can go below with them.
// It divides the run into periods, and solves a relaxation for each. If the pods or nodes may depend on the placement, there is no bound.
package bound

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/relaxation"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/sim"
)

// Bounds are the least cost and nodes in use. They apply to the pods while these had a node, so the run itself cannot beat them.
type Bounds struct{ DollarsPerHour, NodesInUse float64 }

// Follower records the pods of a run. It must see every commit.
type Follower struct {
	nodes map[string]*corev1.Node
	// rules has a pod for each combination of node selector, affinity and tolerations, and ruleIndexes its index by these fields.
	rules       []*nodefit.Pod
	ruleIndexes map[string]int
	stays       []*stay
	// current has the stays that have not ended, by the key of the pod.
	current map[string]*stay

	begun  bool
	origin sim.Time
	// unsteady is true if the nodes, or the number or size of pods, have changed in a way that may depend on the placement.
	// timingDepends is true if the time at which some pod came or went may depend on it.
	unsteady, timingDepends bool
}

// stay is the time of a pod on its node.
type stay struct {
	from, to sim.Time
	kind     relaxation.Pods // without a count
	// fixedOn is the node of a pod that has no choice: it was created there or comes with its node. Otherwise it is empty.
	fixedOn    string
	background bool
}

const never = sim.Time(math.MaxInt64)

// NewFollower returns a Follower that knows no objects yet.
func NewFollower() *Follower {
	return &Follower{nodes: map[string]*corev1.Node{}, ruleIndexes: map[string]int{}, current: map[string]*stay{}}
}

// Begin is step time 0.
func (f *Follower) Begin(now sim.Time) { f.begun, f.origin = true, now }

// Waited says that a step has waited for the cluster until a time. When pods come or go afterwards then depends on the placement.
func (f *Follower) Waited(sinceBegin time.Duration) {
	until := f.origin.Add(sinceBegin)
	isLater := func(s *stay) bool { return s.from > until || s.to > until && s.to != never }
	f.timingDepends = f.timingDepends || slices.ContainsFunc(f.stays, isLater)
}

// Commit takes over a commit.
func (f *Follower) Commit(c cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Nodes:
			node, _ := change.New.(*corev1.Node)
			f.setNode(change.Key, node)
		case api.Pods:
			f.setPod(change, c.At)
		default:
			f.unsteady = f.unsteady || f.begun && isAutoscaled(change)
			f.timingDepends = f.timingDepends || f.begun && rollsOut(change)
		}
	}
}

func (f *Follower) setNode(name string, node *corev1.Node) {
	if old := f.nodes[name]; f.begun && (old == nil || node == nil || !offersSame(old, node)) {
		f.unsteady = true
	}
	if f.nodes[name] = node; node == nil {
		delete(f.nodes, name)
	}
}

func offersSame(a, b *corev1.Node) bool {
	return maps.Equal(a.Labels, b.Labels) && equality.Semantic.DeepEqual(a.Spec.Taints, b.Spec.Taints) &&
		equality.Semantic.DeepEqual(a.Status.Allocatable, b.Status.Allocatable)
}

// isAutoscaled reports whether a HorizontalPodAutoscaler has changed a number of replicas.
func isAutoscaled(change *cluster.Change) bool {
	now, isAutoscaler := change.New.(*autoscalingv2.HorizontalPodAutoscaler)
	old, existed := change.Old.(*autoscalingv2.HorizontalPodAutoscaler)
	return isAutoscaler && existed && !now.Status.LastScaleTime.Equal(old.Status.LastScaleTime)
}

// rollsOut reports whether a workload gets a new template. Old pods then go as new ones become ready, which depends on their nodes.
func rollsOut(change *cluster.Change) bool {
	old, now := templateOf(change.Old), templateOf(change.New)
	return old != nil && now != nil && change.Old.GetGeneration() != change.New.GetGeneration() && !equality.Semantic.DeepEqual(old, now)
}

func templateOf(o api.Object) *corev1.PodTemplateSpec {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return &o.Spec.Template
	case *appsv1.StatefulSet:
		return &o.Spec.Template
	}
	return nil
}

func (f *Follower) setPod(change *cluster.Change, now sim.Time) {
	pod, _ := change.New.(*corev1.Pod)
	s := f.current[change.Key]
	if pod != nil && f.begun && (s != nil || change.Old == nil) {
		endsByItself := api.IsPodTerminal(pod) && pod.DeletionTimestamp == nil
		f.timingDepends = f.timingDepends || endsByItself || api.PodCondition(pod, corev1.DisruptionTarget) != nil
	}
	switch runs := pod != nil && pod.Spec.NodeName != "" && !api.IsPodTerminal(pod); {
	case runs && s == nil:
		s = &stay{from: now, to: never, kind: relaxation.Pods{Request: requestOf(pod)}, background: usage.IsBackground(pod)}
		if s.background || change.Old == nil {
			s.fixedOn = pod.Spec.NodeName
		} else {
			s.kind.Rules, s.kind.Alone = f.rulesOf(pod)
		}
		f.stays, f.current[change.Key] = append(f.stays, s), s
	case runs:
		f.unsteady = f.unsteady || requestOf(pod) != s.kind.Request
	case s != nil:
		s.to = now
		delete(f.current, change.Key)
	}
}

// requestOf leaves out GPUs that come as claims, time slices or MIG instances.
func requestOf(pod *corev1.Pod) relaxation.Amounts {
	list := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	var gpuMilli int64
	if r, err := gpu.RequestOf(pod); err == nil {
		gpuMilli = int64(r.GPUs) * r.Milli
	}
	return relaxation.Amounts{list.Cpu().MilliValue(), list.Memory().Value(), gpuMilli, 1}
}

// rulesOf returns the index of a pod's rules, and whether it repels the pods with the same ones from its node.
func (f *Follower) rulesOf(pod *corev1.Pod) (index int, alone bool) {
	rules := &corev1.Pod{Spec: corev1.PodSpec{
		NodeSelector: pod.Spec.NodeSelector, Affinity: pod.Spec.Affinity, Tolerations: pod.Spec.Tolerations,
	}}
	if a := pod.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		rules.Namespace, rules.Labels = pod.Namespace, pod.Labels
		parsed := nodefit.WithoutVolumes(nil, rules)
		alone, rules.Labels = parsed.ConflictsWith(parsed), nil
	}
	key, err := rules.Marshal() // The keys of maps are sorted.
	if err != nil {
		panic(fmt.Sprintf("bound: the rules of pod %s cannot be encoded: %v", pod.Name, err))
	}
	index, known := f.ruleIndexes[string(key)]
	if !known {
		index = len(f.rules)
		f.ruleIndexes[string(key)], f.rules = index, append(f.rules, nodefit.WithoutVolumes(nil, rules))
	}
	return index, alone
}

// AtEnd returns the bounds for the pods that have a node now. It returns false if it can prove none. u must have followed the same run.
func (f *Follower) AtEnd(u *usage.Usage) (b Bounds, found bool) {
	if f.unsteady {
		return b, false
	}
	return f.during(f.emptyNodes(u), never-1, never)
}

// Mean is like AtEnd, but returns the means over the time from Begin to end.
func (f *Follower) Mean(u *usage.Usage, end sim.Time) (mean Bounds, found bool) {
	if f.unsteady || f.timingDepends || end <= f.origin {
		return mean, false
	}
	nodes, cuts := f.emptyNodes(u), f.cuts(end)
	for i := 1; i < len(cuts); i++ {
		b, found := f.during(nodes, cuts[i-1], cuts[i])
		if !found {
			return Bounds{}, false
		}
		share := float64(cuts[i]-cuts[i-1]) / float64(end-f.origin)
		mean.DollarsPerHour += float64(share * b.DollarsPerHour)
		mean.NodesInUse += float64(share * b.NodesInUse)
	}
	return mean, true
}

// periodsOfChange is the number of periods in a run whose pods change all the time. No run has more than twice as many.
const periodsOfChange = 100

// cuts divides a run into periods. A period in which pods come or go is short, because only those that stay throughout it count.
func (f *Follower) cuts(end sim.Time) []sim.Time {
	times := []sim.Time{end}
	for _, s := range f.stays {
		times = append(times, min(s.from, end), min(s.to, end))
	}
	slices.Sort(times)
	cuts, longest := []sim.Time{f.origin}, (end-f.origin)/periodsOfChange
	for i, t := range times {
		if last := cuts[len(cuts)-1]; t > last && (t == end || times[i+1]-last > longest) {
			cuts = append(cuts, t)
		}
	}
	return cuts
}

// emptyNodes returns each node as a kind without a count, by its name.
func (f *Follower) emptyNodes(u *usage.Usage) map[string]relaxation.Nodes {
	all := map[string]relaxation.Nodes{}
	for name, node := range f.nodes { //sim:unordered builds another map
		has, suits := node.Status.Allocatable, make([]byte, len(f.rules))
		for i, rules := range f.rules {
			if rules.Suits(node) {
				suits[i] = 1
			}
		}
		price, counts := u.Price(name)
		all[name] = relaxation.Nodes{
			Room:         relaxation.Amounts{has.Cpu().MilliValue(), has.Memory().Value(), u.GPUs().OfNode(node), has.Pods().Value()},
			MicroDollars: price, Free: !counts, Suits: string(suits),
		}
	}
	return all
}

// during returns the bounds for the pods that have a node throughout a period.
func (f *Follower) during(empty map[string]relaxation.Nodes, from, to sim.Time) (b Bounds, found bool) {
	nodes, podIndexes := maps.Clone(empty), map[relaxation.Pods]int{}
	var pods []relaxation.Pods
	var fixedNodes, fixedPrice int64
	for _, s := range f.stays {
		n, isFixed := nodes[s.fixedOn]
		switch {
		case s.from > from || s.to < to:
		case isFixed:
			for r := range n.Room {
				n.Room[r] = max(0, n.Room[r]-s.kind.Request[r])
			}
			if !s.background && !n.Free {
				n.Free, fixedNodes, fixedPrice = true, fixedNodes+1, fixedPrice+n.MicroDollars
			}
			nodes[s.fixedOn] = n
		case s.fixedOn == "":
			if _, known := podIndexes[s.kind]; !known {
				podIndexes[s.kind], pods = len(pods), append(pods, s.kind)
			}
			pods[podIndexes[s.kind]].Count++
		}
	}
	inUse, price, found := relaxation.Least(pods, kindsOf(nodes))
	return Bounds{float64(fixedPrice+price) / 1e6, float64(fixedNodes + inUse)}, found
}

// kindsOf counts equal nodes.
func kindsOf(nodes map[string]relaxation.Nodes) (all []relaxation.Nodes) {
	indexes := map[relaxation.Nodes]int{}
	for _, name := range api.SortedKeys(nodes) {
		n := nodes[name]
		if _, known := indexes[n]; !known {
			indexes[n], all = len(all), append(all, n)
		}
		all[indexes[n]].Count++
	}
	return all
}
