package cli

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// leftAlone is how long a cluster runs if there is neither a scenario nor a manifest.
const leftAlone = 10 * time.Minute

var (
	errNodesAndCluster = errors.New("both --nodes and --cluster: the cluster's file says which nodes there are; give one of them")
	errStdinTwice      = errors.New("standard input can be read only once: name a file with --cluster")
)

// refuseCluster returns the error for --cluster with a command that does not have the flag, or nil for any other error of flags.
func refuseCluster(c *cobra.Command, err error) error {
	if unknown := new(pflag.NotExistError); !errors.As(err, &unknown) || unknown.GetSpecifiedName() != "cluster" {
		return nil
	}
	return fmt.Errorf("%s has no flag --cluster: %s", c.Name(), cmp.Or(rowOf(c).noCluster, "it runs no cluster"))
}

// scenarioOrCluster requires one argument, or none with --cluster.
func (l *changes) scenarioOrCluster(c *cobra.Command, args []string) error {
	if l.cluster != "" && len(args) == 0 {
		return nil
	}
	return exactly(1, "a SCENARIO")(c, args)
}

// firstOf returns the argument that scenarioOrCluster has accepted, as load takes it.
func firstOf(args []string) string { return append(args, "")[0] }

// warnOfNodes prints the note that the Nodes of manifests were left out, for the commands that print no notes.
func warnOfNodes(a *app, s *scenarios.Scenario) {
	if rowOf(a.command).outputs != printsObjects {
		return
	}
	for _, n := range s.AllNotes() {
		if n.Code == kubectl.CodeNodesLeftOut {
			warn(a, a.err, n)
		}
	}
}

// pathFlag is a flag that takes one path.
type pathFlag string

func (p *pathFlag) String() string { return string(*p) }
func (p *pathFlag) Type() string   { return "path" }
func (p *pathFlag) Set(text string) error {
	switch {
	case text == "":
		return errors.New("want a file or a folder")
	case *p != "" && string(*p) != text: // Cobra sets each flag twice when it completes a command line.
		return errors.New("can be given only once: put several files into one folder")
	}
	*p = pathFlag(text)
	return nil
}

// addCluster adds the flags --cluster and --kubernetes-version. addSettings and addManifests include them.
func (l *changes) addCluster(flags *pflag.FlagSet) {
	l.kubernetes.add(flags)
	flags.Var((*pathFlag)(&l.cluster), "cluster", "start from the cluster in this `FILE` or folder: the output of import or kubectl, or a scenario's cluster section; see help twin")
}

// readCluster reads what --cluster names, once for the whole command. It returns nil if path is empty. The caller must not change the
// result.
func (a *app) readCluster(path string) (_ *scenarios.Scenario, err error) {
	if path != "" && a.cluster == nil {
		o := compose.ClusterOptions{Folders: a.folders}
		if path == "-" {
			o.Stdin = a.in
		}
		a.progress.Note("reading " + path)
		defer a.progress.Note("")
		a.cluster, err = compose.FromCluster(path, o)
		runtime.GC() // The text of a large dump is garbage now, and the simulation can use its memory.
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
// or the cluster has a history to play, the scenario has no steps.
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
		instead := time.Duration(0) // of the history, if --set turns that off
		if planning.PlaysHistory(cluster) {
			alone, instead = 0, alone
		}
		s := compose.LeftAlone(cluster, alone)
		s.SkipUnknownKinds, s.Spec.AcceptUnready = f.skipUnknownKinds, slices.Clone(f.acceptUnready)
		if !f.hasManifests() { // Otherwise it may name kinds that only the manifests have.
			s.Spec.AcceptInactive = slices.Clone(f.acceptInactive)
		}
		if err := f.changes.apply(s); err != nil {
			return nil, err
		}
		if s.Spec.Cluster.WithoutHistory {
			s = compose.LeftAlone(s, instead)
		}
		if f.hasManifests() { // Only the manifests may define its kinds.
			s.Spec.ReadyWhen = nil
		}
		return []source{{s, slices.Concat(f.changes.words(), folderFlags(a))}}, planning.Check(s)
	})
}

// inputs returns the paths of the manifests, or else that of the cluster.
func (f *runFlags) inputs() []string {
	if f.hasManifests() || f.cluster == "" {
		return f.origins()
	}
	return []string{f.cluster}
}
