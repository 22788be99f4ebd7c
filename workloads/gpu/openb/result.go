package openb

import (
	"math"
	"strconv"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/gpu/gauges"
)

// Percentages is the number of values in a Curve, for 0 to 130 % of the GPU capacity.
const Percentages = 131

// Curve contains a value for each percentage of the GPU capacity that has been requested so far. It is NaN before the
// first pod.
type Curve [Percentages]float64

// Result is the result of a run.
type Result struct {
	// Allocated and Fragmented are in percent of the GPU capacity. Nodes is the number of nodes in use.
	Allocated, Fragmented, Nodes Curve
	// Density is the GPU utilisation of nodes in use in percent, and Imbalance the standard deviation of the nodes'
	// utilisation. See package gauges for Kilowatts and DollarsPerHour.
	Density, Imbalance, Kilowatts, DollarsPerHour Curve
	EndState
}

// EndState is the state of the cluster after the last arrival.
type EndState struct {
	Pods, Failed    int
	UsedGPUMilli    int64
	UsedCPUMilli    int64
	UsedMemoryBytes int64
	UsedNodes       int
}

// tally collects measurements by the percentage requested so far.
type tally struct {
	capacity int64
	bins     [Percentages]bin
}

// Indices of the curves in a reading.
const (
	curveAllocated = iota
	curveFragmented
	curveNodes
	curveDensity
	curveImbalance
	curveKilowatts
	curveDollarsPerHour
	curveCount
)

// reading contains the values of the gauges at a certain time. bin contains the readings for one percentage, in order.
type (
	reading [curveCount]float64
	bin     [curveCount][]float64
)

// read returns the current values. It rounds used and fragmented GPUs to the precision of the published logs.
func read(g *gauges.Gauges) reading {
	return reading{
		decimals2(float64(g.Meter.Used.GPU) / float64(g.Meter.Capacity.GPU/gpu.Whole) / 10), decimals2(g.Fragmented()),
		float64(g.Meter.NodesInUse),
		g.Meter.PackingDensity(), g.Imbalance(), g.Kilowatts(), g.Meter.DollarsPerHour(),
	}
}

// add adds a reading after the arrival of a pod. arrived is the total request in thousandths of GPUs.
func (t *tally) add(arrived int64, now reading) {
	percent := roundHalfEven(100*arrived, t.capacity)
	if percent >= Percentages {
		return
	}
	for curve, value := range now {
		t.bins[percent][curve] = append(t.bins[percent][curve], value)
	}
}

// curves returns the mean of each bin, rounded to two decimals as published. As published, an empty bin gets the mean
// of its neighbours. If they are also empty, which can happen in small clusters, it gets the value of the previous bin.
func (t *tally) curves() *Result {
	r := &Result{}
	for curve, to := range [curveCount]*Curve{&r.Allocated, &r.Fragmented, &r.Nodes, &r.Density, &r.Imbalance, &r.Kilowatts, &r.DollarsPerHour} {
		for i := range t.bins {
			values := t.bins[i][curve]
			if len(values) == 0 {
				values = t.around(i, curve)
			}
			switch {
			case len(values) == 0 && i > 0:
				to[i] = to[i-1]
			case curve == curveFragmented:
				to[i] = twoDecimals(100 * mean(values) / float64(t.capacity))
			default:
				to[i] = twoDecimals(mean(values))
			}
		}
	}
	return r
}

// around returns the readings of the bins before and after an empty one.
func (t *tally) around(i, curve int) (all []float64) {
	for _, b := range t.bins[max(i-1, 0):min(i+2, Percentages)] {
		all = append(all, b[curve]...)
	}
	return all
}

// mean computes the mean exactly like NumPy. With another order of additions, one of 500 published values would be
// rounded differently.
func mean(values []float64) float64 { return sum(values) / float64(len(values)) }

// sum adds in NumPy's order: eight partial sums for up to 128 values, and otherwise recursively for each half.
func sum(values []float64) (total float64) {
	const lanes, block = 8, 128
	n := len(values)
	if n > block {
		half := n / 2 / lanes * lanes
		return sum(values[:half]) + sum(values[half:])
	}
	i := 0
	if n >= lanes {
		var r [lanes]float64
		for ; i+lanes <= n; i += lanes {
			for j := range r {
				r[j] += values[i+j]
			}
		}
		total = ((r[0] + r[1]) + (r[2] + r[3])) + ((r[4] + r[5]) + (r[6] + r[7]))
	}
	for ; i < n; i++ {
		total += values[i]
	}
	return total
}

// twoDecimals rounds like NumPy. decimals2 rounds like Python, which considers the exact value of the number.
func twoDecimals(x float64) float64 { return math.RoundToEven(100*x) / 100 }

func decimals2(x float64) float64 {
	const tie = 1e-6
	if whole, part := math.Modf(100 * x); math.Abs(part-.5) > tie {
		if part > .5 {
			whole++
		}
		return whole / 100 // Dividing integers yields the floating-point number nearest to the decimal.
	}
	rounded, err := strconv.ParseFloat(strconv.FormatFloat(x, 'f', 2, 64), 64)
	if err != nil {
		panic(err)
	}
	return rounded
}

// roundHalfEven returns a/b rounded to the nearest integer. Halves are rounded to the even one, as by Python in the
// published analysis. a must not be negative, and b must be positive.
func roundHalfEven(a, b int64) int64 {
	quotient, rest := a/b, a%b
	if 2*rest > b || 2*rest == b && quotient%2 == 1 {
		quotient++
	}
	return quotient
}
