package manifests

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file hands Flux's HelmReleases to the code for charts. It follows internal/action of helm-controller v1.

// definers returns the units that have each definition, by its name. nil stands for the user's files, chart and cluster.
func (r *reader) definers() map[string][]*gitops.Unit {
	all := map[string][]*gitops.Unit{}
	given, _ := splitDefinitions(slices.Concat(r.Plain, r.Chart.Objects))
	for _, m := range given {
		all[m.Object().GetName()] = append(all[m.Object().GetName()], nil)
	}
	for _, d := range slices.Concat(r.target.definitions(), r.variant.Previous.definitions()) {
		all[d.Name] = append(all[d.Name], nil)
	}
	for _, u := range r.units {
		for _, o := range u.Objects {
			if o.GetKind() == api.CustomResourceDefinitions.Kind {
				all[o.GetName()] = append(all[o.GetName()], u)
			}
		}
	}
	return all
}

// decodeRelease returns the chart of a HelmRelease.
func (r *reader) decodeRelease(u *gitops.Unit, definers map[string][]*gitops.Unit) *chart {
	defer func(given chart) { r.Chart = given }(r.Chart)
	r.Chart = chart{operation: installing, Release: r.releaseOfUnit(u), defined: map[string]bool{}}
	c := &r.Chart
	if u.Upgraded != "" {
		c.operation = upgrading
		c.withDefinitions = u.Upgrade.CRDs != "Skip"
	}
	c.definitionPolicy = actionOf(u, c).CRDs
	c.withoutHooks = actionOf(u, c).DisableHooks
	c.Release.takesOver = !actionOf(u, c).DisableTakeOwnership
	var documents []chartDocument
	for _, o := range u.Objects {
		file, _ := o.Text()
		documents = append(documents, chartDocument{
			text: file.Data, file: file.Path, isTemplate: !o.InCRDs, inCRDs: o.InCRDs, place: cmp.Or(o.Place, u.Place),
		})
		if o.GetKind() == api.CustomResourceDefinitions.Kind {
			c.defined[o.GetName()] = slices.ContainsFunc(definers[o.GetName()], func(other *gitops.Unit) bool { return other != u })
		}
	}
	if !u.Skipped {
		r.decodeDocuments(u.String(), documents)
	}
	return new(r.Chart)
}

// releaseOfUnit returns the release as the cluster has it.
func (r *reader) releaseOfUnit(u *gitops.Unit) *Release {
	of := &Release{Name: u.Release, Namespace: u.Target, ofFlux: true, serverSide: u.ServerSide}
	if r.releases == nil {
		r.releases = r.target.releases()
	}
	if installed := r.releases[u.Upgraded]; installed != nil {
		of.objects, of.imported = installed.objects, installed.imported
	}
	var stored []api.Object
	for _, o := range u.Objects {
		namespace := cmp.Or(o.GetNamespace(), u.Target)
		ref := reports.Ref{Group: o.GroupVersionKind().Group, Kind: o.GetKind(), Namespace: namespace, Name: o.GetName()}
		if known := r.target.Object(ref); known != nil && known.GetNamespace() != "" {
			stored = append(stored, known)
		}
	}
	of.imported = of.imported || len(stored) > 0
	if u.Upgraded != "" && (u.UpgradeServerSide == "enabled" || u.UpgradeServerSide == "disabled") {
		of.serverSide = u.UpgradeServerSide == "enabled"
	} else if slices.ContainsFunc(stored, repeatsVariable) { // By default, an upgrade keeps the method of the installation.
		of.serverSide = false
	}
	return of
}

// actionOf returns spec.install or spec.upgrade.
func actionOf(u *gitops.Unit, c *chart) *gitops.HelmAction {
	if c.operation == upgrading {
		return &u.Upgrade
	}
	return &u.Install
}

// deployRelease adds the steps of a HelmRelease. Unlike helm without --wait, Flux waits for the objects before the last hooks.
func (y *syncer) deployRelease(i *Installer, u *gitops.Unit) {
	c, l := y.plan.Charts[u], i.lane
	action := actionOf(u, c)
	i.release, i.helmTimeout = c.Release, cmp.Or(action.Timeout.Duration, u.Timeout)
	if action.Resumes() {
		i.helmTimeout = max(i.helmTimeout, y.within)
	}
	l.triesOnce, l.ownsOnly = !action.Retries(), action.DisableTakeOwnership
	definitions, objects := splitDefinitions(y.resolve(c.Objects))
	first := slices.DeleteFunc(slices.Clone(definitions), func(m kubectl.Manifest) bool { return !c.InCRDs[m.Object().GetName()] })
	i.add("crds", first, applyForced, i.awaitDefinitions(first))
	l.requireKinds(objects, first)
	y.createNamespace(i, u)
	if !u.Skipped {
		y.requireNamespaces(i, "finds its storage", y.plan.storageNamespace(u))
	}
	i.define(definitions)
	i.writeRelease(c, objects)
	i.Remove(slices.Concat(c.removed, y.plan.prunedBy(u)))
	awaited := slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
		return action.DisableWait || action.DisableWaitForJobs && m.Resource() == api.Jobs
	})
	wait := format.Step{Name: "is ready before its timeout", Within: format.Duration(i.timeout())}
	l.healthy = l.add(&Task{Step: wait, awaits: awaited, limited: true})
	i.runHooks(c.postEvent(), c.after)
}
