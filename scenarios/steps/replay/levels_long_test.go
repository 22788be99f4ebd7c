//go:build long

package replay_test

import "testing"

func TestBothLevelsPlaceJobsAlikeWithManySeeds(t *testing.T) { compareLevels(t, 2, 12) }
