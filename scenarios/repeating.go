package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
)

// RecordingsFolder is where commands save the recordings of failed runs.
const RecordingsFolder = "fauxkube-recordings"

// repeating is what a run needs to record and replay its real controllers.
type repeating struct {
	// replay is nil unless Options.Replay names it.
	replay *recording.Reader
	// inputs is the hash by which a recording knows its scenario.
	inputs string
	// digest and outcome are those of the latest report.
	digest, outcome string
	// needsRecording says that the run may not repeat. The programs of the control plane are taken to repeat unless they have differed.
	needsRecording bool
}

// prepare opens the recording that is to be replayed, and checks what can be known before the run.
func (r *repeating) prepare(p *planning.Plan, o *Options, t *cluster.Topology) error {
	if o.Replay != "" || len(foreign.Images()) > 0 || p.Programs.Any() {
		r.inputs = hex(p.InputsHash(o.Bugs, o.Restore, 0)) // get and log end a run wherever they like.
	}
	if t.SecondRun = o.SecondRun; o.Replay == "" {
		return nil
	}
	recorded, err := recording.Open(o.Replay)
	if err != nil {
		return err
	}
	recorded.ThisBuild = batch.Build()
	switch err = recorded.CheckReplayable(); {
	case err != nil:
	case recorded.Seed != o.Seed:
		err = recorded.Errorf("it has seed %d, and this run has seed %d", recorded.Seed, o.Seed)
	case recorded.Mode != o.Mode.String():
		err = recorded.Errorf("it has the mode %s, and this run has %s", recorded.Mode, o.Mode)
	case recorded.Inputs != r.inputs && !o.anyInputs:
		err = recorded.Misfit("the scenario, a file that it reads, or a flag is not as in the recorded run")
	}
	if err != nil {
		recorded.Close()
		return err
	}
	r.replay, t.Replay = recorded, recorded
	return nil
}

// hasRealPrograms reports whether the run can have processes that are not simulated, or a recording of them.
func (r *repeating) hasRealPrograms() bool { return r.inputs != "" }

func (r *repeating) close() {
	if r.replay != nil {
		r.replay.Close()
	}
}

// report says whether the real controllers repeat. It is the last part of a report.
func (r *repeating) report(report *reports.Report, of judges.Run, o *Options) {
	r.digest, r.outcome = report.Digest, report.Outcome
	var names []string
	for _, s := range of.Cluster.Containers().ControllerStarts() {
		if !slices.Contains(names, s.Controller) {
			names = append(names, s.Controller)
		}
	}
	onlyControlPlane := len(names) == 0
	for _, program := range of.Cluster.Containers().Programs() {
		names = append(names, program.Component.Program())
	}
	if len(names) == 0 {
		return
	}
	slices.Sort(names)
	p := &reports.Repeating{State: reports.RepeatUnchecked, Strict: true}
	switch second := of.Cluster.Containers().SecondRun(); {
	case r.replay != nil:
		p.State = reports.Replayed
	case second == nil:
	case second.Difference == nil:
		p.State, p.Requests = reports.Repeats, second.Requests
	default:
		d := second.Difference
		p.State, p.Requests = reports.Differs, second.Requests
		p.Difference = &reports.Difference{
			Controller: d.Controller, At: of.Since(sim.Time(d.At)).Seconds(), Request: d.Request, Field: d.Field, First: d.First, Second: d.Second,
			Cause: reports.CauseHost,
		}
		if d.InTime {
			p.Difference.Cause = reports.CauseTime
		}
	}
	report.Repeating, r.needsRecording = p, !onlyControlPlane || p.State == reports.Differs
	if onlyControlPlane && p.State == reports.RepeatUnchecked { // Second runs of its programs must be asked for.
		return
	}
	note := p.Note(names)
	isPlain := func(a *containers.ControllerActivity) bool { return !a.IsController() }
	if p.State == reports.Replayed && slices.ContainsFunc(of.Cluster.Containers().ControllerActivities(), isPlain) {
		note.Message += "; leave out --replay to run the current programs and see what they print"
	}
	if report.AddNote(note); p.State == reports.Replayed && !o.anyInputs {
		report.UseRecording(o.Replay)
	}
}

// finishRecording checks the end of a replay, or saves the recording of a failed run.
func (e *Execution) finishRecording(report *reports.Report) error {
	switch recorded := e.repeating.replay; {
	case report.Partial != "":
	case recorded != nil && (recorded.Digest != report.Digest || recorded.Outcome != report.Outcome && !e.options.anyInputs):
		return recorded.Misfit("the run ends differently than the recorded one")
	case recorded == nil && e.options.RecordFailuresIn != "" && e.repeating.needsRecording && !report.Held():
		e.saveFailure(report)
	}
	return nil
}

func (e *Execution) saveFailure(report *reports.Report) {
	name := fmt.Sprintf("%.100s-seed-%d-%.8s.recording", url.QueryEscape(report.Scenario.Name), report.Seed, report.Digest)
	path := filepath.Join(e.options.RecordFailuresIn, name)
	err := makeRecordingsFolder(e.options.RecordFailuresIn)
	if err == nil {
		err = e.SaveRecording(path)
	}
	if err != nil { // The failure may never come again, so another place is better than none.
		if folder, failed := os.MkdirTemp("", RecordingsFolder+"-"); failed == nil {
			path = filepath.Join(folder, name)
			err = e.SaveRecording(path)
		}
	}
	if err != nil {
		report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotRecorded, Message: "the recording of the controllers was not saved: " + err.Error()})
		return
	}
	report.UseRecording(path)
}

// makeRecordingsFolder keeps a new folder out of git, because recordings can contain Secrets.
func makeRecordingsFolder(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(path, ".gitignore"), []byte("*\n"), 0o600)
}

// WriteRecording writes what the real controllers have sent, for Options.Replay. Call it after Finish. A recording can contain the values
// of Secrets.
func (e *Execution) WriteRecording(w io.Writer) error {
	if e.repeating.digest == "" {
		return errors.New("a run is recorded up to its report, and this one has none yet")
	}
	s := e.plan.Scenario
	return e.cluster.Containers().WriteRecording(w, recording.Header{
		Scenario: s.Metadata.Name, Inputs: e.repeating.inputs, Seed: e.options.Seed, Mode: e.options.Mode.String(),
		Command: e.Redactor()(e.options.repeat(s)), Build: batch.Build(), Digest: e.repeating.digest, Outcome: e.repeating.outcome,
	})
}

// SaveRecording is WriteRecording for a file that only its owner may read. The file appears when it is whole.
func (e *Execution) SaveRecording(path string) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s exists, and is not a plain file", path)
	}
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(outfile.Replace(root, filepath.Base(path), 0o600, e.WriteRecording), root.Close())
}

// CopyRecording replays a recording with a scenario that takes the same steps as the recorded one, such as a copy with another name, and
// saves a recording that fits that scenario. It returns the report of the replay.
func CopyRecording(ctx context.Context, from, to string, s *Scenario, o Options) (*reports.Report, error) {
	o.Replay, o.anyInputs = from, true
	e, err := Start(s, o)
	if err != nil {
		return nil, err
	}
	defer func() { _ = e.Close() }() // Finish returns the error.
	report, err := e.Finish(ctx)
	if err == nil {
		err = context.Cause(ctx)
	}
	if err == nil {
		err = e.SaveRecording(to)
	}
	if err != nil {
		return nil, err
	}
	report.UseRecording(to)
	return report, nil
}
