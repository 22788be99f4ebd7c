package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// inputs is the folder of the scenarios.
const inputs = "scenarios/speed/"

// row is a piece of work with its goal.
type row struct {
	name string
	work work
	// smaller is the work that goal.growth compares with.
	smaller work
	goal    goal
	// repeats is the number of further runs of short work. The one with the least processor time counts.
	repeats int
	// alone says that the release cannot do the work. onRequest rows are measured only if they are named.
	alone, onRequest bool
}

// goal has the bounds that a row must meet. Those that are 0 do not apply.
type goal struct {
	// speedup is the release's processor time divided by the program's, and memoryShare the program's memory divided by the release's.
	speedup, memoryShare float64
	// growth is the processor time of the work divided by that of the smaller work.
	growth    float64
	elapsed   time.Duration
	peakBytes int64
}

const gigabyte = 1_000_000_000

var rows = []row{
	{name: "idle-nodes", work: holds("run", inputs+"idle-nodes.yaml"), goal: goal{speedup: 5}},
	{name: "idle-hour", work: holds("run", inputs+"idle-hour.yaml"), goal: goal{speedup: 10}, repeats: 4},
	{name: "pods-30k", work: holds("run", "--allow-files", ".", inputs+"pods-30k.yaml"), goal: goal{speedup: 3, memoryShare: 0.5}},
	{name: "pods-150k", work: holds("run", "--allow-files", ".", inputs+"pods-150k.yaml"), goal: goal{speedup: 4, memoryShare: 0.5}},
	{name: "hunt", work: hunt, goal: goal{speedup: 3}},
	{
		name: "services", work: holds("run", "-f", inputs+"services-400.yaml"), smaller: holds("run", "-f", inputs+"services-100.yaml"),
		goal: goal{growth: 4}, repeats: 2,
	},
	{name: "drill", work: drill, goal: goal{elapsed: 10 * time.Minute}, alone: true},
	{name: "nodes-65k", work: holds("run", "--allow-files", ".", inputs+"nodes-65k.yaml"), goal: goal{peakBytes: 16 * gigabyte}, alone: true, onRequest: true},
}

// choose returns the rows with these names, or the usual ones if there are no names.
func choose(names []string) ([]row, error) {
	var known []string
	for _, r := range rows {
		known = append(known, r.name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("there is no row %q: want one of %s", name, strings.Join(known, ", "))
		}
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r row) bool {
		return !slices.Contains(names, r.name) && (len(names) > 0 || r.onRequest)
	}), nil
}

func needRelease(chosen []row) bool {
	return slices.ContainsFunc(chosen, func(r row) bool { return !r.alone })
}
