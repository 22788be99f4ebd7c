package hunt

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// codeNamedKindUnused is the code of the note about a kind in spec.hunt.faults that no plan within the budget can have.
const codeNamedKindUnused reports.Code = "named-kind-unused"

// namedKinds returns the kinds that spec.hunt.faults asks for, other than those of registered controllers.
func (g *Ground) namedKinds() []string {
	return slices.DeleteFunc(slices.Clone(g.scenario.Spec.Hunt.Faults), func(name string) bool { return name == allOfControllers || isOfController(name) })
}

// faultNamed returns a kind of fault if it can occur, or else nil.
func (g *Ground) faultNamed(name string) *faultKind {
	for _, k := range slices.Concat(g.faultKinds(), extraFaultKinds) {
		if k.name == name && g.has(&k) {
			return &k
		}
	}
	return nil
}

func operationNamed(name string) *operation {
	return &operations[slices.IndexFunc(operations, func(o operation) bool { return o.name == name })]
}

func (o *operation) appliesTo(w *workload) bool { return !w.operated && (o.suits == nil || o.suits(w)) }

func (p *plan) hasKind(name string) bool {
	return slices.ContainsFunc(p.items, func(i item) bool { return i.kind == name })
}

// addNamed adds the named kinds that a plan lacks. They follow its other items if it is aimed, or if the budget has no room among them.
func (p *plan) addNamed(g *Ground, b Budget, d draws) {
	for _, name := range g.namedKinds() {
		l, free := newLedger(g, b), time.Duration(0)
		for _, i := range p.items {
			l.enter(i.entry)
			free = max(free, i.when.to+recovery)
		}
		for n := 0; n < maxAttempts && !p.hasKind(name) && !g.excludes(name); n++ {
			attempt := d.of(fmt.Sprint(name, n))
			at := attempt.between("at", 0, p.window)
			if first := n < maxAttempts/2; first == p.isAimed() {
				at = free + time.Duration(n%(maxAttempts/2))*15*second
			}
			if p.addKind(g, l, name, at, attempt) {
				p.ends = max(p.ends, p.items[len(p.items)-1].when.to)
			}
		}
	}
}

// enter records a disturbance whether or not the budget has room for it.
func (l *ledger) enter(e entry) {
	e.when.to += recovery
	if e.class != allNodes {
		if e.class != nothing {
			l.entries = append(l.entries, e)
		}
		return
	}
	for _, node := range l.ground.nodes {
		l.entries = append(l.entries, entry{aNode, node, e.when})
	}
}

// addKind adds a fault or an operation with a random victim, and reports whether that was possible.
func (p *plan) addKind(g *Ground, l *ledger, name string, at time.Duration, d draws) bool {
	if name == failpoint {
		return p.addNamedFailpoint(g, l, at, d)
	}
	if !isOperation(name) {
		k := g.faultNamed(name)
		return k != nil && p.addFaultAt(g, l, k, d, at, d.lasting("lasts", k.shortest, min(k.longest, shortestWindow)))
	}
	o, drawn := operationNamed(name), &drawnOperation{draws: d, ground: g}
	workloads := slices.DeleteFunc(slices.Clone(g.workloads), func(w workload) bool { return !o.appliesTo(&w) })
	switch {
	case o.onNode && len(g.nodes) > 1:
		drawn.node = pick(d, "node", g.nodes...)
	case !o.onNode && len(workloads) > 0:
		w := pick(d, "workload", workloads...)
		drawn.workload, at = &w, max(at, o.earliest(&w))
	default:
		return false
	}
	return p.place(l, drawn.move(o, at, d.lasting("lasts", second, max(o.longest, second))))
}

// namedNotes says which named kinds cannot be added.
func (g *Ground) namedNotes(b Budget) (notes []reports.Note) {
	within, beyond := &plan{window: g.window()}, &plan{window: g.window()}
	within.addNamed(g, b, newDraws(1, "named"))
	beyond.addNamed(g, Budget{Nodes: math.MaxInt, Hosts: math.MaxInt, Zones: math.MaxInt}, newDraws(1, "named"))
	for _, name := range g.namedKinds() {
		switch {
		case within.hasKind(name):
		case g.excludes(name):
			notes = append(notes, skipped(codeNamedKindUnused, name, "not tried: %q, because spec.hunt.without names it too", name))
		case beyond.hasKind(name):
			notes = append(notes, skipped(codeNamedKindUnused, name,
				"need not be survived: %q, because the fault limit has no room for it; raise --budget", name))
		default:
			notes = append(notes, skipped(codeNamedKindUnused, name, "not tried: %q, because the scenario has nothing that it applies to", name))
		}
	}
	return notes
}
