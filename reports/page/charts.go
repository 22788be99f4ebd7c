package page

import (
	"html/template"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// graph is a chart of a timeline.
type graph struct {
	HTML template.HTML
	// Cursor is what the script of the page reads.
	Cursor cursor
}

// cursor has the values of each track of a chart. They are multiplied by Factor, and a negative one is a gap.
type cursor struct {
	From   float64           `json:"from"`
	Width  float64           `json:"width"`
	Factor float64           `json:"factor"`
	Unit   string            `json:"unit"`
	Names  []string          `json:"names"`
	Values []reports.Numbers `json:"values"`
}

// unit says how the cursor writes a value: it is rounded to a multiple of resolution, and multiplied by factor.
type unit struct {
	name               string
	resolution, factor float64
}

var (
	pieces       = unit{"", 1, 1}
	perSecond    = unit{"/s", .001, 1}
	milliseconds = unit{" ms", 1e-6, 1000}
)

// The numbers of steps on the vertical axis of a tall and of a low chart. A low one has labels only at its ends.
const tallSteps, lowSteps = 3, 5

// series reads the lines of a history, without the intervals in which the cluster still started.
type series struct {
	*reports.History
	axis *axis
	// first and end are the indexes of the intervals that are drawn.
	first, end int
}

// series returns false if there is nothing to draw. The history may be nil.
func (a *axis) series(h *reports.History) (*series, bool) {
	if h == nil || h.Width <= 0 || len(h.Lines) == 0 {
		return nil, false
	}
	s := &series{History: h, axis: a, end: math.MaxInt}
	for _, l := range h.Lines {
		s.end = min(s.end, len(l.Low), len(l.High))
	}
	// An interval that began before the steps counts only if it is the first, and has not ended before them.
	for s.first < s.end && s.begin(s.first) < 0 && s.begin(1) < 0 {
		s.first++
	}
	return s, s.first < s.end
}

// begin returns when an interval begins.
func (s *series) begin(i int) float64 { return s.From + float64(i)*s.Width }

// values returns a value for each interval that is drawn. They are 0 if the history lacks the line.
func (s *series) values(name string, of func(l *reports.Line, i int) float64) []float64 {
	values := make([]float64, s.end-s.first)
	if l := s.Line(name); l != nil {
		for i := range values {
			values[i] = of(l, s.first+i)
		}
	}
	return values
}

func highest(l *reports.Line, i int) float64 { return float64(l.High[i]) }

func lowest(l *reports.Line, i int) float64 { return float64(l.Low[i]) }

// dipsAndRises is the least value of an interval in which a line fell, so that no dip is hidden, and otherwise the greatest.
func (s *series) dipsAndRises(name string) []float64 {
	values, low := s.values(name, highest), s.values(name, lowest)
	for i := 1; i < len(values); i++ {
		if low[i] < values[i-1] {
			values[i] = low[i]
		}
	}
	return values
}

// hasBoot reports whether the first interval that is drawn includes the start of the cluster.
func (s *series) hasBoot() bool { return s.begin(s.first) < 0 }

// extremes returns the least and the greatest value of a line. That nothing was ready during the boot does not count.
func (s *series) extremes(name string) (low, high float64) {
	lows, highs := s.values(name, lowest), s.values(name, highest)
	if s.hasBoot() && name == reports.LineNodes {
		lows[0] = highs[0]
	}
	return slices.Min(lows), slices.Max(highs)
}

// rates divides the counts of a line by the length of an interval.
func (s *series) rates(name string) []float64 {
	return s.values(name, func(l *reports.Line, i int) float64 { return highest(l, i) / s.Width })
}

// peak returns the greatest value of some tracks, or 0.
func peak(tracks ...chart.Track) (most float64) {
	for _, t := range tracks {
		for _, value := range t.Values {
			if value > most {
				most = value
			}
		}
	}
	return most
}

// draw puts a strip on the time axis. Its last interval lasts until the end of the run.
func (s *series) draw(strip *chart.Strip, u unit) graph {
	strip.Edges = []float64{0}
	for i := s.first + 1; i < s.end; i++ {
		strip.Edges = append(strip.Edges, s.axis.at(s.begin(i)))
	}
	strip.Edges = append(strip.Edges, 100)
	c := cursor{From: s.begin(s.first), Width: s.Width, Factor: u.resolution * u.factor, Unit: u.name}
	for _, t := range strip.Tracks {
		numbers := slices.Repeat(reports.Numbers{-1}, len(t.Values))
		for i, value := range t.Values {
			if !math.IsNaN(value) {
				numbers[i] = int64(math.Round(value / u.resolution))
			}
		}
		c.Names, c.Values = append(c.Names, t.Name), append(c.Values, numbers)
	}
	return graph{strip.HTML(), c}
}

// charted are the lines of the cluster that get a chart, with the line that they are compared with.
var charted = []struct {
	line, wanted string
	bad          bool // More is worse.
}{
	{line: reports.LineAvailable, wanted: reports.LineWanted},
	{line: reports.LinePending, bad: true},
	{line: reports.LineNodes},
	{line: reports.LineCordoned, bad: true},
	{line: reports.LinePods},
}

// view draws the lines of the cluster or of a part of it. The history may be nil.
func (a *axis) view(name string, h *reports.History) *view {
	v := &view{Name: name}
	s, found := a.series(h)
	if !found {
		return v
	}
	for _, c := range charted {
		if s.Line(c.line) == nil {
			continue
		}
		tracks := []chart.Track{{Values: s.dipsAndRises(c.line), Filled: true}}
		if c.bad {
			tracks[0].Color, tracks[0].Values = chart.Bad, s.values(c.line, highest)
		}
		if s.Line(c.wanted) != nil {
			tracks = append(tracks, chart.Track{Name: "wanted", Color: chart.Ink, Values: s.values(c.wanted, highest), Dashed: true})
		}
		low, high := s.extremes(c.line)
		switch top := max(high, peak(tracks...)); {
		case top == 0 && c.wanted != "": // The cluster has no replicas.
		case low == top:
			v.Constant = append(v.Constant, count(low)+" "+c.line)
		default:
			strip := &chart.Strip{Name: c.line, Summary: between(count(low), count(high)), Y: chart.Counts.Axis(0, top, lowSteps)}
			strip.Tracks = tracks
			v.Charts = append(v.Charts, s.draw(strip, pieces))
		}
	}
	v.addAPIErrors(s)
	return v
}

func (v *view) addAPIErrors(s *series) {
	failures := chart.Track{Color: chart.Bad, Values: s.rates(reports.LineErrors), Filled: true}
	if s.hasBoot() { // API servers refuse requests while they start.
		failures.Values[0] = math.NaN()
	}
	if most := peak(failures); most > 0 {
		strip := &chart.Strip{Name: reports.LineErrors, Summary: "up to " + rate(most), Tracks: []chart.Track{failures}}
		strip.Y = chart.Rates.Axis(0, most, lowSteps)
		v.Charts = append(v.Charts, s.draw(strip, perSecond))
	} else if s.Line(reports.LineErrors) != nil && !s.hasBoot() {
		v.Constant = append(v.Constant, "0 "+reports.LineErrors)
	}
}

func count(n float64) string { return units.Grouped(int64(n)) }

// rate writes a number of requests a second.
func rate(perSecond float64) string {
	if perSecond >= 1000 {
		return count(math.Round(perSecond)) + "/s"
	}
	return units.Number(perSecond) + "/s"
}

// between writes a range, or its only value.
func between(low, high string) string {
	if low == high {
		return high
	}
	return low + " to " + high
}
