package jobs

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/reports"
)

// Cause is why a job waited at a moment.
type Cause uint8

// The first causes follow from what was free on the nodes that take the job. Of these, the first that is true counts.
const (
	TooFewGPUs Cause = iota
	TooFewCPUs
	TooLittleMemory
	// Fragmented means that the nodes had enough together, but not in the right places.
	Fragmented
	// TooManyPods means that only the nodes' limit of pods was in the way.
	TooManyPods
	// OtherCause, QueueOrder and Quota apply while the nodes had room. OtherCause is the control plane's delays, or a plugin.
	OtherCause
	QueueOrder
	Quota
	// Preempted and LostNode apply to all waiting after such an interruption.
	Preempted
	LostNode
	causeCount
)

// causeNames are those of the causes in reports.
var causeNames = [causeCount]reports.WaitingCause{
	TooFewGPUs: reports.WaitedForGPUs, TooFewCPUs: reports.WaitedForCPUs, TooLittleMemory: reports.WaitedForMemory,
	Fragmented: reports.WaitedFragmented, TooManyPods: reports.WaitedForPodLimit, OtherCause: reports.WaitedOtherwise,
	QueueOrder: reports.WaitedForOrder, Quota: reports.WaitedForQuota,
	Preempted: reports.WaitedAfterPreemption, LostNode: reports.WaitedAfterFailure,
}

// CauseOf returns the cause that applies while the nodes have room for a job, and a queue holds it or not.
func CauseOf(h jobinfo.Hold) Cause {
	switch h {
	case jobinfo.HeldByOrder:
		return QueueOrder
	case jobinfo.HeldByQuota:
		return Quota
	}
	return OtherCause
}

// IsInterruption reports whether a cause applies whatever is free.
func (c Cause) IsInterruption() bool { return c >= Preempted }

// Wait is a part of Record.Waited.
type Wait struct {
	From, To time.Duration
	// Cause is one from OtherCause on. Unless it is an interruption, it applies only while the nodes have room.
	Cause Cause
}

// AddWait adds a time in which the job waited.
func (r *Record) AddWait(w Wait) {
	if w.To <= w.From {
		return
	}
	r.Waited += w.To - w.From
	if last := len(r.Waits) - 1; last >= 0 && r.Waits[last].To == w.From && r.Waits[last].Cause == w.Cause {
		r.Waits[last].To = w.To
		return
	}
	r.Waits = append(r.Waits, w)
}

// Split has the time that a job has waited for each cause.
type Split [causeCount]time.Duration

// Explain divides the waiting time of each record among the causes. It replays what the nodes had free, so it needs no help from the
// scheduler, and works for every candidate at both levels of detail.
func Explain(o *Outcome) []Split {
	splits := make([]Split, len(o.Records))
	var edges []waitEdge
	for i := range o.Records {
		for _, w := range o.Records[i].Waits {
			if w.Cause.IsInterruption() {
				splits[i][w.Cause] += w.To - w.From
				continue
			}
			edges = append(edges, waitEdge{at: w.From, record: int32(i), cause: w.Cause, begins: true})
			edges = append(edges, waitEdge{at: w.To, record: int32(i), cause: w.Cause})
		}
	}
	if len(edges) > 0 {
		slices.SortFunc(edges, func(a, b waitEdge) int { return cmp.Compare(a.at, b.at) })
		replayWaits(o, edges, splits)
	}
	return splits
}

// waitEdge is the beginning or the end of a Wait.
type waitEdge struct {
	at     time.Duration
	record int32
	cause  Cause
	begins bool
}

func replayWaits(o *Outcome, edges []waitEdge, splits []Split) {
	history := newHistory(o)
	pools, boxOf := groupDemands(o, history)
	now := min(edges[0].at, history.nextChange())
	for len(edges) > 0 {
		next := min(edges[0].at, history.nextChange())
		for i := 0; next > now && i < len(pools); i++ {
			pools[i].root.charge(pools[i], next-now)
		}
		now = next
		history.advance(now, pools)
		for ; len(edges) > 0 && edges[0].at == now; edges = edges[1:] {
			e := &edges[0]
			boxOf[e.record].cross(e, &splits[e.record])
		}
	}
}

// MeanSplit returns the seconds that some records have waited on average, for the causes that occur.
func MeanSplit(splits []Split, records []int) (parts []reports.WaitingPart) {
	for cause, name := range causeNames {
		var sum float64
		for _, record := range records {
			sum += splits[record][cause].Seconds()
		}
		if sum != 0 {
			parts = append(parts, reports.WaitingPart{Cause: name, Seconds: sum / float64(len(records))})
		}
	}
	return parts
}

// Waiting returns the mean waiting time of the jobs that fit, divided among its causes.
func Waiting(o *Outcome) []reports.WaitingPart { return MeanSplit(Explain(o), Fitting(o)) }

// Fitting returns the indexes of the records of the jobs that fit.
func Fitting(o *Outcome) (records []int) {
	for i := range o.Records {
		if o.Records[i].State != NeverFits {
			records = append(records, i)
		}
	}
	return records
}
