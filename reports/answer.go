package reports

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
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

	// Plain is true if the finding itself says all this.
	Plain bool `json:"-"`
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
	text := fmt.Sprintf("everything held: %s, %s, and all built-in checks",
		units.Count(len(r.Expectations), "expectation"), units.Count(len(r.Measures), "measure"))
	if n := len(r.NotMeasured()); n > 0 {
		text += fmt.Sprintf("; %d not measured", n)
	}
	return Answer{Question: r.Scenario.Description, Text: text, Plain: true}
}

// Lead returns the finding that Answer is about, or nil if there is none. What the scenario asks for comes before the objects that
// explain it, and a workload before its pods. An early end comes before the measures that it has left without a value.
func (r *Report) Lead() *Finding {
	all := r.Findings()
	if len(all) == 0 {
		return nil
	}
	if end := OnlyCutOff(all); end >= 0 {
		return &all[end]
	}
	i := slices.IndexFunc(all, func(f Finding) bool { return !f.Undecided && f.Source != SourceObject })
	if end := slices.IndexFunc(all, Finding.ShowsEarlyEnd); end >= 0 && i >= 0 && all[i].Code == CodeMeasureMissing {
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

// LongestName is the width at which an answer shortens a name, which may be a whole expression.
const LongestName = 80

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
	reading, name := r.ReadingOf(f), layout.Shorten(layout.OneLine(f.Name()), LongestName)
	switch {
	case f.Undecided || reading == nil:
		a.Plain = a.Cause == ""
	case reading.Subject != "":
		a.Text, a.When = reading.String(), reading.When
		if f.Source != SourceMeasure {
			a.Check = fmt.Sprintf("%s “%s”", f.Source, layout.Shorten(layout.OneLine(cmp.Or(f.Title, f.Object)), LongestName))
		}
	case f.Source == SourceExpectation:
		a.Text, a.When = "“"+name+"” was not met: "+reading.String(), reading.When
	default:
		a.Text, a.When = name+": "+reading.String(), reading.When
	}
	if !a.Plain && !a.Established && !a.Timing {
		a.Cause = f.Cause.NotEstablished() + "; " + cmp.Or(a.Cause, "nothing else in this run points to a cause")
	}
	a.Text, a.Cause = r.NameSteps(a.Text), r.NameSteps(a.Cause)
	return a
}

// String returns what was seen and what was wanted.
func (r *Reading) String() string {
	if r.Wanted == "" {
		return r.Seen
	}
	return r.Seen + "; " + r.Wanted
}

// ShowsEarlyEnd reports whether the run was stopped, or ended before its steps did.
func (f Finding) ShowsEarlyEnd() bool {
	return f.Source == SourceRun || slices.Contains([]Code{CodeBootFailed, CodeStepUnfinished, CodeStepNotStarted}, f.Code)
}

// OnlyCutOff returns the index of a finding about the early end of a run, if all others only say that something was not done yet.
// Otherwise it returns -1.
func OnlyCutOff(all []Finding) int {
	isEnd := func(f Finding) bool { return f.Undecided && (f.ShowsEarlyEnd() || f.Code == CodeExpectationUndecided) }
	saysMore := func(f Finding) bool {
		return !isEnd(f) && f.Code != CodeMeasureMissing && (f.Code != CodeNotReady || f.Reason != "NotReady")
	}
	if slices.ContainsFunc(all, saysMore) {
		return -1
	}
	return slices.IndexFunc(all, isEnd)
}
