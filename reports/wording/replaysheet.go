package wording

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// The first lines have room for the errors of so many figures, and for so many kinds of omissions.
const namedErrors, namedOmissions = 2, 3

// Summary says how close the replays are to the recording, or why that is not known. The first sentence is the most important.
func (all Replays) Summary() (sentences []string) {
	if len(all) == 0 {
		return nil
	}
	r := all[0]
	switch {
	case r.NotJudged != "":
		sentences = []string{"the replay's closeness is not judged: " + r.NotJudged}
	case len(r.Changes) > 0:
		sentences = []string{
			"a changed replay, with " + strings.Join(r.Changes, ", "),
			"its differences from the recording are not the replay's error; `fauxkube run --cluster FILE` with nothing else gives that",
		}
	default:
		sentences = all.errorSentences()
	}
	if !r.IsWhole() && r.NotJudged == "" {
		const text = "the run ended early, so only the first %s of the recorded %s are compared"
		compared := units.Seconds(r.ComparedSeconds, r.RecordedSeconds)
		sentences = append(sentences, fmt.Sprintf(text, compared, units.Seconds(r.RecordedSeconds)))
	}
	if omitted := all.omissions(); len(omitted) > 0 {
		var parts []string
		for _, o := range omitted[:min(len(omitted), namedOmissions)] {
			parts = append(parts, fmt.Sprintf("%s (%s)", o.What, units.Grouped(int64(o.Count))))
		}
		if more := len(omitted) - len(parts); more > 0 {
			parts = append(parts, "and "+units.Count(more, "more kind"))
		}
		sentences = append(sentences, "not replayed: "+strings.Join(parts, "; "))
	}
	return sentences
}

// errorSentences names the errors of the first figures, and the largest one if that is another.
func (all Replays) errorSentences() []string {
	var parts []string
	largest, share := "", 0.0
	for _, f := range all[0].Figures {
		e := all.ErrorIn(f.Metric)
		if e == nil {
			continue
		}
		text := describeError(e, f.Metric) + " in " + metricNamed(f.Metric).Title
		if len(parts) < namedErrors {
			parts, text = append(parts, text), ""
		}
		if e.Relative != nil && *e.Relative > share {
			largest, share = text, *e.Relative
		} else if e.Relative == nil && e.Absolute >= 1 { // The recorded value is 0.
			largest, share = text, math.Inf(1)
		}
	}
	if len(parts) == 0 {
		return []string{"the replay's closeness is not judged: no figure has a value on both sides"}
	}
	sentences := []string{"the replay's error is " + strings.Join(parts, ", and ")}
	if largest != "" {
		sentences = append(sentences, "its largest error is "+largest)
	}
	return sentences
}

// describeError gives an error both ways, because a large share of a small value matters little.
func describeError(e *reports.Deviation, metric string) string {
	if e.Relative == nil {
		return replayAmount(metric, e.Absolute)
	}
	return relativeError(e) + " (" + replayAmount(metric, e.Absolute) + ")"
}

func relativeError(e *reports.Deviation) string {
	if e.Relative == nil {
		return "-"
	}
	return units.RoundedPercent(*e.Relative)
}

// metricNamed also describes a metric that only a later release has.
func metricNamed(name string) catalogue.Metric {
	m, _ := catalogue.Find(name)
	m.Title = cmp.Or(m.Title, name)
	return m
}

func replayAmount(metric string, value float64) string {
	if value = math.Round(1000*value) / 1000; metricNamed(metric).Unit == catalogue.Seconds { // A history counts milliseconds.
		return units.Seconds(value)
	}
	return units.Number(value)
}

// omissions returns the highest count of each kind, the largest first.
func (all Replays) omissions() (most []reports.Omitted) {
	for _, r := range all {
		for _, o := range r.NotReplayed {
			if i := slices.IndexFunc(most, func(known reports.Omitted) bool { return known.What == o.What }); i >= 0 {
				most[i].Count = max(most[i].Count, o.Count)
			} else {
				most = append(most, o)
			}
		}
	}
	slices.SortStableFunc(most, func(a, b reports.Omitted) int { return cmp.Compare(b.Count, a.Count) })
	return most
}

// Sections returns the table of the figures with their charts, and the omissions that the Summary has no room for. suffix ends each title.
func (all Replays) Sections(suffix string) []sheet.Section {
	if len(all) == 0 {
		return nil
	}
	var t tables
	if len(all[0].Figures) > 0 {
		t.sections = append(t.sections, all.table(suffix))
	}
	if omitted := all.omissions(); len(omitted) > namedOmissions {
		var rows [][]string
		for _, o := range omitted {
			rows = append(rows, []string{o.What, units.Grouped(int64(o.Count))})
		}
		t.add("Not replayed"+suffix, sheet.Verbose, []string{"what", "count"}, rows)
	}
	return t.sections
}

func (all Replays) table(suffix string) sheet.Section {
	r, kind := all[0], "unchanged"
	if len(r.Changes) > 0 {
		kind = "changed"
	}
	s := sheet.Section{Title: fmt.Sprintf("The recording (%s, %s) and the %s replay", r.Source, units.Seconds(r.ComparedSeconds), kind)}
	header := []string{"figure", "recorded", "replayed"}
	if len(all) > 1 {
		s.Title, header = s.Title+": medians of "+units.Count(len(all), "seed"), append(header, "range")
	}
	hasErrors := len(r.Changes) == 0 && r.NotJudged == ""
	if hasErrors {
		header = append(header, "error", "relative")
	}
	var rows [][]string
	for i := range r.Figures {
		f := &r.Figures[i]
		row := all.values(f)
		if e := all.ErrorIn(f.Metric); e != nil {
			row = append(row, replayAmount(f.Metric, e.Absolute), relativeError(e))
		} else if hasErrors {
			row = append(row, "-", "-")
		}
		if rows = append(rows, row); len(f.ReplayedCurve) > 0 {
			s.Charts = append(s.Charts, all.chart(f))
		}
	}
	s.Title, s.Table, s.LeastRows = s.Title+suffix, sheet.Table(header, rows), len(rows)
	return s
}

// values returns a figure's title, its recorded and its replayed value, and the range if there are several seeds.
func (all Replays) values(f *reports.ReplayFigure) []string {
	recorded, replayed, span := "-", "-", "-"
	if f.Recorded != nil {
		recorded = replayAmount(f.Metric, *f.Recorded)
	}
	var values []float64
	for _, each := range all.figures(f.Metric) {
		if each.Replayed != nil {
			values = append(values, *each.Replayed)
		}
	}
	if len(values) > 0 {
		replayed = replayAmount(f.Metric, statistics.Median(values))
		span = replayAmount(f.Metric, slices.Min(values)) + " to " + replayAmount(f.Metric, slices.Max(values))
	}
	row := []string{metricNamed(f.Metric).Title, recorded, replayed}
	if len(all) > 1 {
		row = append(row, span)
	}
	return row
}

// chart draws the recorded curve, and the median and the range of the replayed ones.
func (all Replays) chart(f *reports.ReplayFigure) template.HTML {
	const steps = 6
	length, most := all[0].ComparedSeconds, 1.0
	c := chart.Lines{Caption: "The number of " + metricNamed(f.Metric).Title, X: chart.Durations.Axis(0, length, steps), Jagged: true}
	add := func(name string, curves ...[]float64) {
		s := chart.Series{Name: name, Color: chart.Nth(len(c.Series))}
		for i := range curves[0] {
			var values []float64
			for _, curve := range curves {
				values = append(values, curve[min(i, len(curve)):min(i+1, len(curve))]...)
			}
			at := (float64(i) + .5) * length / float64(len(curves[0]))
			s.Points = append(s.Points, chart.Point{X: at, Y: statistics.Median(values), Low: slices.Min(values), High: slices.Max(values)})
			most = max(most, slices.Max(values))
		}
		if len(s.Points) > 0 {
			c.Series = append(c.Series, s)
		}
	}
	var replayed [][]float64
	for _, each := range all.figures(f.Metric) {
		replayed = append(replayed, each.ReplayedCurve)
	}
	add("recorded", f.RecordedCurve)
	add("replayed", replayed...)
	c.X.Title, c.Y = "time since the recording began", chart.Counts.Axis(0, most, steps)
	return c.HTML()
}

// Introduce begins a sheet with sentences about a replay. Only a failure, or the lack of a result, comes before them.
func Introduce(s *sheet.Sheet, sentences []string) {
	switch {
	case len(sentences) == 0:
	case s.Status == sheet.Held || s.Status == sheet.Done:
		s.Lead(sentences[0])
		s.Also = slices.Concat(sentences[1:], s.Also)
	default:
		s.Also = slices.Concat(sentences, s.Also)
	}
}

// replays returns those of a scenario's runs.
func (g *group) replays() Replays {
	var all []*reports.Replay
	for _, r := range g.runs {
		all = append(all, r.Replay)
	}
	return LongestReplays(all...)
}

// replays adds the closeness of each scenario that plays a history.
func (t *tables) replays(s *sheet.Sheet, all []*group) {
	for _, g := range all {
		replays := g.replays()
		if len(all) == 1 {
			Introduce(s, replays.Summary())
			t.sections = append(t.sections, replays.Sections("")...)
		} else if len(replays) > 0 {
			s.Also = append(s.Also, "in “"+g.name+"”, "+strings.Join(replays.Summary(), "; "))
			t.sections = append(t.sections, replays.Sections(", "+g.name)...)
		}
	}
}
