//go:build long

package cli

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestEveryDrawnFindingAndNoteIsInEveryOutput(t *testing.T) {
	names := rapid.SampledFrom(slices.Sorted(maps.Keys(findingPlants)))
	rapid.Check(t, func(drawing *rapid.T) {
		findingPlants[names.Draw(drawing, "plant")].check(drawing, t.TempDir(), plantedRuns.Draw(drawing, "run"))
	})
}
