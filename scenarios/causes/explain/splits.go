package explain

import (
	"cmp"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// CauseInSplit returns the waits of a time that was too long. It returns false if the finding is about something else, or if most
// of the time has no name. r may be nil.
func CauseInSplit(r *reports.Report, f *reports.Finding) (reports.RootCause, bool) {
	s := r.SplitOfFinding(f)
	if s == nil || f.Source == reports.SourceMeasure && !isTooSlow(f, s) {
		return reports.RootCause{}, false
	}
	if !s.IsNamed() {
		return lateScaling(r, f)
	}
	longest := s.Parts[0]
	cause := reports.RootCause{Kind: reports.CauseWait, Subject: cmp.Or(longest.Setting, longest.Name), Text: s.String()}
	cause.Basis = reports.ByCriticalPath
	if step := onlyFault(r, s); longest.Fault && step != nil {
		cause.Step, cause.Fault = step.ID, true
		cause.Text += ". The fault is that of step " + step.ID
		cause.Origin = &reports.Origin{Kind: reports.OriginFault, Links: []string{cause.Text}}
	}
	return cause, true
}

// lateScaling returns the cause of a convergence that has ended with the decision of an autoscaler.
func lateScaling(r *reports.Report, f *reports.Finding) (reports.RootCause, bool) {
	for i := range r.Measures {
		e := r.Measures[i].LastEpisode
		if r.Measures[i].ID == f.Subject && e != nil && (e.Trigger == reports.ScaledUp || e.Trigger == reports.ScaledDown) {
			text := fmt.Sprintf("an autoscaler still changed the replicas of %s at %s", refs.Title(e.Workload), units.Moment(e.From))
			return reports.RootCause{Kind: reports.CauseLimit, Object: e.Workload, Text: text, Basis: reports.ByCriticalPath}, true
		}
	}
	return reports.RootCause{}, false
}

// isTooSlow is false for a time that is below its lower bound, and for a throughput that is above its upper one.
func isTooSlow(f *reports.Finding, s *reports.Split) bool {
	isAbove := f.Value != nil && f.Value.Operator == "<="
	return isAbove != (s.Metric == catalogue.Throughput)
}

// onlyFault returns the step whose faults have acted during a time, or nil unless there is exactly one.
func onlyFault(r *reports.Report, during *reports.Split) (only *reports.Step) {
	for i := range r.Timeline {
		s := &r.Timeline[i]
		if !s.Fault || s.Started == nil || *s.Started > during.Ended {
			continue
		}
		if ended := *cmp.Or(s.FaultEnded, s.Ended, s.Started); !s.FaultLasts && ended < during.Ended-during.Seconds {
			continue
		}
		if only != nil {
			return nil
		}
		only = s
	}
	return only
}
