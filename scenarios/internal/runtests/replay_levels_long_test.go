//go:build long

package runtests_test

import "testing"

func TestBothLevelsPlaceJobsAlikeWithManySeeds(t *testing.T) { compareLevels(t, 2, 12) }
