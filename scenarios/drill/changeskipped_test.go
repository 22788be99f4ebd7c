package drill

import (
	"strings"
	"testing"
)

func TestASkippedSourceDoesNotExcuseTheServiceOfAKnownWorkload(t *testing.T) {
	workload, _, _ := strings.Cut(shop, "\n---")
	service := func(metadata string) string {
		return "\n---\napiVersion: v1\nkind: Service\nmetadata: {namespace: default, " + metadata + "}\n" +
			"spec: {selector: {app: front}, ports: [{port: 80}]}"
	}
	withSkipped := func(text string) tree {
		return withSecondUnit(withFlux(pruning, text), "prune: true, suspend: true, targetNamespace: default", settings)
	}
	named := service("name: web")
	labelled := service("name: front, labels: {app.kubernetes.io/name: web}")
	for name, c := range map[string]struct {
		old, present string
		fails        bool
	}{
		"same name":           {old: workload, present: workload + named, fails: true},
		"label":               {old: workload, present: workload + labelled, fails: true},
		"unrelated":           {old: workload, present: workload + service("name: front")},
		"has another Service": {old: shop, present: shop + labelled},
		"wrong before":        {old: workload + named, present: with(workload, "web:1", "web:2") + named},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			change := changeOfTrees(t, withSkipped(c.old), withSkipped(c.present))
			text := textOf(t, drillChange(t, change, Options{Skip: allBut()}))
			if strings.HasPrefix(text, "failed") != c.fails || c.fails && !strings.Contains(text, "app=front") {
				t.Errorf("want a failure for the selector: %v, got:\n%s", c.fails, text)
			}
		})
	}
}
