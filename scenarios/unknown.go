package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// This file keeps a run from deciding what depends on inputs that it does not know.

// watchUnknownInputs begins to record them. A drill lists such objects itself, and an experiment only repeats a certain failure.
func (r *run) watchUnknownInputs() {
	if r.options.AsPart || r.options.experiment != nil || r.store != nil {
		return
	}
	notes := r.plan.Scenario.AllNotes()
	if r.plan.Imported != nil {
		r.unknown.Twin = r.plan.Imported.Model
		notes = slices.Concat(notes, r.plan.Imported.Notes)
	}
	r.unknown.Begin(notes)
}

// whyUnknown says why the losses of a client are not known, or returns "".
func (r *run) whyUnknown(c *requests.Client, counts func(from, to sim.Time) bool) string {
	if why := r.hooks.WhyUnknown(c, counts); why != "" {
		return why
	}
	return r.unknown.WhyUnknown(c, counts)
}

// unknownLosses is expectations.Judge.UnknownLosses.
func (r *run) unknownLosses(step string, counts func(from, to sim.Time) bool) string {
	for _, c := range r.work.Clients {
		if step != "" && c.Step != step {
			continue
		}
		if why := r.whyUnknown(c.Client, counts); why != "" {
			return why
		}
	}
	return ""
}

// withholdIfUnknown makes the checks undecided that have held only because an input had no effect. Checks of requests have seen to that
// themselves.
func (r *run) withholdIfUnknown(report *reports.Report) {
	onTimes, onAll := r.unknown.Inputs(judges.OnTimes), r.unknown.Inputs(judges.OnAll)
	withhold := func(inputs []judges.UnknownInput, verdict *reports.Verdict, problem **reports.Problem, message *string) {
		if *verdict == reports.Held && len(inputs) > 0 {
			*verdict, *problem = reports.NotSeen, r.problemAtEnd(reports.CodeUnknownInput)
			*message, (*problem).Objects = judges.ExplainUnknown(inputs), objectsOf(inputs)
		}
	}
	for i := range report.Expectations {
		e, inputs := &report.Expectations[i], onAll
		hasDeadline := func(x format.Expectation) bool { return x.ID == e.ID && x.Within > 0 && !x.Extensible }
		if len(onTimes) > 0 && slices.ContainsFunc(r.plan.Scenario.Spec.Expect, hasDeadline) {
			inputs = onTimes
		}
		withhold(inputs, &e.Verdict, &e.Problem, &e.Message)
	}
	for i := range report.Measures {
		if m := &report.Measures[i]; !m.IsUnbounded() {
			withhold(onTimes, &m.Verdict, &m.Problem, &m.Message)
		}
	}
	if len(onAll) > 0 && report.Held() {
		report.Add(r.seenNow(reports.Finding{
			Code: reports.CodeUnknownInput, Object: "the run", Objects: objectsOf(onAll), Undecided: true,
			Message: judges.ExplainUnknown(onAll),
		}))
	}
}

func objectsOf(inputs []judges.UnknownInput) (objects []reports.Ref) {
	for _, in := range inputs {
		if in.Object != (reports.Ref{}) {
			objects = append(objects, in.Object)
		}
	}
	return objects
}

// withholdIfHidden makes a report undecided if its verdict depends on text that an imported cluster has only as a hash.
func (r *run) withholdIfHidden(report *reports.Report) {
	if r.options.AsPart || r.plan.Imported == nil || r.partial != "" {
		return
	}
	all := report.Findings()
	failures := slices.DeleteFunc(slices.Clone(all), func(f reports.Finding) bool { return f.Undecided })
	if hidden, depends := reports.HiddenValue(r.plan.Scenario.AllNotes(), failures); depends && (len(failures) > 0 || len(all) == 0) {
		report.Withhold(hidden)
	}
}
