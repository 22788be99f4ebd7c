package reports

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Answer is what the first screen says about a run. It is for people: programs use the findings.
type Answer struct {
	// Question is the scenario's description.
	Question string `json:"question,omitempty"`
	// Text is the result, with value and bound if something was compared. When says at which time or for how long.
	Text string `json:"text"`
	When string `json:"when,omitempty"`
	// Cause is a sentence. Unless Established or Timing is true, it says that the run does not show the cause, and what is known instead.
	Cause       string `json:"cause,omitempty"`
	Established bool   `json:"established,omitempty"`
	// Timing says that Cause is a breakdown of a time that was too long.
	Timing bool `json:"timing,omitempty"`
	// Check names the expectation or the step, if Text does not.
	Check string `json:"check,omitempty"`
	// Focus is the name of the Breakdown that the cause or the result is about.
	Focus string `json:"focus,omitempty"`

	// plain is true if the finding itself says all this.
	plain bool
}

// Reading is what an expression saw and what it had to see, in words.
type Reading struct {
	// Seen and Wanted are clauses: "91.3 % of the requests succeeded", "at least 99.9 % were wanted". Both may be empty.
	Seen   string `json:"seen,omitempty"`
	Wanted string `json:"wanted,omitempty"`
	// Value and Bound are for tables: "91.3 %", "at least 99.9 %". Number and Limit are the same as numbers, with durations in seconds.
	Value  string   `json:"value,omitempty"`
	Bound  string   `json:"bound,omitempty"`
	Number *float64 `json:"number,omitempty"`
	Limit  *float64 `json:"limit,omitempty"`
	// When says at which time or for how long the expression had the wrong value.
	When string `json:"when,omitempty"`
	// Operand is the part of the expression that has the value.
	Operand string `json:"operand,omitempty"`
	// Subject is the object, the metric or the step with requests that was read. Without it, Seen needs the expectation's name to make sense.
	Subject string `json:"subject,omitempty"`
	Topic   Topic  `json:"topic,omitempty"`
	// Key is the cause or moment of lost requests that the expression counts, and Since the step from which on it counts them.
	Key   string `json:"key,omitempty"`
	Since string `json:"since,omitempty"`
}

// Topic says what kind of shortfall a Reading shows, and thereby where its cause can be found. It is empty for all others.
type Topic string

// Values of Topic.
const (
	TopicUnready Topic = "unready" // an object is not ready, or has too few ready replicas
	TopicLost    Topic = "lost"    // too many requests were lost
	TopicSlow    Topic = "slow"    // requests were answered too late
)

// Explanation says why there is a finding, as far as the run shows it.
type Explanation struct {
	// Source and Object are those of the finding.
	Source Source `json:"source"`
	Object string `json:"object"`
	// Text is the cause if Established is true. Otherwise it only describes circumstances.
	Text        string `json:"text,omitempty"`
	Established bool   `json:"established,omitempty"`
	// Timing says that Text is a breakdown of a time that was too long.
	Timing bool `json:"timing,omitempty"`
	// Sequel says what keeps the cluster from repairing it.
	Sequel string `json:"sequel,omitempty"`
	// After names the last step that acted on the objects in Text, with its time.
	After string `json:"after,omitempty"`
	// Focus is the name of a Breakdown.
	Focus string `json:"focus,omitempty"`
}

// Answer returns the answer to the scenario's question.
func (r *Report) Answer() Answer {
	if lead := r.Lead(); lead != nil {
		return r.AnswerTo(lead)
	}
	text := fmt.Sprintf("everything held: %s, %s, and all built-in checks", units.Count(len(r.Expectations), "expectation"), units.Count(len(r.Measures), "measure"))
	if n := len(r.NotMeasured()); n > 0 {
		text += fmt.Sprintf("; %d not measured", n)
	}
	return Answer{Question: r.Scenario.Description, Text: text, plain: true}
}

// Lead returns the finding that Answer is about, or nil if there is none. What the scenario asks for comes before the objects that
// explain it, and a workload before its pods. An early end comes before the measures that it has left without a value.
func (r *Report) Lead() *Finding {
	all := r.Findings()
	if len(all) == 0 {
		return nil
	}
	if end := onlyCutOff(all); end >= 0 {
		return &all[end]
	}
	i := slices.IndexFunc(all, func(f Finding) bool { return !f.Undecided && f.Source != SourceObject })
	if end := slices.IndexFunc(all, Finding.showsEarlyEnd); end >= 0 && i >= 0 && all[i].Code == CodeMeasureMissing {
		return &all[end]
	}
	if i < 0 && all[0].Code == CodeNotReady {
		i = slices.IndexFunc(all, func(f Finding) bool { return !f.Undecided && r.ExplanationOf(&f).Established })
	}
	if i >= 0 && all[i].symptom { // Of several missed deadlines, one whose cause is known says most.
		i = max(i, slices.IndexFunc(all, func(f Finding) bool { return f.symptom && !f.Undecided && r.ExplanationOf(&f).Established }))
	}
	return &all[max(i, 0)]
}

// ExplanationOf returns the explanation of a finding. It is empty if there is none.
func (r *Report) ExplanationOf(f *Finding) Explanation {
	if i := slices.IndexFunc(r.Explanations, func(e Explanation) bool { return e.Source == f.Source && e.Object == f.Object }); i >= 0 {
		return r.Explanations[i]
	}
	return Explanation{}
}

// ReadingOf returns the reading of a finding's step, expectation or measure, or nil if it has none.
func (r *Report) ReadingOf(f *Finding) *Reading {
	switch f.Source {
	case SourceStep:
		if i := slices.IndexFunc(r.Timeline, func(s Step) bool { return s.ID == f.Subject }); i >= 0 {
			return r.Timeline[i].Reading
		}
	case SourceExpectation:
		if i := slices.IndexFunc(r.Expectations, func(e Expectation) bool { return e.ID == f.Subject }); i >= 0 {
			return r.Expectations[i].Reading
		}
	case SourceMeasure:
		if i := slices.IndexFunc(r.Measures, func(m Measure) bool { return m.ID == f.Subject }); i >= 0 {
			return r.Measures[i].Reading()
		}
	}
	return nil
}

// TimeTakenBy returns how long the step or the eventually of another run's finding has waited in this run, to a tenth of a second.
// It returns false unless that has held, and its beginning is known.
func (r *Report) TimeTakenBy(f *Finding) (time.Duration, bool) {
	between := func(from, to float64) time.Duration {
		return time.Duration(max(to-from, 0) * float64(time.Second)).Round(time.Second / 10)
	}
	for _, s := range r.Timeline {
		if f.Source == SourceStep && s.ID == f.Subject && s.Verdict == Held && s.Started != nil && s.Ended != nil {
			return between(*s.Started, *s.Ended), true
		}
	}
	for _, e := range r.Expectations {
		isMet := e.Kind == "eventually" && e.Verdict == Held && e.At != nil
		if f.Source == SourceExpectation && e.ID == f.Subject && isMet && e.After != nil {
			return between(e.After.At, *e.At), true
		}
	}
	return 0, false
}

// longestName is the width at which an answer shortens a name, which may be a whole expression.
const longestName = 80

// AnswerTo returns the answer for one of the run's findings.
func (r *Report) AnswerTo(f *Finding) Answer {
	why := r.ExplanationOf(f)
	a := Answer{Question: r.Scenario.Description, Text: f.String(), Cause: why.Text, Established: why.Established, Timing: why.Timing, Focus: why.Focus}
	if why.After != "" {
		a.Cause += ", after " + why.After
	}
	if why.Sequel != "" {
		a.Cause += "; " + why.Sequel
	}
	if unready := r.Unready[f.Object]; len(r.Explanations) == 0 && len(unready) > 0 { // The report is of an older version.
		a.Cause = "at that time, " + unready[0]
	}
	reading, name := r.ReadingOf(f), layout.Shorten(layout.OneLine(f.name()), longestName)
	switch {
	case f.Undecided || reading == nil:
		a.plain = a.Cause == ""
	case reading.Subject != "":
		a.Text, a.When = reading.String(), reading.When
		if f.Source != SourceMeasure {
			a.Check = fmt.Sprintf("%s “%s”", f.Source, layout.Shorten(layout.OneLine(cmp.Or(f.Title, f.Object)), longestName))
		}
	case f.Source == SourceExpectation:
		a.Text, a.When = "“"+name+"” was not met: "+reading.String(), reading.When
	default:
		a.Text, a.When = name+": "+reading.String(), reading.When
	}
	if !a.plain && !a.Established && !a.Timing {
		a.Cause = f.Cause.notEstablished() + "; " + cmp.Or(a.Cause, "nothing else in this run points to a cause")
	}
	a.Text, a.Cause = r.NameSteps(a.Text), r.NameSteps(a.Cause)
	return a
}

// Label is the heading of the cause.
func (a Answer) Label() string {
	if a.Timing {
		return "Where the time went"
	}
	return "Why"
}

// String returns what was seen and what was wanted.
func (r *Reading) String() string {
	if r.Wanted == "" {
		return r.Seen
	}
	return r.Seen + "; " + r.Wanted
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
	r.Seen, r.Wanted = m.Title()+" was "+r.Value+m.remarkSuffix(), m.Bound+" was wanted"
	return r
}

// remarkSuffix returns the remark in parentheses and after a space, or "".
func (m *Measure) remarkSuffix() string {
	if m.Remark == "" {
		return ""
	}
	return " (" + m.Remark + ")"
}

// cell is the value in a table. A finding or a warning says how a convergence has ended.
func (m *Measure) cell() string {
	switch {
	case m.LastEpisode.IsUncertain():
		return m.amount() + ", uncertain"
	case m.LastEpisode != nil:
		return m.amount()
	}
	return m.amount() + m.remarkSuffix()
}

// unit returns what follows the measure's value, or says that the value is a time.
func (m *Measure) unit() (suffix string, isTime bool) {
	f, listed := catalogue.ParseFigure(m.Metric)
	if !listed { // It is a benchmark's.
		return unitsOfMetrics[namedUnit.FindString(m.Metric)], m.isUnbounded() && inSeconds.MatchString(m.Metric)
	}
	unit := catalogue.Get(f.Metric).ShortUnit()
	if unit == "" || unit == catalogue.Seconds {
		return "", unit == catalogue.Seconds
	}
	return " " + unit, false
}

// The names of some of the benchmarks' metrics contain a unit.
var (
	unitsOfMetrics = map[string]string{" pods_per_second": " pods/s", " percent": " %"}
	namedUnit      = regexp.MustCompile(` (pods_per_second|percent)\b`)
)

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

// answerHeight limits the lines of each sentence of an answer without Verbose.
const answerHeight = 4

// Lines returns the result and its cause for a terminal, or nothing if there is no result or the first finding says the same.
func (a Answer) Lines(indent string, s sheet.Screen) []string {
	if a.plain || a.Text == "" {
		return nil
	}
	height := answerHeight
	if s.Verbose {
		height = math.MaxInt
	}
	text := a.Text
	if a.When != "" {
		text += " (" + a.When + ")"
	}
	label := "cause:  "
	if a.Timing {
		label = "time:   "
	}
	hanging := indent + strings.Repeat(" ", len("result: "))
	return slices.Concat(
		layout.Limit(layout.Wrap(text, indent+"result: ", hanging, min(s.Width, maxTextWidth)), height, min(s.Width, maxTextWidth)),
		layout.Limit(layout.Wrap(a.Cause, indent+label, hanging, min(s.Width, maxTextWidth)), height, min(s.Width, maxTextWidth)))
}

// maxTextWidth limits the width of sentences, for readability.
const maxTextWidth = 120
