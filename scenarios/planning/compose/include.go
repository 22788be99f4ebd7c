package compose

import (
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Include puts the steps that a decoded scenario includes into it. It reads their files as the scenario reads any other.
func Include(s *format.Scenario) error {
	read := func(path string) ([]byte, error) { return folders.ReadFor(s, path) }
	return s.Include(format.Includer{Kinds: steps.Kinds(), Read: read, Rebase: steps.Rebase})
}
