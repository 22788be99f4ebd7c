package requests

import (
	"math/bits"
	"time"
)

// latencies is a histogram whose buckets are at most 0.8 % wide. Unlike metrics.Histogram, it can add a fraction of another one,
// which aggregation needs.
type latencies struct {
	buckets    []float64
	count, sum float64
	longest    time.Duration
	// coarse doubles the width of the buckets so many times.
	coarse int
}

// precision is the number of leading bits of a number of microseconds that select its bucket.
const precision = 8

func bucketOf(d time.Duration) int {
	micros := uint64(d / time.Microsecond)
	shift := max(bits.Len64(micros)-precision, 0)
	return shift<<(precision-1) + int(micros>>shift)
}

// lowerBound returns the shortest time in a bucket.
func lowerBound(bucket int) time.Duration {
	shift := max(bucket>>(precision-1)-1, 0)
	return time.Duration(bucket-shift<<(precision-1)) << shift * time.Microsecond
}

func (l *latencies) grow(buckets int) {
	if more := buckets - len(l.buckets); more > 0 {
		l.buckets = append(l.buckets, make([]float64, more)...)
	}
}

func (l *latencies) observe(d time.Duration) {
	i := bucketOf(d) >> l.coarse
	l.grow(i + 1)
	l.buckets[i]++
	l.count, l.sum, l.longest = l.count+1, l.sum+float64(d), max(l.longest, d)
}

// add adds n values that are distributed like those of o, which must not be coarser.
func (l *latencies) add(o *latencies, n float64) {
	if o.count == 0 {
		return
	}
	times, shift := n/o.count, l.coarse-o.coarse
	l.grow((len(o.buckets)-1)>>shift + 1)
	for i, weight := range o.buckets {
		l.buckets[i>>shift] += float64(weight * times)
	}
	l.count, l.sum, l.longest = l.count+n, l.sum+float64(o.sum*times), max(l.longest, o.longest)
}

// quantile returns the middle of the bucket with the quantile q.
func (l *latencies) quantile(q float64) time.Duration {
	rank, seen := float64(q*l.count), 0.0
	for i, weight := range l.buckets {
		if seen += weight; seen >= rank {
			return min((lowerBound(i<<l.coarse)+lowerBound((i+1)<<l.coarse))/2, l.longest)
		}
	}
	return l.longest
}

// Latencies sums up how long requests took.
type Latencies struct{ Mean, P50, P90, P99, P999 time.Duration }

// summary returns the latencies of requests of which l has the part answered. The others count as Never.
func (l *latencies) summary(answered float64) Latencies {
	at := func(q float64) time.Duration {
		if q > answered {
			return Never
		}
		return l.quantile(q / answered).Round(time.Microsecond)
	}
	all := Latencies{Never, at(.5), at(.9), at(.99), at(.999)}
	if all.P50 != Never {
		all.Mean = time.Duration(l.sum / l.count).Round(time.Microsecond)
	}
	return all
}
