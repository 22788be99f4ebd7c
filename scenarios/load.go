package scenarios

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Scenario is one scenario as its file has it.
type Scenario = format.Scenario

// Load reads the scenarios of a file. Errors are *format.Error, all that were found joined.
func Load(file string) ([]*Scenario, error) { return withIncluded(format.Load(file, steps.Kinds())) }

// Decode reads the scenarios of a text; file is its name in messages, and the folder that paths in it start from.
func Decode(file string, data []byte) ([]*Scenario, error) {
	return withIncluded(format.Decode(file, data, steps.Kinds()))
}

func withIncluded(all []*Scenario, err error) ([]*Scenario, error) {
	if err != nil {
		return nil, err
	}
	for _, s := range all {
		if err := compose.Include(s); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Schema is the JSON Schema of a scenario file, for editors.
func Schema() []byte { return format.Schema(steps.Kinds()) }

// The following functions and those of charts.go are not in package compose, because a chart's lookup needs a run.

// ManifestOptions say on what manifests are tried.
type ManifestOptions = manifests.Options

// FromManifests makes a scenario of Kubernetes manifests: they are applied to a cluster of three control-plane hosts
// (two API servers, three members of the store), and everything in them must become ready. Each workload, and each
// Service that selects one, is an expectation of its own. Objects may come from a running cluster, as kubectl get prints
// them. A file may also be a folder.
func FromManifests(files []string, o ManifestOptions) (*Scenario, error) {
	run, err := runnerFor(o)
	if err != nil {
		return nil, err
	}
	return change.Scenario(files, o, run)
}

func runnerFor(o manifests.Options) (manifests.Runner, error) {
	cluster, err := compose.ManifestCluster(o.Cluster)
	run := compose.Runner(cluster)
	if o.Cluster != nil && err == nil {
		run.Minor = planning.MinorOf(o.Cluster)
	}
	run.ObjectsAfter, run.Check = objectsAfter, planning.Check
	return run, err
}

// FromChange is like FromManifests, but a drill of the result installs an old version first, deploys the manifests over it, and fails
// only for what is new or worse. The old version's files must stay until the drill has ended.
//
// If the options have a cluster with workloads, these are the old version. Its files then only say which objects the change deletes.
func FromChange(files []string, o manifests.Options, old change.OldVersion) (*Scenario, error) {
	run, err := runnerFor(o)
	if err != nil {
		return nil, err
	}
	var twin *planning.Twin
	if o.Cluster != nil {
		if twin, err = planning.TwinOf(o.Cluster); err != nil {
			return nil, err
		}
	}
	return change.Over(files, o, run, old, twin != nil && twin.HasWorkloads)
}

// NameOldSources reads only the old version of the files, so that the Downloader of the options learns which repositories that names.
// It passes over what cannot be read.
func NameOldSources(files []string, o manifests.Options, old change.OldVersion) {
	if run, err := runnerFor(o); err == nil {
		change.ReadOldVersion(files, o, run, old)
	}
}

// SameObjects reports whether FromManifests would read the same objects and stubs from the old version of the files. Layout, comments
// and the order of objects do not count. It returns false if one of the versions cannot be read.
func SameObjects(files []string, o manifests.Options, old change.OldVersion) bool {
	run, err := runnerFor(o)
	return err == nil && change.SameObjects(files, o, run, old)
}

// objectsAfter returns the objects of a cluster when the steps of a scenario have ended.
func objectsAfter(ctx context.Context, s *Scenario) ([]api.Object, error) {
	const name = "look up"
	extended := *s
	extended.Spec.Expect = nil
	last := format.Step{Name: name, Do: steps.Wait("true")}
	for _, step := range s.Spec.Steps {
		last.Needs = append(last.Needs, step.Name)
	}
	extended.Spec.Steps = append(slices.Clip(s.Spec.Steps), last)
	return objectsBefore(ctx, &extended, name)
}
