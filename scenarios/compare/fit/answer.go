package fit

import (
	"errors"
	"io"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// ClusterHeading is the first line of what WriteCluster writes.
const ClusterHeading = "# The nodes that fauxkube fit has found. --cluster takes this file.\n"

// WriteCluster writes the nodes that were found as a file that --cluster takes. It refers to the dump by a path relative to folder, which
// should be the file's own.
func (p *Plan) WriteCluster(w io.Writer, folder string) error {
	c := p.cluster
	paths := []*string{&c.From, &c.ClusterConfiguration, &c.Scheduler.Config, &c.Scheduler.Workload, &c.ControlPlane.KubeletConfiguration.Path}
	if c.InstanceTypes != nil {
		c.InstanceTypes = api.Shallow(c.InstanceTypes)
		paths = append(paths, &c.InstanceTypes.File)
	}
	if c.CostTable != nil {
		c.CostTable = api.Shallow(c.CostTable)
		paths = append(paths, &c.CostTable.File)
	}
	c.ImportedPools = slices.Clone(c.ImportedPools)
	for i := range c.ImportedPools {
		paths = append(paths, &c.ImportedPools[i].KubeletConfiguration.Path, &c.ImportedPools[i].KubeProxyConfiguration.Path)
	}
	for _, path := range paths {
		if *path == "" {
			continue
		}
		base, errBase := filepath.Abs(folder)
		target, errTarget := filepath.Abs(*path)
		relative, err := filepath.Rel(base, target)
		if err := errors.Join(errBase, errTarget, err); err != nil {
			return err
		}
		*path = filepath.ToSlash(relative)
	}
	if _, err := io.WriteString(w, ClusterHeading); err != nil {
		return err
	}
	encoder := yaml.NewEncoder(w)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	file := struct {
		Cluster format.ClusterSpec `json:"cluster"`
	}{c}
	return errors.Join(encoder.Encode(format.NodeOf(file)), encoder.Close())
}
