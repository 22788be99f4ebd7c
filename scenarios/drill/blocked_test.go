package drill

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// replacing returns a copy with another text in one file. An empty text is at the start of each file.
func (files tree) replacing(name, old, present string) tree {
	files = maps.Clone(files)
	files[name] = strings.Replace(files[name], old, present, 1)
	return files
}

// twoUnits has the spec of the unit shop on line 10, and that of the unit other on line 15.
func twoUnits() tree {
	files := withFlux("prune: true", settings)
	files["app.yaml"] += `---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: other, namespace: flux-system}
spec: {interval: 1m, prune: true, path: ./other, sourceRef: {kind: GitRepository, name: shop}}
`
	files["other/all.yaml"] = shop
	return files
}

func TestUnitThatTheChangeBreaksKeepsItsObjects(t *testing.T) {
	const project = `
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec: {namespaceResourceBlacklist: [{group: batch, kind: Job}]}
---`
	flux, argo := twoUnits(), withArgo("", "", settings).replacing("app.yaml", "", project)
	add := func(to tree, folder, field string) tree {
		return to.replacing("app.yaml", "path: ./"+folder, field+", path: ./"+folder)
	}
	const lacking, variables = "dependsOn: [{name: database}]", "postBuild: {substitute: {a: b}}"
	ordered, outside := add(flux, "apps", "dependsOn: [{name: other}]"), add(flux, "apps", lacking)
	external := flux.replacing("app.yaml", "name: shop}}", "name: platform}}").replacing("app.yaml", "./other", "./elsewhere")
	chart := withArgo("", "", "").and("apps/Chart.yaml", "{apiVersion: v2, name: web, version: 1.0.0}")
	chart = chart.and("apps/crds/all.yaml", "").and("apps/templates/all.yaml", settings)
	for name, c := range map[string]struct {
		old, present tree
		place        string
	}{
		"path":       {flux, flux.replacing("app.yaml", "./apps", "./aps"), "app.yaml:10"},
		"source":     {flux, flux.replacing("app.yaml", "name: shop}}", "name: shopp}}"), "app.yaml:15"},
		"dependency": {flux, outside.replacing("apps/shop.yaml", "settings", "renamed"), "app.yaml:10"},
		"cycle":      {ordered, add(ordered, "other", "dependsOn: [{name: shop}]"), "app.yaml:15"},
		"dependent":  {ordered, add(ordered, "other", lacking).replacing("apps/shop.yaml", "settings", "renamed"), "app.yaml:15"},
		"variable":   {flux, add(flux, "apps", variables).replacing("apps/shop.yaml", "a: b", `a: "${a[}"`), "shop.yaml:3"},
		"values":     {chart, chart.replacing("app.yaml", "path: apps", "path: apps, helm: {valueFiles: [a.yaml]}"), "app.yaml:7"},
		"namespace":  {flux, flux.replacing("apps/shop.yaml", ", namespace: default", ""), "shop.yaml:5"},
		"project":    {argo, argo.replacing("apps/shop.yaml", settings, migration), "shop.yaml:3"},

		"dependency from outside": {outside, add(outside, "other", lacking), ""},
		"source from outside":     {external, external.replacing("app.yaml", "name: shop},", "name: platform},"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := changeOfTrees(t, c.old, c.present)
			v, place := change.VersionsOf(s), ""
			for _, b := range v.Blocked() {
				place += filepath.Base(b.Place.String())
			}
			change, err := v.Change(s, pause)
			if err != nil {
				t.Fatal(err)
			}
			if place != c.place || len(change.Removed) > 0 {
				t.Errorf("got %v, and it deletes %v; want the place %q", v.Blocked(), change.Removed, c.place)
			}
		})
	}
}

func TestBlockedUnitHidesNoOtherFinding(t *testing.T) {
	present := twoUnits().replacing("app.yaml", "./apps", "./aps").replacing("other/all.yaml", "{app: web}}", "{track: one}}")
	checkDeployments(t, []changeCase{{
		name: "selector", old: twoUnits(), present: present, want: []string{"step-failed", "harmed-by-change"}, says: "there is no folder",
	}})
}

func TestWhatNeitherVersionBuildsIsNotJudged(t *testing.T) {
	const own, base = "apps/kustomization.yaml", "base/kustomization.yaml"
	broken := twoUnits().replacing(own, "", "resources: [../base]\n").replacing(base, "", "resources: [\n")
	hidden := broken.replacing(own, "", "unknown: 1\n")
	for name, c := range map[string]struct {
		old, present tree
		fails        bool
	}{
		"same error":       {broken, broken.replacing(own, "", "namePrefix: a\n"), false},
		"hidden error":     {hidden, broken, false},
		"edited file":      {hidden, broken.replacing(base, "", "namePrefix: a\n"), true},
		"old version runs": {broken.replacing(own, "../base", "shop.yaml"), broken, true},
	} {
		oldRoot, root := c.old.write(t), c.present.write(t)
		old := change.OldVersion{Name: "main", Path: func(path string) string { return strings.Replace(path, root, oldRoot, 1) }}
		old.Edits = []diff.Edit{{Path: filepath.Join(root, own), Old: []byte(c.old[own]), Present: []byte(c.present[own])}}
		check := func(files []string, o manifests.Options) {
			s, err := scenarios.FromChange(files, o, old)
			if (err != nil) != c.fails {
				t.Errorf("%s with %v: the error is %v", name, files, err)
			}
			if err != nil {
				return
			}
			reason := change.VersionsOf(s).Rows(nil).Files[0].NotJudged
			if !strings.HasPrefix(reason, "neither version can be built") || !strings.Contains(reason, filepath.FromSlash(base)) {
				t.Errorf("%s with %v: the reason is %q", name, files, reason)
			}
		}
		sources := &gitops.Options{Sources: map[string]string{"shop": root}}
		check([]string{filepath.Join(root, "app.yaml")}, manifests.Options{GitOps: sources})
		check(nil, manifests.Options{Kustomizations: []string{filepath.Join(root, "apps")}})
	}
}
