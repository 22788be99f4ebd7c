package hunt

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const pair = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: pair}
spec:
  cluster: {nodePools: [{name: node, count: 2}]}
  steps:
  - {name: up, kubectl: create deployment web --image=shop/web:1 --replicas=4}
  - {name: ready, kubectl: rollout status deployment/web}
  expect:
  - name: a node is ready
    always: list('Node', '', '!node-role.kubernetes.io/control-plane').exists(n, ready(n))
    from: ready
`

// Like TestShrinkingFindsTheFaultsThatMatter, with real runs: two nodes crash among 28 faults of the control plane.
func TestTwoRealFaultsOfThirty(t *testing.T) {
	g, _, err := Survey(t.Context(), decoded(t, pair), 1)
	if err != nil {
		t.Fatal(err)
	}
	harmless := slices.DeleteFunc(slices.Clone(faultKinds), func(k faultKind) bool { return k.takes != nothing || k.follow != nil || k.longest > time.Minute })
	p, l := &plan{window: longestWindow}, newLedger(g, DefaultBudget)
	for i := 0; len(p.items) < 30; i++ {
		if n := len(p.items); n == 11 || n == 23 {
			node := g.nodes[n/20]
			crash := &fault.NodeChaos{Action: "crash", Selector: fault.Selector{Nodes: []string{node}}, Duration: format.Duration(4 * minute)}
			p.inject(p.add(g, "node crash", entry{}), 12*minute+time.Duration(n)*second, crash)
			continue
		}
		p.addFault(g, l, harmless, newDraws(1, fmt.Sprint(i)))
	}
	s, err := g.apply(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	trial := &Trial{Seed: 1, Scenario: string(format.Encode(s)), items: p.items}
	for _, step := range p.steps {
		trial.added = append(trial.added, step.Name)
	}
	found := trial.Run(t.Context()).Finding
	if found == nil || found.What != "a node is ready" {
		t.Fatalf("the plan finds %v", found)
	}
	small, err := Shrink(t.Context(), Here{}, trial, found)
	if err != nil {
		t.Fatal(err)
	}
	if small.Faults() != 2 || !slices.Equal(small.Triggers(), []string{"node crash"}) || !small.Run(t.Context()).Finding.Same(found) {
		t.Errorf("after %d runs:\n%s", small.Runs, small.File())
	}
	t.Logf("%d runs", small.Runs)
}
