package trials

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// Result is what a trial came to.
type Result struct {
	// Finding is the first reason why the trial failed, nil if everything held.
	Finding *findings.Finding `json:"finding,omitempty"`
	// Later are the first findings of other classes, and all outages. Most follow from Finding.
	Later []*findings.Finding `json:"later,omitempty"`
	// FailedAt is when it was seen, in seconds since the steps began; 0 if that is not one moment.
	FailedAt float64 `json:"failedAt,omitempty"`
	// Pending says that a step had begun and not ended when the run did.
	Pending bool `json:"pending,omitempty"`
	// Flooded says that the run was ended because a known bug of Kubernetes had begun to create pods without end.
	Flooded bool `json:"flooded,omitempty"`
	// metBugs are the known bugs whose circumstances the run has had.
	metBugs []string
	// Waiting are the names of the steps that had not begun when the run ended.
	Waiting []string `json:"waiting,omitempty"`
	// Unjudged are the expectations about a time between two steps that this run did not have.
	Unjudged []string `json:"unjudged,omitempty"`
	// Unknown has the checks that read lost requests which were not known in this run, each with the reason.
	Unknown map[string]string `json:"unknown,omitempty"`
	// Judged has the share of each expectation with outsideFaults that this run has judged, by ID, unless it has not judged it at all.
	Judged map[string]float64 `json:"judged,omitempty"`
	// Invalid is why the scenario cannot run at all.
	Invalid string `json:"invalid,omitempty"`
	// InvalidField is the field of the scenario that Invalid is about, if there is one.
	InvalidField string `json:"invalidField,omitempty"`
	// Simulated and Boot are the simulated seconds in all, and before the steps began.
	Simulated float64 `json:"simulated"`
	Boot      float64 `json:"boot"`
	Host      float64 `json:"host"` // seconds of this machine
	// Convergence are the seconds from each step until everything was as desired, by the step's name.
	Convergence map[string]float64 `json:"convergence,omitempty"`
	// Failed are the errors of steps that failed and may, by their names: faults that could not be injected.
	Failed map[string]string `json:"failed,omitempty"`
	// Scheduling is the 99th percentile of the time that pods waited for the scheduler, in milliseconds.
	Scheduling float64 `json:"scheduling,omitempty"`
	// Paused is the share of the time in which a check did not judge, for each check that paused.
	Paused map[reports.Guarantee]float64 `json:"paused,omitempty"`
	// Vanished are the notes about pods and Jobs that Kubernetes removed for good, and about what a controller deleted only under a fault.
	Vanished []reports.Note `json:"vanished,omitempty"`
	// Excused are the workloads with an outage that spec.keepServing does not hold against them.
	Excused []string `json:"excused,omitempty"`
	// Outage is the longest outage of a workload, and Loss the loss of requests. The size is 0 if there was none.
	Outage sheet.Harm `json:"outage,omitzero"`
	Loss   sheet.Harm `json:"loss,omitzero"`
	// Services is what has happened to built servers and clients.
	Services Services `json:"services,omitzero"`
	// Marks are the rare states that were reached.
	Marks []string `json:"marks,omitempty"`
	// States are those of the cluster that were reached.
	States []State `json:"states,omitempty"`
	// Feedback is what later plans learn from the run.
	Feedback *feedback.Record `json:"feedback,omitempty"`
	// Uncalled are the webhooks that no request has matched. It is nil if that is unknown.
	Uncalled []string `json:"uncalled,omitzero"`
	// Uncompared says why the end state was not compared although the trial asked for it.
	Uncompared string `json:"uncompared,omitempty"`
	// Recording is the path of the run's recording in Trial.Recordings, or empty.
	Recording string `json:"recording,omitempty"`
	// Digest is a hash of everything that has happened.
	Digest string `json:"digest,omitempty"`
}

// excusedWorkloads returns the value of Result.Excused.
func excusedWorkloads(report *reports.Report) (names []string) {
	for _, n := range report.AllNotes() {
		if n.Code == judges.CodeExcused {
			names = append(names, n.Subject)
		}
	}
	return names
}

// uncalledIn returns the webhooks that no request of a run has matched. It is never nil.
func uncalledIn(report *reports.Report) []string {
	for _, n := range report.AllNotes() {
		if n.Code == webhooks.CodeIdle {
			return strings.Split(n.Subject, ", ")
		}
	}
	return []string{}
}

// addIdleFaults counts the plan's failpoints, outages and faults of services that hit nothing among those that did not take place.
func (r *Result) addIdleFaults(report *reports.Report) {
	kinds := slices.Concat(plans.ServiceFaultKinds, plans.OutageKinds)
	for _, n := range report.AllNotes() {
		m := timeline.AddedStep.FindStringSubmatch(n.Subject)
		isIt := func(k plans.FaultKind) bool { return timeline.InStepNames(k.Name) == m[1] }
		if n.Code == reports.CodeFaultIdle && m != nil && (m[1] == plans.Failpoint || slices.ContainsFunc(kinds, isIt)) {
			r.Failed[n.Subject] = "it never fired"
		}
	}
}

// FindingsOf returns Finding and Later.
func FindingsOf(r *Result) []*findings.Finding {
	if r.Finding == nil {
		return nil
	}
	return append([]*findings.Finding{r.Finding}, r.Later...)
}

// judgedShares returns the share of each expectation with outsideFaults that a run has judged, by ID. Those that it has not are left out.
func judgedShares(s *scenarios.Scenario, report *reports.Report) (shares map[string]float64) {
	for i := range report.Expectations {
		e := &report.Expectations[i]
		if s.Spec.Expect[i].OutsideFaults == nil || e.Verdict == reports.NotSeen {
			continue
		}
		if shares == nil {
			shares = map[string]float64{}
		}
		if shares[e.ID] = 1; e.JudgedShare != nil {
			shares[e.ID] = *e.JudgedShare
		}
	}
	return shares
}

// pausedChecks returns the value of Result.Paused.
func pausedChecks(report *reports.Report) map[reports.Guarantee]float64 {
	paused := map[reports.Guarantee]float64{}
	for _, c := range report.Checks {
		if c.JudgedShare < 1 {
			paused[c.Guarantee] = 1 - c.JudgedShare
		}
	}
	return paused
}

// FirstFinding returns the first finding of some classes, nil if there is none. No classes means all. A crash always counts.
func FirstFinding(r *Result, only []findings.Class) *findings.Finding {
	for _, f := range append([]*findings.Finding{r.Finding}, r.Later...) {
		if f != nil && (len(only) == 0 || f.Class == findings.Crash || slices.Contains(only, f.Class)) {
			return f
		}
	}
	return nil
}

// Read takes from a report what a hunt needs besides the findings, and leaves out those of other classes.
func Read(r *Result, report *reports.Report, only []findings.Class) {
	r.Digest, r.Paused, r.Vanished = report.Digest, pausedChecks(report), vanishedNotes(report)
	r.Excused = excusedWorkloads(report)
	r.readHarms(report)
	r.Uncalled = uncalledIn(report)
	if len(only) > 0 {
		r.Finding, r.Later = FirstFinding(r, only), nil
	}
	if r.Finding != nil {
		r.FailedAt = failedAt(report, r.Finding, r.Simulated-r.Boot)
	}
	r.Convergence, r.Failed = map[string]float64{}, map[string]string{}
	r.addIdleFaults(report)
	for i := range report.Timeline {
		s := &report.Timeline[i]
		if s.Tolerated != "" {
			r.Failed[s.ID] = s.Tolerated
		} else if s.Convergence != nil {
			r.Convergence[s.ID] = *s.Convergence
		}
		if s.Started == nil && !s.Unnamed {
			r.Waiting = append(r.Waiting, s.ID)
		}
		r.Pending = r.Pending || s.Started != nil && s.Ended == nil
	}
	for _, l := range report.Latencies {
		if l.Name == "scheduler_pod_scheduling_sli_duration_seconds" {
			r.Scheduling = l.P99
		}
	}
}

// ReadFindings keeps the first finding of each class. A run ends with the first expectation that fails: what was not settled at that moment
// had no time to be, perhaps because a fault went on.
func ReadFindings(r *Result, all []reports.Finding, added findings.Checks) {
	endedEarly := slices.ContainsFunc(all, func(f reports.Finding) bool { return f.Source == reports.SourceExpectation && !f.Undecided })
	seen := map[findings.Class]bool{}
	isExit := func(f reports.Finding) bool { return f.Code == reports.CodeProgramFailed }
	hasExit := slices.ContainsFunc(all, isExit)
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b reports.Finding) int { return rankOf(&a, hasExit) - rankOf(&b, hasExit) })
	if slices.ContainsFunc(all, func(f reports.Finding) bool { return findings.IsOfProgram(&f) && !isExit(f) }) {
		all = slices.DeleteFunc(all, isExit) // The fault limit may excuse a client's exit, which must not hide a crash or an assertion.
	}
	isUnknown := func(f reports.Finding) bool { return f.Code == reports.CodeUnknownInput }
	hasUnknownStep := slices.ContainsFunc(all, func(f reports.Finding) bool { return isUnknown(f) && f.Source == reports.SourceStep })
	for i := range all {
		all[i].PowerLosses = nil // A hunt names them only after an experiment.
		f := added.FindingOf(&all[i])
		switch {
		case isUnknown(all[i]):
			if r.Unknown == nil {
				r.Unknown = map[string]string{}
			}
			r.Unknown[all[i].Object] = all[i].Message
			continue
		case all[i].Code == reports.CodeExpectationNeverJudged, hasUnknownStep && all[i].Undecided: // The later steps have not run.
			continue
		case all[i].Code == reports.CodeExpectationNeverCame:
			r.Unjudged = append(r.Unjudged, f.Object)
			continue
		case endedEarly && f.Class == findings.Unsettled:
			continue
		case r.Finding == nil:
			r.Finding = f
		case !seen[f.Class], f.Class == findings.Outage:
			r.Later = append(r.Later, f)
		}
		seen[f.Class] = true
	}
}

// failedAt is when a finding was seen, 0 for what shows at the end only.
func failedAt(report *reports.Report, f *findings.Finding, end float64) float64 {
	switch f.Class {
	case findings.Promise:
		return end // The run ends with it.
	case findings.Outage:
		return *f.Reported.At
	case findings.Expectation:
		for i := range report.Expectations {
			if e := &report.Expectations[i]; e.ID == f.Object && e.Kind != "eventually" && e.Kind != "finally" && e.At != nil {
				return *e.At
			}
		}
	case findings.Step:
		for i := range report.Timeline {
			if s := &report.Timeline[i]; s.Error != "" && s.Ended != nil {
				return *s.Ended
			}
		}
	}
	return 0
}

// vanishedNotes returns the value of Result.Vanished.
func vanishedNotes(report *reports.Report) []reports.Note {
	return slices.DeleteFunc(report.AllNotes(), func(n reports.Note) bool {
		return n.Code != reports.CodePodLost && n.Code != reports.CodeFailedAndRemoved && n.Code != reports.CodeJobReplaced
	})
}

// MetBugs returns the known bugs whose circumstances a run in this process has had.
func MetBugs(r *Result) []string { return r.metBugs }

// readHarms sets Outage and Loss.
func (r *Result) readHarms(report *reports.Report) {
	if len(report.Outages) > 0 {
		longest := report.Outages[0]
		r.Outage = sheet.Harm{Severity: sheet.Outage, Size: longest.Seconds, Text: longest.String()}
	}
	var lost, decided int64
	for i := range report.Traffic {
		if t := &report.Traffic[i]; !wording.IsMeantToBeBlocked(report, t) {
			lost += t.Lost()
			decided += t.Decided()
		}
	}
	if lost > 0 {
		text := "a run lost " + units.Grouped(lost) + " of " + units.GroupedCount(decided, "request")
		r.Loss = sheet.Harm{Severity: sheet.Loss, Size: float64(lost), Text: text}
	}
}

// rankOf puts those findings last that must not hide others. An application is unused in a trial only because its pods could not start.
// With hasExit, a real controller's finding must not hide a client's exit.
func rankOf(f *reports.Finding, hasExit bool) int {
	switch {
	case findings.ClassOf(f) == findings.Outage:
		return 2
	case findings.ClassOf(f) == findings.Controller && !findings.IsOfProgram(f) && hasExit, f.Code == reports.CodeApplicationUnused:
		return 1
	}
	return 0
}
