package noderesources

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Fit is the plugin NodeResourcesFit.
type Fit struct {
	signedByRequests
	handle  *framework.Handle
	ignored map[string]bool // ignored extended resources; a trailing slash denotes a group
	scorer  *allocationScorer
	demands framework.StateKey
	scores  framework.StateKey
	refusal refusals
}

// FitArgs are the NodeResourcesFitArgs.
type FitArgs struct {
	IgnoredResources      []string
	IgnoredResourceGroups []string
	Strategy              Strategy
}

// NewFit returns the plugin.
func NewFit(h *framework.Handle, args FitArgs) (*Fit, error) {
	scorer, err := newAllocationScorer(h, args.Strategy)
	if err != nil {
		return nil, err
	}
	f := &Fit{handle: h, scorer: scorer, demands: h.NewStateKey(), scores: h.NewStateKey(), ignored: map[string]bool{}}
	for _, name := range args.IgnoredResources {
		f.ignored[name] = true
	}
	for _, group := range args.IgnoredResourceGroups {
		f.ignored[group+"/"] = true
	}
	f.refusal.symbols = h.Symbols
	return f, nil
}

func (*Fit) Name() string { return names.NodeResourcesFit }

// PreFilter determines the requests to compare.
func (f *Fit) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	demands := c.Pod.Demands
	if len(f.ignored) > 0 {
		demands = nil
		for _, d := range c.Pod.Demands {
			if !f.ignores(f.handle.Symbols.ResourceName(d.Column)) {
				demands = append(demands, d)
			}
		}
	}
	c.Write(f.demands, &fitState{demands: demands})
	return nil, nil
}

// fitState contains the requests to compare, and the last rejection, because most nodes are rejected for the same
// reason.
type fitState struct {
	demands []framework.Demand
}

func (f *Fit) ignores(name corev1.ResourceName) bool {
	if !framework.IsExtended(name) {
		return false
	}
	group, _, _ := strings.Cut(string(name), "/")
	return f.ignored[string(name)] || f.ignored[group+"/"]
}

// Filter rejects nodes with insufficient free resources.
func (f *Fit) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	state := framework.StateOf[fitState](c, f.demands)
	if c.Resize {
		return f.filterResize(c.Pod, state.demands, node)
	}
	var lack lack
	if int64(len(node.Pods))+1 > node.AllowedPods {
		lack.pods = true
	}
	for _, d := range state.demands {
		capacity := node.Allocatable.At(d.Column)
		if d.Amount > capacity-node.Requested.At(d.Column) {
			lack.add(d.Column, d.Amount > capacity)
		}
	}
	return f.refusal.status(&lack)
}

// FilterSlot implements framework.ColumnFilter.
func (f *Fit) FilterSlot(c *framework.Cycle, slot int32) *framework.Status {
	s := c.Snapshot
	state := framework.StateOf[fitState](c, f.demands)
	lack := lack{pods: s.PodCount[slot] >= s.AllowedPods[slot]}
	for _, d := range state.demands {
		if d.Column >= len(s.Allocatable) {
			return f.Filter(c, s.Nodes[slot])
		}
		if capacity := s.Allocatable[d.Column][slot]; d.Amount > capacity-s.Requested[d.Column][slot] {
			lack.add(d.Column, d.Amount > capacity)
		}
	}
	return f.refusal.status(&lack)
}

// AppendLocalFilterClass implements framework.LocalFilter.
func (f *Fit) AppendLocalFilterClass(key []byte, c *framework.Cycle) []byte {
	demands := framework.StateOf[fitState](c, f.demands).demands
	key = binary.AppendUvarint(key, uint64(len(demands)))
	for _, d := range demands {
		key = binary.AppendVarint(binary.AppendUvarint(key, uint64(d.Column)), d.Amount)
	}
	return key
}

// lack describes the resources that a node does not have enough of.
type lack struct {
	pods    bool
	never   bool   // whether the request exceeds the capacity of the empty node
	columns uint64 // the first 62 columns as a bit set
	more    []int  // further columns
}

const bitColumns = 62

func (l *lack) add(column int, never bool) {
	l.never = l.never || never
	if column < bitColumns {
		l.columns |= 1 << column
	} else {
		l.more = append(l.more, column)
	}
}

// refusals caches the statuses for equal lacks.
type refusals struct {
	symbols *framework.Symbols
	known   map[uint64]*framework.Status
}

func (r *refusals) status(l *lack) *framework.Status {
	key := l.columns << 2
	if l.pods {
		key |= 1
	}
	if l.never {
		key |= 2
	}
	if key == 0 && len(l.more) == 0 {
		return nil
	}
	if status := r.known[key]; status != nil && len(l.more) == 0 {
		return status
	}
	status := r.build(l)
	if len(l.more) == 0 {
		if r.known == nil {
			r.known = map[uint64]*framework.Status{}
		}
		r.known[key] = status
	}
	return status
}

func (r *refusals) build(l *lack) *framework.Status {
	code := framework.Unschedulable
	if l.never {
		code = framework.UnschedulableAndUnresolvable
	}
	var reasons []string
	if l.pods {
		reasons = append(reasons, "Too many pods")
	}
	for column := range bitColumns {
		if l.columns&(1<<column) != 0 {
			reasons = append(reasons, "Insufficient "+string(r.symbols.ResourceName(column)))
		}
	}
	for _, column := range l.more {
		reasons = append(reasons, "Insufficient "+string(r.symbols.ResourceName(column)))
	}
	return framework.Rejection(names.NodeResourcesFit, code, reasons...)
}

// PreScore determines the resources to score.
func (f *Fit) PreScore(c *framework.Cycle, _ []int32) *framework.Status {
	requests := c.Pod.Containers
	if pod := c.Pod.Pod; pod.Spec.Resources != nil && f.handle.Minor >= 38 { // kubernetes/kubernetes pull request 143765
		requests = f.handle.Symbols.ScoredRequest(pod)
	}
	c.Write(f.scores, f.scorer.prepare(requests))
	return nil
}

// Score scores a node with the configured strategy.
func (f *Fit) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	return f.scorer.score(framework.StateOf[scoreState](c, f.scores), node), nil
}

// ScoreSlots implements framework.ColumnScorer.
func (f *Fit) ScoreSlots(c *framework.Cycle, slots []int32, scores []int64) {
	f.scorer.scoreSlots(framework.StateOf[scoreState](c, f.scores), c.Snapshot, slots, scores)
}

// AppendLocalScoreClass implements framework.LocalScorer.
func (f *Fit) AppendLocalScoreClass(key []byte, c *framework.Cycle) []byte {
	return framework.StateOf[scoreState](c, f.scores).appendTo(key)
}

// EventsToRegister registers new nodes, changes of nodes, and pods that release resources.
func (f *Fit) EventsToRegister() []framework.ClusterEventWithHint {
	return []framework.ClusterEventWithHint{
		{Event: framework.ClusterEvent{Resource: framework.Pod, Action: framework.Delete | framework.UpdatePodScaleDown}, Hint: f.afterPodEvent},
		{Event: framework.ClusterEvent{Resource: framework.Node, Action: framework.Add | framework.UpdateNodeAllocatable}, Hint: f.afterNodeChange},
	}
}

func (f *Fit) afterPodEvent(pod *corev1.Pod, before, after any) (framework.Hint, error) {
	was, is, err := helper.As[corev1.Pod](before, after)
	if err != nil {
		return framework.Queue, err
	}
	freed := false
	switch {
	case framework.IsResizeDeferred(pod) && cmp.Or(was.Spec.NodeName, was.Status.NominatedNodeName) != pod.Spec.NodeName:
	case is == nil:
		freed = was.Spec.NodeName != "" || was.Status.NominatedNodeName != ""
	case is.UID == pod.UID:
		freed = true // The pending pod itself now requests less.
	case is.Spec.NodeName != "":
		freed = f.shrank(pod, was, is)
	}
	if freed {
		return framework.Queue, nil
	}
	return framework.QueueSkip, nil
}

// shrank reports whether another pod has reduced its request for a resource that the pending pod requests.
func (f *Fit) shrank(pod, was, is *corev1.Pod) bool {
	before, after := f.handle.Symbols.RequestOf(was), f.handle.Symbols.RequestOf(is)
	for _, d := range f.handle.Symbols.RequestOf(pod).Demands {
		if before.Amounts.At(d.Column) > after.Amounts.At(d.Column) {
			return true
		}
	}
	return false
}

func (f *Fit) afterNodeChange(pod *corev1.Pod, before, after any) (framework.Hint, error) {
	was, is, err := helper.As[corev1.Node](before, after)
	if err != nil {
		return framework.Queue, err
	}
	if framework.IsResizeDeferred(pod) && is.Name != pod.Spec.NodeName {
		return framework.QueueSkip, nil
	}
	request := f.handle.Symbols.RequestOf(pod)
	capacity, pods := f.handle.Symbols.Vector(is.Status.Allocatable)
	if pods < 1 || !fitsEmpty(request.Demands, capacity) {
		if was != nil && f.outgrewNominated(pod, request.Demands, was, capacity) {
			return framework.Queue, nil
		}
		return framework.QueueSkip, nil
	}
	if was == nil {
		return framework.Queue, nil
	}
	earlier, earlierPods := f.handle.Symbols.Vector(was.Status.Allocatable)
	if pods > earlierPods {
		return framework.Queue, nil
	}
	for _, d := range request.Demands {
		if capacity.At(d.Column) > earlier.At(d.Column) {
			return framework.Queue, nil
		}
	}
	return framework.QueueSkip, nil
}

// outgrewNominated reports whether the pod's nominated node has just become too small for it, so that it should preempt elsewhere. Scalar
// resources do not count, because they vanish while a device plugin restarts (kubernetes/kubernetes pull request 142595).
func (f *Fit) outgrewNominated(pod *corev1.Pod, demands []framework.Demand, was *corev1.Node, capacity framework.Vector) bool {
	if f.handle.Minor < 38 || pod.Spec.SchedulingGroup != nil || pod.Status.NominatedNodeName != was.Name {
		return false
	}
	earlier, pods := f.handle.Symbols.Vector(was.Status.Allocatable)
	return pods > 0 && fitsEmpty(demands, earlier) && slices.ContainsFunc(demands, func(d framework.Demand) bool {
		return d.Column <= framework.ColumnEphemeralStorage && d.Amount > capacity.At(d.Column)
	})
}

func fitsEmpty(demands []framework.Demand, capacity framework.Vector) bool {
	for _, d := range demands {
		if d.Amount > capacity.At(d.Column) {
			return false
		}
	}
	return true
}
