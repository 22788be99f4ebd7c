package runtime

import (
	"container/heap"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// maxBatchAge is how long a node order may be reused (pkg/scheduler/framework/runtime/batch.go).
const maxBatchAge = 500 * time.Millisecond

// Label values for the results of requesting a hint and for the reasons why a node order was discarded
// (pkg/scheduler/metrics/metrics.go).
const (
	batchNoHint      = "no_hint"
	batchHintUsed    = "hint_used"
	batchHintNotUsed = "hint_not_used"

	flushPodSkipped      = "pod_skipped"
	flushPodNominated    = "pod_nominated"
	flushRescoreError    = "rescore_error"
	flushNodeMissing     = "node_missing"
	flushNodeNotFull     = "node_not_full"
	flushEmptyList       = "empty_list"
	flushExpired         = "expired"
	flushPodIncompatible = "pod_incompatible"
	flushPodNotBatchable = "pod_not_batchable"
)

// batch implements opportunistic batching (KEP-5598). It reuses the sorted nodes of one pod's attempt for the following
// pods, as long as they have the same signature and follow directly. Before v1.37, each must also fill its node.
type batch struct {
	f *Framework

	signature string
	order     *order // nil if there is none
	created   time.Duration

	// The last attempt that found a node.
	number int64
	chosen string
}

// hint returns the node to try first for the pod, or "".
func (b *batch) hint(c *framework.Cycle) string {
	if why := b.refresh(c); why != "" {
		if why != flushNothing {
			b.f.observe().BatchFlushed(b.f.ProfileName(), why)
		}
		b.f.observe().BatchAttempt(b.f.ProfileName(), batchNoHint)
		return ""
	}
	return b.order.pop(b.f.handle.Draw)
}

// flushNothing means that there is no node order to discard.
const flushNothing = "nothing"

// refresh brings the node order up to date for the pod. It returns the reason why the order cannot be used, or "". The order is
// then kept, but usually replaced by the next attempt that finds a node.
func (b *batch) refresh(c *framework.Cycle) string {
	switch {
	case b.order == nil || b.order.Len() == 0:
		return flushNothing
	case c.Number != b.number+1:
		return flushPodSkipped // The previous pod belonged to another profile, or its attempt failed.
	case b.f.rescores() && c.Pod.Pod.Status.NominatedNodeName != "":
		return flushPodNominated
	case c.Signature == "" || c.Signature != b.signature:
		return flushPodIncompatible
	case b.f.monotonic()-b.created > maxBatchAge:
		return flushExpired
	}
	last := c.Snapshot.Node(b.chosen)
	if last == nil {
		return flushNodeMissing
	}
	// If the pod fits on the previous pod's node, that node may still be the best.
	switch status := b.f.Filter(c, last); {
	case status.IsRejected():
		return ""
	case status.IsSuccess() && b.f.rescores():
		return b.rescore(c, last.Slot)
	}
	return flushNodeNotFull
}

// store records the node chosen in an attempt, whether it was the hinted one, and the order of the other nodes, if any.
func (b *batch) store(c *framework.Cycle, hinted, chosen string, others *order) {
	b.number, b.chosen = c.Number, chosen
	if hinted == chosen {
		b.f.observe().BatchAttempt(b.f.ProfileName(), batchHintUsed)
		return
	}
	if hinted != "" {
		b.f.observe().BatchAttempt(b.f.ProfileName(), batchHintNotUsed)
	}
	if c.Signature != "" && others != nil {
		b.signature, b.order, b.created = c.Signature, others, b.f.monotonic()
		c.AfterCharge(func() { b.created = b.f.monotonic() })
		return
	}
	why := flushPodNotBatchable
	if others == nil {
		why = flushEmptyList
	}
	b.f.observe().BatchFlushed(b.f.ProfileName(), why)
	b.order = nil
}

// order contains nodes from the highest score to the lowest, with ties broken by a rule.
type order struct {
	tie    Tie
	names  []string
	totals []int64
	// raw has the raw scores of each node by scorer. Its rows are nil before v1.37.
	raw    [][]int64
	sorted bool // whether the heap has been initialised
}

// unkept means that the order was not kept because the pod has no signature.
var unkept = &order{}

// newOrder copies the scores of an attempt.
func newOrder(c *framework.Cycle, slots []int32, totals []int64, tie Tie) *order {
	o := &order{tie: tie, names: make([]string, len(slots)), totals: slices.Clone(totals), raw: make([][]int64, len(slots))}
	for i, slot := range slots {
		o.names[i] = c.Snapshot.Name(slot)
	}
	return o
}

// without removes the node at the given index, which was selected.
func (o *order) without(winner int) *order {
	if o.tie == TieUpstream {
		o.pop(nil)
	} else {
		o.remove(winner)
	}
	return o
}

// pop removes the best node and returns its name.
func (o *order) pop(draw func(int) int) string {
	if o.tie != TieUpstream {
		return o.remove(o.tie.best(o.totals, func(i int) string { return o.names[i] }, draw))
	}
	if !o.sorted {
		heap.Init(o)
		o.sorted = true
	}
	return heap.Pop(o).(string)
}

func (o *order) remove(i int) string {
	name := o.names[i]
	o.Swap(i, o.Len()-1)
	o.Pop()
	return name
}

// Len implements heap.Interface. The heap must be the same as upstream's, because it decides ties (nodeScoreHeap in
// pkg/scheduler/framework/sorted_nodes.go).
func (o *order) Len() int           { return len(o.names) }
func (o *order) Less(i, j int) bool { return o.totals[i] > o.totals[j] }
func (o *order) Swap(i, j int) {
	o.names[i], o.names[j] = o.names[j], o.names[i]
	o.totals[i], o.totals[j] = o.totals[j], o.totals[i]
	o.raw[i], o.raw[j] = o.raw[j], o.raw[i]
}
func (o *order) Push(any) { panic("scheduler: an order of nodes does not grow") }
func (o *order) Pop() any {
	last := o.Len() - 1
	name := o.names[last]
	o.names, o.totals, o.raw = o.names[:last], o.totals[:last], o.raw[:last]
	return name
}
