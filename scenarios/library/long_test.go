//go:build long

package library_test

import "github.com/fauxkube/fauxkube/scenarios"

func init() { storeSeeds, libraryRuns = 500, append(libraryRuns, scenarios.Options{Seed: 2}) }
