package arrivals

import (
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/workloads/gpu/gauges"
)

// samples is the number of intervals into which curves are divided.
const samples = 100

// State contains the values of the gauges, either at a certain time or on average.
type State struct {
	// Allocated and Fragmented are in percent of the GPU capacity, and Density in percent of the GPUs of nodes in use.
	// Imbalance is the standard deviation of the nodes' utilisation in percentage points. See package gauges for the
	// others.
	Allocated, Fragmented, UsedNodes, Density, Imbalance, Kilowatts, DollarsPerHour float64
	// Waiting is the number of waiting pods.
	Waiting float64
}

// Pending contains statistics of waiting times in seconds. Pods that are still waiting at the end are included with
// their waiting time so far. Percentiles use the nearest rank.
type Pending struct{ Mean, P50, P90, P99, Max float64 }

// Result is the result of a run.
type Result struct {
	// Arrived and Placed are the total numbers of pods. Unschedulable is the number of pods waiting at the end.
	Arrived, Placed, Unschedulable int
	// Pending covers the pods that arrived after the warm-up.
	Pending Pending
	// Mean is the average over time after the warm-up, and End the state at the end.
	Mean, End State
	// KilowattHours and Dollars are the nodes' energy consumption and cost after the warm-up.
	KilowattHours, Dollars float64
	Curves                 [samples + 1]State
}

// Meter collects the measurements of a run. Call Pass before every change of the gauges or of the waiting pods.
type Meter struct {
	gauges *gauges.Gauges
	// last is when sum was last updated. sum contains integrals over time in seconds.
	last              time.Duration
	sum               State
	arrived, decided  int
	waiting           int
	waits             []time.Duration
	curves            [samples + 1]State
	sampled           int
	capacityGPUMilli  float64
	measuredFrom, end time.Duration
}

// NewMeter returns a meter whose averages cover the time from warmUp to until.
func NewMeter(g *gauges.Gauges, warmUp, until time.Duration) *Meter {
	return &Meter{gauges: g, measuredFrom: warmUp, end: until, capacityGPUMilli: float64(max(g.Meter.Capacity.GPU, 1))}
}

// state returns the current values of the gauges.
func (m *Meter) state() State {
	return State{
		Allocated: m.gauges.Meter.Allocation(), Fragmented: 100 * m.gauges.Fragmented() / m.capacityGPUMilli,
		UsedNodes: float64(m.gauges.Meter.NodesInUse), Density: m.gauges.Meter.PackingDensity(), Imbalance: m.gauges.Imbalance(),
		Kilowatts: m.gauges.Kilowatts(), DollarsPerHour: m.gauges.Meter.DollarsPerHour(), Waiting: float64(m.waiting),
	}
}

// parts returns pointers to the fields of a state.
func (s *State) parts() [8]*float64 {
	return [8]*float64{&s.Allocated, &s.Fragmented, &s.UsedNodes, &s.Density, &s.Imbalance, &s.Kilowatts, &s.DollarsPerHour, &s.Waiting}
}

// Pass moves on to a time, which must not be after the end. A point of the curves shows the state before the changes of its instant.
func (m *Meter) Pass(now time.Duration) {
	for ; m.sampled <= samples && m.end/samples*time.Duration(m.sampled) <= now; m.sampled++ {
		m.integrate(m.end / samples * time.Duration(m.sampled))
		m.curves[m.sampled] = m.state()
	}
	m.integrate(now)
}

func (m *Meter) integrate(now time.Duration) {
	from := max(m.last, m.measuredFrom)
	m.last = now
	if now <= from {
		return
	}
	seconds := (now - from).Seconds()
	state := m.state()
	sum, parts := m.sum.parts(), state.parts()
	for i := range sum {
		*sum[i] += float64(*parts[i] * seconds)
	}
}

// Arrived counts a pod, which waits until it is placed.
func (m *Meter) Arrived() {
	m.arrived++
	m.waiting++
}

// Withdrawn takes back the arrival of a pod that still waits.
func (m *Meter) Withdrawn() {
	m.arrived--
	m.waiting--
}

// Placed must be called after a pod was placed on a node.
func (m *Meter) Placed(arrived time.Duration, node int) {
	m.decided++
	m.waiting--
	m.Waited(arrived)
	m.gauges.Placed(node)
}

// Removed must be called after a pod was removed from a node.
func (m *Meter) Removed(node int) { m.gauges.Removed(node) }

// Waited records a pod's waiting time up to now. Call it at the end for each pod that still waits.
func (m *Meter) Waited(arrived time.Duration) {
	if arrived >= m.measuredFrom {
		m.waits = append(m.waits, m.last-arrived)
	}
}

// Result returns the measurements. The meter must have passed to its end.
func (m *Meter) Result() *Result {
	r := &Result{Arrived: m.arrived, Placed: m.decided, Unschedulable: m.waiting, Curves: m.curves, End: m.state(), Mean: m.sum}
	hours := (m.end - m.measuredFrom).Hours()
	r.KilowattHours, r.Dollars = m.sum.Kilowatts/3600, m.sum.DollarsPerHour/3600
	for _, part := range r.Mean.parts() {
		*part /= hours * 3600
	}
	r.Pending = pending(m.waits)
	return r
}

// pending uses integer sums, so that the order of pods does not matter.
func pending(waits []time.Duration) (p Pending) {
	if len(waits) == 0 {
		return p
	}
	slices.Sort(waits)
	var milliseconds int64
	for _, w := range waits {
		milliseconds += w.Milliseconds()
	}
	rank := func(q float64) float64 { return waits[metrics.NearestRank(int64(len(waits)), q)-1].Seconds() }
	mean := math.Round(float64(milliseconds)/float64(len(waits))) / 1000
	return Pending{Mean: mean, P50: rank(.5), P90: rank(.9), P99: rank(.99), Max: rank(1)}
}
