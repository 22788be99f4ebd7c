package trials

import (
	"os"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// clusters has the dumps that this process has read.
var clusters memo.Cache

type clusterPath string

// ClusterAt returns the cache for scenarios that name a dump which a hunt has written beside its findings.
func ClusterAt(path string) (*memo.Cache, error) {
	return memo.Get(&clusters, clusterPath(path), func() (*memo.Cache, error) {
		s, err := compose.FromCluster(filepath.Base(path), compose.ClusterOptions{Read: func(name string) ([]byte, error) {
			return folders.Disk(filepath.Dir(path) + string(os.PathSeparator) + name)
		}})
		if err != nil {
			return nil, err
		}
		return s.Cache, nil
	})
}
