package scenarios

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/steps/closeness"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
	"github.com/fauxkube/fauxkube/sim"
)

// report sums the run up. It is the table of contents of the result.
func (r *run) report() *reports.Report {
	s, end := r.plan.Scenario, r.result()
	report := &reports.Report{
		Version: reports.Version,
		Scenario: reports.Scenario{Name: s.Title(), File: s.File, Hash: hex(hash(s)),
			Inputs:      hex(r.plan.InputsHash(r.options.Bugs, r.options.Restore, r.options.Duration)),
			Description: s.Metadata.Annotations["description"]},
		Seed: r.options.Seed, Mode: r.options.Mode.String(), Partial: r.partial, Repeat: r.options.repeat(r.plan.Scenario),
		SimulatedSeconds: r.simulation.Now().Duration().Seconds(), Steps: r.simulation.Steps(),
		Cluster:      r.clusterFigures(),
		Timeline:     r.timeline(end),
		Expectations: r.judge.Finish(r.ending),
		Requests:     end.Requests(),
		Store:        end.StoreFigures(),
		Costs:        end.Costs(),
		StepTotals:   r.stepTotals.Report(r.records),
		Decisions:    r.decisions.Explained(r.seconds),
		Jobs:         r.work.JobFigures(),
		Trials:       r.judge.Trials(),
		Replay:       end.Replay,
	}
	report.Latencies, report.Distributions = end.Latencies()
	r.reportCapacity(report)
	r.reportSkipping(report)
	if r.store == nil {
		report.History, report.Starts = r.history.Report(r.simulation.Now(), r.origin), end.Starts()
		if report.JobHistory = r.work.JobHistory(r.origin, r.simulation.Now()); report.JobHistory == nil {
			report.JobHistory = r.history.Jobs(r.simulation.Now(), r.origin)
		}
	}
	if r.options.Pods {
		report.Pods = end.PodRows()
	}
	if r.store == nil && r.started {
		report.APISilence = r.silence.Report(r.simulation.Now(), r.cluster.Topology().ControllerManager.LeaderElection.RetryPeriod)
	}
	if report.Autoscaling = verdict.AutoscalingFigures(r.cluster); report.Autoscaling != nil {
		report.AddNote(reports.Note{Kind: reports.Remark, Code: "autoscaling", Message: report.Autoscaling.String()})
	}
	report.PartialProblem, report.Planted = r.partialProblem(), Planted(r.options.Bugs)
	if r.store != nil {
		r.store.report(report)
	}
	if r.work.Benchmark != nil {
		r.work.Benchmark.AddTo(report)
	}
	r.addJudgeFigures(report)
	r.reportMeasures(end, report)
	r.reportSplits(end, report)
	r.askJudges(report)
	if r.store == nil { // The checks of a run on the store alone never pause.
		report.SetChecks(judges.CoverageFigures(r.cluster.Coverage(), r.simulation.Now().Duration()))
	}
	refs.RewordReport(report)
	if r.store == nil {
		report.Events, report.Objects = end.Events(), r.exhibits.Objects(report.Findings())
		report.Unready = r.exhibits.Unready
	}
	r.reportCauses(report)
	r.withholdIfHidden(report)
	r.withholdIfUnknown(report)
	report.Digest = hex(r.simulation.Digest())
	report.Outcome = hex(end.Outcome(report))
	r.repeating.report(report, r.judgesView(), &r.options)
	r.reportPlaces(report)
	return report
}

// partialProblem says why a run was stopped, or is nil if it was not.
func (r *run) partialProblem() *reports.Problem {
	switch {
	case r.killed:
		return r.problemAtEnd(reports.CodeControllerKilled)
	case r.partial != "":
		return r.problemAtEnd(reports.CodeStopped)
	}
	return nil
}

// result returns the state in which the run has ended.
func (r *run) result() *verdict.Result {
	_, hasFailed := r.judge.FirstFailure()
	end := &verdict.Result{
		Records: r.records, Stored: r.stored(), At: r.seconds(r.simulation.Now()), Broken: r.ending.Broken, CutOff: r.isCutOff(),
		EndedEarly: r.ending.Broken || r.options.Duration > 0 || hasFailed || r.work.Recording() != nil, Replay: r.replay(),
		TimedOut: r.ending.TimedOut, UnknownLosses: r.unknownLosses("", func(_, _ sim.Time) bool { return true }),
	}
	r.describeSteps(end)
	if r.work.Jobs != nil && len(r.plan.Scenario.Spec.Measure) > 0 {
		end.Jobs = r.work.Jobs.Outcome(r.simulation.Now())
	}
	return end
}

// replay compares a run with the history that it plays. It returns nil if there is none.
func (r *run) replay() *reports.Replay {
	played := closeness.Run{Recording: r.work.Recording(), NotReplayed: r.work.NotReplayed()}
	if played.Recording == nil {
		return nil
	}
	if r.started {
		played.Outcome, played.Length = &r.work.History.Outcome, r.now()
	}
	if o := &r.options; !o.AsRecorded {
		_, played.Changes = closeness.Unchanged(r.plan.Scenario)
		if len(o.Bugs) > 0 || o.Mode == sim.Hunt || o.Topology != nil || r.plan.Programs.Any() {
			played.Changes = append(played.Changes, "other components or timing")
		}
	}
	return closeness.Measure(played)
}

// isCutOff reports whether the user's limit of time has ended the run while steps, faults or the cluster were still at work.
func (r *run) isCutOff() bool {
	if r.options.Duration == 0 {
		return false
	}
	_, settled := r.desired.Since()
	return !r.stepsDone() || r.lifts > 0 || !settled
}

// stored are the resources under which objects are stored: events.k8s.io shows the core Events.
func (r *run) stored() []*api.Resource {
	return slices.DeleteFunc(slices.Clone(api.TableOf(r.simulation).Resources()), func(r *api.Resource) bool { return r == api.EventsV1 })
}

func hex(n uint64) string { return fmt.Sprintf("%016x", n) }

func (r *run) clusterFigures() reports.Cluster {
	t, objects := r.cluster.Topology(), 0
	for _, resource := range r.stored() {
		objects += r.cluster.Store().Count(resource)
	}
	figures := reports.Cluster{
		Kubernetes: r.plan.Builder.Minor().Simulated().String(), APIServers: t.ControlPlane.APIServers,
		EtcdMembers: t.ControlPlane.EtcdMembers,
		Nodes:       len(r.cluster.Nodes()), PodsAtEnd: r.phases.Total(), Objects: objects,
		Settings:      topology.ChangedSettings(t),
		DefaultImages: judges.WithTags(r.cluster.DefaultImages()), AssumedExits: judges.WithTags(r.cluster.AssumedExits()),
		AssumedUsage: judges.WithTags(r.cluster.AssumedUsage()), SkippedKinds: r.plan.Skipped,
	}
	if r.started && r.firstNodes != figures.Nodes {
		figures.FirstNodes = &r.firstNodes
	}
	return figures
}

// ms turns nanoseconds into milliseconds.
func ms(nanos int64) float64 { return float64(nanos) / 1e6 }

// reportCapacity says how fast the control plane was, and what it ran out of.
func (r *run) reportCapacity(report *reports.Report) {
	topology := r.cluster.Topology()
	report.CostTable, report.Cluster.ControlPlaneCores = r.plan.Builder.CostTable(&topology), topology.ControlPlane.Cores
	report.Saturation = r.saturation.Report()
	for _, n := range slices.Concat(reports.SaturationNotes(report.Saturation), reports.BootSaturationNotes(r.saturation.Boot())) {
		report.AddNote(n)
	}
}

// reportSkipping adds what was left out: the boot, and heartbeats.
func (r *run) reportSkipping(report *reports.Report) {
	report.Definitions, report.Boot = reports.Definitions, r.ledger.Boot()
	skipping := r.ledger.Skipping()
	report.Store.SteadySeconds, report.Store.SkippedRequests = skipping.Time.Seconds(), skipping.Requests
}

// Planted describes bugs that are planted: their names, and what they do.
func Planted(names []string) (all []string) {
	for _, b := range cluster.Bugs() {
		if slices.Contains(names, b.Name) {
			all = append(all, b.Name+": "+b.What)
		}
	}
	return all
}
