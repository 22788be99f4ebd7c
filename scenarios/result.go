package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/coverage"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/effects"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/traffic"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/wording"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/explain"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/verdict"
)

// report sums the run up. It is the table of contents of the result.
func (r *run) report() *reports.Report {
	r.closeSegments()
	s, end := r.plan.scenario, r.result()
	report := &reports.Report{
		Version:  reports.Version,
		Scenario: reports.Scenario{Name: s.Metadata.Name, File: s.File, Hash: hex(hash(s)), Inputs: hex(r.plan.inputsHash(&r.options, r.options.Duration)), Description: s.Metadata.Annotations["description"]},
		Seed:     r.options.Seed, Mode: r.options.Mode.String(), Partial: r.partial, Repeat: r.options.repeat(r.plan.scenario),
		SimulatedSeconds: r.simulation.Now().Duration().Seconds(), Steps: r.simulation.Steps(),
		Cluster:      r.clusterFigures(),
		Timeline:     r.timeline(),
		Expectations: r.judge.Finish(r.ending),
		Requests:     end.Requests(),
		Store:        end.StoreFigures(),
		Costs:        end.Costs(),
		StepTotals:   r.stepTotals.report(r),
		Decisions:    r.decisions.explained(r.seconds),
		Jobs:         jobFigures(r.steps),
		Trials:       r.judge.Trials(),
	}
	report.Latencies, report.Distributions = end.Latencies()
	r.reportCapacity(report)
	r.reportSkipping(report)
	if r.store == nil {
		report.History, report.Starts = r.history.Report(r.simulation.Now(), r.origin), end.Starts()
	}
	if report.Autoscaling = r.autoscalingFigures(); report.Autoscaling != nil {
		report.AddNote(reports.Note{Kind: reports.Remark, Code: "autoscaling", Message: report.Autoscaling.String()})
	}
	r.ask(report, newKarpenterJudge(r))
	if r.partial != "" {
		report.PartialProblem = r.problemAtEnd(reports.CodeStopped)
	}
	if r.killed {
		report.PartialProblem.Code = reports.CodeControllerKilled
	}
	report.Planted = Planted(r.options.Bugs)
	for i := range s.Spec.Measure {
		report.Measures = append(report.Measures, end.Measure(&s.Spec.Measure[i]))
	}
	if r.store != nil {
		r.store.report(report)
	}
	if r.benchmark != nil {
		r.benchmark.AddTo(report)
	}
	r.noteJudgedShares(report)
	sent := newTrafficJudge(r)
	sent.AddFigures(report)
	schedules := newSchedulesJudge(r.steps)
	report.Schedules = schedules.Figures()
	r.ask(report, schedules, newDocumentsJudge(r.steps))
	r.find(report, sent)
	if r.store == nil { // The checks of a run on the store alone never pause.
		report.SetChecks(coverage.Figures(r.cluster.Coverage(), r.simulation.Now().Duration()))
	}
	wording.Report(report)
	if r.store == nil {
		report.Events, report.Objects = end.Events(), r.exhibits.Objects(report.Findings())
		report.Unready = r.exhibits.Unready
		r.reportCauses(report)
	} else if !report.Held() {
		r.exhibits.Explain(report, explain.Run{Redact: redactorOf(r)}) // Only for the causes.
	}
	report.Digest = hex(r.simulation.Digest())
	report.Outcome = hex(end.Outcome(report))
	r.repeating.report(report, viewOf(r), &r.options)
	return report
}

// result returns the state in which the run has ended.
func (r *run) result() *verdict.Result {
	end := &verdict.Result{
		Cluster: r.cluster, Stored: r.stored(), Startup: r.startup, Missing: r.missing, Convergence: map[string]*float64{},
		At: r.seconds(r.simulation.Now()), Broken: r.ending.Broken, Ledger: r.ledger,
	}
	for id, s := range r.byID { //sim:unordered fills a map
		end.Convergence[id] = s.convergence
	}
	return end
}

// stored are the resources under which objects are stored: events.k8s.io shows the core Events.
func (r *run) stored() []*api.Resource {
	return slices.DeleteFunc(slices.Clone(api.TableOf(r.simulation).Resources()), func(r *api.Resource) bool { return r == api.EventsV1 })
}

// find adds what went wrong without the scenario having asked. Everything that can fail a run is found here, or is a
// row of the report.
func (r *run) find(report *reports.Report, sent *traffic.Judge) {
	for _, n := range slices.Concat(r.plan.versionNotes(), r.plan.scenario.AllNotes(), r.moved.notes(r.started), r.plan.builder.Notes()) {
		report.AddNote(n)
	}
	if changed := report.Cluster.Settings; len(changed) > 0 {
		report.AddNote(reports.Note{Kind: reports.Remark, Code: "settings", Message: "settings that are not at their defaults: " + summarize(changed)})
	}
	report.Controllers = r.controllers.Figures()
	for _, f := range r.controllers.Breakdowns() {
		report.Add(f)
	}
	r.ask(report, judges.AtEnd(r.controllers.CheckActivity, r.permissions.NoteRefusals))
	for _, v := range r.violations {
		report.Add(r.violated(v))
	}
	for _, task := range r.simulation.Swallowed() {
		r.add(report, reports.Finding{
			Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: "killed-tasks-end", Object: "task " + task,
			Message: "it continued after its process was killed, because it recovers from all panics; it was then stopped",
		})
	}
	if r.exceeded != nil {
		r.add(report, *r.exceeded)
	}
	r.ask(report, judges.AtEnd(r.admission.CheckWebhooks, r.controllers.NoteContainers, r.admission.NoteUnorderedMaps))
	addTimed(report, r.serving)
	if len(r.broken) > 0 || r.halted || r.store != nil || report.Partial != "" {
		return // The objects say nothing, or there are none.
	}
	if r.ask(report, r.writes); r.writes.Endless() {
		return
	}
	r.ask(report, r.admission, r.controllers, r.lasting, r.definitions)
	r.ask(report, &effects.Loads{Summaries: r.cluster.Loads(), HasRequests: len(r.clients) > 0})
	r.ask(report, newKEDAJudge(r), sent, &effects.Faults{Run: viewOf(r), Steps: idleFaults(r.steps)})
	// The findings about objects come early, and their many notes late.
	inObjects, aboutObjects := judges.Split(newObjectsJudge(r))
	r.ask(report, inObjects, judges.AtEnd(r.writes.CheckEndState))
	r.namedSecrets.note(report)
	r.ask(report, r.permissions, r.rejections, aboutObjects, judges.AtEnd(sent.NoteRequests), newAssumptionsJudge(r))
	for _, s := range r.steps {
		for _, n := range s.allNotes() {
			report.AddNote(n)
		}
	}
}

// add adds a finding that is made at the end of the run.
func (r *run) add(report *reports.Report, f reports.Finding) {
	f.Revision, f.At = r.cluster.Store().Revision(), r.seconds(r.simulation.Now())
	report.Add(wording.Finding(f))
}

// codeChangedNothing is the code of a note about a step that found everything as it wanted it.
const codeChangedNothing reports.Code = "changed-nothing"

// allNotes returns the notes about a step.
func (s *step) allNotes() []reports.Note {
	notes := slices.Clone(s.notes)
	add := func(kind reports.NoteKind, code reports.Code, format, text string) {
		notes = append(notes, reports.Note{Kind: kind, Code: code, Subject: s.ID, Objects: refs.Distinct(s.touched), Message: fmt.Sprintf(format, s.title(), text)})
	}
	if s.allowed != "" {
		add(reports.Accepted, reports.CodeStepFailed, "step %s failed, as it may: %s", s.allowed)
	}
	if s.neverFound != "" {
		add(reports.Remark, "never-found", "step %s: %s", s.neverFound)
	}
	if s.changedNothing {
		add(reports.Remark, codeChangedNothing, "step %s: %s", s.output)
	}
	return notes
}

// violated returns the finding for a violated guarantee.
func (r *run) violated(v *cluster.Violation) reports.Finding {
	f := reports.Finding{
		Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: reports.Guarantee(v.Guarantee),
		Revision: v.Revision, At: r.seconds(v.At), Object: "store and watches", Message: v.Error(),
	}
	if v.Resource != nil {
		f.Objects = []reports.Ref{refs.To(v.Resource, api.Key(v.Namespace, v.Name))}
		f.Object = f.Objects[0].String()
	}
	if invariant := new(invariants.Violation); errors.As(v, &invariant) {
		f.Object, f.Message = invariant.Object, invariant.Message()
	}
	return wording.Finding(f)
}

func hex(n uint64) string { return fmt.Sprintf("%016x", n) }

func (r *run) clusterFigures() reports.Cluster {
	topology, objects := r.cluster.Topology(), 0
	for _, resource := range r.stored() {
		objects += r.cluster.Store().Count(resource)
	}
	figures := reports.Cluster{
		Kubernetes: r.plan.builder.Minor().Simulated().String(), APIServers: topology.ControlPlane.APIServers, EtcdMembers: topology.ControlPlane.EtcdMembers,
		Nodes: len(r.cluster.Nodes()), PodsAtEnd: r.phases.Total(), Objects: objects,
		Settings:      changedSettings(topology),
		DefaultImages: judges.WithTags(r.cluster.DefaultImages()), AssumedExits: judges.WithTags(r.cluster.AssumedExits()),
		AssumedUsage: judges.WithTags(r.cluster.AssumedUsage()), SkippedKinds: r.plan.skipped,
	}
	if r.started && r.firstNodes != figures.Nodes {
		figures.FirstNodes = &r.firstNodes
	}
	return figures
}

// timeline is the boot and the steps. Boot has the time before step time 0.
func (r *run) timeline() []reports.Step {
	boot := reports.Step{ID: "boot", What: "the cluster starts: the API answers, all nodes are ready", Verdict: reports.Held}
	if r.store != nil {
		boot.What = "the store starts: a member leads and answers"
	}
	start, end := r.seconds(0), 0.0
	switch {
	case r.started:
		boot.Started, boot.Ended = start, &end
	case r.problem != "":
		boot.Verdict, boot.Error = reports.Failed, r.problem
		boot.Problem = r.problemAtEnd(reports.CodeBootFailed)
	default:
		boot.Verdict, boot.Error = reports.NotSeen, "the run was stopped before the cluster had started"
		boot.Problem = r.problemAtEnd(reports.CodeStepUnfinished)
	}
	rows := []reports.Step{boot}
	for _, s := range r.steps {
		rows = append(rows, r.row(s))
	}
	return rows
}

// ms turns nanoseconds into milliseconds.
func ms(nanos int64) float64 { return float64(nanos) / 1e6 }
