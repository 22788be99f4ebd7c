package reports

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
)

// RemarkSuffix returns the remark in parentheses and after a space, or "".
func (m *Measure) RemarkSuffix() string {
	if m.Remark == "" {
		return ""
	}
	return " (" + m.Remark + ")"
}

// unit returns what follows the measure's value, or says that the value is a time.
func (m *Measure) unit() (suffix string, isTime bool) {
	f, listed := catalogue.ParseFigure(m.Metric)
	if !listed { // It is a benchmark's.
		return unitsOfMetrics[namedUnit.FindString(m.Metric)], m.IsUnbounded() && inSeconds.MatchString(m.Metric)
	}
	unit := catalogue.Get(f.Metric).ShortUnit()
	if unit == "" || unit == catalogue.Seconds {
		return "", unit == catalogue.Seconds
	}
	return " " + unit, false
}

// metricTitles puts into words what the catalogue does not: the names that benchmarks give their measurements.
var metricTitles = []struct {
	metric *regexp.Regexp
	title  string
}{
	{regexp.MustCompile(`^(?:\S+ )?pod_startup(?:_seconds)? (p[\d.]+)$`), "the $1 start-up time of pods"},
	{regexp.MustCompile(`^(.+): pod_latency_seconds (\w+) Max$`), "the longest time to $2 of the pods of “$1”"},
	{regexp.MustCompile(`^(.+): pod_latency_seconds (\w+) Avg$`), "the mean time to $2 of the pods of “$1”"},
	{regexp.MustCompile(`^(.+): pod_latency_seconds (\w+) P(\d+)$`), "the p$3 time to $2 of the pods of “$1”"},
	{regexp.MustCompile(`^(.+): elapsed_seconds$`), "the duration of “$1”"},
}

// Title returns what is measured: in words if it is a common metric, and otherwise its name.
func (m *Measure) Title() string {
	for _, t := range metricTitles {
		if t.metric.MatchString(m.Metric) {
			return t.metric.ReplaceAllString(m.Metric, t.title)
		}
	}
	f, listed := catalogue.ParseFigure(m.Metric)
	if !listed {
		return m.Metric
	}
	switch {
	case f.Step != "" && f.Metric == catalogue.RepairConvergence:
		return "the time to converge after the repair of step " + f.Step + f.ScopeSuffix()
	case f.Step != "" && f.Metric == catalogue.StepTime:
		return "the duration of step " + f.Step
	case f.Step != "":
		return "the time to converge after step " + f.Step + f.ScopeSuffix()
	}
	if f.Percentile > 0 && catalogue.Get(f.Metric).Source != catalogue.Objective {
		percentile := f.Percentile
		f.Percentile = 0
		return fmt.Sprintf("the p%v %s", percentile, f.Title())
	}
	if metric := catalogue.Get(f.Metric); metric.Unit == "" && metric.Digits == 0 {
		return "the number of " + f.Title()
	}
	return "the " + f.Title()
}

// Reading returns the measure's value and bound in words, or nil if nothing was measured.
func (m *Measure) Reading() *Reading {
	if m.Value == nil {
		return nil
	}
	var limits []float64
	write := units.Number
	unit, isTime := m.unit()
	if isTime {
		write = units.Seconds
	} else if period, isMoney := strings.CutPrefix(unit, " $"); isMoney {
		write, unit = units.Dollars, period
	}
	for word := range strings.FieldsSeq(m.Bound) {
		if number, err := strconv.ParseFloat(word, 64); err == nil {
			limits = append(limits, number)
		} else if d, err := time.ParseDuration(word); err == nil {
			limits, write, unit = append(limits, d.Seconds()), units.Seconds, ""
		}
	}
	r := &Reading{Subject: m.Metric, Value: write(*m.Value, limits...), Bound: m.Bound, Number: m.Value}
	if len(limits) == 1 {
		r.Limit = &limits[0]
	}
	if r.Value += unit; m.AtLeast {
		r.Value = "at least " + r.Value
	}
	r.Seen, r.Wanted = m.Title()+" was "+r.Value+m.RemarkSuffix(), m.Bound+" was wanted"
	return r
}

// The names of some of the benchmarks' metrics contain a unit.
var (
	unitsOfMetrics = map[string]string{" pods_per_second": " pods/s", " percent": " %"}
	namedUnit      = regexp.MustCompile(` (pods_per_second|percent)\b`)
)

// LabelOf names a measure in a table.
func (r *Report) LabelOf(m *Measure) string {
	return strings.TrimPrefix(r.NameSteps(m.Title()), "the ")
}

// CheckOf names a measure together with its threshold, if it has one.
func (r *Report) CheckOf(m *Measure) string {
	if m.IsUnbounded() {
		return r.LabelOf(m)
	}
	return r.LabelOf(m) + ", " + m.Bound
}

// IsUnbounded reports whether the measure has no threshold.
func (m *Measure) IsUnbounded() bool { return !IsThreshold(m.Bound) }

// inSeconds matches a metric in seconds, or one of its statistics that has the same unit.
var inSeconds = regexp.MustCompile(`_seconds(\{.*\})?(( \w+)? (?i:p[\d.]+|max|mean|avg))?( #\d+)?$`)
