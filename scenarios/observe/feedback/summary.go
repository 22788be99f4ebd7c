package feedback

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// Limits on the size of a record, which journals and parts store.
const mostStays, mostMoments, mostPeaks, mostJudged = 48, 24, 4, 16

// The weights of moments. The highest peak of a series counts twice, and one that never ends counts half.
const ofStep, ofCount, ofDemand, ofMargin = 1, 2, 6, 6

// judgedFactor is how much more a moment weighs in a judged time. It counts twice as much again in several.
const judgedFactor = 10

// summary makes a record.
type summary struct {
	Record
	end time.Duration
}

// Finish returns the record of a run that has ended.
func (r *Recorder) Finish(report *reports.Report) *Record {
	s := &summary{Record: Record{Stays: map[string][]Stay{}, LostNodes: r.lostNodes}, end: r.now()}
	s.findJudged(r.windows, report)
	for _, m := range r.margins {
		s.addMargin(m, r.windowOf(m.expectation) != nil)
	}
	for _, o := range r.owners {
		s.addWorkload(o)
		s.addLoad(o, report.TrafficHistory)
	}
	if len(r.owners) > 1 {
		s.addCrowding(&r.crowding, "")
	}
	s.addDemand(report.History)
	s.addDemand(report.TrafficHistory)
	s.addTraffic(report.TrafficHistory)
	s.addSteps(report)
	for _, judged := range s.Judged {
		s.addMoment(Moment{Span: judged, Weight: ofCount})
	}
	slices.SortStableFunc(s.Moments, func(a, b Moment) int { return cmp.Compare(b.Weight, a.Weight) })
	s.Moments = s.Moments[:min(len(s.Moments), mostMoments)]
	return &s.Record
}

func duration(seconds float64) time.Duration {
	return max(time.Duration(seconds*float64(time.Second)), 0).Truncate(precision)
}

// findJudged takes each time once, however many expectations it has.
func (s *summary) findJudged(windows []window, report *reports.Report) {
	add := func(when Span) {
		if when.To >= s.end {
			when.To = Open
		}
		if !slices.Contains(s.Judged, when) && len(s.Judged) < mostJudged {
			s.Judged = append(s.Judged, when)
		}
	}
	for _, w := range windows {
		add(w.Span)
	}
	for i := range report.Traffic {
		t := &report.Traffic[i]
		step := slices.IndexFunc(report.Timeline, func(row reports.Step) bool { return row.ID == t.Step && row.Started != nil })
		if step < 0 {
			continue
		}
		when := Span{duration(*report.Timeline[step].Started), Open}
		if t.Ended != nil && duration(*t.Ended) > when.From+time.Second { // Otherwise it sends for as long as there are steps.
			when.To = duration(*t.Ended)
		}
		add(when)
	}
}

func (s *summary) addMargin(m *margin, isOverTime bool) {
	g := m.series.worst(s.end)
	g.Name, g.Expectation = m.name(), m.expectation
	if isOverTime {
		s.addMoments(m.series, "", ofMargin)
	} else {
		g.When = Span{}
	}
	s.Gauges = append(s.Gauges, g)
}

func (s *summary) addWorkload(o *Owner) {
	name := o.Ref.String()
	s.Stays[name] = o.placedStays(mostStays)
	s.addCrowding(&o.crowding, name)
	for i, values := range o.series {
		if i == missing {
			values = values.afterFirstLow()
		}
		g := s.whileJudged(values).worst(s.end)
		g.Name, g.Workload = name+" "+countNames[i], name
		if i == lost {
			g.When = Span{}
		} else {
			s.addMoments(values, name, ofCount)
		}
		s.Gauges = append(s.Gauges, g)
	}
}

// addLoad adds the most requests that there were for each ready pod of a workload. Rates count in eighths of the highest.
func (s *summary) addLoad(o *Owner, h *reports.History) {
	if h == nil {
		return
	}
	i := slices.IndexFunc(h.Lines, func(line reports.Line) bool { return line.Name == reports.LineRate && len(line.High) > 0 })
	if i < 0 {
		return
	}
	rates := levelsOf(h, h.Lines[i], 8)
	load := combine(rates, o.series[missing], func(rate, missing float64) float64 { return rate / (0.5 - missing) })
	g := load.worst(s.end)
	g.Name, g.Workload, g.IsLoad = o.Ref.String()+" load", o.Ref.String(), true
	s.Gauges = append(s.Gauges, g)
}

func (s *summary) addCrowding(c *crowding, workload string) {
	if len(c.series) > 0 {
		g := s.whileJudged(c.series).worst(s.end)
		g.Name, g.Workload = workload+" most on a node", workload
		s.Gauges = append(s.Gauges, g)
	}
}

// whileJudged leaves out the phases that have ended when the first judged time begins.
func (s *summary) whileJudged(values series) series {
	if len(s.Judged) == 0 {
		return values
	}
	first := slices.MinFunc(s.Judged, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	for len(values) > 1 && values[0].To <= first.From {
		values = values[1:]
	}
	return values
}

// demands are the lines of a report that say how much is asked of an application or of the cluster.
var demands = []string{reports.LineRate, reports.LinePending, reports.LineWanted}

func (s *summary) addDemand(h *reports.History) {
	if h == nil {
		return
	}
	for _, line := range h.Lines {
		if slices.Contains(demands, line.Name) && len(line.High) > 0 {
			s.addMoments(levelsOf(h, line, 4), "", ofDemand)
		}
	}
}

// addTraffic adds the gauges of requests. Values count in steps of about 40 %, so that noise is no progress.
func (s *summary) addTraffic(h *reports.History) {
	if h == nil {
		return
	}
	for _, line := range h.Lines {
		if line.Name != reports.LineLost && line.Name != reports.LineLatency || len(line.High) == 0 {
			continue
		}
		values := seriesOf(h, line, func(v int64) int64 {
			n := uint64(min(v, math.MaxInt32))
			return int64(bits.Len64(n * n))
		})
		g := values.worst(s.end)
		g.Name = line.Name
		s.Gauges = append(s.Gauges, g)
		s.addMoments(values, "", ofCount)
	}
}

// levelsOf returns a line's values on a scale from 0 to a highest level.
func levelsOf(h *reports.History, line reports.Line, highest int64) series {
	if line.Name == reports.LineRate {
		line.High = smoothed(line.High)
	}
	top := max(slices.Max(line.High), 1)
	return seriesOf(h, line, func(v int64) int64 { return (highest*v + top - 1) / top })
}

// smoothed returns the sums of each value and its two neighbours on both sides, since few requests fall into one interval.
func smoothed(values reports.Numbers) (sums reports.Numbers) {
	for i := range values {
		sum := int64(0)
		for _, v := range values[max(i-2, 0):min(i+3, len(values))] {
			sum += v
		}
		sums = append(sums, sum)
	}
	return sums
}

// seriesOf returns the levels of a line's values.
func seriesOf(h *reports.History, line reports.Line, level func(int64) int64) (values series) {
	for i, v := range line.High {
		values.set(duration(h.From+float64(float64(i)*h.Width)), float64(level(max(v, 0))))
	}
	return values
}

func (s *summary) addSteps(report *reports.Report) {
	for i := range report.Timeline {
		if row := &report.Timeline[i]; row.Started != nil {
			s.addMoment(Moment{Span: Span{duration(*row.Started), duration(*row.Started) + time.Second}, Weight: ofStep})
		}
	}
}

// addMoments adds the peaks of a series, and the time in which it rests longest.
func (s *summary) addMoments(values series, workload string, weight int) {
	peaks := values.peaks(s.end)
	for i, p := range peaks[:min(len(peaks), mostPeaks)] {
		switch {
		case p.To == Open:
			s.addMoment(Moment{p.Span, workload, weight / 2})
		case i == 0:
			s.addMoment(Moment{p.Span, workload, 2 * weight})
		default:
			s.addMoment(Moment{p.Span, workload, weight})
		}
	}
	s.addMoment(Moment{values.longest(s.end).Span, workload, 1})
}

// addMoment limits a moment to the judged times that it overlaps, and joins it to one with about the same time.
func (s *summary) addMoment(m Moment) {
	factor := 1
	for _, judged := range s.Judged {
		if m.From < judged.To && judged.From < m.To {
			m.From, m.To = max(m.From, judged.From), min(m.To, judged.To)
			factor *= judgedFactor
		}
	}
	m.Weight *= min(factor, 2*judgedFactor)
	i := slices.IndexFunc(s.Moments, func(other Moment) bool {
		return other.Workload == m.Workload && (other.From-m.From).Abs() < time.Second && (other.To-m.To).Abs() < 10*time.Second
	})
	if i < 0 {
		s.Moments = append(s.Moments, m)
		return
	}
	s.Moments[i].To = max(s.Moments[i].To, m.To)
	s.Moments[i].Weight = max(s.Moments[i].Weight, m.Weight)
}
