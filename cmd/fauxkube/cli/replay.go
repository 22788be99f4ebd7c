package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve"
	"github.com/fauxkube/fauxkube/scenarios/session"
)

func (a *app) replayCommand() *cobra.Command {
	scenario, list, bodies := "", false, false
	c := &cobra.Command{
		Use:   "replay SESSION",
		Short: "Repeat a session that serve --record has written, without its clients",
		Long: `Send the recorded requests again at the same simulated times, and check that the digest is the same. With --scenario,
also write the session as a scenario, with a kubectl step for each request that changed something.

If another build of Fauxkube made the recording, the cluster may behave differently, so the digest is not compared.

The recording of a run with real controllers is replayed with run --replay. With --list, this command prints what
they sent, also if this build cannot replay it: see help repeating.

Exit status: 0 the session was replayed; 1 a guarantee was violated in it; 2 bad files or flags; 3 a recording of this
build did not repeat, which is a bug of Fauxkube.`,
		Example: `  fauxkube serve --record session.jsonl
  fauxkube replay session.jsonl --scenario - > session.yaml`,
		Args: exactly(1, "a SESSION"),
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case list:
				return listRecording(a.out, args[0], bodies)
			case bodies:
				return errors.New("--bodies goes with --list")
			}
			return a.replay(c.Context(), args[0], scenario)
		},
	}
	c.Flags().StringVar(&scenario, "scenario", "", "write the session as a scenario to `FILE`, or - for standard output (then the rest goes to standard error)")
	c.Flags().BoolVar(&list, "list", false, "print what is in a recording of controllers, without replaying it")
	c.Flags().BoolVar(&bodies, "bodies", false, "with --list: also print the bodies of requests and answers; they can contain Secrets")
	c.MarkFlagsMutuallyExclusive("list", "scenario")
	return c
}

func (a *app) replay(ctx context.Context, path, scenario string) error {
	out, err := a.createPrivate("--scenario", scenario)
	if err != nil {
		return err
	}
	defer out.discard()
	if err := adviseRun(path); err != nil {
		return err
	}
	recording, err := readRecording(path)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	replayed, err := serve.Replay(ctx, recording, layout.Command("fauxkube", "replay", path))
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case status(err) == statusBug:
		return err
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	}
	a.printOpening(replayed.Opening)
	verdict := a.printClosing(replayed.Opening, replayed.Report)
	fmt.Fprintf(a.out, "%d requests repeated, until %v since the steps began\n", replayed.Requests, replayed.Until)
	a.explainUncompared(recording)
	for _, request := range replayed.Refused {
		fmt.Fprintln(a.err, "left out: "+layout.OneLine(request))
	}
	if out != nil {
		if err := a.exportSession(out, replayed); err != nil {
			return err
		}
	}
	fmt.Fprintf(a.out, "digest: %s\n", replayed.Report.Digest)
	return verdict
}

func readRecording(path string) (*session.Recording, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, reason(err)
	}
	defer func() { _ = file.Close() }() // It was only read.
	return session.ReadRecording(file)
}

// explainUncompared says why the digest of a recording was not compared, if it was not.
func (a *app) explainUncompared(r *session.Recording) {
	switch {
	case !r.IsOfThisBuild():
		other := r.Build
		if other == "" {
			other = "an older one, which the recording does not name"
		}
		fmt.Fprintf(a.err, "fauxkube: the recording is of another build (%s; this is %s): it was replayed by time, and its digest was not compared\n",
			layout.OneLine(other), batch.Build())
	case r.Digest == "":
		fmt.Fprintln(a.err, "fauxkube: the recording was cut off: it has no digest to compare with")
	}
}

// exportSession writes a scenario with the steps of the session after its own.
func (a *app) exportSession(out *output, replayed *serve.Replayed) error {
	scenario, leftOut := replayed.Scenario()
	for _, request := range leftOut {
		fmt.Fprintln(a.err, "left out: "+layout.OneLine(request))
	}
	_, _ = io.WriteString(out, "# Exported from a recorded session. This file can contain the values of Secrets.\n") // commit returns the error.
	_, _ = out.Write(format.Encode(scenario))
	if err := out.commitPrivate(); err != nil {
		return err
	}
	fmt.Fprintf(a.out, "The scenario is written to %s. %s\n", out.path, out.secretsWarning())
	return nil
}
