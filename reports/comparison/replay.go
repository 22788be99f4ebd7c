package comparison

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Recording is the Reference of a comparison that replays a history. Its values are those of the real cluster.
const Recording = "recorded"

// The reasons why a lead in a replayed history does not count.
const (
	// CodeWithinError means that the lead is smaller than the error of the unchanged replay.
	CodeWithinError reports.Code = "within-error"
	// CodeErrorUnknown means that the recording lacks the metric.
	CodeErrorUnknown reports.Code = "error-unknown"
)

// replays returns the unchanged replays of a scenario.
func (d *Document) replays(scenario string) wording.Replays {
	var all []*reports.Replay
	for i := range d.runs {
		if r := &d.runs[i]; r.Scenario == scenario {
			all = append(all, r.Replay)
		}
	}
	return wording.LongestReplays(all...)
}

// withdrawWithinError withdraws a verdict whose lead the error of a replay can explain. A scenario with faults may have much higher values
// than the recording, so the lead must also exceed the relative error.
func (d *Document) withdrawWithinError(v *Verdict) {
	if d.Reference != Recording || v.Decision == Equal || v.Excluded != "" {
		return
	}
	replays := d.replays(v.Scenario)
	e := replays.ErrorIn(v.Metric)
	if e == nil || !replays[0].IsWhole() {
		v.Decision, v.Excluded = Undecided, CodeErrorUnknown
		return
	}
	if v.ReplayError = e.Absolute; e.Relative != nil {
		v.ReplayError = max(e.Absolute, *e.Relative*min(v.MedianA, v.MedianB))
	}
	if v.lead() < v.ReplayError {
		v.Decision, v.Excluded = Undecided, CodeWithinError
	}
}

// lead is the smaller of the two differences that results show: that of the medians, and the median of those by seed.
func (v *Verdict) lead() float64 { return min(math.Abs(v.Difference), math.Abs(v.MedianA-v.MedianB)) }

// isBlurred reports whether the error of a replay or a lower bound has withdrawn the verdict.
func (v *Verdict) isBlurred() bool {
	return v.Excluded == CodeWithinError || v.Excluded == CodeErrorUnknown || v.Excluded == CodeLowerBounds
}

// whyBlurred is a clause about a verdict that isBlurred.
func (v *Verdict) whyBlurred(m *Metric) string {
	if v.Excluded == CodeLowerBounds {
		return fmt.Sprintf("%s against %s in %s depends on a lower bound, and needs runs that last until nothing waits any more",
			v.A, v.B, m.Title+m.point())
	}
	if v.Excluded == CodeErrorUnknown {
		return fmt.Sprintf("%s against %s in %s is not judged, because the replay's error in it is unknown", v.A, v.B, m.Title+m.point())
	}
	return fmt.Sprintf("%s and %s differ by %s in %s, and the replay's error can explain up to %s",
		v.A, v.B, m.withUnit(v.lead(), m.Difference), m.Title, m.withUnit(v.ReplayError, m.Difference))
}

// closeness returns the sentences and the tables about the unchanged replays. Scenarios with the same history share them.
func (d prose) closeness() (sentences []string, sections []sheet.Section) {
	var distinct []string
	summary := func(scenario string) string { return strings.Join(d.replays(scenario).Summary(), "; ") }
	for _, x := range d.Scenarios {
		isSame := func(other string) bool { return summary(other) == summary(x.Name) }
		if summary(x.Name) != "" && !slices.ContainsFunc(distinct, isSame) {
			distinct = append(distinct, x.Name)
		}
	}
	if len(distinct) == 1 {
		return d.replays(distinct[0]).Summary(), d.replays(distinct[0]).Sections("")
	}
	for _, name := range distinct {
		sentences, sections = append(sentences, d.where(name)+summary(name)), append(sections, d.replays(name).Sections(", "+name)...)
	}
	return sentences, sections
}

// addCloseness begins a sheet with the error of the unchanged replay.
func (d prose) addCloseness(s *sheet.Sheet) {
	sentences, sections := d.closeness()
	wording.Introduce(s, sentences)
	s.Sections = append(s.Sections, sections...)
}
