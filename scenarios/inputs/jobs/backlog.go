package jobs

import (
	"slices"
	"time"
)

// What QueueGrows asks of the queue's mean length in the last quarter of the arrivals. With steady overload, it is 2.3 times that of the
// second quarter.
const (
	leastGrowth = 1.5
	leastLength = 4
)

// QueueGrows reports whether more and more jobs waited until the last ones came. Their waiting then depends on the length of the table.
// It looks at the queue when jobs arrive, so that a pause of the arrivals hides nothing.
func QueueGrows(o *Outcome) bool {
	lengths := lengthsAtArrivals(o)
	var means [4]float64
	if len(lengths) < len(means) {
		return false
	}
	if isBurst := int(lengths[len(lengths)-1]) == len(lengths); isBurst { // No job has started yet, so the speed of the nodes is unknown.
		return false
	}
	for i := range means {
		means[i] = mean(lengths[i*len(lengths)/len(means) : (i+1)*len(lengths)/len(means)])
	}
	last := means[len(means)-1]
	return slices.IsSorted(means[:]) && last >= leastLength && last >= leastGrowth*means[1]
}

// lengthsAtArrivals returns, for each job that fits, how many jobs wait for their first start when it has come.
func lengthsAtArrivals(o *Outcome) (lengths []float64) {
	var submits, starts []time.Duration
	for _, i := range Fitting(o) {
		r := &o.Records[i]
		start := r.Job.Submit + r.Waited
		if len(r.Earlier) > 0 {
			start = r.Earlier[0].Start
		}
		submits, starts = append(submits, r.Job.Submit), append(starts, start)
	}
	slices.Sort(submits)
	slices.Sort(starts)
	for _, at := range submits {
		come, _ := slices.BinarySearch(submits, at+1)
		started, _ := slices.BinarySearch(starts, at+1)
		lengths = append(lengths, float64(come-started))
	}
	return lengths
}
