package page

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// axis maps seconds since the steps began to positions in percent. It is linear between its knots. Idle time takes almost no room.
type axis struct {
	// Knots are in ascending order. The first is the beginning, and the last the end of the run.
	Knots []knot
	// Cuts are where idle time is left out, and Idle is how many seconds that is.
	Cuts  []cut
	Idle  float64
	Ticks []tick
}

type knot struct {
	Seconds float64 `json:"seconds"`
	X       float64 `json:"x"`
}

type cut struct {
	X, Width float64
	Text     string
}

// tick is a label of an axis. Edge is "first" or "last" for one that must not stick out there.
type tick struct {
	X          float64
	Text, Edge string
}

// period is a part of a run, in seconds.
type period struct{ from, to float64 }

func (p period) length() float64 { return p.to - p.from }

const (
	// shortest is the shortest axis, in seconds: a run may have no length at all.
	shortest = .001
	// A time without any change is left out if it lasts leastIdle seconds, and would take more than idleShare of the width.
	leastIdle, idleShare = 20, .25
	maxCuts              = 5
	// cutWidth is in percent, and so is letterWidth, which is enough on a telephone.
	cutWidth, letterWidth = 3, 2.8
	// margin is the share of the shown time that is kept at each end of an idle period.
	margin = .04
	// An axis resumes after a cut at a multiple of resumeAt seconds, so that it has a round label there.
	resumeAt = 5
	// mostTicks is the number of steps between the labels of an axis.
	mostTicks = 7
)

// endOf is when the run ended, in seconds since the steps began.
func endOf(r *reports.Report) float64 {
	end := r.SimulatedSeconds
	if len(r.Timeline) > 0 && r.Timeline[0].Started != nil {
		end += *r.Timeline[0].Started // The steps begin after the boot, whose start is negative.
	}
	return max(end, shortest)
}

func newAxis(r *reports.Report) *axis {
	end := endOf(r)
	idle, a := idlePeriods(activity(r), end), &axis{Knots: []knot{{}}}
	for _, p := range idle {
		a.Idle += p.length()
	}
	scale := (100 - cutWidth*float64(len(idle))) / (end - a.Idle)
	for _, p := range idle {
		last := a.Knots[len(a.Knots)-1]
		x := round(last.X + scale*(p.from-last.Seconds))
		a.Knots = append(a.Knots, knot{p.from, x}, knot{p.to, x + cutWidth})
		a.Cuts = append(a.Cuts, cut{x, cutWidth, "nothing changed from " + units.Moment(p.from) + " to " + units.Moment(p.to)})
	}
	a.Knots = append(a.Knots, knot{end, 100})
	a.addTicks(chart.Durations.Step((end - a.Idle) / mostTicks))
	return a
}

// activity lists when steps and faults began and ended, expectations changed, requests were sent, replicas were missing, and a line of a chart moved.
func activity(r *reports.Report) (all []period) {
	add := func(times ...*float64) {
		for _, at := range times {
			if at != nil {
				all = append(all, period{*at, *at})
			}
		}
	}
	for i := range r.Timeline {
		add(r.Timeline[i].Started, r.Timeline[i].Ended, r.Timeline[i].FaultEnded)
	}
	for _, t := range r.Trials {
		for i := range t.Spans {
			add(&t.Spans[i].From)
		}
	}
	failed := failedAt(r)
	add(failed)
	for _, s := range slices.Backward(r.Timeline) { // The time from the last fault to the failure keeps its length.
		if failed != nil && s.Fault && s.Started != nil && *s.Started <= *failed {
			all = append(all, period{*s.Started, *failed})
			break
		}
	}
	if r.History == nil {
		return []period{{0, endOf(r)}} // Nothing is known about the time between the steps.
	}
	histories := []*reports.History{r.History, r.TrafficHistory, r.JobHistory}
	for _, p := range r.Breakdowns {
		histories = append(histories, r.HistoryOf(p.Name))
	}
	for _, h := range histories {
		all = slices.Concat(all, movements(h), shortfalls(h))
	}
	return all
}

// busyLines show that something happens while they are above 0.
var busyLines = []string{reports.LineRate, reports.LineErrors, reports.LineJobsRunning}

// movements returns the intervals in which a line changed or was busy. The API's requests never cease, and do not count.
func movements(h *reports.History) (all []period) {
	if h == nil {
		return nil
	}
	for _, l := range h.Lines {
		if l.Name == reports.LineRequests || len(l.Low) != len(l.High) {
			continue
		}
		for i, high := range l.High {
			if high != l.Low[i] || i > 0 && high != l.High[i-1] || high > 0 && slices.Contains(busyLines, l.Name) {
				from := h.From + float64(i)*h.Width
				all = append(all, period{from, from + h.Width})
			}
		}
	}
	return all
}

// shortfalls returns the times in which replicas were missing and then came back. How long that took is what a reader wants to see.
func shortfalls(h *reports.History) (all []period) {
	wanted, available := h.Line(reports.LineWanted), h.Line(reports.LineAvailable)
	if wanted == nil || available == nil {
		return nil
	}
	began := 0
	for i := range min(len(wanted.Low), len(available.High)) {
		if available.High[i] < wanted.Low[i] {
			continue
		}
		if i > began {
			all = append(all, period{h.From + float64(began)*h.Width, h.From + float64(i)*h.Width})
		}
		began = i + 1
	}
	return all
}

// idlePeriods returns the longest times between the active ones, in order.
func idlePeriods(active []period, end float64) []period {
	slices.SortFunc(active, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	var gaps []period
	reached := 0.0
	for _, p := range append(active, period{end, end}) {
		if gap := (period{reached, min(p.from, end)}); gap.length() >= leastIdle {
			gaps = append(gaps, gap)
		}
		reached = max(reached, p.to)
	}
	slices.SortStableFunc(gaps, func(a, b period) int { return cmp.Compare(b.length(), a.length()) })
	gaps = gaps[:min(len(gaps), maxCuts)]
	// The shortest gap stays if it is small beside the time that remains without the longer ones.
	shown := end
	for _, gap := range gaps {
		shown -= gap.length()
	}
	for n := len(gaps); n > 0 && gaps[n-1].length() <= idleShare*(shown+gaps[n-1].length()); n-- {
		shown, gaps = shown+gaps[n-1].length(), gaps[:n-1]
	}
	for i, gap := range gaps {
		kept := max(margin*shown, 1)
		gaps[i] = period{gap.from + kept, resumeAt * math.Floor((gap.to-kept)/resumeAt)}
	}
	slices.SortFunc(gaps, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	return gaps
}

// addTicks labels the multiples of step. A stretch between cuts that has none of them gets a label at a multiple of a smaller step.
func (a *axis) addTicks(step float64) {
	for i := 0; i+1 < len(a.Knots); i += 2 {
		from, to, own := a.Knots[i].Seconds, a.Knots[i+1].Seconds, step
		for least := step; math.Ceil(from/own)*own > to && least > shortest; least /= 2 {
			own = chart.Durations.Step(least)
		}
		for n := math.Ceil(from / own); n*own <= to; n++ {
			at := time.Duration(math.Round(n * own * float64(time.Second)))
			a.Ticks = withTick(a.Ticks, newTick(a.at(n*own), units.ShortClock(at)))
		}
	}
}

// withTick appends a tick unless its label would overlap that of the last one.
func withTick(all []tick, t tick) []tick {
	if n := len(all); n > 0 && t.extent().from <= all[n-1].extent().to {
		return all
	}
	return append(all, t)
}

func newTick(x float64, text string) tick {
	switch {
	case x < 6:
		return tick{x, text, "first"}
	case x > 93:
		return tick{x, text, "last"}
	}
	return tick{x, text, ""}
}

// extent returns where the label begins and ends on a narrow screen.
func (t tick) extent() period {
	width := letterWidth * float64(len(t.Text))
	from := t.X - width*map[string]float64{"": .5, "last": 1}[t.Edge]
	return period{from, from + width}
}

// end returns when the run ended.
func (a *axis) end() float64 { return a.Knots[len(a.Knots)-1].Seconds }

// at returns the position of a time.
func (a *axis) at(seconds float64) float64 {
	for i, to := range a.Knots[1:] {
		if from := a.Knots[i]; seconds < to.Seconds {
			return round(from.X + (to.X-from.X)*max(seconds-from.Seconds, 0)/(to.Seconds-from.Seconds))
		}
	}
	return 100
}

// between returns the position and the width of a period. What takes no time remains visible.
func (a *axis) between(from, to float64) (x, width float64) {
	const minWidth = .5
	x = min(a.at(from), 100-minWidth)
	return x, max(round(a.at(to)-x), minWidth)
}

func round(percent float64) float64 { return math.Round(100*percent) / 100 }
