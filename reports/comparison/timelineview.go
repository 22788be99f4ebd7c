package comparison

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// timelineView draws the runs of a scenario's first seed over time. Its charts have the same scales for all candidates.
type timelineView struct {
	plots
	runs []candidateJobs
	// x is in units of so many seconds.
	x       chart.Axis
	seconds float64
}

// candidateJobs is the summary of a candidate's run.
type candidateJobs struct {
	*jobSummary
	name, label string
}

// overTime returns the charts of use and of waiting jobs, and a chart of jobs on nodes for each candidate.
func (v jobsView) overTime() []template.HTML {
	t, end := timelineView{plots: plots{v.prose}}, 0.0
	for _, name := range v.Ranked(v.scenario) {
		s := v.details(name)
		if s.Occupancy == nil {
			continue
		}
		t.runs = append(t.runs, candidateJobs{jobSummary: s, name: name, label: v.label(v.scenario, name)})
		end = max(end, s.Occupancy.End)
		if s.Timeline != nil {
			end = max(end, s.Timeline.End)
		}
	}
	t.x, t.seconds = timeAxis(end)
	switch {
	case len(t.runs) == 0 || slices.ContainsFunc(t.runs, func(r candidateJobs) bool { return r.Timeline == nil }):
		return t.heatmaps("")
	case slices.ContainsFunc(t.runs, func(r candidateJobs) bool { return r.Timeline.Gantt == nil }):
		why := " Single jobs are not drawn: they would take more than " + units.Grouped(mostRectangles) + " rectangles."
		return append(t.series(), t.heatmaps(why)...)
	}
	return append(t.series(), t.gantts()...)
}

// timeAxis returns an axis up to end, and the number of seconds in its unit.
func timeAxis(end float64) (chart.Axis, float64) {
	unit, seconds := "seconds", 1.0
	switch {
	case end > 5*86400:
		unit, seconds = "days", 86400
	case end > 3*3600:
		unit, seconds = "hours", 3600
	case end > 600:
		unit, seconds = "minutes", 60
	}
	return chart.Axis{To: end / seconds, Title: unit + " since the first job came"}, seconds
}

// unit names one of what the timeline counts.
func (t *timeline) unit() string {
	if t.GPUs {
		return "GPU"
	}
	return "core"
}

func (v *timelineView) series() []template.HTML {
	means := fmt.Sprintf(", seed %d. Each run is divided into %d periods, and the line shows their means.", v.Seeds[0], periods)
	use := chart.Lines{Caption: capital(v.runs[0].Timeline.unit()) + "s that jobs hold, % of what the nodes have" + means, X: v.x}
	waiting := chart.Lines{Caption: "Number of waiting jobs" + means, X: v.x}
	use.Jagged, waiting.Jagged = true, true
	longest := 1.0
	for _, r := range v.runs {
		use.Series = append(use.Series, v.line(r, r.Timeline.Use))
		waiting.Series = append(waiting.Series, v.line(r, r.Timeline.Waiting))
		for _, jobs := range r.Timeline.Waiting {
			longest = max(longest, jobs)
		}
	}
	use.Y = chart.Axis{To: 100, Format: func(x float64) string { return chart.Number(x) + " %" }}
	waiting.Y = chart.FromZero(max(longest, leastQueueAxis), "")
	waiting.Y.Format = func(x float64) string { return counted(x, "job") }
	return []template.HTML{use.HTML(), waiting.HTML()}
}

// leastQueueAxis is the least length of an axis whose round values are whole numbers.
const leastQueueAxis = 3

// line has a point in the middle of each period.
func (v *timelineView) line(r candidateJobs, means []float64) chart.Series {
	s := chart.Series{Name: r.label, Color: v.color(r.name)}
	period := r.Timeline.End / v.seconds / float64(len(means))
	for i, y := range means {
		s.Points = append(s.Points, chart.Point{X: (float64(i) + .5) * period, Y: y, Low: y, High: y})
	}
	return s
}

func (v *timelineView) caption(r candidateJobs) string {
	return fmt.Sprintf("Jobs on nodes with %s, seed %d.", r.name, v.Seeds[0])
}

// heatmaps ends each caption with the reason why single jobs are not shown.
func (v *timelineView) heatmaps(why string) (charts []template.HTML) {
	const legend = " The shade is the requested share of a node's scarcest resource: CPUs, GPUs or memory." +
		" Only each job's last attempt is shown."
	for _, r := range v.runs {
		c := chart.Heatmap{Caption: v.caption(r) + legend + why, X: v.x, Color: v.color(r.name), End: r.Occupancy.End / v.seconds, Most: 1}
		for _, l := range r.Occupancy.Lanes {
			c.Lanes = append(c.Lanes, chart.Lane{Name: l.FirstNode, Values: l.Shares})
		}
		charts = append(charts, c.HTML())
	}
	return charts
}

func (v *timelineView) gantts() (charts []template.HTML) {
	queues, capacity := v.queues(), 0.0
	for _, r := range v.runs {
		capacity = max(capacity, r.Timeline.Capacity)
	}
	for _, r := range v.runs {
		charts = append(charts, v.gantt(r, queues, capacity))
	}
	return charts
}

func (v *timelineView) gantt(r candidateJobs, queues []string, capacity float64) template.HTML {
	g, unit := r.Timeline.Gantt, r.Timeline.unit()
	c := chart.Boxes{Caption: v.caption(r) + r.Timeline.legend(), X: v.x, Hollow: "cut short by a preemption or a failure"}
	c.Y = chart.Axis{To: capacity, Ticks: g.ticks(unit), Format: func(x float64) string { return counted(x, unit) }}
	for i, queue := range queues {
		c.Keys = append(c.Keys, chart.Key{Name: "queue " + cmp.Or(queue, "without a name"), Color: chart.Nth(len(v.Schedulers) + i)})
	}
	for i := range g.Attempts {
		group := v.group(r, &g.Attempts[i])
		if at := slices.Index(queues, g.Attempts[i].Queue); at >= 0 {
			group.Color = c.Keys[at].Color
		}
		c.Groups = append(c.Groups, group)
	}
	return c.HTML()
}

// counted writes a number that need not be whole with its unit, as in "0.5 GPUs".
func counted(x float64, unit string) string {
	if x == 1 {
		return "1 " + unit
	}
	return chart.Number(x) + " " + unit + "s"
}

// mostColoredQueues is the number of queues up to which each has a colour.
const mostColoredQueues = 8

// queues returns the sorted names of the queues, or nil if there is only one, or if there are too many for colours.
func (v *timelineView) queues() (names []string) {
	for _, r := range v.runs {
		for _, a := range r.Timeline.Gantt.Attempts {
			names = append(names, a.Queue)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if len(names) < 2 || len(names) > mostColoredQueues {
		return nil
	}
	return names
}

func (t *timeline) legend() string {
	text := fmt.Sprintf(" The %ss of the nodes are stacked upwards, and a job is as high as what it holds.", t.unit())
	if len(t.Gantt.Borders) > 1 {
		text += " Lines separate the nodes."
	}
	if t.Gantt.Flat > 0 {
		text += fmt.Sprintf(" Not drawn: %s without %ss.", units.Count(t.Gantt.Flat, "job"), t.unit())
	}
	return text
}

// mostBorderLabels is the number of borders between nodes that get a label.
const mostBorderLabels = 8

// ticks returns the borders of the nodes, or nil for round values.
func (g *gantt) ticks(unit string) []chart.Tick {
	if len(g.Borders) < 2 {
		return nil
	}
	ticks := []chart.Tick{{Label: counted(0, unit)}}
	every := (len(g.Borders) + mostBorderLabels - 1) / mostBorderLabels
	labelled, least := int64(0), g.Borders[len(g.Borders)-1]/(2*mostBorderLabels)
	for i, border := range g.Borders {
		tick := chart.Tick{At: float64(border) / 1000}
		if (i+1)%every == 0 && border-labelled > least {
			tick.Label, labelled = counted(tick.At, unit), border
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

func (v *timelineView) group(r candidateJobs, a *drawnAttempt) chart.Group {
	group := chart.Group{Color: v.color(r.name), Hollow: a.Cut, Tip: a.describe(r.Timeline.unit())}
	for _, x := range a.Rectangles {
		box := chart.Box{Left: a.Start / v.seconds, Right: x.End / v.seconds, Bottom: float64(x.Bottom) / 1000, Top: float64(x.Top) / 1000}
		group.Boxes = append(group.Boxes, box)
	}
	return group
}

func (a *drawnAttempt) describe(unit string) string {
	name, size := a.Name, counted(a.Each, unit)
	if a.Queue != "" {
		name += " in queue " + a.Queue
	}
	if a.Members > 1 {
		size = fmt.Sprintf("%d members with %s each", a.Members, size)
	}
	text := name + ": " + size + ", waited " + units.Seconds(a.Waited)
	if a.Cut {
		text += " in all; this attempt was cut short"
	}
	return text
}
