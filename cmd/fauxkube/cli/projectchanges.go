package cli

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/helm"
)

// targetChanges tells which targets differ from the old version.
type targetChanges struct {
	*projectDrill
	// old is nil if the old version has no project's file.
	old *project.Project
	// clusters has the answer for each cluster that has been compared.
	clusters map[string]comparedCluster
	// unchanged has the same for targets.
	unchanged map[*project.Target]bool
	linked    map[*project.Target]*change.Target
	// setAside has the warnings about the targets that are the same, or left out.
	setAside []reports.Note
}

type comparedCluster struct {
	same bool
	// err says why the present version cannot be read.
	err error
}

// setOldInputs makes the flags read the old version with the entry that its target had then.
func (c *targetChanges) setOldInputs(t *project.Target, f *drillFlags) {
	entry := c.project.Predecessor(t, c.old)
	if entry == nil {
		return
	}
	old := targetFlags(c.project, entry, c.flags)
	isSame := slices.Equal(old.originWords(), f.originWords()) && old.namespace == f.namespace && old.createNamespaces == f.createNamespaces
	if isSame || !old.hasManifests() {
		return
	}
	old.cluster = ""
	o, err := manifestOptions(c.app, &old.runFlags, new([]reports.Note))
	if err != nil { // A folder of its sources is gone.
		o.GitOps, _ = gitOpsOptions(c.app, &f.manifestFlags, new([]reports.Note)) // The present version reports its own error.
	}
	f.from.options, f.from.files = &o, old.manifests
}

func (c *targetChanges) isUnchanged(t *project.Target, f *drillFlags) bool {
	switch {
	case t.Search.Found && !t.Search.Touched:
		return true
	case c.old != nil && c.old.Settings(t.Name) != c.project.Settings(t.Name):
		return false
	case f.operators != "" && !f.from.version.Same(f.operators):
		return false
	case f.cluster != "" && !c.hasSameCluster(f):
		return false
	}
	return c.hasSameManifests(t, *f)
}

// hasSameManifests keeps the warnings about a target that is the same. It does without a cluster that neither version can read.
func (c *targetChanges) hasSameManifests(t *project.Target, f drillFlags) bool {
	var ofCluster, notes []reports.Note
	if err := c.clusters[f.cluster].err; err != nil {
		message := "its cluster cannot be read in either version: " + layout.OneLine(err.Error())
		ofCluster = []reports.Note{{Kind: reports.Skipped, Code: "set-aside", Message: message}}
		f.cluster = ""
	}
	old := f.from.old()
	old.SetAside = func(found ...reports.Note) { notes = found }
	if f.hasManifests() && !hasSameObjects(c.app, &f, old) {
		return false
	}
	for _, n := range slices.Concat(ofCluster, notes) {
		n.Subject, n.Message = t.Name, t.Name+": "+n.Message
		c.setAside = append(c.setAside, n)
	}
	return true
}

// hasSameCluster compares the cluster's file or folder, and the files that it names.
func (c *targetChanges) hasSameCluster(f *drillFlags) bool {
	if known, ok := c.clusters[f.cluster]; ok {
		return known.same
	}
	var err error
	c.app.cluster = nil // Its files must be read now.
	files := c.boundary.Record(func() { _, err = c.app.clusterSource(&runFlags{changes: changes{cluster: f.cluster}}, 0) })
	same := f.from.version.Same(f.cluster)
	for file := range files {
		same = same && f.from.version.Same(file)
	}
	if c.clusters == nil {
		c.clusters = map[string]comparedCluster{}
	}
	c.clusters[f.cluster] = comparedCluster{same: same, err: err}
	return same
}

// hasSameObjects runs helm only if the inputs of a chart differ, or if the chart may lead to other files.
func hasSameObjects(a *app, f *drillFlags, old change.OldVersion) bool {
	o, err := manifestOptions(a, &f.runFlags, new([]reports.Note))
	if err != nil {
		return false
	}
	charts := &comparedCharts{}
	same := func(view chartView) bool {
		charts.view = view
		return scenarios.SameObjects(f.manifests, charts.in(o), old)
	}
	return same(byInputs) || charts.found && same(asInstalled) && (!charts.knowUpgrades || same(asUpgraded))
}

// chartView says what stands for a chart when two versions are compared.
type chartView int

const (
	byInputs chartView = iota
	asInstalled
	asUpgraded
)

// comparedCharts renders the charts of a target for a comparison.
type comparedCharts struct {
	view chartView
	// found says that there is a chart, and knowUpgrades that one may have other objects in an upgrade.
	found, knowUpgrades bool
}

// in returns options whose charts are rendered by c.
func (c *comparedCharts) in(o manifests.Options) manifests.Options {
	renderGiven, sources := o.Helm, *o.GitOps
	renderSource := sources.Render
	o.Helm = func(r manifests.ChartRequest) (manifests.RenderedChart, error) { return c.given(r, renderGiven) }
	sources.Render = func(chart gitops.Chart) ([]byte, error) {
		if c.view == asUpgraded && !chart.TemplateOnly && !chart.Upgrade {
			chart.Upgrade, chart.LastRevision = true, 1
		}
		return c.objects(sourceRelease(chart), func() ([]byte, error) { return renderSource(chart) })
	}
	o.GitOps = &sources
	return o
}

// given renders the chart of the target itself.
func (c *comparedCharts) given(r manifests.ChartRequest, render manifests.ChartRenderer) (manifests.RenderedChart, error) {
	rendered := manifests.RenderedChart{Release: cmp.Or(r.Release, "chart")}
	edit := helm.Edit{Subcharts: r.Subcharts, Without: r.Without}
	text, err := c.objects(helm.Release{Chart: r.Chart, Values: r.Values, Edit: edit}, func() (_ []byte, err error) {
		rendered, err = render(r)
		if err == nil && c.view == asUpgraded && !slices.Contains(r.Installed, rendered.Release) {
			r.Installed, r.LastRevision = []string{rendered.Release}, map[string]int{rendered.Release: 1}
			rendered, err = render(r)
		}
		return rendered.Manifests, err
	})
	rendered.Manifests = text
	return rendered, err
}

// digestObject stands for the inputs of a chart that its objects do not show.
const digestObject = "\n---\n# Source: chart/templates/inputs.yaml\n{apiVersion: v1, kind: ConfigMap, metadata: {name: inputs-%s}}\n"

func (c *comparedCharts) objects(r helm.Release, render func() ([]byte, error)) ([]byte, error) {
	inputs, err := helm.Inspect(r)
	if err != nil {
		return nil, err
	}
	c.found, c.knowUpgrades = true, c.knowUpgrades || inputs.KnowsUpgrades
	digest := inputs.Unseen
	if c.view == byInputs {
		digest = inputs.Digest
	}
	var text []byte
	if c.view != byInputs || inputs.MayLeadOn {
		text, err = render()
	}
	return fmt.Appendf(slices.Clip(text), digestObject, digest), err
}
