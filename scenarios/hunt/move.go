package hunt

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// move says how a fault or an operation was made, so that another plan can have it again, at another time or with another victim.
type move struct {
	kind
	// draws decide the details, such as the direction of a partition.
	draws draws
	// who is a machine or a zone. A fault of pods hits only those on that node if isPinned is set.
	who      string
	isPinned bool
	// workload is the one that the move aims at. It is nil if the details decide that, or if it aims at none.
	workload *workload
	// others are the nodes that a drain takes after who, one after the other.
	others    []string
	at, lasts time.Duration
}

// kind is a kind of fault, or of operation. site is set for a failpoint.
type kind struct {
	fault     *faultKind
	operation *operation
	site      *failpoints.Site
}

func (k kind) name() string {
	if k.operation != nil {
		return k.operation.name
	}
	return k.fault.name
}

func (k kind) takes() class {
	if k.operation != nil {
		return k.operation.takes
	}
	return k.fault.takes
}

// durations returns for how long it can last.
func (k kind) durations() (shortest, longest time.Duration) {
	if k.operation != nil {
		return second, max(k.operation.longest, second)
	}
	return k.fault.shortest, k.fault.longest
}

// hitsNode reports whether its victim is a worker, or a pod on one.
func (k kind) hitsNode() bool { return k.takes() == aNode || k.operation != nil && k.operation.onNode }

// place adds a move to a plan, unless it does not apply or the budget has no room. It reports whether it has.
func (p *plan) place(l *ledger, m move) (placed bool) {
	switch {
	case m.site != nil:
		placed = p.placeFailpoint(l, m)
	case m.fault != nil:
		placed = p.placeFault(l, m)
	case len(m.others) > 0:
		placed = p.placeUpgrade(l, m)
	default:
		drawn := &drawnOperation{draws: m.draws, ground: l.ground, workload: m.workload}
		if m.operation.onNode {
			drawn.node = m.who
		}
		placed = p.placeOperation(l, m.operation, drawn, m.at, m.lasts)
	}
	if placed {
		p.moves = append(p.moves, m)
	}
	return placed
}

// drawnIn returns what a kind of fault needs to draw the move's details.
func (m *move) drawnIn(g *Ground) *drawnFault {
	if m.workload != nil {
		narrow := *g
		narrow.workloads, g = []workload{*m.workload}, &narrow
	}
	return &drawnFault{
		draws: m.draws, ground: g, who: m.who, at: m.at, lasts: format.Duration(m.lasts), isPinned: m.isPinned, isAimed: m.workload != nil,
	}
}

func (p *plan) placeFault(l *ledger, m move) bool {
	k, f, when := m.fault, m.drawnIn(l.ground), span{m.at, m.at + m.lasts}
	spec := k.draw(f)
	if spec == nil || !l.take(k.takes, f.who, when) {
		return false
	}
	name := p.add(l.ground, k.name, entry{k.takes, f.who, when})
	p.ends = max(p.ends, when.to)
	p.inject(name, m.at, spec)
	if k.follow != nil {
		if second := k.follow(f); second != nil {
			p.inject(name+thenOf, m.at+m.lasts/2, second)
		}
	}
	return true
}

func (p *plan) placeFailpoint(l *ledger, m move) bool {
	if !p.placeFault(l, m) {
		return false
	}
	if !l.ground.storeAlone && needsSnapshots(m.site) && !slices.Contains(p.settings, frequentSnapshots[0]) {
		p.settings = append(p.settings, frequentSnapshots...)
	}
	if installsSnapshot(m.site) { // The member has to fall behind first.
		kill := &fault.EtcdChaos{Action: "kill", Selector: fault.Selector{Nodes: []string{m.who}}, Duration: format.Duration(m.lasts / 2)}
		p.inject(p.items[len(p.items)-1].step+thenOf, m.at, kill)
	}
	return true
}

// mostUpgraded is how many nodes an upgrade drains at most, and upgradePatience how much longer than other drains each may take.
const mostUpgraded, upgradePatience = 5, 9 * minute

// placeUpgrade drains and uncordons one node after the other. It does not wait for replacements unless a disruption budget makes it.
// All drains share one entry, so that they count as one node and stay in one part of a plan.
func (p *plan) placeUpgrade(l *ledger, m move) bool {
	g, nodes := l.ground, append([]string{m.who}, m.others...)
	takes := entry{aNode, "upgrade from " + m.at.String(), span{m.at, m.at + time.Duration(len(nodes))*(m.operation.lingers+g.startUp)}}
	if slices.ContainsFunc(nodes, func(node string) bool { return p.nodes[node] }) || !l.take(takes.class, takes.who, takes.when) {
		return false
	}
	for n, node := range nodes {
		first := len(p.steps)
		p.placeOperation(newLedger(g, Budget{Nodes: math.MaxInt}), m.operation, &drawnOperation{ground: g, node: node}, m.at, second)
		step := &p.steps[first]
		p.items[len(p.items)-1].entry, step.Do = takes, patient(step.Do.(scenarios.Kubectl), upgradePatience)
		if n > 0 {
			step.At, step.HasAt, step.After = 0, false, format.After{Step: p.steps[first-1].Name}
		}
	}
	return true
}

// outline is all that is needed to make a plan again.
type outline struct {
	luck
	moves []move
}

// luck is what decides a run besides its faults and operations. Runs with the same luck are equal until their plans differ.
type luck struct {
	// seed is that of the simulation.
	seed uint64
	// likeSurvey says that the run has the mode and the scheduler's ties of the survey.
	likeSurvey bool
	// settings are those of components that are not the scenario's, as for Scenario.Set.
	settings []string
	// rare are the rare events that are switched on.
	rare []string
}

// build returns the plan of an outline, or nil if a move cannot be placed.
func (o *outline) build(g *Ground, b Budget) *plan {
	p, l := &plan{luck: o.luck, isLearned: true, window: g.steps.Truncate(second) + second}, newLedger(g, b)
	p.settings = slices.Clip(p.settings)
	inOrder := sorting.Sorted(slices.Values(o.moves), func(a, b move) int { return cmp.Compare(a.at, b.at) })
	for _, m := range inOrder {
		if !p.place(l, m) {
			return nil
		}
	}
	for _, i := range p.items {
		p.window = max(p.window, i.when.to+second)
	}
	return p
}
