package cli

import (
	"fmt"
	"io"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/progress"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// printFound returns a hunt.Options.Found that prints one line for each finding.
func printFound(w io.Writer, scenario string) func(*hunt.Found) {
	return func(f *hunt.Found) {
		text := "found in " + scenario + ": " + f.Title
		if f.Path != "" {
			text += " (" + f.Path + ".yaml)"
		}
		fmt.Fprintln(w, layout.OneLine(text))
	}
}

// noteFindings returns a hunt.Options.Progress that shows what the trials have found.
func noteFindings(display *progress.Display) func(hunt.Phase, *hunt.Outcome) {
	return func(phase hunt.Phase, o *hunt.Outcome) {
		if h := o.Hunt; phase == hunt.Trying {
			display.Note(units.Count(len(h.Groups()), "finding") + ", " + units.Count(len(h.Marks()), "rare state"))
		}
	}
}
