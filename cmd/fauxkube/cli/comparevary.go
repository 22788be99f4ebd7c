package cli

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
)

// varyScenarios lets a comparison load its scenarios once for each cell of --vary.
func (f *compareFlags) varyScenarios(a *app, args []string) error {
	plan, err := sweep.Parse(f.options.Vary...)
	if err != nil {
		return err
	}
	if err := f.twin.checkVaried(plan); err != nil {
		return fmt.Errorf("--vary: %w", err)
	}
	rewind, err := a.keepInput(slices.Contains(args, "-") || f.twin.cluster == "-")
	f.options.LoadWith = func(argument string, settings []string) ([]*scenarios.Scenario, error) {
		rewind()
		one := f.twin
		one.settings = append(slices.Clone(one.settings), settings...)
		found, err := one.load(a, argument)
		return found, blameVaried(err, settings)
	}
	return err
}
