package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// defaultSecondRuns is how many seeds of a scenario run their real controllers twice.
const defaultSecondRuns = 3

// maxSavedRecordings limits what a command with many failing seeds leaves on the disk.
const maxSavedRecordings = 100

func (a *app) addSecondRuns(flags *pflag.FlagSet) {
	flags.UintVar(&a.secondRuns, "second-runs", defaultSecondRuns,
		"run real controllers twice with the first `NUMBER` of seeds of each scenario, to check that they repeat; see help repeating")
}

func (f *runFlags) addReplay(flags *pflag.FlagSet) {
	flags.StringVar(&f.replay, "replay", "", "take what real controllers send from the recording in `FILE`, and don't run them; see help repeating")
}

// seedOfReplay makes the recording's seed the default.
func (f *runFlags) seedOfReplay() error {
	if f.replay == "" || len(f.seeds) > 0 {
		return nil
	}
	r, err := recording.Open(f.replay)
	if err != nil {
		return err
	}
	defer r.Close()
	f.seeds = seeds{r.Seed}
	return nil
}

// planRepeating chooses the jobs that get a second run, and lets all save their recordings if they fail.
func (a *app) planRepeating(jobs []job) {
	if a.command == nil || a.command.Flags().Lookup("second-runs") == nil {
		return
	}
	// Second runs of the control plane alone must be asked for: it has many processes, and Kubernetes' own programs repeat.
	checks := len(foreign.Images()) > 0 || !a.controlPlane.Any() || a.command.Flags().Changed("second-runs")
	var earlier uint // seeds of the same scenario
	for i := range jobs {
		if i > 0 && jobs[i].scenario != jobs[i-1].scenario {
			earlier = 0
		}
		jobs[i].options.SecondRun = checks && earlier < a.secondRuns
		earlier++
		if record := a.command.Flags().Lookup("record"); record == nil || record.Value.String() == "" {
			jobs[i].options.RecordFailuresIn = scenarios.RecordingsFolder
		}
	}
}

// simulateInBatch is simulate, within the limit of saved recordings, and with the origins of a failure.
func (a *app) simulateInBatch(ctx context.Context, j job) (*reports.Report, error) {
	refusal := a.checkRecordings(j.options.RecordFailuresIn)
	if refusal != nil {
		j.options.RecordFailuresIn = ""
	}
	j.traces = true
	report, err := a.simulate(ctx, j)
	switch {
	case err != nil || report.Repeating == nil:
	case report.Repeating.Recording != "":
		a.savedRecordings.Add(1)
	case refusal != nil && !report.Held():
		report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotRecorded, Message: refusal.Error()})
	}
	return report, err
}

// checkRecordings says why no further recording may be saved in a folder.
func (a *app) checkRecordings(folder string) error {
	switch {
	case folder == "":
		return nil
	case a.savedRecordings.Load() >= maxSavedRecordings:
		return fmt.Errorf("only the first %d failed runs have saved the recording of their controllers", maxSavedRecordings)
	}
	return outfile.CheckPath(folder)
}

// createRecording opens the file of run --record.
func (a *app) createRecording(f *runFlags) (*output, error) {
	if f.record != "" && !foreign.AnyRegistered() {
		return nil, errors.New("--record records real controllers, so it needs --program or --control-plane: " +
			"the seed alone repeats any other run; see `fauxkube help repeating`")
	}
	return a.createPrivate("--record", f.record)
}

// recordTo makes a job write its recording, however its run ends.
func (j *job) recordTo(file *output) {
	finish := j.carryOut
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		report, err := finish(ctx, run)
		if err != nil || report.Partial != "" {
			return report, err
		}
		if err := run.WriteRecording(file); err != nil {
			return nil, fmt.Errorf("--record: %s cannot be written: %w", file.path, outfile.Reason(err))
		}
		plain := file.replaces()
		if err := file.commitPrivate(); err != nil {
			return nil, err
		}
		if plain {
			report.UseRecording(file.path)
		}
		return report, nil
	}
}

// listRecording prints a recording of controllers.
func listRecording(w io.Writer, path string, bodies bool) error {
	r, err := recording.Open(path)
	if err != nil {
		return err
	}
	defer r.Close()
	return r.List(w, bodies)
}

// adviseRun returns an error with the command that replays a file, if that is a recording of controllers and not of a session.
func adviseRun(path string) error {
	r, err := recording.Open(path)
	if err == nil {
		defer r.Close()
		if err := r.CheckReplayable(); err != nil {
			return fmt.Errorf("%w; --list prints it", err)
		}
		return fmt.Errorf("%s is a recording of controllers. --list prints it; a replay needs its scenario: %s %s",
			path, layout.OneLine(r.Command), layout.Command("--replay", path))
	}
	if errors.Is(err, recording.ErrOtherFile) || errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission) {
		return nil
	}
	return err
}
