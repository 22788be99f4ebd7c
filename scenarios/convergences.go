package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// recordConvergence returns the recorder of a run's convergences.
func (r *run) recordConvergence(table *pods.Table) *episodes.Recorder {
	recorder := episodes.NewRecorder(r.cluster, r.desired, table.WorkloadOf)
	recorder.HasLifetime, recorder.DueAutoscalers = r.work.HasLifetime, r.endRule.DueAutoscalers
	recorder.KeepsParts = slices.ContainsFunc(r.plan.Scenario.Spec.Measure, func(m format.Measure) bool { return m.Selector != "" })
	return recorder
}

func boundsConvergence(m format.Measure) bool {
	return verdict.FigureOf(&m).IsConvergence() && (m.Max.Set || m.Min.Set)
}

// convergenceEnding says what a run that has ended has not waited for.
func (r *run) convergenceEnding(endedEarly bool) convergence.Ending {
	now := r.simulation.Now()
	hasTimedOut := r.options.Duration > 0 || r.started && (now >= r.closing.latest || now == r.limit)
	return convergence.Ending{At: now, IsEarly: endedEarly, TimedOut: hasTimedOut}
}

// Changes implements steps.Run.
func (f stepRun) Changes() *episodes.Step {
	if f.step == nil {
		return f.run.records.Recorder.Step("")
	}
	return f.run.records.Recorder.Step(f.step.ID)
}

// Kubectl implements steps.Run.
func (f stepRun) Kubectl() *client.Client {
	shared := f.run.cluster.Kubectl()
	if f.step == nil || shared == nil {
		return shared
	}
	if f.step.kubectl == nil {
		config := shared.Config()
		config.User = new(*config.User)
		config.User.Step = f.step.ID
		f.step.kubectl = client.New(shared.Process(), config)
	}
	return f.step.kubectl
}

// describeSteps tells a result what has become of the steps. A store alone has no desired state, so none of its steps changes one.
func (r *run) describeSteps(end *verdict.Result) {
	end.Ending = r.convergenceEnding(end.EndedEarly)
	index := make(map[string]int, len(r.steps))
	for i, s := range r.steps {
		step := verdict.Step{ID: s.ID, Began: pods.Never, Ended: pods.Never}
		step.Changes, step.AwaitsRepair, step.EndsGroup = s.Disturbs() && r.store == nil, s.holds > 0, s.EndsGroup
		if s.HasBegan {
			step.Began = s.Began
		}
		if s.HasEnded && s.Err == nil {
			step.Ended = s.Ended
		}
		end.Steps, index[s.ID] = append(end.Steps, step), i
	}
	end.StepsOf = func(name string) (all []*verdict.Step) {
		for _, planned := range r.plan.StepsOf(name) {
			if i, runs := index[planned.ID]; runs {
				all = append(all, &end.Steps[i])
			}
		}
		return all
	}
}
