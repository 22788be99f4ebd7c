package hunt

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// The controller manager sees the new Node late, so its pod runs for a while with an address of the old range.
func TestPodsGetNewAddressesAfterANodeDeletion(t *testing.T) {
	deletion := operations[slices.IndexFunc(operations, func(o operation) bool { return o.name == "node deletion" })]
	g := &Ground{scenario: withSteps(`
  {kubectl: [create deployment web --image=web, rollout status deployment web]},
  {at: 20s, chaos: {kind: WatchChaos, spec: {action: delay, component: controller-manager, mode: all, resources: [nodes], delay: 15s, duration: 1m}}}`).mustDecode()}
	g.finally = []format.Expectation{{
		Name: "in range", Finally: "list('Pod', 'default').all(p, get('Node', 'node-0').spec.podCIDR.startsWith(p.status.podIP.substring(0, 9)))",
	}}
	p := &plan{window: minute, steps: deletion.steps(&drawnOperation{ground: g, node: "node-0"}, "deletion", 25*second, second)}
	p.items = []item{{step: "deletion"}}
	s, err := g.apply(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	if report := ran(t, s); !report.Held() {
		t.Errorf("the findings are %v", report.Findings())
	}
	alone := g.alone(p, 0, Budget{}, g.record)
	if s, err = g.apply(alone, 1); err == nil {
		err = scenarios.Check(s)
	}
	if err != nil || len(alone.steps) != len(p.steps) || slices.ContainsFunc(p.steps, func(step format.Step) bool { return !p.items[0].has(step) }) {
		t.Errorf("the steps %v do not stay together: %v, %v", p.steps, alone.steps, err)
	}
}
