package kustomize

import (
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Each object says in its label "at" where it is written.
const placedObjects = `
-- prod/kustomization.yaml --
namePrefix: api-
resources: [../shop, ../blog, renamed.yaml]
components: [../extra]
configMapGenerator:
- {name: settings, namespace: shop, behavior: merge, literals: [a=2]}
patches:
- target: {name: old}
  patch: '[{"op": "replace", "path": "/metadata/name", "value": "other"}]'
-- prod/renamed.yaml --
{apiVersion: v1, kind: Service, metadata: {name: old, labels: {at: "prod/kustomization.yaml:1"}}}
-- shop/kustomization.yaml --
namespace: shop
resources: [all.yaml]
configMapGenerator:
- name: settings
  literals: [a=1]
  options: {labels: {at: "shop/kustomization.yaml:4"}}
-- shop/all.yaml --
# The name of the first is a part of that of the second, once that has its prefix.
apiVersion: v1
kind: Service
metadata: {name: api-db, labels: {at: "shop/all.yaml:2"}}
---
apiVersion: v1
kind: Service
metadata: {name: db, labels: {at: "shop/all.yaml:6"}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {at: "shop/all.yaml:10"}}
-- blog/kustomization.yaml --
namespace: blog
resources: [list.yaml]
-- blog/list.yaml --
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Service, metadata: {name: db, labels: {at: "blog/list.yaml:4"}}}
-- extra/kustomization.yaml --
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
nameSuffix: -v2
secretGenerator:
- {name: token, literals: [a=1], options: {labels: {at: "extra/kustomization.yaml:5"}}}
`

func TestObjectsAreFoundInTheirFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := txtar.Write(txtar.Parse([]byte(placedObjects)), "."); err != nil {
		t.Fatal(err)
	}
	built, err := Build(folders.Disk, "prod")
	if err != nil {
		t.Fatal(err)
	}
	origins, documents := OriginsIn(folders.Disk, "prod"), stream.Split(built)
	for _, d := range documents {
		var o struct {
			Kind     string
			Metadata struct {
				Name, Namespace string
				Labels          struct{ At string }
			}
		}
		if err := yaml.Unmarshal(d.Text, &o); err != nil {
			t.Fatal(err)
		}
		ref := reports.Ref{Kind: o.Kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name}
		if got := origins.Of(ref).String(); got != o.Metadata.Labels.At {
			t.Errorf("%s is at %s, want %s", ref, got, o.Metadata.Labels.At)
		}
	}
	if len(documents) != 7 {
		t.Errorf("%d objects were built, want 7", len(documents))
	}
}
