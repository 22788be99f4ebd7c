package hunt

import (
	"context"
	"fmt"
	"os"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
)

// This file is about registered controllers that race in memory, so that a trial fails in some of its runs only.

const (
	// A trial is taken to repeat after equalRuns that fail with one digest. Otherwise it is run sampleRuns times.
	equalRuns, sampleRuns = 3, 10
	// mostTries is how often shrinking runs one candidate at most.
	mostTries = 6
)

// sample is what several runs of one trial came to.
type sample struct {
	failed, of int
	repeats    bool
	// failure is one of the results with the finding, or nil.
	failure *Result
}

// sampleOf runs a trial several times.
func sampleOf(ctx context.Context, r Runner, t *Trial, want *Finding) (s sample, err error) {
	digests := map[string]bool{}
	for _, runs := range []int{equalRuns, sampleRuns - equalRuns} {
		err = r.Run(ctx, func() *Trial {
			if runs--; runs < 0 {
				return nil
			}
			again := *t
			return &again
		}, func(_ *Trial, result *Result) {
			if s.of, digests[result.Digest] = s.of+1, true; result.Finding.Same(want) {
				s.failed, s.failure = s.failed+1, result
			}
		})
		if s.repeats = len(digests) == 1 && s.failed == s.of; s.repeats || err != nil {
			break
		}
	}
	return s, err
}

// tries is how often a candidate is run before it is taken to hold. One that fails as often as the sample then shows that in six cases of
// seven, unless mostTries cuts this short.
func (s sample) tries() int {
	if s.failed == s.of {
		return 1
	}
	return min(2*s.of/max(s.failed, 1), mostTries)
}

// shrinkControllers is Shrink for a trial with registered controllers. Its runs are never cut off, so that their recordings are whole.
func shrinkControllers(ctx context.Context, r Runner, t *Trial, want *Finding) (*Shrunk, error) {
	first, err := sampleOf(ctx, r, t, want)
	if err != nil || first.failed == 0 {
		return &Shrunk{Trial: t, Finding: want, Runs: first.of, Unsure: true, Of: first.of}, err
	}
	trial := *t
	trial.sampled = &first
	small, err := shrink(ctx, r, trial, want, true)
	if err != nil {
		return nil, err
	}
	last, err := sampleOf(ctx, r, small.Trial, want)
	if small.Runs += first.of + last.of; !first.repeats || !last.repeats {
		small.Failed, small.Of = last.failed, last.of
	}
	return small, err
}

// record saves the recording of a run that has failed, if the trial has a folder for that.
func (t *Trial) record(run *scenarios.Execution, result *Result) {
	if t.Recordings == "" || result.Finding == nil {
		return
	}
	// Without a recording the finding still counts, and keepRecording says what is missing.
	if file, err := os.CreateTemp(t.Recordings, "*.recording"); err == nil && file.Close() == nil && run.SaveRecording(file.Name()) == nil {
		result.Recording = file.Name()
	}
}

// keepRecording says how often a finding's scenario fails, and puts the recording of a failed run beside it. It returns a trial that replays
// this, or nil. written is the trial of the scenario's file.
func keepRecording(ctx context.Context, f *Found, written *Trial) *Trial {
	small, path := f.Shrunk, f.Path+".recording"
	f.Remarks = append(f.Remarks, fmt.Sprintf("the controller does not repeat: %s.yaml failed in %d of %d further runs", f.Path, small.Failed, small.Of))
	if small.recording == "" {
		f.Remarks = append(f.Remarks, "there is no recording of a failed run, and so no story")
		return nil
	}
	if _, err := scenarios.CopyRecording(ctx, small.recording, path, written.mustDecode(), scenarios.Options{Seed: small.Seed}); err != nil {
		f.Remarks = append(f.Remarks, "the recording of the failed run was not kept, so there is no story: "+err.Error())
		return nil
	}
	f.Repeat = layout.Command("fauxkube", "run", f.Path+".yaml", "--replay", path)
	replay := *written
	replay.replay = path
	return &replay
}
