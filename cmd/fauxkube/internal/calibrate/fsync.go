package calibrate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

const (
	fsyncRow     = "etcd.fsync"
	fsyncSeconds = "etcd_disk_wal_fsync_duration_seconds"
	// leastFlushes puts five flushes above the 99th percentile.
	leastFlushes = 500
)

// fitFsync finds the log-normal distribution that has the mean and the 99th percentile of etcd's flushes. The median cannot be read from
// the histogram, whose first bucket often has most of them.
func (r *Result) fitFsync(intervals []interval) {
	var count, sum float64
	buckets := map[float64]float64{}
	for _, i := range intervals {
		count, sum = count+i.increase(metric(fsyncSeconds+"_count")), sum+i.increase(metric(fsyncSeconds+"_sum"))
		for _, sample := range i.to.samples[fsyncSeconds+"_bucket"] {
			le := string(sample.Metric["le"])
			if bound, err := strconv.ParseFloat(le, 64); err == nil && bound > 0 && bound <= time.Hour.Seconds() {
				buckets[bound] += i.increase(metric(fsyncSeconds+"_bucket").with("le", le))
			}
		}
	}
	mean, p99 := sum/count, quantile(buckets, .99*count)
	switch {
	case count < leastFlushes:
		r.leave(fsyncRow, "too little load: %s has counted %.0f flushes, and %d are needed", fsyncSeconds, count, leastFlushes)
		return
	case p99 == 0 || mean < 1e-6 || mean > time.Hour.Seconds():
		r.leave(fsyncRow, "the buckets and the sum of %s do not give a mean and a 99th percentile", fsyncSeconds)
		return
	}
	// mean = p50 * exp(sigma^2 / 2), and p99 = p50 * exp(z * sigma).
	p99 = max(p99, mean)
	z := distuv.UnitNormal.Quantile(.99)
	sigma := z - math.Sqrt(max(z*z+2*math.Log(mean/p99), 0))
	p50 := mean / math.Exp(sigma*sigma/2)
	row := format.CostOverride{P50: rounded(p50), P99: rounded(p50 * math.Exp(z*sigma))}
	r.Table.Rows[fsyncRow] = row
	r.Fitted = append(r.Fitted, Fit{
		Summary: fmt.Sprintf("%s: p50 %v, p99 %v, from the mean (%v) and the buckets of %.0f flushes in %s", fsyncRow, row.P50, row.P99, rounded(mean), count, fsyncSeconds),
	})
}

// quantile returns the value with a rank in cumulative buckets, as Prometheus interpolates it, or 0 if it is above all of them.
func quantile(buckets map[float64]float64, rank float64) float64 {
	var lower, below float64
	for _, bound := range slices.Sorted(maps.Keys(buckets)) {
		if count := buckets[bound]; count >= rank && count > below {
			return lower + (bound-lower)*(rank-below)/(count-below)
		}
		lower, below = bound, buckets[bound]
	}
	return 0
}

// rounded returns seconds with three significant digits. What costs something does not become free.
func rounded(seconds float64) format.Duration {
	if seconds == 0 {
		return 0
	}
	step := max(math.Pow(10, math.Floor(math.Log10(seconds*1e9))-2), 1)
	return format.Duration(max(math.Round(seconds*1e9/step)*step, 1))
}
