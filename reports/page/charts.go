package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// graph draws one or two lines of a history in a box of 1000 by 100.
type graph struct {
	Name, Range string
	Top         string // the upper end of the axis, which begins at 0
	Area, Line  string // of the values
	Wanted      string // the desired values
	Bad         bool   // more is worse
	// Cursor is what the script of the page reads.
	Cursor cursor
}

type cursor struct {
	From   float64         `json:"from"`
	Width  float64         `json:"width"`
	Values reports.Numbers `json:"values"`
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
	{line: reports.LineCordoned, bad: true},
	{line: reports.LinePods},
	{line: reports.LineErrors, bad: true, counts: true},
}

// view draws the lines of a history, which may be nil.
func (a *axis) view(name string, h *reports.History) *view {
	v := &view{Name: name}
	for _, c := range charted {
		line := h.Line(c.line)
		if line == nil || h.Width <= 0 || len(line.High) != len(line.Low) {
			continue
		}
		s := scaled{history: h, axis: a}
		for s.first < len(line.High) && s.early(s.first) {
			s.first++
		}
		if s.first == len(line.High) {
			continue // The run ended before the first interval after the boot.
		}
		low, high := slices.Min(line.Low[s.first:]), slices.Max(line.High[s.first:])
		s.top = high
		wanted := h.Line(c.wanted)
		if wanted != nil && len(wanted.High) > s.first {
			s.top = max(high, slices.Max(wanted.High[s.first:]))
		}
		if low == s.top {
			v.Constant = append(v.Constant, layout.Grouped(low)+" "+c.line)
			continue
		}
		values := line.High
		if !c.bad {
			values = dipsAndRises(line)
		}
		drawn := graph{
			Name: c.line, Bad: c.bad, Range: between(layout.Grouped(low), layout.Grouped(high)), Top: abbreviated(s.top),
			Area: s.path(values) + "V98H0Z", Line: s.path(values), Cursor: cursor{h.From, h.Width, values},
		}
		if wanted != nil {
			drawn.Wanted = s.path(wanted.High)
		}
		if c.line == reports.LineLatency {
			drawn.Range = between(layout.Seconds(float64(low)/1000), layout.Seconds(float64(high)/1000))
		}
		if c.counts {
			drawn.Range += " in " + layout.Moment(h.Width)
		}
		v.Charts = append(v.Charts, drawn)
	}
	return v
}

// dipsAndRises returns the least value of each interval in which a line fell, so that no dip is hidden, and otherwise the greatest.
func dipsAndRises(l *reports.Line) reports.Numbers {
	values := slices.Clone(l.High)
	for i := 1; i < len(values); i++ {
		if l.Low[i] < values[i-1] {
			values[i] = l.Low[i]
		}
	}
	return values
}

// between writes a range, or its only value.
func between(low, high string) string {
	if low == high {
		return high
	}
	return low + " to " + high
}

// abbreviated writes a count in at most five characters.
func abbreviated(n int64) string {
	switch {
	case n >= 1e6:
		return layout.Number(float64(n)/1e6) + "M"
	case n >= 1e4:
		return layout.Number(float64(n)/1e3) + "k"
	}
	return layout.Grouped(n)
}

// scaled draws values in a box of 1000 by 100, in which the greatest value is just below the top.
type scaled struct {
	history *reports.History
	axis    *axis
	first   int // the first interval that is drawn
	top     int64
}

// early reports whether an interval began before the steps, when the cluster still started. If there is only one interval, it counts.
func (s *scaled) early(i int) bool {
	return s.history.From+float64(i)*s.history.Width < 0 && s.history.From+s.history.Width < 0
}

func (s *scaled) y(value int64) float64 { return 98 - 94*float64(value)/float64(max(s.top, 1)) }

// path is a line of steps.
func (s *scaled) path(values []int64) string {
	if s.first >= len(values) {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "M0 %.1f", s.y(values[s.first]))
	for i := s.first + 1; i < len(values); i++ {
		if values[i] != values[i-1] {
			fmt.Fprintf(&b, "H%.1fV%.1f", 10*s.axis.at(s.history.From+float64(i)*s.history.Width), s.y(values[i]))
		}
	}
	return b.String() + "H1000"
}
