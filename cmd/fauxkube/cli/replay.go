package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/workloads/inputs"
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
			return replaySession(c.Context(), a, args[0], scenario)
		},
	}
	c.Flags().StringVar(&scenario, "scenario", "", "write the session as a scenario to `FILE`, or - for standard output (then the rest goes to standard error)")
	c.Flags().BoolVar(&list, "list", false, "print what is in a recording of controllers, without replaying it")
	c.Flags().BoolVar(&bodies, "bodies", false, "with --list: also print the bodies of requests and answers; they can contain Secrets")
	c.MarkFlagsMutuallyExclusive("list", "scenario")
	return c
}

func replaySession(ctx context.Context, a *app, path, scenario string) error {
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	out, err := a.createPrivate("--scenario", scenario)
	if err != nil {
		return err
	}
	defer out.discard()
	recording, replayed, err := replayFile(ctx, path)
	if err != nil {
		return files.abort(a.newSummary(), err)
	}
	s := sessionSheet(nil, replayed.Report)
	s.Digest = replayed.Report.Digest
	s.Extent = fmt.Sprintf("%d requests repeated, until %s since the steps began",
		replayed.Requests, units.Seconds(replayed.Until.Seconds()))
	if opening := replayed.Opening; opening != nil {
		for _, f := range wording.SheetFindings(opening, findingsNotIn(replayed.Report, opening.Findings())) {
			f.Text = "before clients connected: " + f.Text
			s.Findings = append(s.Findings, f)
		}
		wording.AddNotes(s, opening.AllNotes()...)
	}
	notes, leftOut := uncompared(recording), replayed.Refused
	if out != nil {
		var unexported []string
		if unexported, err = exportSession(out, replayed); err == nil {
			s.Next = append(s.Next, sheet.Fact{Text: fmt.Sprintf("The scenario is written to %s. %s", out.path, out.secretsWarning())})
		}
		leftOut = slices.Concat(leftOut, unexported)
	}
	for _, request := range leftOut {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeRequestLeftOut, Subject: request, Message: "left out: " + request})
	}
	wording.AddNotes(s, notes...)
	summary := a.summarize([]*reports.Report{replayed.Report}, notes)
	for _, f := range summary.Tallies[0].Findings {
		if !failsSession(f.Finding) {
			f.Excuse = leftByClients
		}
	}
	return cmp.Or(errors.Join(err, files.write(result{sheet: s, summary: summary})), verdictError(summary))
}

// Codes of the notes of replay.
const (
	codeRequestLeftOut   reports.Code = "request-left-out"
	codeDigestUncompared reports.Code = "digest-not-compared"
)

// leftByClients excuses the findings that do not fail a session.
const leftByClients reports.Excuse = "left-by-clients"

func replayFile(ctx context.Context, path string) (*session.Recording, *serve.Replayed, error) {
	if err := adviseRun(path); err != nil {
		return nil, nil, err
	}
	recording, err := readRecording(path)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	replayed, err := serve.Replay(ctx, recording, layout.Command("fauxkube", "replay", path))
	if ctx.Err() != nil {
		err = errInterrupted
	} else if err != nil && status(err) != statusBug {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return recording, replayed, err
}

func readRecording(path string) (*session.Recording, error) {
	file, err := inputs.Open(path)
	if err != nil {
		return nil, outfile.Reason(err)
	}
	defer func() { _ = file.Close() }() // It was only read.
	return session.ReadRecording(file)
}

// uncompared says why the digest of a recording was not compared, if it was not.
func uncompared(r *session.Recording) []reports.Note {
	text := "the recording was cut off: it has no digest to compare with"
	if !r.IsOfThisBuild() {
		text = fmt.Sprintf("the recording is of another build (%s; this is %s): it was replayed by time, and its digest was not compared",
			cmp.Or(r.Build, "an older one, which the recording does not name"), batch.Build())
	} else if r.Digest != "" {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeDigestUncompared, Message: text}}
}

// exportSession writes a scenario with the steps of the session after its own, and returns the requests that it lacks.
func exportSession(out *output, replayed *serve.Replayed) ([]string, error) {
	scenario, leftOut := replayed.Scenario()
	_, _ = io.WriteString(out, "# Exported from a recorded session. This file can contain the values of Secrets.\n") // commit returns the error.
	_, _ = out.Write(format.Encode(scenario))
	return leftOut, out.commitPrivate()
}
