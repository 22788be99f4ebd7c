package shrink

import (
	"context"

	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// This file is about real controllers that race in memory, so that a trial fails in some of its runs only.

const (
	// A trial is taken to repeat after equalRuns that fail with one digest. Otherwise it is run SampleRuns times.
	equalRuns, SampleRuns = 3, 10
)

// sampleOf runs a trial several times.
func sampleOf(ctx context.Context, r trials.Runner, t *trials.Trial, want *findings.Finding) (s trials.Sample, err error) {
	digests := map[string]bool{}
	for _, runs := range []int{equalRuns, SampleRuns - equalRuns} {
		err = r.Run(ctx, func() *trials.Trial {
			if runs--; runs < 0 {
				return nil
			}
			again := *t
			return &again
		}, func(_ *trials.Trial, result *trials.Result) {
			if s.Of, digests[result.Digest] = s.Of+1, true; result.Finding.Same(want) {
				s.Failed, s.Failure = s.Failed+1, result
			}
		})
		if s.Repeats = len(digests) == 1 && s.Failed == s.Of; s.Repeats || err != nil {
			break
		}
	}
	return s, err
}

// shrinkControllers is Shrink for a trial with real controllers. Its runs are never cut off, so that their recordings are whole.
func shrinkControllers(ctx context.Context, r trials.Runner, t *trials.Trial, want *findings.Finding) (*Shrunk, error) {
	first, err := sampleOf(ctx, r, t, want)
	if err != nil || first.Failed == 0 {
		return &Shrunk{Trial: t, Finding: want, Runs: first.Of, Unsure: true, Of: first.Of}, err
	}
	trial := *t
	trial.Origin.Sampled = &first
	small, err := shrink(ctx, r, trial, want, true)
	if err != nil {
		return nil, err
	}
	last, err := sampleOf(ctx, r, small.Trial, want)
	if small.Runs += first.Of + last.Of; !first.Repeats || !last.Repeats {
		small.Failed, small.Of = last.Failed, last.Of
	}
	return small, err
}
