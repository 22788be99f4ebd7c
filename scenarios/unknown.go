package scenarios

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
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
		placesAnew := slices.ContainsFunc(r.plan.Scenario.Spec.Steps, func(s format.Step) bool {
			_, is := s.Do.(steps.ReplacePods) // It asks where pods go, and leaves out those that it may not evict.
			return is
		})
		m := r.plan.Imported.Model // The evictions of a history have happened.
		r.unknown.Twin, r.unknown.LacksBudgets = m, !m.AllBudgets && !placesAnew && m.Replay == nil
		notes = slices.Concat(notes, r.plan.Imported.Notes)
	}
	applications := r.plan.Scenario.Spec.Cluster.Applications
	r.unknown.PodsConnect = len(foreign.Images()) > 0 || slices.ContainsFunc(applications, topology.ConnectsUnasked)
	r.unknown.Begin(notes, r.hooks)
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

// withholdIfUnknown makes the checks undecided that may have held only because an input had no effect. Checks of requests have seen to
// that themselves.
func (r *run) withholdIfUnknown(report *reports.Report) {
	inputs, spec := r.unknown.Inputs(), &r.plan.Scenario.Spec
	if len(inputs) == 0 || r.options.OnlyFailures {
		return
	}
	withhold := func(inputs []judges.UnknownInput, verdict *reports.Verdict, problem **reports.Problem, message *string) {
		if *verdict == reports.Held && len(inputs) > 0 {
			*verdict, *problem = reports.NotSeen, r.problemAtEnd(reports.CodeUnknownInput)
			*message, (*problem).Objects = judges.ExplainUnknown(inputs), objectsOf(inputs)
		}
	}
	for i := range report.Timeline {
		row := &report.Timeline[i]
		if s := r.byID[row.ID]; s != nil && s.deadline() > 0 && change.VersionsOf(r.plan.Scenario) == nil { // Those of -f are defaults.
			slack := s.deadline() - s.Ended.Sub(s.Began)
			withhold(judges.UnknownToStep(inputs, slack), &row.Verdict, &row.Problem, &row.Error)
		}
	}
	for i := range report.Expectations {
		e := &report.Expectations[i]
		if k := slices.IndexFunc(spec.Expect, func(x format.Expectation) bool { return x.ID == e.ID }); k >= 0 {
			withhold(judges.UnknownTo(inputs, &spec.Expect[k], r.plan.Expectations[k], e), &e.Verdict, &e.Problem, &e.Message)
		}
	}
	for i := range report.Measures {
		m := &report.Measures[i]
		if k := slices.IndexFunc(spec.Measure, func(x format.Measure) bool { return x.ID == m.ID }); k >= 0 && !m.IsUnbounded() {
			withhold(judges.UnknownToMeasure(inputs, &spec.Measure[k], m), &m.Verdict, &m.Problem, &m.Message)
		}
	}
	if onAll := judges.OnlyOnAll(inputs); len(onAll) > 0 && report.Held() {
		report.Add(r.seenNow(reports.Finding{
			Code: reports.CodeUnknownInput, Object: "the run", Objects: objectsOf(onAll), Undecided: true,
			Message: judges.ExplainUnknown(onAll),
		}))
	}
	for _, n := range judges.UnknownTimes(inputs) {
		report.AddNote(n)
	}
}

// deadline returns the shorter of a step's within and the timeout of its commands, or 0 if it has neither.
func (s *step) deadline() time.Duration {
	commands, _ := s.Operation.(steps.Commands)
	within, timeout := s.Within.Duration(), commands.Timeout()
	return min(cmp.Or(within, timeout), cmp.Or(timeout, within))
}

func objectsOf(inputs []judges.UnknownInput) (objects []reports.Ref) {
	for _, in := range inputs {
		if in.Object != (reports.Ref{}) {
			objects = append(objects, in.Object)
		}
	}
	return refs.Distinct(objects)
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
	} else if len(failures) == 1 && r.mayHaveMetHash(&failures[0]) {
		report.Withhold(reports.Finding{
			Source: reports.SourceObject, Code: reports.CodeHiddenValue, Object: failures[0].Name(), Undecided: true,
			Message: "it may only differ from immutable text that import has hashed; give --cluster a dump from kubectl get",
		})
	}
}

// mayHaveMetHash reports whether a step was refused for a change of immutable text. Only the manifests of -f get the stored hashes.
func (r *run) mayHaveMetHash(f *reports.Finding) bool {
	return r.plan.Imported.Hashed && change.VersionsOf(r.plan.Scenario) == nil && f.Code == reports.CodeStepFailed &&
		f.Reason == "Invalid" && strings.Contains(f.Message, "immutable") //wording:allow The API server has no type for this cause.
}
