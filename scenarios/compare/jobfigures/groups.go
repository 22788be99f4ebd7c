package jobfigures

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// grouping is a way to divide jobs.
type grouping struct {
	by comparison.Grouping
	// of returns a job's group. Groups are listed by their rank, and then by name.
	of func(j *jobs.Job) groupKey
}

type groupKey struct {
	rank int64
	name string
}

// groupings returns the ways to divide the jobs of an outcome. Sizes are in GPUs if a job wants one, and otherwise in cores.
func groupings(o *jobs.Outcome) []grouping {
	ofGPUs, sizes := jobs.WantsGPUs(o), map[int]groupKey{}
	size := func(j *jobs.Job) groupKey {
		class := sizeClass(j, ofGPUs)
		if sizes[class].name == "" {
			sizes[class] = groupKey{rank: int64(class), name: sizeName(class, ofGPUs)}
		}
		return sizes[class]
	}
	priority := func(j *jobs.Job) groupKey {
		return groupKey{rank: -int64(j.Priority), name: strconv.Itoa(int(j.Priority))}
	}
	return []grouping{
		{by: comparison.ByQueue, of: func(j *jobs.Job) groupKey { return groupKey{name: j.Queue} }},
		{by: comparison.ByPriority, of: priority},
		{by: comparison.BySize, of: size},
	}
}

// The classes of size below those of the powers of two.
const (
	sizeNone     = -2
	sizeFraction = -1
)

// sizeClass returns n if all members together ask for more than 2^(n-1) and at most 2^n.
func sizeClass(j *jobs.Job, ofGPUs bool) int {
	milli := j.Each.MilliCPU
	if ofGPUs {
		milli = j.Each.Amounts().GPU
	}
	milli *= int64(max(j.Members, 1))
	switch {
	case milli == 0:
		return sizeNone
	case milli < gpu.Whole:
		return sizeFraction
	}
	return bits.Len64(uint64(milli-1) / gpu.Whole)
}

func sizeName(class int, ofGPUs bool) string {
	unit := "core"
	if ofGPUs {
		unit = "GPU"
	}
	switch class {
	case sizeNone:
		return "no " + unit
	case sizeFraction:
		return "part of a " + unit
	case 0:
		return "1 " + unit
	case 1:
		return "2 " + unit + "s"
	}
	return fmt.Sprintf("%d-%d %ss", 1<<(class-1)+1, 1<<class, unit)
}

// group is the records of some jobs.
type group struct {
	groupKey
	records []int
}

func (g grouping) divide(o *jobs.Outcome) (all []*group) {
	byKey := map[groupKey]*group{}
	for i := range o.Records {
		if o.Records[i].State == jobs.NeverFits {
			continue
		}
		key := g.of(o.Records[i].Job)
		if byKey[key] == nil {
			byKey[key] = &group{groupKey: key}
			all = append(all, byKey[key])
		}
		byKey[key].records = append(byKey[key].records, i)
	}
	slices.SortFunc(all, func(a, b *group) int { return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.name, b.name)) })
	return all
}

// groupFigures returns the figures of each group, for the groupings that give several.
func groupFigures(o *jobs.Outcome, splits []jobs.Split) (all []comparison.JobGroup) {
	shares := jobs.QueueShares(o)
	for _, g := range groupings(o) {
		groups := g.divide(o)
		for i := 0; len(groups) > 1 && i < len(groups); i++ {
			f := groups[i].figures(o, splits)
			f.By, f.Rank = g.by, groups[i].rank
			if g.by == comparison.ByQueue {
				share := shares[groups[i].name]
				f.Share, f.Weight = new(100*share.Fraction), share.Weight
			}
			all = append(all, f)
		}
	}
	return all
}

func (g *group) figures(o *jobs.Outcome, splits []jobs.Split) comparison.JobGroup {
	waits := make([]float64, len(g.records))
	var completion float64
	for i, record := range g.records {
		r := &o.Records[record]
		waits[i] = r.Waited.Seconds()
		completion += (r.End - r.Job.Submit).Seconds()
	}
	slices.Sort(waits)
	return comparison.JobGroup{
		Name: g.name, Jobs: len(waits), WaitingMean: statistics.Mean(waits), WaitingP95: statistics.Percentile(waits, 95),
		WaitingMax: waits[len(waits)-1],
		Waiting:    jobs.MeanSplit(splits, g.records), CompletionMean: completion / float64(len(waits)),
	}
}
