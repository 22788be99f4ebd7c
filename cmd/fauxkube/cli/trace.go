package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/sim/trace"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// traceFormats are the renderings of a trace.
var traceFormats = map[string]func(*trace.Reader, io.Writer) error{
	"text":     trace.WriteText,
	"perfetto": trace.WritePerfetto,
}

func traceCommand(a *app) *cobra.Command {
	form, path := "text", ""
	c := &cobra.Command{
		Use:   "trace FILE",
		Short: "Convert a trace of the simulator to text or to Perfetto's format",
		Long: `Convert a trace to text, or to JSON for https://ui.perfetto.dev. run --trace writes a trace, and so does a crash of
Fauxkube. If FILE is -, the trace is read from standard input.

The text has one line for each event of the simulator: its virtual time, its number, the process (with a counter after
restarts), what happened, and the number of the event that caused it.

Traces are for debugging Fauxkube itself. To see what happened in the cluster and why, use log.`,
		Example: `  fauxkube run quickstart --trace quickstart.trace
  fauxkube trace quickstart.trace | less
  fauxkube trace quickstart.trace --format perfetto -o quickstart.json`,
		Args: exactly(1, "a trace FILE"),
		RunE: func(_ *cobra.Command, args []string) error { return convertTrace(a, args[0], form, path) },
	}
	c.Flags().Var(newChoice(&form, "text", "perfetto"), "format", "output `FORMAT`: text or perfetto")
	c.Flags().StringVarP(&path, "output", "o", "", "write to `FILE` instead of standard output")
	completeChoices(c, "format", "text", "perfetto")
	return c
}

func convertTrace(a *app, from, form, to string) error {
	in, err := openTrace(a, from)
	if err != nil {
		return err
	}
	defer in.Close()
	r, err := trace.NewReader(in)
	if err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	out, err := a.create("--output", to)
	if err != nil {
		return err
	}
	defer out.discard()
	var into io.Writer = a.out
	switch {
	case out != nil:
		into = out
	case form != "text":
		into = a.document()
	}
	w := bufio.NewWriter(into)
	err = errors.Join(traceFormats[form](r, w), w.Flush())
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%s: the trace is cut short: %w", from, err)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	return out.commit()
}

// openTrace opens a file for reading, or standard input for -.
func openTrace(a *app, path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(a.in), nil
	}
	file, err := inputs.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%s: no such file", path)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, outfile.Reason(err))
	}
	return file, nil
}
