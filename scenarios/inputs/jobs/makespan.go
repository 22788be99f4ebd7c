package jobs

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// widestShare says which jobs MakespanBound counts whole: those that need more than a half, a third, and up to this part of a resource.
const widestShare = 4

// MakespanBound returns a makespan that no schedule of a table's jobs on these nodes can go below, or nil if no job fits.
//
// A job ends no sooner than its duration after its submission. The jobs that come from some time on need their resources after that time,
// even if they can be split over nodes and interrupted at no cost. That linear relaxation has a closed form, so it needs no solver.
func MakespanBound(records []Record, nodes []*corev1.Node) []catalogue.Measure {
	var all []*Job
	for i := range records {
		if records[i].State != NeverFits {
			all = append(all, records[i].Job)
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *Job) int { return cmp.Compare(a.Submit, b.Submit) })
	var capacity [3]int64
	for _, node := range nodes {
		s := sizeOf(node)
		capacity = [3]int64{capacity[0] + s.milliCPU, capacity[1] + s.memoryBytes, capacity[2] + s.gpus*gpu.Whole}
	}
	// busy has the time for which the later jobs need all of each resource. At index 0 they count with their share of it.
	// At index k, they count with 1/k for each whole 1/(k+1) that they exceed, because jobs that run at once exceed at most k of those.
	var busy [len(capacity)][widestShare]float64
	var end time.Duration
	for _, j := range slices.Backward(all) {
		end = max(end, j.Submit+j.Duration)
		for r, each := range [...]int64{j.Each.MilliCPU, j.Each.MemoryBytes, j.Each.Amounts().GPU} {
			if each == 0 || capacity[r] == 0 {
				continue
			}
			need := each * int64(max(j.Members, 1))
			for k := range int64(widestShare) {
				share := float64(need) / float64(capacity[r])
				if k > 0 {
					share = float64(((k+1)*need-1)/capacity[r]) / float64(k)
				}
				busy[r][k] += float64(share * float64(j.Duration))
				end = max(end, j.Submit+time.Duration(busy[r][k]))
			}
		}
	}
	return []catalogue.Measure{{Metric: "makespan_seconds", Value: (end - all[0].Submit).Seconds()}}
}
