package cli

import (
	"errors"
	"fmt"
	"os"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// stepSummaryVariable names the file that GitHub Actions shows for a step.
const stepSummaryVariable = "GITHUB_STEP_SUMMARY"

// maxStepSummary is the size from which GitHub drops the whole summary of a step.
const maxStepSummary = 1 << 20

// writeStepSummary adds the Markdown summary to the file that GitHub Actions shows, where there is one.
func writeStepSummary(a *app, s *sheet.Sheet) error {
	path := os.Getenv(stepSummaryVariable)
	if path == "" {
		return nil
	}
	return a.appendStepSummary(path, s)
}

// appendStepSummary appends as much of a sheet as GitHub accepts together with what the file already holds.
func (a *app) appendStepSummary(path string, s *sheet.Sheet) error {
	if err := outfile.CheckPath(path); err != nil {
		return fmt.Errorf("%s: %w", stepSummaryVariable, err)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666) // Others write to it as well.
	if err != nil {
		return fmt.Errorf("the step summary cannot be written: %w", err)
	}
	info, err := file.Stat()
	if err == nil {
		if text, fits := s.Markdown(maxStepSummary - 1 - int(min(info.Size(), maxStepSummary))); fits {
			_, err = file.WriteString(text)
		} else {
			fmt.Fprintln(a.err, "note: the step summary has no room for this result, because GitHub limits it to 1 MiB")
		}
	}
	return errors.Join(err, file.Close())
}
