package runtests_test

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func TestNodesAreADefaultUntilTheUserChoosesThem(t *testing.T) {
	t.Chdir("../..")
	for _, c := range []struct {
		nodes int
		set   string
		want  bool
	}{{0, "spec.timeout=1h", true}, {3, "spec.timeout=1h", false}, {0, "nodes=3", false}, {0, "spec.cluster.nodePools[0].count=3", false}} {
		s, err := scenarios.FromManifests([]string{"examples/shop.yaml"}, manifests.Options{Nodes: c.nodes})
		if err != nil {
			t.Fatal(err)
		}
		if err := compose.Set(s, c.set); err != nil || s.DefaultNodes != c.want {
			t.Errorf("%+v: got %v, %v", c, s.DefaultNodes, err)
		}
	}
}
