package measures

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// The lines of a History, in the order of the report.
const (
	lineWanted = iota
	lineAvailable
	linePending
	lineNodes
	lineRequests
	lineErrors
	lineJobsWaiting
	lineJobsRunning
	lineJobsDone
	lineJobsFailed
	lineCount
)

var lineNames = [lineCount]string{
	reports.LineWanted, reports.LineAvailable, reports.LinePending, reports.LineNodes, reports.LineRequests, reports.LineErrors,
	reports.LineJobsWaiting, reports.LineJobsRunning, reports.LineJobsDone, reports.LineJobsFailed,
}

// History records the series of a report's timeline. It keeps the minimum and maximum of each interval, and doubles the
// width of the intervals when there are too many.
type History struct {
	begin sim.Time
	width sim.Time
	last  int // the interval of the last change
	now   [lineCount]int64
	low   [lineCount][]int64
	high  [lineCount][]int64
	// parts are in the order in which they first changed.
	parts []*part
	byKey map[objectKey]*part
	// following is true after Follow.
	following bool
}

const (
	maxIntervals = 480
	firstWidth   = sim.Time(100e6) // 100 ms
)

// NewHistory returns a History that starts now.
func NewHistory(now sim.Time) *History {
	h := &History{begin: now, width: firstWidth, byKey: map[objectKey]*part{}}
	for i := range h.low {
		h.low[i], h.high[i] = []int64{0}, []int64{0}
	}
	return h
}

// Commit records the changes of a commit.
func (h *History) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		if h.following && change.Resource.HasReplicas() {
			continue
		}
		before, after := numbersOf(change.Old), numbersOf(change.New)
		if change.New == nil { // A Job that has ended still counts.
			before[lineJobsDone], before[lineJobsFailed] = 0, 0
		}
		h.commitParts(c.At, change, &before, &after)
		h.move(c.At, &before, &after)
	}
}

// Follow makes the lines of replicas show those that really serve in a cluster, and not those that the workloads' statuses count.
func (h *History) Follow(c *cluster.Cluster) {
	record := health.Of(c)
	update := func(w *health.Workload, _ *health.Replica) {
		if w.Resource == nil {
			return
		}
		p := h.part(reports.OfWorkload, w.Resource, api.Key(w.Ref.Namespace, w.Ref.Name))
		by := values{partWanted: int32(w.Desired) - p.now[partWanted], partAvailable: int32(w.Serving) - p.now[partAvailable]}
		h.add(record.Now(), p, by)
		h.move(record.Now(), &[lineCount]int64{}, &[lineCount]int64{lineWanted: int64(by[partWanted]), lineAvailable: int64(by[partAvailable])})
	}
	h.following = true
	record.OnChange(update)
	for _, w := range record.Replicated() {
		if w.Desired+w.Serving > 0 {
			update(w, nil)
		}
	}
}

// move changes the lines by the difference of two results of numbersOf.
func (h *History) move(at sim.Time, before, after *[lineCount]int64) {
	if *before != *after {
		h.advance(at)
		for l := range h.now {
			if after[l] != before[l] {
				h.now[l] += after[l] - before[l]
				h.low[l][h.last], h.high[l][h.last] = min(h.low[l][h.last], h.now[l]), max(h.high[l][h.last], h.now[l])
			}
		}
	}
}

// numbersOf is what an object adds to each line.
func numbersOf(o api.Object) (n [lineCount]int64) {
	switch o := o.(type) {
	case nil:
	case *corev1.Pod:
		if o.Status.Phase == corev1.PodPending {
			n[linePending] = 1
		}
	case *batchv1.Job:
		n[lineOfJob(o)] = 1
	case *corev1.Node:
		if api.IsNodeReady(o) {
			n[lineNodes] = 1
		}
	default:
		if replicas, counts := api.ReplicasOf(o); counts && api.ControllerOf(api.Meta(o)) == nil {
			n[lineWanted], n[lineAvailable] = int64(replicas.Desired), int64(replicas.Available)
		}
	}
	return n
}

// advance adds intervals up to the one that contains now.
func (h *History) advance(now sim.Time) {
	index := int((now - h.begin) / h.width)
	if index <= h.last {
		return
	}
	for index >= maxIntervals {
		h.halve()
		index /= 2
	}
	if index <= h.last {
		return
	}
	for l := range h.now {
		for len(h.low[l]) <= index {
			value := h.now[l]
			if l == lineRequests || l == lineErrors {
				value = 0
			}
			h.low[l], h.high[l] = append(h.low[l], value), append(h.high[l], value)
		}
	}
	h.last = index
}

// Response counts a response of an API server, which may be an earlier one than the last. Errors are those that the server is
// responsible for: 429 and 5xx.
func (h *History) Response(at sim.Time, code int) {
	h.advance(at)
	index := max(int((at-h.begin)/h.width), 0)
	h.high[lineRequests][index]++
	if code == 429 || code >= 500 {
		h.high[lineErrors][index]++
	}
}

// halve merges each pair of adjacent intervals.
func (h *History) halve() {
	for l := range h.low {
		low, high := h.low[l], h.high[l]
		for i := 0; i < len(low); i += 2 {
			next := min(i+1, len(low)-1)
			most := max(high[i], high[next])
			if (l == lineRequests || l == lineErrors) && next > i {
				most = high[i] + high[next]
			}
			low[i/2], high[i/2] = min(low[i], low[next]), most
		}
		h.low[l], h.high[l] = low[:(len(low)+1)/2], high[:(len(high)+1)/2]
	}
	for _, p := range h.parts {
		p.halve()
	}
	h.last, h.width = h.last/2, h.width*2
}

// Report returns the history until a moment. zero is when the steps began.
func (h *History) Report(now, zero sim.Time) *reports.History {
	return h.report(now, zero, 0, lineJobsWaiting)
}

// report returns the lines from first up to end.
func (h *History) report(now, zero sim.Time, first, end int) *reports.History {
	h.advance(now)
	r := &reports.History{From: h.begin.Sub(zero).Seconds(), Width: h.width.Duration().Seconds()}
	for l := first; l < end; l++ {
		low, high := h.low[l], h.high[l]
		if l == lineRequests || l == lineErrors {
			low = high
		}
		r.Lines = append(r.Lines, reports.Line{Name: lineNames[l], Low: reports.Numbers(low), High: reports.Numbers(high)})
	}
	return r
}
