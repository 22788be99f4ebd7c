package traces

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Reasons for which rows are left out.
const (
	noSubmit   = "no submit time"
	neverRan   = "never started"
	notEnded   = "had not ended"
	noDuration = "no duration"
	backwards  = "ends before it starts"
	noRequests = "requests nothing"
	partOfJob  = "a step or part of another job"
)

// Limits that keep sums from overflowing, and a table within memory.
const (
	// maxAllMembers limits the members of all jobs together. Each is a pod.
	maxAllMembers = 20_000_000
	maxMembers    = 100_000
	maxCount      = 100_000_000
	maxBytes      = 1 << 55
)

// demand is an amount of resources, in cores, bytes and devices.
type demand struct{ cpus, memory, gpus float64 }

// builder collects the jobs of any format.
type builder struct {
	table *jobs.Table
	// sizes are the different sizes of nodes.
	sizes          []jobs.Resources
	texts          map[string]string
	split, rounded int
	members        int
}

func newBuilder(name string, nodes []*corev1.Node) *builder {
	b := &builder{table: &jobs.Table{Name: name}, texts: map[string]string{}}
	for _, n := range nodes {
		if size := SizeOf(n); !slices.Contains(b.sizes, size) {
			b.sizes = append(b.sizes, size)
		}
	}
	return b
}

func (b *builder) assume(text string) {
	if text != "" && !slices.Contains(b.table.Assumptions, text) {
		b.table.Assumptions = append(b.table.Assumptions, text)
	}
}

func (b *builder) leaveOut(reason string, line int) {
	i := slices.IndexFunc(b.table.LeftOut, func(o jobs.Omission) bool { return o.Reason == reason })
	if i < 0 {
		i, b.table.LeftOut = len(b.table.LeftOut), append(b.table.LeftOut, jobs.Omission{Reason: reason, FirstLine: line})
	}
	b.table.LeftOut[i].Rows++
	b.table.LeftOut[i].FirstLine = min(b.table.LeftOut[i].FirstLine, line)
}

// intern returns one copy of a text that many rows have.
func (b *builder) intern(text string) string {
	known, ok := b.texts[text]
	if !ok {
		known = strings.Clone(text)
		b.texts[known] = known
	}
	return known
}

// add takes a job whose members each have a demand.
func (b *builder) add(j jobs.Job, each demand, line int) error {
	if each == (demand{}) || j.Members == 0 {
		b.leaveOut(noRequests, line)
		return nil
	}
	j.Line = line
	j.Each.MilliCPU, j.Each.MemoryBytes = int64(math.Round(each.cpus*1000)), int64(math.Round(each.memory))
	if each.gpus > 0 {
		milli := max(1, int64(math.Round(each.gpus*1000)))
		j.Each.GPUs, j.Each.GPUMilli = int32((milli+999)/1000), cmp.Or(j.Each.GPUMilli, int32(min(milli, 1000)))
		if milli > 1000 && milli%1000 != 0 {
			b.rounded++
		}
	} else {
		j.Each.GPUMilli, j.Each.GPUModels = 0, ""
	}
	if n := b.parts(j.Each); n > 1 && n <= maxMembers/int64(j.Members) {
		j.Members, j.Each.GPUs = j.Members*int32(n), j.Each.GPUs/int32(n)
		j.Each.MilliCPU, j.Each.MemoryBytes = j.Each.MilliCPU/n, j.Each.MemoryBytes/n
		b.split++
	}
	b.members += int(j.Members)
	if b.members > maxAllMembers {
		return fmt.Errorf("members: the jobs up to here have more than %d together, which is Fauxkube's limit: %s", maxAllMembers, useAPart)
	}
	j.Name, j.Queue, j.Each.GPUModels = strings.Clone(j.Name), b.intern(j.Queue), b.intern(j.Each.GPUModels)
	if j.Name == "" {
		j.Name = fmt.Sprintf("job-%d", len(b.table.Jobs)+1)
	}
	b.table.Jobs = append(b.table.Jobs, j)
	return nil
}

// parts returns the smallest number of equal parts of a request that each fit on a node. GPUs are not cut, and without GPUs each part has
// at least one core. It is above maxMembers if there is no such number.
func (b *builder) parts(r jobs.Resources) int64 {
	needed := func(want, have int64) int64 {
		if have <= 0 {
			return min(want, 1) * math.MaxInt32
		}
		return (want + have - 1) / have
	}
	n, gpus := int64(math.MaxInt32), int64(r.GPUs)
	for _, s := range b.sizes {
		n = min(n, max(1, needed(r.MilliCPU, s.MilliCPU), needed(r.MemoryBytes, s.MemoryBytes), needed(gpus, int64(s.GPUs))))
	}
	for most := min(maxMembers, cmp.Or(gpus, r.MilliCPU/1000, 1)); n <= most; n++ {
		if gpus%n == 0 {
			return n
		}
	}
	return math.MaxInt32
}

func (b *builder) finish() error {
	all := b.table.Jobs
	if len(all) == 0 && len(b.table.LeftOut) > 0 {
		return errors.New("no row is a job: " + LeftOut(b.table))
	} else if len(all) == 0 {
		return errors.New("the file contains only a header")
	}
	sortBySubmit(all)
	first := all[0].Submit
	for i := range all {
		all[i].Submit -= first
	}
	if b.split > 0 {
		b.assume("jobs that are wider than any node are split into equal members: " + units.Count(b.split, "job"))
	}
	if b.rounded > 0 {
		b.assume("requests above one GPU for a member are rounded up to whole GPUs: " + units.Count(b.rounded, "job"))
	}
	return nil
}

// sortBySubmit sorts jobs by their submit times, and then by their lines. It moves each job only once.
func sortBySubmit(all []jobs.Job) {
	from := make([]int, len(all))
	for i := range from {
		from[i] = i
	}
	slices.SortFunc(from, func(a, b int) int { return cmp.Or(cmp.Compare(all[a].Submit, all[b].Submit), all[a].Line-all[b].Line) })
	for start := range from {
		first, i := all[start], start
		for from[i] != start {
			next := from[i]
			all[i], from[i] = all[next], i
			i = next
		}
		all[i], from[i] = first, i
	}
}

// LeftOut lists the rows of a trace that are no jobs, by reason. It is "" if there are none.
func LeftOut(t *jobs.Table) string {
	var parts []string
	for _, o := range t.LeftOut {
		parts = append(parts, fmt.Sprintf("%s (%s; first in line %d)", units.Count(o.Rows, "row"), o.Reason, o.FirstLine))
	}
	return strings.Join(parts, ", ")
}
