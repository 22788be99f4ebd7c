package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// The Applications, Kustomizations and releases of a repository fail one by one. A drill then tries the workloads that have become
// ready, and fails for the others.

// isPartlyReady reports whether trials can follow a first run that has failed.
func (d *drill) isPartlyReady(c *cluster.Cluster, first *reports.Report) bool {
	hasUnits := slices.ContainsFunc(d.scenario.Spec.Steps, func(s format.Step) bool { return s.Unit != "" })
	if !hasUnits || first.Partial != "" || d.options.Baseline != nil {
		return false
	}
	for _, f := range first.Findings() {
		endedTheRun := f.Source == reports.SourceStep && f.Code != reports.CodeStepNotStarted && unitOf(first, f.Subject) == ""
		brokeDown := f.Source == reports.SourcePromise || f.Source == reports.SourceController
		if endedTheRun || brokeDown || f.Code == reports.CodeStepUnfinished {
			return false
		}
	}
	pods := api.Items[*corev1.Pod](c.Store().List(api.Pods, "", nil))
	return first.Verdict() == reports.Failed && slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
		workload := health.OwnerOf(c.Store(), pod).Object
		if workload == nil || refs.IsStub(workload) {
			return false
		}
		_, isReplicated := api.ReplicasOf(workload)
		return isReplicated && api.IsPodReady(pod)
	})
}

// goOnAfter keeps a first run that has failed. What was only held back is no finding of the drill.
func (d *drill) goOnAfter(first *reports.Report) {
	d.result.PartlyReady, d.result.firstFindings = first, first.Findings()
	d.tally.Findings = slices.DeleteFunc(d.tally.Findings, func(f *reports.Tallied) bool { return f.Undecided })
	for i := range first.Objects {
		if d.enlarged > 0 { // No command repeats the run on the larger nodes.
			first.Objects[i].Look = ""
		}
	}
}

func unitOf(run *reports.Report, step string) string {
	if i := slices.IndexFunc(run.Timeline, func(s reports.Step) bool { return s.ID == step }); i >= 0 {
		return run.Timeline[i].Unit
	}
	return ""
}

// stepsOfTrials leaves out the waits that have failed in the first run, and the steps behind failures. Neither has changed the cluster.
func (d *drill) stepsOfTrials() []format.Step {
	first := d.result.PartlyReady
	if first == nil {
		return d.scenario.Spec.Steps
	}
	idle := map[string]bool{}
	for _, s := range first.Timeline {
		idle[s.ID] = s.Started == nil || s.Waits && s.Verdict == reports.Failed
	}
	return slices.DeleteFunc(slices.Clone(d.scenario.Spec.Steps), func(s format.Step) bool { return idle[s.Name] })
}

// wasThereAtFirst reports whether the first run of a drill that is partly ready has had a finding, or another with its cause.
func (r *Result) wasThereAtFirst(f *reports.Finding) bool {
	if r.PartlyReady == nil {
		return false
	}
	first := r.firstFindings
	if first == nil { // The result was parsed.
		first = r.PartlyReady.Findings()
	}
	return slices.ContainsFunc(first, func(known reports.Finding) bool {
		sameCause := f.Cause != nil && known.Cause != nil && f.Cause.Key() == known.Cause.Key()
		return sameCause || known.Key() == f.Key() && (known.Object == f.Object || f.Code == reports.CodeInactive)
	})
}

// withFirstRun puts the causes of a first run that has failed before those of the trials.
func (r *Result) withFirstRun(s *sheet.Sheet) {
	if r.PartlyReady == nil {
		return
	}
	first := wording.SheetFindings(r.PartlyReady, r.PartlyReady.Findings())
	s.Reason = "a part of the application fails without any fault"
	switch {
	case r.Trials == 0:
		s.Also = []string{"no fault was tried"}
	case len(s.Findings) > 0:
		s.Also = []string{"the trials of the other parts have found " + units.Count(len(s.Findings), "more cause")}
	default:
		s.Also = []string{"the other parts were tried"}
	}
	s.Findings = append(first, s.Findings...)
}
