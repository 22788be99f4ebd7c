package compose

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// ClusterOptions say how FromCluster reads.
type ClusterOptions struct {
	// Read reads a file, as Scenario.Read does; nil reads it from disk.
	Read func(path string) ([]byte, error)
	// Stdin, if it is not nil, is the content of the file.
	Stdin io.Reader
	// Folders are as in Scenario, for the files that a description of a cluster names.
	Folders []string
}

// FromCluster returns a scenario without steps that begins with a cluster. path is a file of fauxkube import, another dump (see package
// dump), a scenario, or a file with only the field cluster. It is read once, for all copies of the result.
//
// LeftAlone, UseCluster and manifests.Options.Cluster make other scenarios of the result.
func FromCluster(path string, o ClusterOptions) (*format.Scenario, error) {
	s := &format.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Cache: new(memo.Cache), Read: o.Read, Folders: o.Folders}
	s.Metadata.Name, s.Spec.Cluster.From = manifests.NameOf(strings.TrimSuffix(path, ".gz")), path
	read := o.Read
	if read == nil {
		read = folders.Disk
	}
	if o.Stdin != nil {
		s.Metadata.Name = "cluster"
		read = func(asked string) ([]byte, error) {
			if _, isListing := folders.Listed(asked); isListing {
				return nil, &format.Error{File: path, What: "this is not a folder"}
			}
			return io.ReadAll(io.LimitReader(o.Stdin, folders.MaxLargeBytes))
		}
	}
	from, err := planning.ReadOrigin(s, path, read) // The user has named this path, so it may be anywhere.
	if err != nil {
		return nil, err
	}
	jobs.SetNodeFile(s.Cache, path, from.Text)
	s, _, err = planning.WithCluster(s)
	return s, err
}

// LeftAlone returns a copy of a result of FromCluster whose only step waits for a time. It has no step if the time is 0, and
// only then plays the dump's history.
func LeftAlone(cluster *format.Scenario, d time.Duration) *format.Scenario {
	s := *cluster
	if d > 0 {
		const role = format.RoleLeftAlone
		s = *planning.WithoutHistory(cluster)
		s.Spec.Steps = []format.Step{{Name: role.Name(), Role: role, At: format.Duration(d), HasAt: true, Do: steps.Wait("true")}}
		s.Spec.Timeout = format.Duration(d + steps.DefaultTimeout)
	}
	return &s
}

// UseCluster replaces the nodes of a scenario with the cluster of a result of FromCluster. The scenario keeps its other settings.
func UseCluster(s, cluster *format.Scenario) {
	own, given := &s.Spec.Cluster, cluster.Spec.Cluster
	own.From, own.NodePools = "", nil
	own.ControlPlane.Zones = nil
	if given.From != "" { // The dump says how large the control plane is.
		own.ControlPlane.APIServers, own.ControlPlane.Etcd, own.ControlPlane.KubeletConfiguration = 0, 0, format.Configuration{}
	}
	*own = planning.Overlay(given, *own)
	s.Cache, s.DefaultNodes = cluster.Cache, false
	s.Source = fmt.Appendf(slices.Clip(s.Source), "\n# --cluster\n%s",
		format.Encode(&format.Scenario{Spec: format.Spec{Cluster: withoutPath(given)}}))
}

// withoutPath leaves out where the dump is, which must not change a run.
func withoutPath(c format.ClusterSpec) format.ClusterSpec {
	c.From = ""
	return c
}
