package page

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// traffic draws the throughput, the errors and the latencies of all steps with requests.
func (a *axis) traffic(r *reports.Report) (all []graph) {
	totals, found := a.series(r.TrafficHistory)
	if !found {
		return nil
	}
	answers, found := a.series(r.AnswerHistory)
	if !found { // Reports of older versions have the rate of requests and their mean latency.
		due := chart.Track{Name: "due", Values: totals.values(reports.LineRate, highest), Filled: true}
		mean := chart.Track{Name: "mean", Values: totals.latencies(reports.LineLatency, 1e-3)}
		return slices.Concat([]graph{totals.throughput(due), totals.errors(r)}, totals.latency(mean))
	}
	all = []graph{answers.throughput(
		chart.Track{Name: "succeeded", Values: answers.ratesUntilEnd(reports.LineSucceeded), Filled: true},
		chart.Track{Name: "sent", Color: chart.Ink, Values: answers.ratesUntilEnd(reports.LineSent), Dashed: true},
	), totals.errors(r)}
	return append(all, answers.latency(
		chart.Track{Name: "p99", Color: p99Color, Values: answers.latencies(reports.LineP99, 1e-6)},
		chart.Track{Name: "p95", Color: p95Color, Values: answers.latencies(reports.LineP95, 1e-6)},
		chart.Track{Name: "p50", Color: p50Color, Values: answers.latencies(reports.LineP50, 1e-6)},
	)...)
}

// The colours of percentiles. None of them is that of a failure.
var p50Color, p95Color, p99Color = chart.Nth(0), chart.Nth(7), chart.Nth(11)

// ratesUntilEnd is rates for a run that may end within an interval. The count of a small part of an interval says nothing, and is left out.
func (s *series) ratesUntilEnd(name string) []float64 {
	return s.values(name, func(l *reports.Line, i int) float64 {
		length := min(s.axis.end()-s.begin(i), s.Width)
		if length < s.Width/4 && i > 1 {
			return math.NaN()
		}
		return highest(l, i) / max(length, s.Width/4)
	})
}

// latencies returns a line in seconds, with gaps where no request succeeded.
func (s *series) latencies(name string, toSeconds float64) []float64 {
	return s.values(name, func(l *reports.Line, i int) float64 { return cmp.Or(highest(l, i)*toSeconds, math.NaN()) })
}

func (s *series) throughput(tracks ...chart.Track) graph {
	return s.draw(&chart.Strip{
		Name: "Throughput", Summary: "up to " + rate(peak(tracks[0])),
		Y: chart.Rates.Axis(0, peak(tracks...), tallSteps), Tall: true, Tracks: tracks,
	}, perSecond)
}

func (s *series) errors(r *reports.Report) graph {
	var failed, unsent int64
	for i := range r.Traffic {
		failed, unsent = failed+r.Traffic[i].Failed, unsent+r.Traffic[i].Unsent
	}
	strip := &chart.Strip{Name: "Errors", Summary: "no request failed"}
	if failed > 0 {
		t := chart.Track{Name: "failed", Color: chart.Bad, Values: s.rates(reports.LineLost), Filled: true}
		strip.Summary = fmt.Sprintf("%s failed, up to %s", units.GroupedCount(failed, "request"), rate(peak(t)))
		strip.Tracks = []chart.Track{t}
	}
	if unsent > 0 {
		strip.Summary += fmt.Sprintf("; %s not sent", units.Grouped(unsent))
		t := chart.Track{Name: "not sent", Color: chart.Mild, Values: s.rates(reports.LineUnsent), Filled: true}
		strip.Tracks = append(strip.Tracks, t)
	}
	if len(strip.Tracks) == 0 {
		strip.Tracks = []chart.Track{{Color: chart.Faint, Values: s.rates(reports.LineLost)}}
	}
	strip.Y = chart.Rates.Axis(0, peak(strip.Tracks...), lowSteps)
	return s.draw(strip, perSecond)
}

// wideRange is the ratio of the longest latency to the shortest from which on a linear axis would hide the usual ones.
const wideRange = 50

// latency draws nothing if no request succeeded. The first track has the longest latencies.
func (s *series) latency(tracks ...chart.Track) []graph {
	most := peak(tracks...)
	if most == 0 {
		return nil
	}
	strip := &chart.Strip{
		Name: "Latency", Summary: tracks[0].Name + " up to " + units.Seconds(most),
		Y: chart.Durations.Axis(0, most, tallSteps), Tall: true, Tracks: tracks,
	}
	least := most
	for _, value := range tracks[len(tracks)-1].Values {
		if value < least {
			least = value
		}
	}
	if most >= wideRange*least {
		strip.Y, strip.Name = chart.LogDurations(least, most), strip.Name+", logarithmic"
	}
	return []graph{s.draw(strip, milliseconds)}
}

// trafficNote says what the charts of requests stand for, or is empty if there are none.
func trafficNote(r *reports.Report) string {
	if r.TrafficHistory == nil {
		return ""
	}
	text := "requests"
	if len(r.Traffic) > 1 {
		text += fmt.Sprintf(" of all %d steps", len(r.Traffic))
	}
	text += " in intervals of " + units.Moment(r.TrafficHistory.Width)
	if slices.ContainsFunc(r.Traffic, func(t reports.Traffic) bool { return t.Aggregated > 0 }) {
		text += ", partly estimated from samples"
	}
	return text + "; latency is that of successful requests"
}
