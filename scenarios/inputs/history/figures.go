package history

import (
	"cmp"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Figures sum up an Outcome. A wait that has not ended counts until the end of the recording.
type Figures struct {
	// Scheduling has the seconds from the creation of each new pod until it got a node or was deleted.
	Scheduling []float64
	// Readiness has those until it was ready, had ended or was deleted.
	Readiness []float64
	// Convergence has the seconds of each roll-out.
	Convergence []float64
	// Preemptions counts the pods that a scheduler has preempted.
	Preemptions int
	// Pending is the number of pods without a node. NodesInUse is that of the nodes with a pod that is not a DaemonSet's and has not ended.
	Pending, NodesInUse Curve
	// Placed is the number of the pods on those nodes, without those of DaemonSets.
	Placed Curve
}

// Figures returns those of a recording that ends at a moment. What happened later does not count.
func (o *Outcome) Figures(end Moment) *Figures {
	f := &Figures{}
	var pending []span
	used := map[string][]span{}
	for _, p := range o.Pods {
		placed := p.first(end, Bound, Deleted, Ended)
		pending = append(pending, span{from: max(p.At[Created], 0), to: placed})
		if created := p.At[Created]; created.IsRecorded() && created <= end {
			f.Scheduling = append(f.Scheduling, seconds(placed-created))
			f.Readiness = append(f.Readiness, seconds(p.first(end, Ready, Deleted, Ended)-created))
		}
		if p.At[Bound] != Never && p.Owner.Kind != api.DaemonSets.Kind {
			used[p.Node] = append(used[p.Node], span{from: max(p.At[Bound], 0), to: p.first(end, Ended, Gone)})
		}
		if p.Disruption == corev1.PodReasonPreemptionByScheduler && p.first(end+1, Deleted, Ended) <= end {
			f.Preemptions++
		}
	}
	for _, r := range o.Rollouts {
		if r.At <= end {
			f.Convergence = append(f.Convergence, seconds(min(r.Converged.or(end), end)-r.At))
		}
	}
	var inUse, onNodes []span
	for _, spans := range used { //sim:unordered a curve sorts them
		inUse, onNodes = append(inUse, union(spans)...), append(onNodes, spans...)
	}
	f.Pending, f.NodesInUse, f.Placed = curveOf(pending, end), curveOf(inUse, end), curveOf(onNodes, end)
	return f
}

func seconds(m Moment) float64 { return m.Duration().Seconds() }

// first returns the earliest of some stages, or the end. A stage before the dump is at 0.
func (p *Pod) first(end Moment, stages ...Stage) Moment {
	for _, s := range stages {
		end = min(end, p.At[s].or(end))
	}
	return max(end, 0)
}

type span struct{ from, to Moment }

// union joins the spans that overlap.
func union(spans []span) (joined []span) {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, s := range spans {
		if last := len(joined) - 1; last >= 0 && s.from <= joined[last].to {
			joined[last].to = max(joined[last].to, s.to)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// Curve is a count over time, which begins at 0.
type Curve struct {
	End Moment
	// jumps are in the order of time.
	jumps []jump
}

type jump struct {
	at Moment
	by int
}

func curveOf(spans []span, end Moment) Curve {
	c := Curve{End: end}
	for _, s := range spans {
		if s.from < s.to {
			c.jumps = append(c.jumps, jump{at: s.from, by: 1}, jump{at: s.to, by: -1})
		}
	}
	return c.sorted()
}

func (c Curve) sorted() Curve {
	slices.SortFunc(c.jumps, func(a, b jump) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.by, b.by)) })
	return c
}

// Means returns the mean of the count's absolute value in each of n equal intervals.
func (c Curve) Means(n int) []float64 {
	means, width := make([]float64, n), float64(max(c.End, 1))/float64(n)
	value, from, i := 0, 0.0, 0
	for _, j := range c.jumps {
		for to := float64(j.at); from < to && i < n; {
			edge := float64(i+1) * width
			means[i] += float64(math.Abs(float64(value)) * ((min(to, edge) - from) / width))
			if from = min(to, edge); from == edge {
				i++
			}
		}
		value += j.by
	}
	return means
}

// Mean returns the mean over the whole time.
func (c Curve) Mean() float64 { return c.Means(1)[0] }

// Distance returns the area between two curves of the same length, divided by that length.
func (c Curve) Distance(other Curve) float64 {
	difference := Curve{End: c.End, jumps: slices.Clone(c.jumps)}
	for _, j := range other.jumps {
		difference.jumps = append(difference.jumps, jump{at: j.at, by: -j.by})
	}
	return difference.sorted().Mean()
}
