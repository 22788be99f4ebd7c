// Package contents describes the objects of a scenario, for packages that derive a scenario with other objects from it.
package contents

import (
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Contents are shared with the scenario and must not be modified.
type Contents struct {
	Scenario *format.Scenario
	// Kubectl returns the action of a step that runs commands. Nothing is an action without any effect.
	Kubectl func(lines ...string) format.Action
	Nothing format.Action
	// Steps are those that read manifests, by name.
	Steps map[string]Step
	// Model is the imported cluster, or nil.
	Model *twin.Model
	// CacheWith returns a cache with which a copy of the scenario begins with another model.
	CacheWith func(*twin.Model) *memo.Cache
	// Locator returns what finds the scenario's objects, steps and expectations in the user's files.
	Locator func() *refs.Locator
}

// Step has the objects that the first command of a step with -f reads.
type Step struct {
	Objects []kubectl.Manifest
	// Unserved are the documents that it leaves out because their kind is not served.
	Unserved []map[string]any
	// Role is also set for a generated step that was written to a file and read again.
	Role format.Role
}
