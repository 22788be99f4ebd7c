package project

import (
	"context"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// Loader reads a target as a drill would. With an error, it returns what could be read.
type Loader func(*Target) (manifests.Outline, error)

// reading is the result of loading a candidate.
type reading struct {
	outline manifests.Outline
	// files are the absolute paths of what it has read.
	files map[string]bool
	err   error
}

var workloadKinds = strings.Fields("Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Rollout Job CronJob Pod")

func (r *reading) objectsOf(kinds []string) []reports.Ref {
	return slices.DeleteFunc(slices.Clone(r.outline.Objects), func(o reports.Ref) bool { return !slices.Contains(kinds, o.Kind) })
}

func (r *reading) hasWorkload() bool { return len(r.objectsOf(workloadKinds)) > 0 }

// isUnreadable is false if some objects could be read. The drill of a change sets the others aside.
func (r *reading) isUnreadable() bool {
	return r.err != nil && len(r.outline.Objects)+r.outline.Units == 0
}

// hasBrokenTemplate reports whether a chart has a mistake that no values repair.
func (r *reading) hasBrokenTemplate() bool {
	var marked interface{ OfTemplates() bool }
	return errors.As(r.err, &marked) && marked.OfTemplates()
}

// discovery loads candidates, and keeps as roots those that no other one deploys.
type discovery struct {
	boundary *Boundary
	load     Loader
	roots    []*candidate
	// dormant are the paths of the candidates that are suspended or commented out.
	dormant []string
	// samples are the paths of the documentation and the test fixtures that were left out.
	samples []string
}

// add loads each candidate that no root deploys yet, and makes it a root. Earlier roots that it deploys are removed. Of two candidates
// that deploy each other, the first one stays.
func (d *discovery) add(ctx context.Context, candidates []*candidate) {
	for _, c := range candidates {
		if ctx.Err() != nil || !d.needs(c) {
			continue
		}
		if areBelow(c.own, c.index.dormant) {
			d.dormant = append(d.dormant, c.paths()...)
			continue
		}
		d.complete(c)
		if d.repeats(c) || c.isFallback && !c.hasWorkload() {
			continue
		}
		if !c.isFallback {
			d.roots = slices.DeleteFunc(d.roots, func(earlier *candidate) bool { return !earlier.isFixed && earlier.isDeployedBy(c) })
		}
		d.dropTestsOf(c)
		d.roots = append(d.roots, c.byCluster()...)
		d.roots = append(d.roots, c.withoutOverriding()...)
	}
}

// dropTestsOf leaves out the values in a chart's folder ci if the chart has a workload with its default values. They are test fixtures.
// Those that the project lists or that a change edits stay.
func (d *discovery) dropTestsOf(c *candidate) {
	if c.Chart == "" || len(c.Values) > 0 || c.err != nil || !c.hasWorkload() {
		return
	}
	d.roots = slices.DeleteFunc(d.roots, func(root *candidate) bool {
		isFixture := root.Chart == c.Chart && !root.isGiven && root.isSpareTest()
		if isFixture {
			d.samples = append(d.samples, path.Dir(root.Values[0]))
		}
		return isFixture
	})
}

// paths returns what a message calls the candidate: its files and folders of manifests, or else its name.
func (c *candidate) paths() []string {
	if len(c.Files) > 0 {
		return c.Files
	}
	return []string{c.Name}
}

// needs reports whether a candidate has something that no root deploys. From a candidate of plain manifests, it removes the files that a
// root deploys.
func (d *discovery) needs(c *candidate) bool {
	if c.isExample {
		isOfChart := func(root *candidate) bool { return root.Chart == c.Chart }
		isReadable := func(root *candidate) bool { return isOfChart(root) && !root.isUnreadable() }
		return slices.ContainsFunc(d.roots, isOfChart) && !slices.ContainsFunc(d.roots, isReadable)
	}
	if len(c.Files) == 0 {
		return !slices.ContainsFunc(d.roots, c.isDeployedBy)
	}
	rest := slices.DeleteFunc(slices.Clone(c.own), func(file string) bool {
		return slices.ContainsFunc(d.roots, func(root *candidate) bool { return root.deploys(file) })
	})
	if len(rest) < len(c.own) {
		c.own = rest
		c.Files = rest
		c.Recursive = false
	}
	return len(rest) > 0
}

// mostTests limits the targets of a chart beyond which a file in its folder ci is listed only if it adds a workload. Each target costs a
// whole drill.
const mostTests = 2

// repeats reports whether a chart with some values adds nothing to the targets with its other values.
func (d *discovery) repeats(c *candidate) bool {
	others := slices.DeleteFunc(slices.Clone(d.roots), func(r *candidate) bool { return r.Chart != c.Chart || r.isUnreadable() })
	if c.Chart == "" || len(others) == 0 {
		return false
	}
	if len(c.Values) == 0 {
		return c.err != nil || c.outline.Units > 0 || !c.hasWorkload()
	}
	isNew := func(workload reports.Ref) bool {
		return !slices.ContainsFunc(others, func(r *candidate) bool { return slices.Contains(r.outline.Objects, workload) })
	}
	return c.isSpareTest() && len(others) >= mostTests && !slices.ContainsFunc(c.objectsOf(workloadKinds), isNew)
}

// deploys reports whether a loaded candidate deploys a file.
func (c *candidate) deploys(file string) bool {
	if len(c.Files) > 0 && !c.Recursive && !c.isFixed && !c.hasBootstrap() && path.Dir(file) == path.Join(c.folder.path, "flux-system") {
		return false // It only looks there for Flux's version. That folder is the better root, because it also has Flux and new files.
	}
	readsAll := c.Chart == "." && !c.mayDeployOthers // A chart may read all files of its folder.
	return !readsAll && !c.isUnreadable() && c.files[c.folder.tree.resolved(file)]
}

// isBootstrap reports whether a candidate is the root of a cluster with Flux.
func (c *candidate) isBootstrap() bool {
	return len(c.Kustomize) == 1 && path.Base(c.Kustomize[0]) == "flux-system"
}

// failsAt reports whether a file belongs only to a unit that cannot be built.
func (c *candidate) failsAt(file string) bool {
	return slices.Contains(c.outline.Unbuilt, c.folder.tree.resolved(file))
}

// hasBootstrap reports whether the objects include the controllers of Flux.
func (r *reading) hasBootstrap() bool {
	return slices.ContainsFunc(r.objectsOf(workloadKinds), func(o reports.Ref) bool { return o.Name == "kustomize-controller" })
}

// isDeployedBy reports whether another loaded candidate deploys all of this one, so that this one needs no target of its own.
func (c *candidate) isDeployedBy(other *candidate) bool {
	isOnlyDependency := c.Chart != "" && other.Chart != "" && other.outline.Units == 0 && !c.isFallback // It may be turned off there.
	if other.folder == c.folder && !other.deploysOwnFolder || isOnlyDependency {
		return false
	}
	if c.isBootstrap() && slices.ContainsFunc(c.own, other.failsAt) { // The other root may be out of use.
		return false
	}
	if len(c.Values) > 0 && !c.IsTest() { // A unit may use the chart with other values.
		isSame := func(file string) bool {
			return c.folder.tree.resolved(filepath.Join(c.folder.tree.Root, file)) == c.folder.tree.resolved(c.Values[0])
		}
		return other.deploys(c.Values[0]) && slices.ContainsFunc(other.outline.Values, isSame)
	}
	return !slices.ContainsFunc(c.own, func(file string) bool { return !other.deploys(file) })
}

// complete loads a candidate, and fills in the settings with which it can be drilled: sources, skipSources and createNamespaces.
func (d *discovery) complete(c *candidate) {
	c.SkipSources = []string{"remote"}
	c.reading = d.read(&c.Target)
	for d.mapSources(c) {
	}
	if len(c.Files) > 0 && c.outline.Units == 0 { // The others may get their first remote part with any change.
		c.SkipSources = nil
	}
	c.CreateNamespaces = c.outline.LacksNamespace && c.outline.Units == 0
}

// mapSources maps the skipped sources that turn out to be this checkout under another URL, as in a fork. It reports whether it has mapped
// any.
func (d *discovery) mapSources(c *candidate) bool {
	mapped := c.Target
	mapped.Sources = c.localSources()
	maps.Copy(mapped.Sources, c.Sources)
	if len(mapped.Sources) == len(c.Sources) {
		return false
	}
	r := d.read(&mapped)
	confirmsGuess := len(r.files) == len(c.files) && len(r.outline.Sources) < len(c.outline.Sources) && c.err != nil
	if len(r.files) <= len(c.files) && !confirmsGuess {
		return false
	}
	c.Target = mapped
	c.reading = r
	return true
}

// scheme matches what precedes the host of a URL.
var scheme = regexp.MustCompile(`^.*(://|@)`)

// byCluster returns a candidate for each cluster that a root deploys to, because a target has only one.
func (c *candidate) byCluster() (all []*candidate) {
	if len(c.outline.OtherClusters) == 0 {
		return []*candidate{c}
	}
	clusters := append([]string{c.outline.Cluster}, c.outline.OtherClusters...)
	for i, name := range clusters {
		one := *c
		one.Name = path.Join(c.Name, scheme.ReplaceAllString(name, ""))
		one.SkipSources = slices.Concat(c.SkipSources, clusters[:i], clusters[i+1:])
		all = append(all, &one)
	}
	return all
}

// withoutOverriding is for a root in which several units deploy the same workloads, so that the later units hide the earlier ones. It
// returns a further candidate that skips the later ones.
func (c *candidate) withoutOverriding() []*candidate {
	if len(c.outline.Overridden) == 0 || len(c.outline.OtherClusters) > 0 {
		return nil
	}
	other := *c
	other.Name = path.Join(c.Name, c.outline.Overridden[0].Name)
	for _, unit := range c.outline.Overriding {
		other.SkipSources = append(slices.Clip(other.SkipSources), unit.String())
	}
	return []*candidate{&other}
}

func (d *discovery) read(t *Target) (r reading) {
	r.files = d.boundary.Record(func() { r.outline, r.err = d.load(t) })
	r.err = d.boundary.Explain(r.err)
	return r
}
