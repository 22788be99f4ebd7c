package patches

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/contents"
)

// The tests are in another package, because they run scenarios.
var (
	OwnFiles  = ownFiles
	Result    = Patch.result
	TargetsOf = targetsOf
)

func (t *targets) Applied(ref reports.Ref) api.Object  { return t.applied.get(ref) }
func (t *targets) Imported(ref reports.Ref) api.Object { return t.imported.get(ref) }

// Adapt returns patches as Apply uses them. Call it before Component, Write and YAML, because a stored object does not show which
// containers were injected, whether its manifest names a namespace, and which fields the real cluster has. Patches that only change
// injected containers, or that have no form for the cluster's version, are left out.
func Adapt(c *contents.Contents, all []Patch) ([]Patch, error) {
	return targetsOf(c).adapt(all)
}
