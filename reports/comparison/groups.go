package comparison

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// Grouping is a way to divide jobs.
type Grouping string

// Values of Grouping.
const (
	ByQueue    Grouping = "queue"
	ByPriority Grouping = "priority"
	BySize     Grouping = "size"
)

var groupings = []Grouping{ByPriority, ByQueue, BySize}

// JobGroup has the figures of the jobs with one queue, priority or size. Times are in seconds.
type JobGroup struct {
	By   Grouping `json:"by"`
	Name string   `json:"name"`
	// Rank orders the groups of a grouping before their names do.
	Rank        int64                 `json:"rank,omitempty"`
	Jobs        int                   `json:"jobs"`
	WaitingMean float64               `json:"waiting_seconds_mean"`
	WaitingP95  float64               `json:"waiting_seconds_p95"`
	WaitingMax  float64               `json:"waiting_seconds_max"`
	Waiting     []reports.WaitingPart `json:"waiting,omitempty"`
	// CompletionMean is the mean time from submission to end.
	CompletionMean float64 `json:"completion_seconds_mean"`
	// Share is the percentage of its equal share that a queue got. Weight is below 1 if it asks for little: its shortfall then counts
	// that much less in the metric fairness.
	Share  *float64 `json:"share,omitempty"`
	Weight float64  `json:"weight,omitempty"`
}

func (g *JobGroup) title() string {
	if g.By == BySize {
		return "jobs of " + g.Name
	}
	return string(g.By) + " " + cmp.Or(layout.OneLine(g.Name), `""`)
}

// shortfall is what a queue takes from the metric fairness, in points.
func (g *JobGroup) shortfall() float64 {
	if g.Share == nil {
		return 0
	}
	return (100 - *g.Share) * g.Weight
}

// mostStoredGroups is the number of groups of a grouping that a run keeps: those that waited longest, and the least fairly served queue.
const mostStoredGroups = 200

// limited returns the account with at most mostStoredGroups of each grouping.
func (a *JobAccount) limited() *JobAccount {
	if a == nil {
		return nil
	}
	kept := new(*a)
	kept.Groups = nil
	for _, by := range groupings {
		all := groupsBy(a.Groups, by)
		if len(all) > mostStoredGroups {
			unfair := slices.MaxFunc(all, byShortfall)
			slices.SortStableFunc(all, longestFirst)
			all = all[:mostStoredGroups]
			if !slices.Contains(all, unfair) && unfair.shortfall() > 0 {
				all[len(all)-1] = unfair
			}
		}
		for _, g := range all {
			kept.Groups = append(kept.Groups, *g)
		}
	}
	return kept
}

func byShortfall(a, b *JobGroup) int  { return cmp.Compare(a.shortfall(), b.shortfall()) }
func longestFirst(a, b *JobGroup) int { return cmp.Compare(b.WaitingMean, a.WaitingMean) }

func inOrder(a, b *JobGroup) int {
	byGrouping := cmp.Compare(slices.Index(groupings, a.By), slices.Index(groupings, b.By))
	return cmp.Or(byGrouping, cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.Name, b.Name))
}

func groupsBy(all []JobGroup, by Grouping) (some []*JobGroup) {
	for i := range all {
		if all[i].By == by {
			some = append(some, &all[i])
		}
	}
	return some
}

// meanGroups returns the means of each group's figures over the runs that have it.
func meanGroups(runs [][]JobGroup) (means []JobGroup) {
	var all []*JobGroup
	for _, groups := range runs {
		for i := range groups {
			all = append(all, &groups[i])
		}
	}
	slices.SortStableFunc(all, inOrder)
	for len(all) > 0 {
		count := 1
		for count < len(all) && inOrder(all[0], all[count]) == 0 {
			count++
		}
		means = append(means, meanGroup(all[:count]))
		all = all[count:]
	}
	return means
}

func meanGroup(runs []*JobGroup) JobGroup {
	mean := func(of func(*JobGroup) float64) (sum float64) {
		for _, g := range runs {
			sum += of(g)
		}
		return sum / float64(len(runs))
	}
	m := JobGroup{By: runs[0].By, Name: runs[0].Name, Rank: runs[0].Rank}
	m.Jobs = int(mean(func(g *JobGroup) float64 { return float64(g.Jobs) }) + 0.5)
	m.WaitingMean = mean(func(g *JobGroup) float64 { return g.WaitingMean })
	m.WaitingP95 = mean(func(g *JobGroup) float64 { return g.WaitingP95 })
	m.WaitingMax = mean(func(g *JobGroup) float64 { return g.WaitingMax })
	m.CompletionMean = mean(func(g *JobGroup) float64 { return g.CompletionMean })
	var parts [][]reports.WaitingPart
	for _, g := range runs {
		parts = append(parts, g.Waiting)
	}
	m.Waiting = meanParts(parts)
	if !slices.ContainsFunc(runs, func(g *JobGroup) bool { return g.Share == nil }) {
		m.Share = new(mean(func(g *JobGroup) float64 { return *g.Share }))
		m.Weight = mean(func(g *JobGroup) float64 { return g.Weight })
	}
	return m
}
