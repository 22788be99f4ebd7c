package cli

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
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
	var summary bytes.Buffer
	if err := s.WriteMarkdown(&summary); err != nil {
		return err
	}
	return a.appendStepSummary(path, summary.Bytes())
}

// appendStepSummary appends as much of a Markdown text as GitHub accepts together with what the file already holds.
func (a *app) appendStepSummary(path string, markdown []byte) error {
	if err := outfile.CheckPath(path); err != nil {
		return fmt.Errorf("%s: %w", stepSummaryVariable, err)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666) // Others write to it as well.
	if err != nil {
		return fmt.Errorf("the step summary cannot be written: %w", err)
	}
	info, err := file.Stat()
	if err == nil {
		kept, omission := fitMarkdown(markdown, maxStepSummary-1-int(min(info.Size(), maxStepSummary)))
		if omission != "" {
			fmt.Fprintln(a.err, "note: "+omission)
		}
		_, err = file.Write(kept)
	}
	return errors.Join(err, file.Close())
}

// fitMarkdown returns at most room bytes: the first lines of a text, followed by a sentence that says what is left out. It also returns
// that sentence, or "" if the whole text fits.
func fitMarkdown(markdown []byte, room int) (kept []byte, omission string) {
	if len(markdown) <= room {
		return markdown, ""
	}
	const roomForOmission = 256
	var open, closing []byte // the fence of the current code block, and of the one in which kept ends
	size, lines, sections := 0, 0, 0
	for line := range bytes.Lines(markdown) {
		switch {
		case open == nil && bytes.HasPrefix(line, []byte("```")):
			open = line
		case bytes.Equal(line, open):
			open = nil
		}
		if lines == 0 && size+len(line)+len(open)+roomForOmission <= room {
			size, closing = size+len(line), open
			continue
		}
		if lines++; open == nil && bytes.HasPrefix(line, []byte("### ")) {
			sections++
		}
	}
	omission = fmt.Sprintf("GitHub limits a step summary to 1 MiB, so its last %s were left out, including %s. --markdown FILE writes all of it.",
		units.Count(lines, "line"), units.Count(sections, "whole section"))
	if room < roomForOmission {
		return nil, omission
	}
	return fmt.Appendf(nil, "%s%s\n**%s**\n", markdown[:size], closing, omission), omission
}
