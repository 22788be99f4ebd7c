package hunttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
	"github.com/fauxkube/fauxkube/sim"
)

var unsafeInFileName = regexp.MustCompile(`[^\pL\pN_-]`)

// position identifies all that has happened in a simulation.
type position struct{ steps, digest uint64 }

func positionOf(s *sim.Simulation) position { return position{s.Steps(), s.Digest()} }

// explain lists and saves the actions of a failed case. It simulates them again, because a history from memory may have gone on.
func explain(test string, c *Cluster) string {
	h := &history{}
	defer h.close()
	if err := h.catchUp(context.Background(), c.moves); err != nil {
		return fmt.Sprintf("The failed case cannot be repeated: %v", err)
	}
	if !h.beginsWith(c.moves) {
		return "The failed case cannot be repeated: its second run ended earlier"
	}
	c.scenario.Spec.FailedCheck = c.failed
	if !c.failed.Saved {
		c.scenario.Spec.FailedCheck.InGo = cmp.Or(c.failed.InGo, test)
	}
	title := fmt.Sprintf("The actions of the failed case, with seed %d:\n", c.scenario.Spec.Seeds[0])
	return title + h.run.Redactor()(listActions(c.moves, h)+save(test, &c.scenario, h))
}

// listActions returns a line for each step, and below it what the step has hit or applied.
func listActions(moves []move, h *history) string {
	var list strings.Builder
	for i, m := range moves {
		if m.step == nil {
			continue
		}
		fmt.Fprintf(&list, "%10v  %s\n", h.outcomes[i-1].now.Round(time.Millisecond), m.text)
		row, idle := h.run.Outcome(m.step.Name)
		if !row.Fault && m.step.Manifest == "" { // A command can print any object.
			row.Output = ""
		}
		for line := range strings.Lines(cmp.Or(row.Tolerated, strings.Join(idle, "\n"), row.Output)) {
			fmt.Fprintf(&list, "%14s%s\n", "", strings.TrimSpace(line))
		}
	}
	return list.String()
}

// save writes the scenario of a failed case, and returns what the test's log says about it.
func save(test string, s *scenarios.Scenario, h *history) string {
	flags := requirePrograms(s, h)
	text := savedText(test, s)
	name := unsafeInFileName.ReplaceAllString(test, "_") + ".yaml"
	path := filepath.Join("testdata", "fauxkube", name)
	differs := replay(path, text, h.reached)
	beside := filepath.Join(filepath.Dir(s.File), "failed-"+name)
	if differs != nil && replay(beside, text, h.reached) == nil {
		path, differs = beside, nil // It reads files that cannot be embedded.
	}
	if differs != nil { // Another run may hold without showing anything.
		s.Spec.FailedCheck.Saved = false
		text = savedText(test, s)
	}
	if err := writePrivate(path, text); err != nil {
		return fmt.Sprintf("They could not be saved: %v", err)
	}
	said := "They are saved as a scenario. " + outlook(s.Spec.FailedCheck) + ":\n  "
	said += layout.Command(append([]string{"fauxkube", "run", path}, flags...)...)
	if differs != nil {
		said += fmt.Sprintf("\nThat does not repeat the case exactly: %v", differs)
	}
	var contained secrets.Set
	contained.Scan(string(text))
	if !contained.Empty() {
		said += "\nThe file contains the values of Secrets."
	}
	return said
}

func savedText(test string, s *scenarios.Scenario) []byte {
	header := fmt.Appendf(nil, "# The actions with which %s failed, as a scenario.\n# %s.\n", test, outlook(s.Spec.FailedCheck))
	return append(header, format.Encode(s)...)
}

// outlook says what a run of a saved scenario can show.
func outlook(failed format.FailedCheck) string {
	switch {
	case failed.Saved:
		return "It has the check that failed"
	case failed.InGo != "":
		return "It lacks the failed check, which is written in Go, so it is not decided unless something else fails"
	}
	return "It may not show the failure, so it is not decided unless something fails"
}

// requirePrograms adds the built programs that have run in a case to its scenario, and returns the flags that name their files.
func requirePrograms(s *scenarios.Scenario, h *history) (flags []string) {
	for _, start := range h.run.Cluster().Containers().ControllerStarts() {
		if image := start.Controller; !slices.Contains(s.Spec.Controllers, image) {
			s.Spec.Controllers = append(slices.Clip(s.Spec.Controllers), image) // Without its program, the file must not hold.
		}
	}
	for _, image := range s.Spec.Controllers {
		if file := foreign.ProgramFile(image); file != "" {
			flags = append(flags, "--program", image+"="+file)
		}
	}
	return flags
}

// replay runs the text of a scenario as if it were at a path. It returns an error unless the run comes to a position.
func replay(path string, text []byte, want position) error {
	all, err := scenarios.Decode(path, text)
	if err != nil {
		return err
	}
	run, err := scenarios.Drive(all[0], scenarios.Options{Seed: all[0].Spec.Seeds[0]})
	if err != nil {
		return err
	}
	defer run.Close()
	err = run.Continue(context.Background(), func() bool { return run.Simulation().Steps() >= want.steps })
	if err == nil && positionOf(run.Simulation()) != want {
		return errors.New("its run has other events")
	}
	return err
}

// writePrivate replaces a file with one that only its owner can read. It does not follow a link in the file's place.
func writePrivate(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return outfile.ReplaceFile(path, 0o600, text)
}
