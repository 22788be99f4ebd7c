package hunt

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// planned is a fault or an operation of a plan that a test writes.
type planned struct {
	kind, who string
	at, lasts time.Duration
}

func planWith(g *Ground, all ...planned) *plan {
	p := &plan{}
	for _, x := range all {
		when := span{x.at, x.at + x.lasts}
		for i := range operations {
			if o := &operations[i]; o.name == x.kind {
				p.add(g, x.kind, entry{o.takes, x.who, when})
			}
		}
		for _, k := range allFaultKinds() {
			if k.name == x.kind {
				f := &drawnFault{ground: g, who: x.who, lasts: format.Duration(x.lasts)}
				spec := k.draw(f)
				p.inject(p.add(g, x.kind, entry{k.takes, f.who, when}), x.at, spec)
			}
		}
	}
	return p
}

func TestEffectsCountAgainstTheBudget(t *testing.T) {
	first, later := planned{"node crash", "a", 0, minute}, planned{"node crash", "b", 4 * minute, minute}
	for name, x := range map[string]struct {
		all     []planned
		startUp time.Duration
		exceeds bool
	}{
		"time to recover":       {all: []planned{first, later}},
		"slow starts":           {all: []planned{first, later}, startUp: 2 * minute, exceeds: true},
		"no scheduler":          {all: []planned{first, {"scheduler kill", "", 2 * minute, minute}, later}, exceeds: true},
		"no attachments":        {all: []planned{first, {"failing attachments", "", 0, 3 * minute}, later}, exceeds: true},
		"one slow recovery":     {all: []planned{first, {"scheduler kill", "", 0, minute}}},
		"disk pressure":         {all: []planned{{"full disk", "a", 0, minute}, later}, exceeds: true},
		"back-off":              {all: []planned{{"image pull error", "a", 0, 2 * minute}, later}, exceeds: true},
		"cordon of another":     {all: []planned{first, {"cordon", "b", 0, minute}}, exceeds: true},
		"cordon of the same":    {all: []planned{first, {"cordon", "a", 0, minute}}},
		"cordon and a lost pod": {all: []planned{{"pod kill", "", 0, 0}, {"cordon", "a", 0, minute}}},
		"cordon and drain":      {all: []planned{{drain, "a", 0, minute}, {"cordon", "b", 0, minute}}},
		"no heartbeats":         {all: []planned{{"stale cache", "", 0, minute}}, exceeds: true},
		"late heartbeats":       {all: []planned{{"stale cache", "", 0, 10 * second}}},
		"new disk":              {all: []planned{first, {"new disk", "", 0, 0}}, exceeds: true},
		"roll-out":              {all: []planned{first, {rollOut, "", 0, 0}}},
	} {
		g := richField(t)
		g.startUp, g.busy = x.startUp, nil
		p := planWith(g, x.all...)
		if how := g.exceedsInEffect(p, p.items, DefaultBudget); (how != "") != x.exceeds || g.exceedsInEffect(p, p.items, Budget{Nodes: len(g.nodes)}) != "" {
			t.Errorf("%s: exceeds the budget by %q", name, how)
		}
		if parts := g.parts(p, DefaultBudget); (len(parts) != 1) != x.exceeds {
			t.Errorf("%s: the parts are %v", name, parts)
		}
	}
}

func TestEffectsExcuseOnlyWhatIsJudgedDuringFaults(t *testing.T) {
	g := richField(t)
	g.scenario.Spec.Expect = []format.Expectation{{Name: "stays", Always: "true"}, {Name: "returns", Eventually: "true"}}
	p := planWith(g, planned{"node crash", "a", 0, minute}, planned{"cordon", "b", 0, minute})
	for _, f := range []reports.Finding{{Source: reports.SourceExpectation, Object: "stays"}, {Source: reports.SourceExpectation, Object: "returns"}, pendingPod("a")} {
		h := New(g, Options{})
		h.found(&Trial{plan: p, items: p.items}, findingOf(&f))
		if excused := f.Object == "stays"; h.Failed() == excused || (len(h.again) == 2) != excused {
			t.Errorf("%q: failed: %t, follow-ups: %v", f.Object, h.Failed(), h.again)
		}
	}
}

func TestOperationsThatFailAreRepeated(t *testing.T) {
	h := New(richField(t), Options{Random: true})
	for seed := uint64(1); ; seed++ {
		varied := h.Plan(seed)
		if len(varied.items) == 0 || !isOperation(varied.items[0].kind) {
			continue
		}
		h.Done(varied, &Result{Failed: map[string]string{varied.items[0].step: "blocked"}})
		if alone := h.FollowUp(); alone == nil || len(alone.items) != 1 || alone.items[0].kind != varied.items[0].kind {
			t.Errorf("the follow-up is %v", alone)
		}
		return
	}
}
