package cli

import (
	"context"
	"fmt"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/project"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// drillSamples drills charts again, with values that turn on their edited parts. plain are the outcomes of the targets. c may be nil.
func (c *targetChanges) drillSamples(ctx context.Context, plain []*project.Outcome) (all []*project.Outcome, problems []error) {
	for i, without := range plain {
		if c == nil || ctx.Err() != nil {
			break
		}
		t := c.withSample(&c.project.Targets[i], without)
		if t == nil {
			continue
		}
		o, err := c.drillTarget(batch.InStage(ctx, t.Name+" with sample values"), t)
		if o.Unchanged {
			continue
		}
		o.SetSampled(t, without)
		if err != nil {
			o.Problem = new(findingOf(err))
			problems = append(problems, fmt.Errorf("target %s: %w", o.Name, err))
		}
		all = append(all, o)
	}
	return all, problems
}

// withSample returns nil if the target needs no sample, or if there is none.
func (c *targetChanges) withSample(t *project.Target, plain *project.Outcome) *project.Target {
	if !c.project.NeedsSample(t, plain) {
		return nil
	}
	f := targetFlags(c.project, t, c.flags)
	c.setOldInputs(t, f)
	o, err := manifestOptions(c.app, &f.runFlags, new([]reports.Note))
	if err != nil {
		return nil
	}
	sample := scenarios.SampleOfChange(f.manifests, o, f.from.old())
	if sample.Values == "" {
		return nil
	}
	sampled := t.WithSample(sample)
	c.linked[sampled] = c.linked[t]
	return sampled
}
