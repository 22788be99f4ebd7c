package generated_test

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// hashedApp is an application with text that import hashes. Its node has 4 CPUs, so a replica with 3 cannot be rolled out.
type hashedApp struct {
	image, path, variable, argument string
	cpu                             int
	// settings is the data of an immutable ConfigMap. There is none if it is empty.
	settings string
}

func (a hashedApp) String() string {
	text := fmt.Sprintf(`---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: %q, resources: {requests: {cpu: %d}},
    args: [%q], env: [{name: MODE, value: %q}], readinessProbe: {httpGet: {path: %q, port: 80}}}]}}}}
`, a.image, a.cpu, a.argument, a.variable, a.path)
	if a.settings != "" {
		text += "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: default}, immutable: true, data: {" +
			a.settings + "}}\n"
	}
	return text
}

// contextTest is a *testing.T or a *rapid.T.
type contextTest interface {
	rapid.TB
	Context() context.Context
}

func readsOnly(files map[string][]byte) func(string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		if data, ok := files[path]; ok {
			return data, nil
		}
		return nil, fs.ErrNotExist
	}
}

func verdictOfChange(t contextTest, cluster []byte, change hashedApp) reports.Verdict {
	read := readsOnly(map[string][]byte{"cluster": cluster, "app.yaml": []byte(change.String())})
	s, err := compose.FromCluster("cluster", compose.ClusterOptions{Read: read})
	if err == nil {
		s, err = scenarios.FromManifests([]string{"app.yaml"}, manifests.Options{Cluster: s, Read: read})
	}
	if err != nil {
		t.Fatal(err)
	}
	report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return report.Verdict()
}

// verdictsOfChange returns the verdicts on kubectl's dump and on the file of import.
func verdictsOfChange(t contextTest, old, change hashedApp) (plain, imported reports.Verdict) {
	text := []byte(old.String() + `---
{apiVersion: v1, kind: Node, metadata: {name: a}, status: {capacity: {cpu: 4, memory: 8Gi, pods: 9},
  conditions: [{type: Ready, status: "True"}]}}
`)
	d, err := dump.Read(readsOnly(map[string][]byte{"cluster": text}), "cluster")
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err = d.Scrub(t.Context(), []byte("key"), false); err == nil {
		err = d.Write(&file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return verdictOfChange(t, text, change), verdictOfChange(t, file.Bytes(), change)
}

func TestAnImportDecidesWhatItsHashesDoNotHide(t *testing.T) {
	for name, c := range map[string]struct {
		old             hashedApp
		change          func(*hashedApp)
		plain, imported reports.Verdict
	}{
		"a new path":        {hashedApp{cpu: 3, path: "/a"}, func(a *hashedApp) { a.path = "/b" }, reports.Failed, reports.NotSeen},
		"no change":         {hashedApp{cpu: 3, variable: "a"}, func(*hashedApp) {}, reports.Held, reports.NotSeen},
		"room to roll out":  {hashedApp{cpu: 1, variable: "a"}, func(*hashedApp) {}, reports.Held, reports.Held},
		"a new image":       {hashedApp{cpu: 3, variable: "a"}, func(a *hashedApp) { a.image = "web:2" }, reports.Failed, reports.Failed},
		"a new key":         {hashedApp{settings: "a: x"}, func(a *hashedApp) { a.settings += ", b: z" }, reports.Failed, reports.Failed},
		"a new fixed value": {hashedApp{settings: "a: x"}, func(a *hashedApp) { a.settings = "a: z" }, reports.Failed, reports.NotSeen},
	} {
		c.old.image = "web:1"
		change := c.old
		c.change(&change)
		if plain, imported := verdictsOfChange(t, c.old, change); plain != c.plain || imported != c.imported {
			t.Errorf("%s: got %q on the dump and %q on the import, want %q and %q", name, plain, imported, c.plain, c.imported)
		}
	}
}

func TestAnImportHasTheVerdictOfItsDumpOrNone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		old, change := hashedApp{}, hashedApp{}
		draw := func(name string, before, after *string, values ...string) {
			*before = rapid.SampledFrom(values).Draw(t, name)
			if *after = *before; rapid.IntRange(0, 3).Draw(t, "change of "+name) == 3 {
				*after = rapid.SampledFrom(values).Draw(t, "new "+name)
			}
		}
		draw("image", &old.image, &change.image, "web:1", "web:2")
		draw("path", &old.path, &change.path, "/", "/a", "/b")
		draw("variable", &old.variable, &change.variable, "", "a", "true")
		draw("argument", &old.argument, &change.argument, "", "a", "b")
		draw("settings", &old.settings, &change.settings, "", "a: x", "a: z", "a: x, b: z")
		old.cpu = rapid.SampledFrom([]int{3, 1}).Draw(t, "cpu")
		change.cpu = old.cpu
		if plain, imported := verdictsOfChange(t, old, change); imported != plain && imported != reports.NotSeen {
			t.Fatalf("got %q on the dump and %q on the import of\n%s\nwith\n%s", plain, imported, old, change)
		}
	})
}
