package page

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// timeline is a run over time: what was done to the cluster as bars, and charts of the histories. Positions are in percent of the width.
type timeline struct {
	*axis
	Title  string
	Bars   []bar
	Faults []bar // shaded in the charts, including those without a bar
	More   int   // steps that are not shown
	// Work has the charts of requests and jobs, which are shown with each view. Note says how to read them.
	Work []graph
	Note string
	// Views are the whole cluster and its parts, of which one is shown at a time. LeftOut is the number of parts without a view.
	Views   []*view
	LeftOut int
	// Failed is where the first finding was, and FailedText says when. It is empty if there is no such moment.
	Failed     float64
	FailedText string
}

// bar is a step, or a fault from its beginning to its end.
type bar struct {
	X, Width float64
	// Name is empty for a step without one.
	Name, What, Title string
	Fault, Failed     bool
	// Indent is the room before the text. If Left is true, the text ends with the bar, and Indent is the room after it.
	Indent float64
	Left   bool
}

// view has the charts of the cluster, or of a workload, zone or node.
type view struct {
	Name   string
	Charts []graph
	// Constant lists the lines that never moved, which get no chart.
	Constant []string
	Shown    bool
}

// maxBars is how many steps are shown; the table below has all.
const maxBars = 10

// longestLabel is the width at which what a step does is shortened. The table of steps has the whole text.
const longestLabel = 60

// newTimeline draws a run. focus is the name of the part to show first, or "".
func newTimeline(r *reports.Report, focus string) *timeline {
	t := &timeline{axis: newAxis(r), Title: fmt.Sprint("Timeline of seed ", r.Seed), LeftOut: r.BreakdownsLeftOut}
	if at := failedAt(r); at != nil {
		t.Failed, t.FailedText = t.at(*at), "failed at "+units.Moment(*at)
	}
	t.addBars(r)
	t.Work, t.Note = append(t.traffic(r), t.jobs(r.JobHistory, len(r.Jobs) > 0)...), trafficNote(r)
	if r.History == nil {
		return t
	}
	t.Views = []*view{t.view("the whole cluster", r.History)}
	for _, p := range r.Breakdowns {
		t.Views = append(t.Views, t.view(p.Name, r.HistoryOf(p.Name)))
	}
	t.Views[max(slices.IndexFunc(t.Views, func(v *view) bool { return v.Name == focus }), 0)].Shown = true
	return t
}

// HasSteps reports whether a bar is not that of a fault.
func (t *timeline) HasSteps() bool {
	return slices.ContainsFunc(t.Bars, func(b bar) bool { return !b.Fault })
}

// NeedsTicks reports whether the timeline ends with other charts than those of Work, which have their own labels of time.
func (t *timeline) NeedsTicks() bool {
	return len(t.Work) == 0 || slices.ContainsFunc(t.Views, func(v *view) bool { return len(v.Charts) > 0 })
}

// failedAt is when the first step, expectation or promise failed, nil if that is not one moment. A finally is about the whole run.
func failedAt(r *reports.Report) (first *float64) {
	note := func(at *float64) {
		if at != nil && (first == nil || *at < *first) {
			first = at
		}
	}
	for i := range r.Timeline {
		if s := &r.Timeline[i]; s.Verdict == reports.Failed {
			note(s.Ended)
		}
	}
	for i := range r.Expectations {
		if e := &r.Expectations[i]; e.Verdict == reports.Failed && e.Kind != "finally" {
			note(e.At)
		}
	}
	if all := r.Findings(); len(all) > 0 && all[0].Source == reports.SourcePromise {
		note(new(endOf(r))) // The run ends with it.
	}
	return first
}

// lastsUntil returns when a step, its fault or its requests ended.
func lastsUntil(r *reports.Report, s *reports.Step) float64 {
	end := new(endOf(r))
	if i := slices.IndexFunc(r.Traffic, func(t reports.Traffic) bool { return t.Step == s.ID }); i >= 0 {
		return *cmp.Or(r.Traffic[i].Ended, end)
	}
	if s.FaultLasts || s.Ended == nil {
		return *end
	}
	return max(*s.Ended, *cmp.Or(s.FaultEnded, s.Ended))
}

func (t *timeline) addBars(r *reports.Report) {
	var all []bar
	for i := range r.Timeline {
		s := &r.Timeline[i]
		if s.Started == nil || *s.Started < 0 {
			continue
		}
		b := bar{
			What: layout.Cut(layout.OneLine(s.What), longestLabel), Title: fmt.Sprintf("%s: %s", clock(*s.Started), s.What),
			Fault: s.Fault, Failed: s.Verdict == reports.Failed,
		}
		if !s.Unnamed {
			if b.Name = layout.Shorten(s.ID, longestLabel); s.Waits {
				b.What = "waits" // Expressions belong further down.
			}
		}
		b.X, b.Width = t.between(*s.Started, lastsUntil(r, s))
		b.placeText()
		if all = append(all, b); b.Fault {
			t.Faults = append(t.Faults, b)
		}
	}
	// Of too many, those are kept that are nearest to the failure, or else the first.
	if t.More = max(len(all)-maxBars, 0); t.More > 0 && t.FailedText != "" {
		before := slices.IndexFunc(all, func(b bar) bool { return b.X > t.Failed })
		if before < 0 {
			before = len(all)
		}
		all = all[max(before-maxBars, 0):]
	}
	t.Bars = all[:min(len(all), maxBars)]
}

// placeText lets the text begin above the bar, or end above it if that leaves more room.
func (b *bar) placeText() {
	if b.Left, b.Indent = b.X > 50, b.X; b.Left {
		b.Indent = max(round(100-b.X-b.Width), 0)
	}
}

func clock(seconds float64) string {
	return units.Clock(time.Duration(seconds * float64(time.Second)))
}
