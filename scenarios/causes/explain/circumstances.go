package explain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// circumstances lists what is known about a finding whose origin is not.
func (q *inquiry) circumstances(f *reports.Finding) reports.Explanation {
	switch reading := q.report.ReadingOf(f); {
	case f.Source == reports.SourcePromise:
		return known(q.planted())
	case f.Source == reports.SourceObject && f.Code == reports.CodeNotReady:
		return known(q.Refusal)
	case f.Source == reports.SourceMeasure && reading != nil:
		return known(cmp.Or(q.saturation(), q.otherFinding()), q.settings())
	case f.Source == reports.SourceMeasure:
		return known(q.otherFinding())
	case reading != nil:
		x := known(q.Refusal, cmp.Or(q.otherFinding(), q.saturation()))
		x.Focus = q.part(reading.Subject)
		return x
	case f.Reason == reports.ReasonTimedOut:
		return known(q.Refusal, cmp.Or(q.otherFinding(), q.saturation()))
	}
	return reports.Explanation{} // The message has the error.
}

// planted names the bugs that were planted, or returns "".
func (q *inquiry) planted() string {
	if len(q.report.Planted) == 0 {
		return ""
	}
	return "this bug was planted: " + strings.Join(q.report.Planted, ", ")
}

// known returns an explanation that only lists circumstances. It leaves out empty ones.
func known(facts ...string) reports.Explanation {
	return reports.Explanation{Text: strings.Join(slices.DeleteFunc(facts, func(fact string) bool { return fact == "" }), "; ")}
}

// otherFinding returns the first finding about an object at the end of the run, or "".
func (q *inquiry) otherFinding() string {
	for i := range q.findings {
		if f := &q.findings[i]; f.Source == reports.SourceObject && !f.Undecided {
			return "at the end, " + firstSentence(q.Redact(f.String()))
		}
	}
	return ""
}

// saturation names the first resource that the control plane ran out of, or returns "".
func (q *inquiry) saturation() string {
	if len(q.report.Saturated()) == 0 {
		return ""
	}
	return reports.SaturationSummary(q.report)
}

// settings names the settings that are not at their defaults if they are few, and otherwise returns "".
func (q *inquiry) settings() string {
	const few = 3
	var changed []string
	for _, s := range q.report.Cluster.Settings {
		changed = append(changed, s.Name+"="+s.Value)
	}
	if len(changed) == 0 || len(changed) > few {
		return ""
	}
	return "the run had " + strings.Join(changed, ", ")
}
