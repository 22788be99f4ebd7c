package statistics

import (
	"cmp"
	"slices"
	"strconv"

	"gonum.org/v1/gonum/stat"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// Median returns the median of a non-empty sample.
func Median(sample []float64) float64 { return medianOfSorted(slices.Sorted(slices.Values(sample))) }

func medianOfSorted(sorted []float64) float64 {
	n := len(sorted)
	if n%2 == 1 {
		return sorted[n/2]
	}
	return (sorted[n/2-1] + sorted[n/2]) / 2
}

// Percentile returns a percentile of sorted values by the nearest rank, or zero if there are none.
func Percentile[T cmp.Ordered](sorted []T, percent float64) (value T) {
	if len(sorted) == 0 {
		return value
	}
	return sorted[metrics.NearestRank(int64(len(sorted)), percent/100)-1]
}

// Mean returns the mean of a non-empty sample.
func Mean(sample []float64) float64 {
	return stat.Mean(weighted(sample))
}

// weighted sorts a sample and gives each value the weight 1. Without weights, gonum adds in an order that depends on the processor.
func weighted(sample []float64) (sorted, weights []float64) {
	return slices.Sorted(slices.Values(sample)), slices.Repeat([]float64{1}, len(sample))
}

// portable drops the last digits of a result of gonum, which differ between processors.
func portable(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 12, 64), 64)
	return rounded
}

// Deviation returns the standard deviation of the sample, or 0 for a single value.
func Deviation(sample []float64) float64 {
	if len(sample) < 2 {
		return 0
	}
	return portable(stat.StdDev(weighted(sample)))
}
