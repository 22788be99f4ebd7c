package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/memo"
)

// origin is what spec.cluster.from names: a description of a cluster, or a dump.
type origin struct {
	described *format.ClusterSpec
}

// originKey is the key of an origin in a scenario's cache.
type originKey string

// maxOrigins limits a chain of scenarios that take their clusters from each other.
const maxOrigins = 8

// withCluster returns the scenario with the descriptions that spec.cluster.from names filled in, and the dump if there is one.
func withCluster(s *Scenario) (*Scenario, *origin, error) {
	for range maxOrigins {
		path := s.Spec.Cluster.From
		if path == "" {
			return s, nil, nil
		}
		o, err := readOrigin(s, path, func(path string) ([]byte, error) { return read(s, path) })
		if err != nil || o.described == nil {
			return s, o, err
		}
		merged := *s
		merged.Spec.Cluster.From = ""
		merged.Spec.Cluster = overlay(*o.described, merged.Spec.Cluster)
		s = &merged
	}
	return nil, nil, &format.Error{File: s.File, Field: "spec.cluster.from", What: fmt.Sprintf("more than %d files take their cluster from each other", maxOrigins)}
}

// readOrigin reads a path, unless the scenario's cache has it.
func readOrigin(s *Scenario, path string, read folders.Read) (*origin, error) {
	return memo.Get(s.Cache, originKey(path), func() (*origin, error) {
		var last []byte
		_, err := dump.Read(func(path string) (data []byte, err error) {
			data, err = read(path)
			last = data
			return data, err
		}, path)
		if scenario := new(dump.ScenarioError); errors.As(err, &scenario) {
			last = scenario.Data
		}
		if err != nil && len(last) <= format.MaxFileBytes {
			if described, err := format.DecodeCluster(path, last, stepKinds); described != nil || err != nil {
				return &origin{described: rebased(described, filepath.Dir(path))}, err
			}
		}
		return nil, cmp.Or[error](err, &format.Error{File: path, What: "dumps cannot be run yet"})
	})
}

// rebased makes the paths in a description relative to the folder from which its file was named.
func rebased(c *format.ClusterSpec, folder string) *format.ClusterSpec {
	if c == nil {
		return nil
	}
	paths := []*string{&c.From, &c.ClusterConfiguration, &c.Scheduler.Config, &c.Scheduler.Workload, &c.ControlPlane.KubeletConfiguration.Path}
	if c.InstanceTypes != nil {
		paths = append(paths, &c.InstanceTypes.File)
	}
	for i := range c.NodePools {
		p := &c.NodePools[i]
		paths = append(paths, &p.Kubelet.Stages, &p.KubeletConfiguration.Path, &p.KubeProxyConfiguration.Path)
	}
	for i := range c.ImportedPools {
		paths = append(paths, &c.ImportedPools[i].KubeletConfiguration.Path, &c.ImportedPools[i].KubeProxyConfiguration.Path)
	}
	for _, path := range slices.DeleteFunc(paths, func(path *string) bool { return *path == "" }) {
		*path = from(folder, *path)
	}
	return c
}
