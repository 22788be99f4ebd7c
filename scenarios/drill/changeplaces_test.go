package drill

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

type placedError interface {
	error
	Place() reports.Place
}

func TestAFailedBuildIsPlacedAtItsCause(t *testing.T) {
	const patch = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {replicas: 2}}"
	old := tree{
		"kustomization.yaml": "resources: [web, more]\npatches: [{path: patch.yaml}]", "patch.yaml": patch,
		"web/kustomization.yaml": "resources:\n- app.yaml", "web/app.yaml": shop,
		"more/kustomization.yaml": "resources:\n- app.yaml", "more/app.yaml": settings,
	}
	for name, c := range map[string]struct {
		edits tree
		want  string
	}{
		"missing file":  {tree{"web/kustomization.yaml": "resources:\n- app.yaml\n- other.yaml"}, "web/kustomization.yaml:3"},
		"end of a name": {tree{"web/kustomization.yaml": "resources:\n- app.yaml\n- pp.yaml"}, "web/kustomization.yaml:3"},
		"renamed":       {tree{"web/app.yaml": with(shop, "name: web, n", "name: site, n")}, "web/app.yaml:4"},
		"several edits": {tree{"more/kustomization.yaml": "# none", "web/app.yaml": with(shop, ":1", ":2")}, "more/kustomization.yaml:1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			present := maps.Clone(old)
			maps.Copy(present, c.edits)
			_, err := changeOfKustomizations(t, old, present)
			if placed, ok := errors.AsType[placedError](err); !ok || !strings.HasSuffix(placed.Place().String(), c.want) {
				t.Errorf("got %v at %v, want the place %s", err, placed, c.want)
			}
		})
	}
}
