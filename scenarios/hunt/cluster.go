package hunt

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/memo"
)

// keepCluster writes the dump that a hunt begins with, if there is one, beside the findings, and makes the trials name that file. Its name
// has a hash of the content, so that the findings of earlier hunts keep their cluster.
func (f *folder) keepCluster(g *Ground) error {
	from, data, err := scenarios.ClusterFile(g.scenario)
	if from == "" || err != nil {
		return err
	}
	hash := sha256.Sum256(data)
	path, err := filepath.Abs(f.in(fmt.Sprintf("%s.cluster-%x.json.gz", f.scenario, hash[:6])))
	if err != nil {
		return err
	}
	if err := writeFile(path, data, 0o600); err != nil { // A plain dump has the values of ConfigMaps and variables.
		return err
	}
	cache, err := clusterAt(path)
	for ; g != nil; g = g.paused {
		s := *g.scenario
		s.Spec.Cluster.From, s.Cache = filepath.Base(path), cache
		g.scenario, g.clusterFile = &s, path
	}
	return err
}

// clusters has the files of keepCluster that this process has read.
var clusters memo.Cache

type clusterPath string

// clusterAt returns the cache for scenarios that name a file of keepCluster.
func clusterAt(path string) (*memo.Cache, error) {
	return memo.Get(&clusters, clusterPath(path), func() (*memo.Cache, error) {
		s, err := scenarios.FromCluster(filepath.Base(path), scenarios.ClusterOptions{Read: func(name string) ([]byte, error) {
			return folders.Disk(filepath.Dir(path) + string(os.PathSeparator) + name)
		}})
		if err != nil {
			return nil, err
		}
		return s.Cache, nil
	})
}

// readTwin notes what a hunt must leave alone in an imported cluster.
func (g *Ground) readTwin(headless bool) error {
	twin, err := scenarios.TwinOf(g.scenario)
	if twin == nil {
		return err
	}
	g.imported, g.externalHosts, g.broken = true, headless, map[reports.Ref]bool{}
	for _, b := range twin.Broken {
		g.broken[b.Object], g.broken[b.Workload] = true, true
	}
	return nil
}
