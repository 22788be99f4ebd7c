package change

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// Rows compare the installations of two versions. This file corrects them where a chart renders an upgrade differently.

// compareUpgraded returns the rows of the objects.
func (r *comparer) compareUpgraded() []*diff.Object {
	r.pairRandomHooks()
	if r.change.deployed == nil {
		return diff.Compare(r.old.all, r.present.all)
	}
	varying := r.takeGenerated()
	renamed := r.followNewNames()
	rows := diff.Compare(r.old.all, r.present.all)
	for _, o := range rows {
		o.Fields = withoutFields(o.Fields, renamed[o.Ref])
		isNewOrGone := func(f diff.Field) bool { return f.Old == "" || f.New == "" }
		if len(o.Fields) > 0 && len(withoutFields(o.Fields, varying[o.Ref])) == 0 && !slices.ContainsFunc(o.Fields, isNewOrGone) {
			r.present.doubts = append(r.present.doubts, manifests.Doubt{Ref: o.Ref, Reason: reasonGenerated})
		}
	}
	return slices.DeleteFunc(rows, func(o *diff.Object) bool { return o.Action == diff.Changed && len(o.Fields) == 0 })
}

// takeGenerated gives Secrets and ConfigMaps the contents of the upgrade, since charts keep random values with lookup.
// It returns their fields that differ from an installation, and such annotations of workloads, which are usually checksums.
func (r *comparer) takeGenerated() map[reports.Ref][]diff.Field {
	varying := map[reports.Ref][]diff.Field{}
	for _, m := range r.change.deployed.All() {
		ref := manifests.RefOf(m.Object())
		i, isKnown := r.present.index[ref]
		isData := m.Resource() == api.Secrets || m.Resource() == api.ConfigMaps
		// The upgrade of an unreleased object has the old files.
		isUnreleased := slices.Contains(r.change.deployed.Doubts, manifests.Doubt{Ref: ref, Reason: manifests.Unreleased})
		if !isKnown || isUnreleased || !isData && api.PodSpecOf(m.Object()) == nil {
			continue
		}
		upgraded := diff.Document{Content: asWritten(r.change.deployed, m)}
		all := diff.Fields(r.present.all[i], upgraded)
		isOther := func(f diff.Field) bool { return !isData && !strings.Contains(f.Path, "metadata.annotations") }
		varying[ref] = slices.DeleteFunc(slices.Clone(all), isOther)
		isKept := len(all) == len(varying[ref]) && r.old.has(ref) && len(diff.Fields(r.old.all[r.old.index[ref]], upgraded)) == 0
		if isData || isKept {
			r.present.all[i].Content = upgraded.Content
		}
	}
	return varying
}

const reasonGenerated = "its chart generates new values in the upgrade"

func withoutFields(all, others []diff.Field) []diff.Field {
	return slices.DeleteFunc(slices.Clone(all), func(f diff.Field) bool {
		return slices.ContainsFunc(others, func(other diff.Field) bool { return other.Path == f.Path })
	})
}

// followNewNames finds the Jobs that have another name in each revision, and gives them the name of the upgrade in both versions.
// It returns the fields that vary with the name.
func (r *comparer) followNewNames() map[reports.Ref][]diff.Field {
	varying := map[reports.Ref][]diff.Field{}
	isNewJob := func(ref reports.Ref) bool { return ref.Kind == api.Jobs.Kind && !r.present.has(ref) }
	if !slices.ContainsFunc(manifests.ObjectsIn(r.change.deployed.All()), func(o api.Object) bool { return isNewJob(manifests.RefOf(o)) }) {
		return varying
	}
	upgrade := deployment{r.change.Scenario, r.change.deployed}.documents()
	for _, job := range upgrade.all[:upgrade.installed] {
		if !isNewJob(job.Ref) {
			continue
		}
		i := slices.IndexFunc(r.present.all, func(d diff.Document) bool { return !upgrade.has(d.Ref) && differInMetadata(d, job) })
		if i < 0 {
			continue
		}
		installed := r.present.all[i]
		varying[job.Ref] = diff.Fields(installed, job)
		r.old.rename(r.oldNameOf(installed.Ref, job.Ref), job.Ref)
		r.present.rename(installed.Ref, job.Ref)
	}
	return varying
}

func differInMetadata(a, b diff.Document) bool {
	isOther := func(f diff.Field) bool { return !strings.Contains(f.Path, "metadata.") }
	return a.Ref.Kind == b.Ref.Kind && a.Ref.Namespace == b.Ref.Namespace && !slices.ContainsFunc(diff.Fields(a, b), isOther)
}

// oldNameOf returns the old version's name of an object with two names. It is a third one if the end of the name is random.
func (r *comparer) oldNameOf(installed, upgraded reports.Ref) reports.Ref {
	stem := ""
	for part := range strings.SplitAfterSeq(installed.Name, "-") {
		if !strings.HasPrefix(upgraded.Name, stem+part) {
			break
		}
		stem += part
	}
	i := slices.IndexFunc(r.old.all, func(d diff.Document) bool {
		isAlike := d.Ref.Kind == installed.Kind && d.Ref.Namespace == installed.Namespace && len(d.Ref.Name) == len(installed.Name)
		return isAlike && strings.HasPrefix(d.Ref.Name, stem) && !r.present.has(d.Ref)
	})
	if i < 0 || r.old.has(installed) {
		return installed
	}
	return r.old.all[i].Ref
}

// pairRandomHooks gives one name to the versions of a pod that is a hook and that no step writes, if only their metadata differ. Many
// tests of charts get a random name each time.
func (r *comparer) pairRandomHooks() {
	for i := r.present.installed; i < len(r.present.all); i++ {
		hook := r.present.all[i]
		if hook.Ref.Kind != api.Pods.Kind || !r.present.hooks[hook.Ref] || r.old.has(hook.Ref) {
			continue
		}
		old := slices.IndexFunc(r.old.all[r.old.installed:], func(d diff.Document) bool {
			return r.old.hooks[d.Ref] && !r.present.has(d.Ref) && differInMetadata(d, hook)
		})
		if old >= 0 {
			common := hook.Ref
			common.Name = common.Name[:strings.LastIndex(common.Name, "-")+1] + "*"
			r.old.renameHook(r.old.installed+old, common)
			r.present.renameHook(i, common)
		}
	}
}

// renameHook also renames the content.
func (d *documents) renameHook(i int, to reports.Ref) {
	d.rename(d.all[i].Ref, to)
	d.hooks[to] = true
	renamed := (&unstructured.Unstructured{Object: d.all[i].Content}).DeepCopy()
	renamed.SetName(to.Name)
	d.all[i].Content = renamed.Object
}
