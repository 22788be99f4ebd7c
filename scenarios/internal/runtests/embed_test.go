package runtests_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// A scenario with its manifests in it runs alone, and does the same.
func TestEmbeddedScenariosRunAlone(t *testing.T) {
	folder := t.TempDir()
	for name, text := range map[string]string{
		"app.yaml":           "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {x: \"1\\t2\"}\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: b}\n",
		"more/c.json":        `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}} {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"d"}}`,
		"more/e/e.yaml":      "{apiVersion: v1, kind: ConfigMap, metadata: {name: e}}",
		"kustomization.yaml": "{resources: [app.yaml], namePrefix: x-}",
		"scenario.yaml": `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: files}
spec:
  steps:
  - {name: up, kubectl: apply -f app.yaml --namespace default}
  - {name: again, kubectl: apply --filename=app.yaml}
  - {name: folder, kubectl: apply -f more -R}
  - {name: built, kubectl: apply -k .}
  expect: [{name: both, eventually: "exists('ConfigMap', 'default/a') && exists('ConfigMap', 'default/b')", within: 1m}]
`} {
		path := filepath.Join(folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	all, err := scenarios.Load(filepath.Join(folder, "scenario.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	text := string(format.Encode(compose.Embed(all[0])))
	alone, err := scenarios.Decode("elsewhere.yaml", []byte(text))
	if err != nil || strings.Contains(text, "app.yaml") {
		t.Fatalf("%v\n%s", err, text)
	}
	var digests []string
	for _, s := range []*scenarios.Scenario{all[0], alone[0]} {
		report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if !report.Held() {
			t.Fatal(report.Findings())
		}
		digests = append(digests, report.Digest)
	}
	if digests[0] != digests[1] {
		t.Errorf("digests %v\n%s", digests, text)
	}
}
