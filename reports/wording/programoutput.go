package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// unjudgedClients returns a sentence for runs that have held, or none if all clients have given a verdict.
func unjudgedClients(runs ...*reports.Report) []string {
	var images []string
	for _, r := range runs {
		for _, n := range r.NoteValues {
			if (n.Code == reports.CodeProgramUnfinished || n.Code == reports.CodeProgramMissing) && !slices.Contains(images, n.Subject) {
				images = append(images, n.Subject)
			}
		}
	}
	if len(images) == 0 {
		return nil
	}
	return []string{"the exit code of " + reports.FirstNames(images) + " was not judged"}
}

// isStatedByProgram reports whether a program has judged a property itself.
func isStatedByProgram(f *reports.Finding) bool {
	return f.Code == reports.CodeProgramFailed || f.Code == reports.CodeAssertionFailed
}

// shownPowerLosses is enough for the members of a usual cluster.
const shownPowerLosses = 3

// followsFromClient reports whether the cause of a finding is another one, about the end of a client.
func followsFromClient(f *reports.Finding) bool {
	ends := []reports.Code{reports.CodeProgramFailed, reports.CodeControllerPanic, reports.CodeControllerFatal}
	return f.Source != reports.SourceController && f.Cause != nil && slices.Contains(ends, f.Cause.Code)
}

func (t *tables) assertions(r *reports.Report) {
	var rows [][]string
	for i := range r.Controllers {
		for _, a := range r.Controllers[i].Assertions {
			result := "never true"
			if a.Violated {
				result = "violated"
			} else if a.Satisfied {
				result = "satisfied"
			}
			rows = append(rows, []string{a.Message, a.Kind, result, r.Controllers[i].Image, a.Place.String()})
		}
	}
	t.folded("Assertions", []string{"message", "kind", "result", "image", "place"}, rows)
}

// A terminal shows shownLines lines of the programs, unless it is verbose. Each container gets an equal share.
const shownLines = 10

// PrintedSections shows the last lines of a run's programs. which names the run if there are several.
func PrintedSections(lines []reports.PrintedLine, which string) (all []sheet.Section) {
	if len(lines) == 0 {
		return nil
	}
	type container struct{ pod, name string }
	shown := map[container]int{}
	for _, l := range lines {
		shown[container{l.Pod, l.Container}] = 0
	}
	var last []reports.PrintedLine
	for _, l := range slices.Backward(lines) {
		if c := (container{l.Pod, l.Container}); shown[c]*len(shown) < shownLines && len(last) < shownLines {
			shown[c]++
			last = append(last, l)
		}
	}
	slices.Reverse(last)
	title := "Last lines" + which + " (log --controller-output shows all)"
	all = append(all, sheet.Section{Title: title, Code: printedText(last), LeastRows: shownLines})
	if len(last) < len(lines) {
		all = append(all, sheet.Section{Title: "More lines" + which, Shown: sheet.Folded, Code: printedText(lines)})
	}
	return all
}

// printedOfFirst adds the last lines of the first run that has some.
func (t *tables) printedOfFirst(runs []*reports.Report) {
	if i := slices.IndexFunc(runs, func(r *reports.Report) bool { return len(r.Printed) > 0 }); i >= 0 {
		which := fmt.Sprintf(" of %s, seed %d", runs[i].Scenario.Name, runs[i].Seed)
		t.sections = append(t.sections, PrintedSections(runs[i].Printed, which)...)
	}
}

func printedText(lines []reports.PrintedLine) string {
	var text strings.Builder
	for _, l := range lines {
		fmt.Fprintf(&text, "%8.3fs %s: %s\n", l.At, strings.TrimPrefix(l.Pod, "default/"), layout.OneLine(l.Text))
	}
	return text.String()
}
