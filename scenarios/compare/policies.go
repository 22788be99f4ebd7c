package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare/jobfigures"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Policies is the kind of comparison in which Options.Schedulers names files with manifests, such as Kueue's queues and configuration. Each
// is applied in place of a scenario's step "policy", and is judged by what happens to the scenario's Jobs.
var Policies = Kind{
	Flags: slices.DeleteFunc(slices.Clone(clusterFlags), func(flag string) bool { return flag == "place" }),
	Seeds: "1-10", Ties: []string{""}, Known: func() []string { return nil }, New: newPolicies, ofScenarios: true,
}

// policyStep is the name of the step that a candidate replaces.
const policyStep = "policy"

const (
	codeJobsIncomplete reports.Code = "jobs-incomplete"
	codeNoGPUs         reports.Code = "no-gpus"
)

type queuePolicies struct {
	Clusters
	// applied has the scenarios with the step replaced, in cells without a seed.
	applied map[Cell]*scenarios.Scenario
	details []comparison.Detail
}

// PolicyName returns the name under which the policy in a file is shown.
func PolicyName(path string) string {
	return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
}

func newPolicies(o Options) (Subject, error) {
	if len(o.real) > 0 {
		return nil, errNoSchedulers
	}
	if len(o.Scenarios) == 0 {
		return nil, errors.New("name a scenario to compare the policies on: see `fauxkube help kueue`")
	}
	s := &queuePolicies{Clusters: Clusters{options: o, metrics: policyMetrics(), ofAutoscalers: true}, applied: map[Cell]*scenarios.Scenario{}}
	s.withoutHistory = true
	if err := s.load(policyMetrics); err != nil {
		return nil, err
	}
	s.options.Schedulers = nil
	for _, path := range o.Schedulers {
		name := PolicyName(path)
		if slices.Contains(s.options.Schedulers, name) {
			return nil, fmt.Errorf("--policy %s: another file is called %s too", path, name)
		}
		manifests, err := format.ReadFile(path)
		if err != nil {
			return nil, err
		}
		for _, scenario := range s.scenarios {
			if s.applied[Cell{Scheduler: name, Scenario: scenario.Metadata.Name}], err = withPolicy(scenario, path, manifests); err != nil {
				return nil, err
			}
		}
		s.options.Schedulers = append(s.options.Schedulers, name)
		s.details = append(s.details, comparison.Detail{Name: name, About: "the manifests in " + path, Hash: inputsHash(manifests, nil)})
	}
	return s, s.options.check()
}

// withPolicy returns a copy of a scenario whose step "policy" applies other manifests.
func withPolicy(s *scenarios.Scenario, path string, manifests []byte) (*scenarios.Scenario, error) {
	//wording:allow Users choose the step by giving it this name.
	i := slices.IndexFunc(s.Spec.Steps, func(step format.Step) bool { return step.Name == policyStep })
	if i < 0 {
		return nil, fmt.Errorf("scenario %s has no step with the name %s, which the files of --policy replace: add {name: %[2]s, kubectl: apply -f FILE}",
			s.Metadata.Name, policyStep)
	}
	if own, ok := s.Spec.Steps[i].Do.(steps.Kubectl); !ok || len(own.Commands) != 1 {
		return nil, &format.Error{
			File: s.File, Line: s.Spec.Steps[i].Line, Field: s.Spec.Steps[i].Field,
			What: "the files of --policy replace this step: want one kubectl command, such as apply -f FILE",
		}
	}
	changed := compose.WithFile(s, path, manifests)
	changed.Spec.Steps = slices.Clone(s.Spec.Steps)
	step := &changed.Spec.Steps[i]
	step.Do, step.Manifest = steps.Kubectl{Commands: format.Commands{layout.Command("apply", "-f", path)}}, ""
	return changed, planning.Check(changed)
}

// Header implements Subject.
func (s *queuePolicies) Header() comparison.Header {
	h := s.header()
	h.Compared, h.HostCost, h.Details = comparison.PolicyFiles, "", s.details
	return h
}

// Metrics implements Subject.
func (s *queuePolicies) Metrics() []comparison.Metric {
	return markAssumed(s.figures.addTo(policyMetrics()), s.assumed)
}

// policyMetrics need no guard, because a run fails unless all its Jobs complete.
func policyMetrics() []comparison.Metric {
	metrics := append(slices.Clone(jobfigures.Metrics), *find(clusterMetrics, "failed_checks"))
	for i := range metrics {
		metrics[i].Guard = ""
	}
	return metrics
}

// Run implements Subject.
func (s *queuePolicies) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	run, err := s.measure(ctx, c)
	if err != nil {
		return comparison.Run{}, fmt.Errorf("scenario %s, policy %s, seed %d: %w", c.Scenario, c.Scheduler, c.Seed, err)
	}
	return run, nil
}

func (s *queuePolicies) measure(ctx context.Context, c Cell) (comparison.Run, error) {
	e, err := scenarios.Start(s.applied[Cell{Scheduler: c.Scheduler, Scenario: c.Scenario}], s.runOptions(c))
	if err != nil {
		return comparison.Run{}, err
	}
	defer e.Close()
	s.options.started(ctx, e.Simulation())
	outcome := s.followJobs(e, c)
	report, err := e.Finish(ctx)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return comparison.Run{}, err
	}
	run := reportedRun(c, report, &placements{})
	run.Placements = ""
	o := outcome()
	incomplete := slices.DeleteFunc(slices.Clone(o.Records), func(r jobs.Record) bool { return r.State == jobs.Finished || r.State == jobs.NeverFits })
	switch {
	case len(incomplete) > 0: // The other Jobs would seem to do better without them.
		run.Findings = append(run.Findings, reports.Finding{
			Source: reports.SourceRun, Code: codeJobsIncomplete, Object: "job " + incomplete[0].Job.Name,
			Message: fmt.Sprintf("%d of %d Jobs had not completed when the run ended, so nothing was measured", len(incomplete), len(o.Records)),
		})
	case len(o.Records) > 0:
		addJobs(&run, o)
		s.addFigures(&run, report)
		if !hasMeasure(&run, "gpu_use") {
			run.Notes = append(run.Notes, reports.Note{
				Kind: reports.Skipped, Code: codeNoGPUs, Message: "GPU use was not measured, and fairness is that of CPUs, because no Job used a GPU",
			})
		}
	case len(run.Findings) == 0:
		return comparison.Run{}, errors.New("no Job was created, so there is nothing to measure")
	}
	return run, nil
}
