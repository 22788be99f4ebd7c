package patches

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// The tests are in another package, because they run scenarios.
var (
	OwnFiles  = ownFiles
	Result    = Patch.result
	TargetsOf = targetsOf
)

func (t *targets) Applied(ref reports.Ref) api.Object  { return t.applied.get(ref) }
func (t *targets) Imported(ref reports.Ref) api.Object { return t.imported.get(ref) }
