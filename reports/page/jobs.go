package page

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// jobLine is a line of Report.JobHistory, with its name in a legend.
type jobLine struct {
	line, name string
	color      chart.Color
}

// jobStrips has the jobs that are in the cluster, and those that have left it. Only the first line of each is drawn if it is always 0.
var jobStrips = []struct {
	name, amount string
	lines        []jobLine
}{
	{"Jobs", "up to ", []jobLine{{reports.LineJobsRunning, "running", chart.Nth(0)}, {reports.LineJobsWaiting, "waiting", chart.Nth(4)}}},
	{"Jobs that have ended", "", []jobLine{
		{reports.LineJobsDone, "done", chart.Nth(0)},
		{reports.LineJobsFailed, "failed", chart.Bad},
		{reports.LineJobsLeftOut, "left out", chart.Nth(11)},
	}},
}

// jobs draws the numbers of jobs in each state, unless none ever changed. The history may be nil.
func (a *axis) jobs(h *reports.History, tall bool) (all []graph) {
	s, found := a.series(h)
	moves := func(l reports.Line) bool { return slices.Min(l.Low[s.first:]) < slices.Max(l.High[s.first:]) }
	if !found || !slices.ContainsFunc(h.Lines, moves) {
		return nil
	}
	for _, each := range jobStrips {
		strip := &chart.Strip{Name: each.name, Tall: tall}
		var parts []string
		for i, l := range each.lines {
			t := chart.Track{Name: l.name, Color: l.color, Values: s.values(l.line, highest), Filled: i == 0}
			if i == 0 || peak(t) > 0 {
				strip.Tracks, parts = append(strip.Tracks, t), append(parts, each.amount+count(peak(t))+" "+l.name)
			}
		}
		strip.Summary, strip.Y = strings.Join(parts, ", "), chart.Counts.Axis(0, peak(strip.Tracks...), tallSteps)
		all = append(all, s.draw(strip, pieces))
	}
	return all
}

// jobTiles has the totals of each replayed table. suffix ends each title.
func jobTiles(r *reports.Report, suffix string) (all []sheet.Section) {
	for _, j := range r.Jobs {
		m := j.Metrics
		leftOut, unfinished := m["jobs_never_fit"], m["jobs_unfinished"]
		done := m["jobs"] - leftOut - unfinished
		tiles := []tile{{Value: count(done) + " of " + count(m["jobs"]), Name: "jobs done"}}
		if unfinished > 0 {
			tiles = append(tiles, tile{units.GroupedCount(int64(unfinished), "job"), "failed or unfinished", true})
		}
		if leftOut > 0 {
			tiles = append(tiles, tile{units.GroupedCount(int64(leftOut), "job"), "left out: never fit", true})
		}
		if done > 0 {
			tiles = append(tiles,
				tile{Value: units.Moment(m["waiting_seconds_mean"]), Name: "mean waiting time"},
				tile{Value: units.Moment(m["waiting_seconds_max"]), Name: "longest waiting time"},
				tile{Value: units.Moment(m["makespan_seconds"]), Name: "from first to last job"})
		}
		all = append(all, sheet.Section{Title: "Jobs of " + r.NameSteps(j.Step) + suffix, HTML: render("tiles", tiles)})
	}
	return all
}
