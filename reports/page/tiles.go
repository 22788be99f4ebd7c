package page

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// tile is a figure on the first screen. Bad says that it shows a harm.
type tile struct {
	Value, Name string
	Bad         bool
}

// shownSteps is the number of steps with requests that get tiles.
const shownSteps = 2

// trafficTiles has the totals of the steps that lost most. The table of traffic has all steps. suffix ends each title.
func trafficTiles(r *reports.Report, suffix string) (all []sheet.Section) {
	steps := slices.Clone(r.Traffic)
	slices.SortStableFunc(steps, func(a, b reports.Traffic) int { return cmp.Compare(b.Lost(), a.Lost()) })
	for i := range steps[:min(len(steps), shownSteps)] {
		t := &steps[i]
		all = append(all, sheet.Section{Title: "Requests of " + r.NameSteps(t.Step) + suffix, HTML: render("tiles", tilesOfStep(r, t))})
	}
	return all
}

func tilesOfStep(r *reports.Report, t *reports.Traffic) []tile {
	lost := tile{units.Grouped(t.Lost()), "requests lost", t.Lost() > 0}
	if lost.Bad {
		lost.Name = "lost, " + units.Percent(float64(t.Lost())/float64(t.Decided())) + " of all"
	} else if t.NotJudged != "" {
		lost.Value = "not judged"
	}
	all := []tile{{Value: units.Grouped(t.Sent), Name: "requests sent"}, lost}
	if t.Unsent > 0 {
		all = append(all, tile{units.Grouped(t.Unsent), "of them not sent", true})
	}
	if length := lengthOf(r, t); length > 0 {
		all = append(all, tile{Value: rate(float64(t.Succeeded) / length), Name: "mean throughput"})
	}
	if t.Succeeded == 0 {
		return all
	}
	of := map[bool]string{true: " of the successful", false: " latency"}[t.Lost() > 0]
	all = append(all, tile{Value: units.Seconds(t.P50), Name: "p50" + of})
	for _, q := range quantilesOf(r, reports.Distribution{Step: t.Step}) {
		if q.share == .95 {
			all = append(all, tile{Value: units.Seconds(q.seconds), Name: "p95" + of})
		}
	}
	return append(all, tile{Value: units.Seconds(t.P99), Name: "p99" + of})
}

// lengthOf returns how long the requests of a step have lasted, in seconds. Reports of older versions have only the times of the step.
func lengthOf(r *reports.Report, t *reports.Traffic) float64 {
	i := slices.IndexFunc(r.Timeline, func(s reports.Step) bool { return s.ID == t.Step && s.Started != nil })
	if t.Lasted > 0 || i < 0 {
		return t.Lasted
	}
	return lastsUntil(r, &r.Timeline[i]) - *r.Timeline[i].Started
}
