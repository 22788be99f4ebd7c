package trials

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/endstate"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/observe/knownbugs"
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
	Only []findings.Class `json:"only,omitempty"`

	// Rechecks are the names of the steps that the hunt has added to check an expectation again after the faults. If it is nil, as
	// for the file of a finding, they are the waits whose names end in "after the faults".
	Rechecks []string `json:"rechecks,omitzero"`
	// JudgedRequests are steps that are no finding if all their requests fail. The expectations about them may have been left out.
	JudgedRequests []string `json:"judgedRequests,omitempty"`
	// Followed are the workloads that Result.Feedback describes. If it is nil, there is no feedback.
	Followed []string `json:"followed,omitzero"`
	// Controllers says that a real controller runs, so that two runs of the trial may differ.
	Controllers bool `json:"controllers,omitempty"`
	// EndState, if not nil, has the end state compared.
	EndState *endstate.EndStateCheck `json:"endState,omitempty"`
	// Recordings, if not empty, is the folder that gets the recording of the controllers if the trial fails.
	Recordings string `json:"recordings,omitempty"`

	// Origin is for the hunt that has made the trial. It is not part of the API.
	Origin Origin `json:"-"`
}

// Decode reads the trial's scenario.
func Decode(t *Trial) (*scenarios.Scenario, error) {
	file := t.File
	if file == "" {
		file = "hunt.yaml"
	}
	all, err := scenarios.Decode(file, []byte(t.Scenario))
	if err != nil {
		return nil, err
	}
	all[0].Folders = append(slices.Clone(t.Folders), filepath.Dir(file))
	if t.Origin.Cache != nil {
		all[0].Cache = t.Origin.Cache
	} else if t.Cluster != "" {
		all[0].Cache, err = ClusterAt(t.Cluster)
	}
	return all[0], err
}

// MustDecode reads the scenario of a trial that has run.
func MustDecode(t *Trial) *scenarios.Scenario {
	s, err := Decode(t)
	if err != nil {
		panic(fmt.Sprintf("hunt: the scenario of seed %d has run and cannot be read: %v", t.Seed, err))
	}
	return s
}

// Run runs the trial in this process.
func (t *Trial) Run(ctx context.Context) *Result {
	result := &Result{}
	_, err := batch.Guard(Label(t), func(watch func(*sim.Simulation)) (struct{}, error) { return struct{}{}, t.run(ctx, watch, result) })
	if bug := new(batch.Bug); errors.As(err, &bug) {
		result.Finding = findings.OfBug(bug)
	} else if err != nil {
		result.Invalid = err.Error()
		if problem := new(format.Error); errors.As(err, &problem) {
			result.InvalidField = problem.Field
		}
	}
	result.redact(t.Scenario)
	return result
}

func Label(t *Trial) batch.Label {
	return batch.Label{Run: fmt.Sprintf("a trial with seed %d", t.Seed)}
}

func (t *Trial) run(ctx context.Context, watch func(*sim.Simulation), result *Result) error {
	s, err := Decode(t)
	if err != nil {
		return err
	}
	var fork func(*sim.Config)
	if t.Luck != 0 {
		fork = func(c *sim.Config) { c.ForkAt, c.ForkEpoch = sim.Time(t.From), t.Luck }
	}
	run, err := scenarios.Start(s, scenarios.Options{Seed: t.Seed, Configure: fork, OnlyFailures: true})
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
		recorder = surveys.Follow(run, s, func(workload string) bool { return slices.Contains(t.Followed, workload) })
	}
	known := knownbugs.Follow(run.Cluster())
	report, flood, err := t.finish(ctx, run, s, known)
	result.Simulated = run.Simulation().Now().Duration().Seconds()
	result.Boot = result.Simulated - run.Now().Seconds()
	result.Marks = marks.Reached(run.Simulation())
	result.metBugs = findings.MetBugs(known, result.Marks)
	if err != nil {
		return err
	}
	if recorder != nil {
		result.Feedback = recorder.Finish(report)
	}
	compared := endstate.Comparison{Findings: report.Findings()}
	if flood != nil {
		compared.Findings, result.Flooded = findings.WithFlood(compared.Findings, flood), true
	} else if t.EndState != nil {
		if compared, err = endstate.Compare(ctx, t.EndState, s, run, report, watch); err != nil {
			return err
		}
	}
	compared.Findings = slices.DeleteFunc(compared.Findings, func(f reports.Finding) bool {
		return f.Code == reports.CodeRequestsFailed && slices.Contains(t.JudgedRequests, f.Subject)
	})
	if len(compared.Findings) > 0 {
		ReadFindings(result, compared.Findings, findings.ChecksIn(s, t.Rechecks))
	}
	Read(result, report, t.Only)
	result.Services = servicesOf(run, report)
	result.Services.Crashing = run.Redactor()(result.Services.Crashing)
	result.Marks = append(result.Marks, result.Services.Satisfied...)
	result.States = statesOf(run, report, result.Marks)
	result.Uncompared, result.Vanished = compared.Uncompared, append(result.Vanished, compared.Warnings...)
	t.record(run, result)
	result.Judged = judgedShares(s, report)
	for _, f := range append([]*findings.Finding{result.Finding}, result.Later...) {
		if f != nil && len(s.Spec.Bugs) == 0 {
			f.Upstream = findings.UpstreamBugOf(f, result.metBugs)
		}
		if f != nil && len(compared.Stated) > 0 && findings.IsComparative(f.Reported) { // It is the first of its class.
			f.EndState = &compared.Stated[0]
		}
	}
	return nil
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
		flood, err := findings.RunUntilFlood(ctx, run, known)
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

// Stating returns a trial whose scenario itself says what a finding about the end state needs. It returns t for other findings.
func Stating(t *Trial, f *findings.Finding) *Trial {
	if t.EndState == nil {
		return t
	}
	other := *t
	if other.EndState = nil; f.EndState != nil {
		s := MustDecode(t)
		s.Source, s.Spec.EndState = nil, append(slices.Clip(s.Spec.EndState), *f.EndState)
		other.Scenario = string(format.Encode(s))
	}
	return &other
}

// Bare is the trial of a seed without faults and operations.
func Bare(g *plans.Ground, seed uint64) *Trial {
	s, err := g.Apply(&plans.Plan{}, seed)
	if err != nil {
		panic(err)
	}
	return &Trial{
		Seed: seed, File: s.File, Folders: s.Folders, Scenario: string(format.Encode(s)), Cluster: g.ClusterFile,
		Rechecks: g.Rechecks(),
		Origin:   Origin{Cache: s.Cache},
	}
}

// WithoutBug is the trial with one planted bug less.
func (t *Trial) WithoutBug(bug string) *Trial {
	s, err := Decode(t)
	if err != nil {
		panic(err) // It has run.
	}
	s.Source, s.Spec.AllHeartbeats = nil, true // A run with a planted bug has all heartbeats.
	s.Spec.Bugs = slices.DeleteFunc(slices.Clone(s.Spec.Bugs), func(b string) bool { return b == bug })
	other := *t
	other.Scenario = string(format.Encode(s))
	return &other
}

// record saves the recording of a run that has failed, if the trial has a folder for that.
func (t *Trial) record(run *scenarios.Execution, result *Result) {
	if t.Recordings == "" || result.Finding == nil {
		return
	}
	// Without a recording the finding still counts, and the hunt says what is missing.
	if file, err := os.CreateTemp(t.Recordings, "*.recording"); err == nil && file.Close() == nil && run.SaveRecording(file.Name()) == nil {
		result.Recording = file.Name()
	}
}
