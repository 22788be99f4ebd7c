package cli

import (
	"errors"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios"
)

// leftAlone is how long a cluster runs if there is neither a scenario nor a manifest.
const leftAlone = 10 * time.Minute

var errNodesAndCluster = errors.New("both --nodes and --cluster: the cluster's file says which nodes there are; give one of them")

// pathFlag is a flag that takes one path.
type pathFlag string

func (p *pathFlag) String() string { return string(*p) }
func (p *pathFlag) Type() string   { return "path" }
func (p *pathFlag) Set(text string) error {
	switch {
	case text == "":
		return errors.New("want a file or a folder")
	case *p != "":
		return errors.New("can be given only once: put several files into one folder")
	}
	*p = pathFlag(text)
	return nil
}

// addCluster adds the flag --cluster. addSettings and addManifests include it.
func (l *changes) addCluster(flags *pflag.FlagSet) {
	flags.Var((*pathFlag)(&l.cluster), "cluster", "`FILE` or folder with the cluster to begin with: what import or kubectl wrote, or a scenario's cluster section; see help twin")
}

// readCluster reads what --cluster names, once for the whole command. It returns nil if path is empty. The caller must not change the
// result.
func (a *app) readCluster(path string) (_ *scenarios.Scenario, err error) {
	if path != "" && a.cluster == nil {
		o := scenarios.ClusterOptions{Folders: a.folders}
		if path == "-" {
			o.Stdin = a.in
		}
		a.cluster, err = scenarios.FromCluster(path, o)
	}
	return a.cluster, err
}

// clusterOf is readCluster for a command that also has --nodes.
func (a *app) clusterOf(f *runFlags) (*scenarios.Scenario, error) {
	if f.cluster != "" && f.nodes > 0 {
		return nil, errNodesAndCluster
	}
	return a.readCluster(f.cluster)
}

// clusterSource returns the cluster of --cluster, left alone for a time, without the manifests that flags may name. If the time is 0,
// the scenario has no steps.
func (a *app) clusterSource(f *runFlags, alone time.Duration) ([]source, error) {
	return a.loaded(func() ([]source, error) {
		if !f.hasManifests() {
			if err := f.onlyWithManifests(); err != nil {
				return nil, err
			}
		}
		cluster, err := a.clusterOf(f)
		if err != nil {
			return nil, err
		}
		s := scenarios.LeftAlone(cluster, alone)
		s.SkipUnknownKinds, s.Spec.AcceptUnready = f.skipUnknownKinds, slices.Clone(f.acceptUnready)
		if !f.hasManifests() { // Otherwise it may name kinds that only the manifests have.
			s.Spec.AcceptInactive = slices.Clone(f.acceptInactive)
		}
		if err := f.changes.apply(s); err != nil {
			return nil, err
		}
		return []source{{s, slices.Concat(f.changes.words(), a.folderFlags())}}, scenarios.Check(s)
	})
}
