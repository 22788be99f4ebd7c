package drill

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

func TestTheRepairOfAUnitDoesNotJudgeItsUpdatesAndDeletions(t *testing.T) {
	invalid := withArgo("", "", shop)
	invalid["app.yaml"] = with(invalid["app.yaml"], "destination: {", "destination: {name: in-cluster, ")
	invalid["apps/settings.yaml"] = settings
	repaired := withArgo("", "", with(shop, "web:1", "web:2"))
	oldRoot, root := invalid.write(t), repaired.write(t)
	updated, deleted := filepath.Join(root, "apps/shop.yaml"), filepath.Join(root, "apps/settings.yaml")
	old := change.OldVersion{
		Name: "main",
		Path: func(path string) string { return strings.Replace(path, root, oldRoot, 1) },
		Edits: []diff.Edit{
			{Path: updated, Old: []byte(shop), Present: []byte(repaired["apps/shop.yaml"])},
			{Path: deleted, Old: []byte(settings)},
		},
	}
	options := manifests.Options{GitOps: &gitops.Options{Sources: map[string]string{"shop": root}}}
	s, err := scenarios.FromChange([]string{filepath.Join(root, "app.yaml")}, options, old)
	if err != nil {
		t.Fatal(err)
	}
	text := layout.OneLine(textOf(t, drillChange(t, s, Options{Skip: allBut()})))
	if want := "not judged: " + updated + ", " + deleted + " (the old objects are not known"; !strings.Contains(text, want) {
		t.Errorf("want %q in %s", want, text)
	}
}

func TestARepairedRouteMayNameAServiceOfASkippedSource(t *testing.T) {
	const ingress = `
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: site, namespace: default}
spec: {defaultBackend: {service: {name: web, port: {number: 81}}}}`
	broken, repaired := shop+ingress, shop+with(ingress, "name: web", "name: dashboard")
	withSkipped := func(text string) tree {
		return withSecondUnit(withFlux(pruning, text), "prune: true, suspend: true, targetNamespace: default", settings)
	}
	checkDeployments(t, []changeCase{
		{name: "skipped", old: withSkipped(broken), present: withSkipped(repaired), says: "it now needs service"},
		{name: "missing", old: withFlux(pruning, broken), present: withFlux(pruning, repaired), want: []string{"harmed-by-change"}},
	})
}

func TestARepairedWorkloadDoesNotFailForItsOldImage(t *testing.T) {
	withImage := func(image string) string { return with(shop, "image: web:1", "image: "+image) }
	undecodable := func(image string) tree {
		return plain(with(withImage(image), "env: []", "env: [{name: PORT, value: 80}]"))
	}
	refused := func(image string) tree { return plain(with(withImage(image), "replicas: 3", "replicas: -1")) }
	for name, c := range map[string]struct {
		old   tree
		first string
	}{
		"undecodable":  {undecodable("web:a:1"), "done"},
		"refused":      {refused("web:a:1"), "done"},
		"valid before": {undecodable("web:1"), "failed"},
		"longer name":  {undecodable("web:a:12"), "failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := textOf(t, drillChange(t, changeOfTrees(t, c.old, plain(withImage("web:a:1"))), Options{Skip: allBut()}))
			if !strings.HasPrefix(text, c.first) || !strings.Contains(text, "web:a:1") {
				t.Errorf("want %s and the image in:\n%s", c.first, text)
			}
		})
	}
}

func TestARepairedApplicationMayNeedItsOldNamespace(t *testing.T) {
	in := func(namespace, path string) tree {
		files := withArgo("", "", with(shop, ", namespace: default", ""))
		files["app.yaml"] = with(files["app.yaml"], "namespace: default}", "namespace: "+namespace+"}", "path: apps", "path: "+path)
		return files
	}
	for name, fails := range map[string]bool{"shop": false, "other": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, in("shop", "absent"), in(name, "apps")), Options{Skip: allBut()})
			if r.Failed() != fails {
				t.Errorf("want a failure: %t\n%s", fails, textOf(t, r))
			}
		})
	}
}
