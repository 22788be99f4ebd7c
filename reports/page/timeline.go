package page

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// timeline is a run over time: what was done to the cluster as bars, and a chart for each line of the history. Positions are in percent of
// the width.
type timeline struct {
	Ticks  []tick
	Bars   []bar
	Faults []bar // shaded in the charts, including those without a bar
	Height int   // of all bars
	More   int   // steps that are not shown
	Charts []chart
	// Failed is where the first finding was, or -1, and FailedText says when.
	Failed     float64
	FailedText string
	// Data is what the cursor reads: the seconds at both ends, and the values of each chart.
	Data template.JS
}

type tick struct {
	X    float64
	Text string
}

// bar is a step, or a fault from its beginning to its end.
type bar struct {
	X, Width float64
	Y        int
	Text     string
	Title    string
	Fault    bool
	Failed   bool
	// TextX is where the text begins: in the bar if it is wide enough, else after it. Left puts the text before the bar, where there is
	// more room.
	TextX float64
	Left  bool
}

// chart draws one or two lines of the history in a box of 1000 by 100.
type chart struct {
	Name, Range string
	Area, Line  string // of the values, from the least to the greatest of each interval
	Wanted      string // the desired values
	Bad         bool   // more is worse
}

// maxBars is how many steps are shown; the table below has all.
const maxBars = 14

// barHeight is in pixels, and wideEnough in percent.
const barHeight, wideEnough = 17, 25

// minWidth keeps instantaneous steps visible, in percent.
const minWidth = .35

// axis maps seconds since the steps began to positions.
type axis struct{ from, to float64 }

func (a axis) at(seconds float64) float64 {
	return math.Round(1e4*(min(max(seconds, a.from), a.to)-a.from)/(a.to-a.from)) / 100
}

// shortest is the shortest axis, in seconds: a run may have no length at all.
const shortest = .001

// axisOf reaches from when the steps began to the end of the run.
func axisOf(r *reports.Report) axis { return axis{0, max(endOf(r), shortest)} }

// endOf is when the run ended, in seconds since the steps began.
func endOf(r *reports.Report) float64 {
	end := r.SimulatedSeconds
	if len(r.Timeline) > 0 && r.Timeline[0].Started != nil {
		end += *r.Timeline[0].Started // The steps begin after the boot, whose start is negative.
	}
	return end
}

func newTimeline(r *reports.Report) *timeline {
	a := axisOf(r)
	t := &timeline{Failed: -1}
	if at := failedAt(r, endOf(r)); at != nil {
		t.Failed, t.FailedText = a.at(*at), "failed at "+clock(*at)
		if slices.ContainsFunc(r.Expectations, func(e reports.Expectation) bool { return e.Kind == "finally" && e.At == at }) {
			t.FailedText = "failed when checked at the end"
		}
	}
	step := layout.TickStep(time.Duration(a.to * float64(time.Second)))
	for at := time.Duration(0); at.Seconds() < a.to*.97; at += step {
		t.Ticks = append(t.Ticks, tick{a.at(at.Seconds()), layout.ShortClock(at)})
	}
	t.addBars(r, a)
	t.addCharts(a, r.TrafficHistory, r.History)
	return t
}

// failedAt is when the first step, expectation or promise failed, nil if that is not one moment.
func failedAt(r *reports.Report, end float64) (first *float64) {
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
		if e := &r.Expectations[i]; e.Verdict == reports.Failed {
			note(e.At)
		}
	}
	if all := r.Findings(); len(all) > 0 && all[0].Source == reports.SourcePromise {
		note(&end) // The run ends with it.
	}
	return first
}

func (t *timeline) addBars(r *reports.Report, a axis) {
	for i := range r.Timeline {
		s := &r.Timeline[i]
		if s.Started == nil || *s.Started < 0 {
			continue
		}
		end := a.to
		if s.Ended != nil {
			end = *s.Ended
		}
		if s.Fault && s.FaultEnded != nil {
			end = max(end, *s.FaultEnded)
		}
		if s.FaultLasts {
			end = a.to
		}
		if j := slices.IndexFunc(r.Traffic, func(t reports.Traffic) bool { return t.Step == s.ID }); j >= 0 {
			end = *cmp.Or(r.Traffic[j].Ended, &a.to)
		}
		b := bar{X: a.at(*s.Started), Text: s.ID, Fault: s.Fault, Failed: s.Verdict == reports.Failed, Title: fmt.Sprintf("%s: %s", clock(*s.Started), s.What)}
		if s.Unnamed {
			b.Text = s.What
		}
		b.Width = max(a.at(end)-b.X, minWidth)
		if b.Fault {
			t.Faults = append(t.Faults, b)
		}
		if len(t.Bars) >= maxBars && !b.Failed {
			t.More++
			continue
		}
		b.TextX, b.Y = b.X, t.Height
		if b.Width < wideEnough {
			b.TextX, b.Left = b.X+b.Width, b.X > 55
		}
		if b.Left {
			b.TextX = b.X
		}
		t.Bars, t.Height = append(t.Bars, b), t.Height+barHeight
	}
}

// charted are the lines that get a chart, with the line that they are compared with.
var charted = []struct {
	line, wanted string
	bad          bool
	counts       bool // Its values are counts in each interval.
}{
	{line: reports.LineRate},
	{line: reports.LineLost, bad: true, counts: true},
	{line: reports.LineUnsent, bad: true, counts: true},
	{line: reports.LineLatency},
	{line: reports.LineAvailable, wanted: reports.LineWanted},
	{line: reports.LinePending, bad: true},
	{line: reports.LineNodes},
	{line: reports.LineErrors, bad: true},
}

// cursorData is what the script of the page reads.
type cursorData struct {
	To     float64       `json:"to"`
	Charts []cursorChart `json:"charts"`
}

type cursorChart struct {
	From   float64 `json:"from"`
	Width  float64 `json:"width"`
	Values []int64 `json:"values"`
}

// addCharts draws each line from the first history that has it. Histories may be nil.
func (t *timeline) addCharts(a axis, histories ...*reports.History) {
	data := cursorData{To: a.to}
	for _, c := range charted {
		i := slices.IndexFunc(histories, func(h *reports.History) bool { return h.Line(c.line) != nil })
		if i < 0 {
			continue
		}
		h := histories[i]
		line := h.Line(c.line)
		if h.Width <= 0 || len(line.High) == 0 || len(line.High) != len(line.Low) {
			continue
		}
		wanted := h.Line(c.wanted)
		scaled := newScaled(h, a, line, wanted)
		if scaled.early(len(line.High) - 1) {
			continue // The run ended before the first interval after the boot.
		}
		values := line.Low // The worse end of each interval.
		if c.bad {
			values = line.High
		}
		drawn := chart{Name: c.line, Bad: c.bad, Range: scaled.span(), Area: scaled.area(line), Line: scaled.path(values)}
		if wanted != nil {
			drawn.Wanted = scaled.path(wanted.High)
		}
		if c.counts {
			drawn.Range += " in " + layout.ShortClock(time.Duration(h.Width*float64(time.Second)))
		}
		t.Charts = append(t.Charts, drawn)
		data.Charts = append(data.Charts, cursorChart{h.From, h.Width, values})
	}
	if len(t.Charts) == 0 {
		return
	}
	text, err := json.Marshal(data)
	if err != nil {
		panic(fmt.Sprintf("page: numbers cannot be encoded: %v", err))
	}
	t.Data = template.JS(text) //nolint:gosec // It consists of numbers.
}

// scaled draws values in a box of 1000 by 100, in which the greatest value is just below the top.
type scaled struct {
	history   *reports.History
	axis      axis
	low, high int64 // the range of the values
	top       int64 // of the axis
}

func newScaled(h *reports.History, a axis, line, wanted *reports.Line) *scaled {
	s := &scaled{history: h, axis: a, low: math.MaxInt64}
	for i := range line.High {
		if s.early(i) {
			continue
		}
		s.low, s.high = min(s.low, line.Low[i]), max(s.high, line.High[i])
		s.top = max(s.top, s.high)
		if wanted != nil && i < len(wanted.High) {
			s.top = max(s.top, wanted.High[i])
		}
	}
	return s
}

// end is when an interval ends.
func (s *scaled) end(i int) float64 { return s.history.From + float64(i+1)*s.history.Width }

// early reports whether an interval began before the steps, when the cluster still started. If there is only one interval, it counts.
func (s *scaled) early(i int) bool {
	return s.history.From+float64(i)*s.history.Width < 0 && s.history.From+s.history.Width < 0
}

func (s *scaled) span() string {
	if s.low == s.high {
		return fmt.Sprint(s.high)
	}
	return fmt.Sprintf("%d to %d", s.low, s.high)
}

func (s *scaled) y(value int64) float64 { return 98 - 94*float64(value)/float64(max(s.top, 1)) }

// path is a line of steps.
func (s *scaled) path(values []int64) string {
	var b strings.Builder
	last := 0.0
	for i, v := range values {
		if s.early(i) {
			continue
		}
		if b.Len() == 0 {
			fmt.Fprintf(&b, "M0 %.1f", s.y(v))
		} else if y := s.y(v); y != last {
			fmt.Fprintf(&b, "H%.1fV%.1f", 10*s.axis.at(s.end(i-1)), y)
		}
		last = s.y(v)
	}
	if b.Len() > 0 {
		b.WriteString("H1000")
	}
	return b.String()
}

// area is what lies below the greatest values of a line.
func (s *scaled) area(line *reports.Line) string {
	if top := s.path(line.High); top != "" {
		return top + "V98H0Z"
	}
	return ""
}

func clock(seconds float64) string {
	return layout.Clock(time.Duration(seconds * float64(time.Second)))
}
