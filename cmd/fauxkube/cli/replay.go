package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/session"
)

func (a *app) replayCommand() *cobra.Command {
	scenario := ""
	c := &cobra.Command{
		Use:   "replay SESSION",
		Short: "Repeat a session that serve --record has written, without its clients",
		Long: `Repeat what clients have done to a cluster, at the same virtual times, and compare the digest. With --scenario, what they have changed
is also written as a scenario: a kubectl command for each request.

Exit status: 0 the same happened; 3 something else did, which is a bug of Fauxkube, or the recording is of another version.`,
		Example: `  fauxkube serve --record session.jsonl
  fauxkube replay session.jsonl --scenario - > session.yaml`,
		Args: exactly(1, "a SESSION"),
		RunE: func(c *cobra.Command, args []string) error { return a.replay(c.Context(), args[0], scenario) },
	}
	c.Flags().StringVar(&scenario, "scenario", "", "write the session as a scenario to `FILE`, or - for standard output (then the rest goes to standard error)")
	return c
}

func (a *app) replay(ctx context.Context, path, scenario string) (err error) {
	out, err := a.create("--scenario", scenario)
	if err != nil {
		return err
	}
	defer out.discard()
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("%s: %w", path, reason(err))
	}
	defer file.Close()
	recording, err := session.ReadRecording(io.Reader(file))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	s, options, err := recording.ScenarioOf()
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	j := newJob(source{s, nil}, options)
	j.options.Repeat = layout.Command("fauxkube", "replay", path)
	var run *scenarios.Execution
	defer func() {
		if value := recover(); value != nil {
			err = newBug(j, simulationOf(run), value, debug.Stack())
		}
	}()
	if run, err = scenarios.Start(s, options); err != nil {
		return err
	}
	defer run.Close()
	served := &served{job: j, toItsEnd: recording.ToItsEnd}
	opened, err := served.open(ctx, run)
	if err != nil {
		return err
	}
	if err := opened.Repeat(ctx, recording); ctx.Err() != nil {
		return errInterrupted
	} else if err != nil {
		return newBug(j, run.Simulation(), err, nil)
	}
	requests := 0
	for i := range recording.Operations {
		if recording.Operations[i].Request > 0 {
			requests++
		}
	}
	fmt.Fprintf(a.out, "%d requests repeated, until %v since the steps began\n", requests, run.Now())
	if recording.Digest == "" {
		fmt.Fprintln(a.err, "fauxkube: the recording was cut off: it has no digest to compare with")
	}
	if out != nil {
		if err := a.writeSession(out, s, opened, recording.Operations); err != nil {
			return err
		}
	}
	fmt.Fprintf(a.out, "digest: %016x\n", opened.Digest())
	return out.commit()
}

// writeSession writes a scenario with the steps of the session after its own.
func (a *app) writeSession(to io.Writer, s *scenarios.Scenario, repeated *session.Session, operations []session.Operation) error {
	steps, notes := repeated.Steps(operations)
	for _, note := range notes {
		fmt.Fprintln(a.err, "left out: "+note)
	}
	whole := *s
	whole.Spec.Steps = slices.Concat(s.Spec.Steps, steps)
	if len(steps) > 0 { // The default limit is for scenarios that run by themselves.
		whole.Spec.Timeout = max(whole.Spec.Timeout, steps[len(steps)-1].At+format.Duration(30*time.Minute))
	}
	_, err := to.Write(format.Encode(&whole))
	return err
}
