package drill

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

func TestAnEntryAcceptsOneMistakeOnce(t *testing.T) {
	const entry = `code: variable-not-expanded, object: deployment/web, part: web/B`
	const printed = `add to accept: - {code: variable-not-expanded, object: "deployment/web", part: "web/B", reason: WHY}`
	mistaken := with(shop, "env: []", `env: [{name: A, value: "$(B)"}, {name: B, value: b}]`)
	check := func(name string, accepted *Accepted, present, says string) {
		checkFirstRuns(t, accepted, []changeCase{{name: name, old: plain(shop), present: plain(present), says: says}})
	}
	check("new entry", accepting(t, entry), mistaken, "")
	check("old entry", accepting(t, entry).Since(accepting(t, entry)), mistaken, printed)
	check("entry for the workload", accepting(t, "workload: deployment/web, trial: Change"), mistaken, printed)
	check("other part", accepting(t, entry), with(mistaken, "$(B)", "$(B)$(C)", "value: b}", "value: b}, {name: C}"), "$(C)")
	check("other rule", accepting(t, entry), with(mistaken, "env:", "command: [sh, -c, 'if a']\n        env:"), "code: script-syntax")
}

func TestARuleWithTheLevelWarnFailsNothing(t *testing.T) {
	client := with(shop, "env: []", "env: [{name: API_HOST, value: api}]")
	r := firstRunOf(t, plain(client+"\n---"+with(shop, "web", "api")), plain(client), nil)
	isWarning := func(n reports.Note) bool { return n.Code == "host-deleted" }
	if text := textOf(t, r); r.Failed() || !slices.ContainsFunc(r.Notes, isWarning) || !strings.Contains(text, "in the variable API_HOST") {
		t.Errorf("want only a warning:\n%s", text)
	}
}

func TestRoutesOfAddOnsNeedTheirServices(t *testing.T) {
	const route = `
---
{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: site, namespace: default},
  spec: {routes: [{match: a, services: [{name: web, port: 80}]}]}}`
	workload, _, _ := strings.Cut(shop, "\n---")
	checkFirstRuns(t, nil, []changeCase{
		{name: "deleted", old: plain(shop + route), present: plain(workload + route), says: "still names the deleted service default/web"},
		{name: "new target", old: tree{}, present: plain(shop + with(route, "port: 80", "port: 81")), says: "needs the port 81"},
	})
}

func TestARowOfTheUserMakesAFieldAReference(t *testing.T) {
	workload, _, _ := strings.Cut(shop, "\n---")
	user := with(widget, "size: 1", "backend: web")
	oldRoot, root := plain(shop+user).write(t), plain(workload+user).write(t)
	o := manifests.Options{Products: products.Table{{Kind: "Widget.example.com", Names: "Service", Field: "spec.backend"}}}
	inOld := func(path string) string { return strings.Replace(path, root, oldRoot, 1) }
	s, err := scenarios.FromChange([]string{filepath.Join(root, "app.yaml")}, o, change.OldVersion{Name: "main", Path: inOld})
	if err != nil {
		t.Fatal(err)
	}
	if r := drillChange(t, s, Options{Skip: allBut()}); !slices.Contains(verdictOf(r), "reference-deleted") {
		t.Errorf("want reference-deleted:\n%s", textOf(t, r))
	}
}
