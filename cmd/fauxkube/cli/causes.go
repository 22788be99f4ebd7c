package cli

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
)

const codeNotTraced reports.Code = "not-traced"

func addNoExperiments(flags *pflag.FlagSet, off *bool) {
	flags.BoolVar(off, "no-experiments", false, "do not repeat failed runs with changes to confirm causes and try fixes")
}

// withExperiments prepares jobs for the search for causes. The only seed of a scenario records its trail and makes its experiments at
// once. Several seeds share their experiments, which shareExperiments makes when all have ended.
func withExperiments(jobs []job, wanted bool) {
	seeds := map[*scenarios.Scenario]int{}
	for i := range jobs {
		seeds[jobs[i].scenario]++
	}
	for i := range jobs {
		j := &jobs[i]
		j.options.Trail = seeds[j.scenario] == 1
		j.options.NoExperiments = !wanted || !j.options.Trail
		j.sharesExperiments = wanted && !j.options.Trail
	}
}

// shareExperiments decides the causes of the jobs that share their experiments. ended has nil for a job without a report.
func shareExperiments(ctx context.Context, jobs []job, ended []*reports.Report) {
	shared := map[*scenarios.Scenario]*scenarios.SharedCauses{}
	for i, j := range jobs {
		if !j.sharesExperiments || ended[i] == nil || ctx.Err() != nil {
			continue
		}
		if shared[j.scenario] == nil {
			shared[j.scenario] = &scenarios.SharedCauses{}
		}
		j.options.NoExperiments = false
		traceSafely(j, ended[i], func() { shared[j.scenario].Decide(ctx, j.scenario, j.options, ended[i]) })
	}
}

// traceSafely calls a function that adds the origins of a failed run to its report. A bug in that must not cost the report, so it
// becomes a note.
func traceSafely(j job, report *reports.Report, trace func()) {
	_, err := batch.Guard(j.label(), func(func(*sim.Simulation)) (*reports.Report, error) {
		trace()
		return report, nil
	})
	if err != nil {
		report.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeNotTraced, Message: "the origins of the findings are missing: " + err.Error(),
		})
	}
}
