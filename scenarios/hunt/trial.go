package hunt

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/memo"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/knownbugs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// Trial is one run: the text of a scenario file, and a seed. It can be sent to another process.
type Trial struct {
	// Seed is that of the simulation. For a plan that builds on an earlier run, it is not the seed of the hunt.
	Seed uint64 `json:"seed"`
	// File is where the scenario's own file is or would be; paths in it start there. Folders are open to it.
	File     string   `json:"file,omitempty"`
	Folders  []string `json:"folders,omitempty"`
	Scenario string   `json:"scenario"`
	// Cluster, if it is not empty, is the path of the file that spec.cluster.from names.
	Cluster string `json:"cluster,omitempty"`
	// Beyond says how the faults exceed what the scenario must survive; "" if they don't.
	Beyond string `json:"beyond,omitempty"`
	// From and Luck fork the run: from that time on, since the steps began, all random numbers are others. 0 is the run as it is.
	From time.Duration `json:"from,omitempty"`
	Luck uint64        `json:"luck,omitempty"`

	// Until, if not 0, cuts the run off at that time since the steps began.
	Until time.Duration `json:"until,omitempty"`
	// Only, if not empty, are the classes among which Result.Finding is chosen.
	Only []Class `json:"only,omitempty"`

	// Rechecks are the names of the steps that the hunt has added to check an expectation again after the faults. If it is nil, as
	// for the file of a finding, they are the waits whose names end in "after the faults".
	Rechecks []string `json:"rechecks,omitzero"`
	// JudgedRequests are steps that are no finding if all their requests fail. The expectations about them may have been left out.
	JudgedRequests []string `json:"judgedRequests,omitempty"`
	// Followed are the workloads that Result.Feedback describes. If it is nil, there is no feedback.
	Followed []string `json:"followed,omitzero"`
	// onlyTeaches says that the trial runs for the plans of later seeds, and does not count.
	onlyTeaches bool
	// lostNodes were lost before it failed. blamesControlPlane says that its finding is the control plane's doing.
	lostNodes          []string
	blamesControlPlane bool
	// Controllers says that a registered controller runs, so that two runs of the trial may differ.
	Controllers bool `json:"controllers,omitempty"`
	// EndState, if not nil, has the end state compared. Otherwise, uncompared may say why not.
	EndState   *EndStateCheck `json:"endState,omitempty"`
	uncompared string
	// Recordings, if not empty, is the folder that gets the recording of the controllers if the trial fails.
	Recordings string `json:"recordings,omitempty"`
	// recording is that of a failed run of this trial, and replay the one from which Tell takes the controllers.
	recording, replay string
	// sampled, if not nil, says how often the trial fails.
	sampled *sample

	// cache is that of the hunt's scenario. It is nil in another process.
	cache *memo.Cache
	id    id
	items []item
	// plan is nil unless a Hunt of this build has drawn the trial.
	plan *plan
	// nodes are the workers that a fault or an operation can hit at any time.
	nodes []string
	// added are the names of the steps that are not the scenario's own.
	added []string
}

// Result is what a trial came to.
type Result struct {
	// Finding is the first reason why the trial failed, nil if everything held.
	Finding *Finding `json:"finding,omitempty"`
	// Later are the first findings of other classes, and all outages. Most follow from Finding.
	Later []*Finding `json:"later,omitempty"`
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
	// Convergence are the seconds from the end of each step until everything was as desired, by the step's name.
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

// first returns the first finding of some classes, nil if there is none. No classes means all. A crash always counts.
func (r *Result) first(only []Class) *Finding {
	for _, f := range append([]*Finding{r.Finding}, r.Later...) {
		if f != nil && (len(only) == 0 || f.Class == Crash || slices.Contains(only, f.Class)) {
			return f
		}
	}
	return nil
}

// decode reads the trial's scenario.
func (t *Trial) decode() (*scenarios.Scenario, error) {
	file := t.File
	if file == "" {
		file = "hunt.yaml"
	}
	all, err := scenarios.Decode(file, []byte(t.Scenario))
	if err != nil {
		return nil, err
	}
	all[0].Folders = append(slices.Clone(t.Folders), filepath.Dir(file))
	if t.cache != nil {
		all[0].Cache = t.cache
	} else if t.Cluster != "" {
		all[0].Cache, err = clusterAt(t.Cluster)
	}
	return all[0], err
}

// mustDecode reads the scenario of a trial that has run.
func (t *Trial) mustDecode() *scenarios.Scenario {
	s, err := t.decode()
	if err != nil {
		panic(fmt.Sprintf("hunt: the scenario of seed %d has run and cannot be read: %v", t.Seed, err))
	}
	return s
}

// Run runs the trial in this process.
func (t *Trial) Run(ctx context.Context) *Result {
	result := &Result{}
	_, err := batch.Guard(t.label(), func(watch func(*sim.Simulation)) (struct{}, error) { return struct{}{}, t.run(ctx, watch, result) })
	if bug := new(batch.Bug); errors.As(err, &bug) {
		result.Finding = findingOfBug(bug)
	} else if err != nil {
		result.Invalid = err.Error()
		if problem := new(format.Error); errors.As(err, &problem) {
			result.InvalidField = problem.Field
		}
	}
	result.redact(t.Scenario)
	return result
}

func (t *Trial) label() batch.Label {
	return batch.Label{Run: fmt.Sprintf("a trial with seed %d", t.Seed)}
}

func (t *Trial) run(ctx context.Context, watch func(*sim.Simulation), result *Result) error {
	s, err := t.decode()
	if err != nil {
		return err
	}
	var fork func(*sim.Config)
	if t.Luck != 0 {
		fork = func(c *sim.Config) { c.ForkAt, c.ForkEpoch = sim.Time(t.From), t.Luck }
	}
	run, err := scenarios.Start(s, scenarios.Options{Seed: t.Seed, Configure: fork})
	if err != nil {
		return err
	}
	defer run.Close()
	watch(run.Simulation())
	if t.EndState != nil {
		run.FollowEndState(t.EndState.Reference)
	}
	var recorder *feedback.Recorder
	if t.Followed != nil {
		recorder = follow(run, s, func(workload string) bool { return slices.Contains(t.Followed, workload) })
	}
	known := knownbugs.Follow(run.Cluster())
	report, flood, err := t.finish(ctx, run, s, known)
	result.Simulated = run.Simulation().Now().Duration().Seconds()
	result.Boot = result.Simulated - run.Now().Seconds()
	result.Marks = marks.Reached(run.Simulation())
	result.metBugs = metBugs(known, result.Marks)
	if err != nil {
		return err
	}
	if recorder != nil {
		result.Feedback = recorder.Finish(report)
	}
	compared := comparison{findings: report.Findings()}
	if flood != nil {
		compared.findings, result.Flooded = withFlood(compared.findings, flood), true
	} else if t.EndState != nil {
		if compared, err = t.EndState.compare(ctx, s, run, report, watch); err != nil {
			return err
		}
	}
	compared.findings = slices.DeleteFunc(compared.findings, func(f reports.Finding) bool {
		return f.Code == reports.CodeRequestsFailed && slices.Contains(t.JudgedRequests, f.Subject)
	})
	if len(compared.findings) > 0 {
		result.readFindings(compared.findings, checksIn(s, t.Rechecks))
	}
	result.read(report, t.Only)
	result.States = statesOf(run, report, result.Marks)
	result.Uncompared, result.Vanished = compared.uncompared, append(result.Vanished, compared.warnings...)
	t.record(run, result)
	result.Judged = judgedShares(s, report)
	for _, f := range append([]*Finding{result.Finding}, result.Later...) {
		if f != nil && len(s.Spec.Bugs) == 0 {
			f.Upstream = upstreamBugOf(f, result.metBugs)
		}
		if f != nil && len(compared.stated) > 0 && isComparative(f.Reported) { // It is the first of its class.
			f.EndState = &compared.stated[0]
		}
	}
	return nil
}

// follow records the feedback of a run that has not begun.
func follow(run *scenarios.Execution, s *scenarios.Scenario, wanted func(workload string) bool) *feedback.Recorder {
	r := feedback.NewRecorder(run.Now)
	run.FollowMargins(r)
	if s.Spec.Store == nil {
		r.FollowPods(run.Cluster().Store(), wanted)
		r.FollowNodes(run.Cluster().Store())
	}
	return r
}

// finish runs to the end, or to Until or a flood of pods if that comes first. It also returns the finding of such a flood.
func (t *Trial) finish(
	ctx context.Context, run *scenarios.Execution, s *scenarios.Scenario, known *knownbugs.Record,
) (*reports.Report, *reports.Finding, error) {
	if t.Until != 0 {
		if err := run.RunUntil(ctx, scenarios.At(t.Until)); err != nil && !run.Ended() {
			return nil, nil, err
		}
		return run.Report(), nil, nil
	}
	if s.Spec.Store == nil && len(s.Spec.Bugs) == 0 {
		flood, err := runUntilFlood(ctx, run, known)
		if err != nil {
			return nil, nil, err
		}
		if flood != nil {
			return run.Report(), flood, nil
		}
	}
	report, err := run.Finish(ctx)
	return report, nil, err
}

// read takes from a report what a hunt needs besides the findings, and leaves out those of other classes.
func (r *Result) read(report *reports.Report, only []Class) {
	r.Digest, r.Paused, r.Vanished = report.Digest, pausedChecks(report), vanishedNotes(report)
	r.Excused = excusedWorkloads(report)
	r.Uncalled = uncalledIn(report)
	if len(only) > 0 {
		r.Finding, r.Later = r.first(only), nil
	}
	if r.Finding != nil {
		r.FailedAt = failedAt(report, r.Finding, r.Simulated-r.Boot)
	}
	r.Convergence, r.Failed = map[string]float64{}, map[string]string{}
	r.addIdleFailpoints(report)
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

// readFindings keeps the first finding of each class. A run ends with the first expectation that fails: what was not settled at that moment
// had no time to be, perhaps because a fault went on.
func (r *Result) readFindings(all []reports.Finding, added checks) {
	endedEarly := slices.ContainsFunc(all, func(f reports.Finding) bool { return f.Source == reports.SourceExpectation && !f.Undecided })
	seen := map[Class]bool{}
	var outages []reports.Finding // They come last, so that they hide nothing.
	all = slices.DeleteFunc(slices.Clone(all), func(f reports.Finding) bool {
		if classOf(&f) == Outage {
			outages = append(outages, f)
		}
		return classOf(&f) == Outage
	})
	all = append(all, outages...)
	for i := range all {
		f := added.findingOf(&all[i])
		switch {
		case all[i].Code == reports.CodeExpectationNeverJudged:
			continue
		case all[i].Code == reports.CodeExpectationNeverCame:
			r.Unjudged = append(r.Unjudged, f.Object)
			continue
		case endedEarly && f.Class == Unsettled:
			continue
		case r.Finding == nil:
			r.Finding = f
		case !seen[f.Class], f.Class == Outage:
			r.Later = append(r.Later, f)
		}
		seen[f.Class] = true
	}
}

// failedAt is when a finding was seen, 0 for what shows at the end only.
func failedAt(report *reports.Report, f *Finding, end float64) float64 {
	switch f.Class {
	case Promise:
		return end // The run ends with it.
	case Outage:
		return *f.Reported.At
	case Expectation:
		for i := range report.Expectations {
			if e := &report.Expectations[i]; e.ID == f.Object && e.Kind != "eventually" && e.Kind != "finally" && e.At != nil {
				return *e.At
			}
		}
	case Step:
		for i := range report.Timeline {
			if s := &report.Timeline[i]; s.Error != "" && s.Ended != nil {
				return *s.Ended
			}
		}
	}
	return 0
}
