package hunt

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/compile/syntax"
)

// effect is what a fault or an operation does to a workload.
type effect int

const (
	replacesPods effect = iota // an operation on the workload
	emptiesNode                // all pods of a node leave or stop
	stopsPod                   // a pod stops, and can come back on its node
	blocksNode                 // running pods go on, but new ones don't start on a node
	blocksAll                  // running pods go on, but new ones don't start anywhere
)

func (e effect) blocks() bool { return e == blocksNode || e == blocksAll }
func (e effect) onNode() bool { return e != replacesPods && e != blocksAll }

// likelyKind is a kind of fault or operation that aimed plans use.
type likelyKind struct {
	name   string
	effect effect
	// rank is low for what is common and harmful. It is a judgement, and only decides the order of plans.
	rank int
}

var likelyKinds = []likelyKind{
	{rollOut, replacesPods, 2},
	{"node crash", emptiesNode, 2},
	{drain, emptiesNode, 2},
	{"pod kill", stopsPod, 3},
	{"zone outage", emptiesNode, 3},
	{"cordon", blocksNode, 3},
	{"scale", replacesPods, 3},
	{"image pull error", blocksNode, 4},
	{"container kill", stopsPod, 6},
	{"new disk", replacesPods, 7},
	{"scheduler kill", blocksAll, 7},
	{"failing attachments", blocksAll, 7},
	{"controller manager kill", blocksAll, 9},
	{"node partition", emptiesNode, 9},
	{"container start error", blocksNode, 10},
	{"out of memory", stopsPod, 12},
	{"node shutdown", emptiesNode, 12},
	{"taint", emptiesNode, 12},
}

const (
	// commonRank is the highest rank of the kinds that the first seeds try alone. namedRank is that of other kinds that the user names.
	commonRank, namedRank = 3, 8
	// noticed is when Kubernetes has reacted to the loss of a node: --node-monitor-grace-period is 50 s, and it looks every 5 s.
	noticed = minute
	// shortLasting is how long an aimed fault or operation lasts, unless it is to last as long as its kind can.
	shortLasting = noticed + 15*second
	// Limits on what is aimed at: workloads, and the nodes and the times of each.
	mostTargets, mostNodes, mostMoments = 12, 3, 4
)

// move is a fault or an operation of an idea.
type move struct {
	likelyKind
	node      string
	at, lasts time.Duration
	// survivor, if not nil, has the label of the pods that a roll-out has not yet replaced. A fault then hits one of them, or its node.
	survivor map[string]string
}

// idea is the outline of an aimed plan. Those with the lowest rank are tried first.
type idea struct {
	target *workload
	moves  []move
	rank   int
}

// likelyKinds returns the kinds that this hunt can aim.
func (g *Ground) likelyKinds() []likelyKind {
	kinds := slices.DeleteFunc(slices.Clone(likelyKinds), func(k likelyKind) bool { return g.excludes(k.name) })
	for _, name := range g.namedKinds() {
		if slices.ContainsFunc(kinds, func(k likelyKind) bool { return k.name == name }) {
			continue
		}
		e := stopsPod
		if k := g.faultNamed(name); k != nil && k.takes != aNode {
			e = blocksAll
		}
		kinds = append(kinds, likelyKind{name, e, namedRank})
	}
	return kinds
}

// targets returns the workloads to aim at. Those that expectations name come first, and then those with few replicas but more than one.
func (g *Ground) targets() []workload {
	var expected []syntax.Expression
	for i := range g.scenario.Spec.Expect {
		e := &g.scenario.Spec.Expect[i]
		expected = append(expected, syntax.Parse(e.Always+e.Never+e.Finally))
	}
	isMentioned := syntax.Mentions(expected...)
	order := func(w workload) (n int) {
		if !isMentioned(w.name) {
			n += 2
		}
		if w.replicas < 2 {
			n++
		}
		return n
	}
	all := slices.Clone(g.workloads)
	for _, owner := range g.history.owners {
		if owner.created > 0 && !slices.ContainsFunc(g.workloads, func(w workload) bool { return w.uid == owner.uid }) {
			all = append(all, owner)
		}
	}
	slices.SortStableFunc(all, func(a, b workload) int { return cmp.Or(order(a)-order(b), a.replicas-b.replicas) })
	return all[:min(len(all), mostTargets)]
}

// ideas returns what is worth trying, the likeliest first. A rank is the product of those of an idea's parts, so that the second choice of a
// node or a time for a likely pair comes before the first choice for an unlikely one.
func (g *Ground) ideas() (all []idea) {
	kinds := g.likelyKinds()
	for n := range g.workloads {
		w := &g.workloads[n]
		add := func(factor int, ideas []idea) {
			for _, i := range ideas {
				all = append(all, idea{w, i.moves, i.rank * factor * (n + 2)})
			}
		}
		calm, fragile := g.history.calm(g, w), g.history.fragile(*w)
		for i, at := range calm[:min(len(calm), mostMoments)] {
			add(1+3*i, g.singles(w, kinds, at, 12))
			add(1+3*i, g.pairs(w, kinds, at))
		}
		for i, s := range fragile[:min(len(fragile), mostMoments)] {
			factor := max(i, 1)
			if countAt(g.history.judged, (s.from+s.to)/2) == 0 && (i == 0 || len(g.history.judged) > 0) {
				factor = 12 // Only lasting harm would show.
			}
			add(factor, g.singles(w, kinds, (s.from+second).Round(second/10), 2))
			add(factor, g.singles(w, kinds, ((s.from+s.to)/2+second).Round(second/10), 3))
			add(factor, g.singles(w, kinds, max(s.from-second, 0).Round(second/10), 4))
			add(factor, g.obstacles(w, kinds, s))
		}
	}
	slices.SortStableFunc(all, func(a, b idea) int { return a.rank - b.rank })
	return all
}

// singles returns ideas with one fault or operation.
func (g *Ground) singles(w *workload, kinds []likelyKind, at time.Duration, factor int) (ideas []idea) {
	used, _ := g.history.nodesOf(g, w, at)
	for n, node := range used[:min(len(used), mostNodes)] {
		for _, k := range kinds {
			if k.effect.blocks() {
				continue
			}
			rank := 2 * factor * k.rank * (2*n + 1)
			ideas = append(ideas, idea{moves: []move{{likelyKind: k, node: node, at: at, lasts: shortLasting}}, rank: rank})
			if k.effect == emptiesNode {
				ideas = append(ideas, idea{moves: []move{{likelyKind: k, node: node, at: at, lasts: never}}, rank: rank + 20*k.rank})
			}
		}
	}
	return ideas
}

// obstacles returns ideas that delay the pods which start in a fragile time.
func (g *Ground) obstacles(w *workload, kinds []likelyKind, s span) (ideas []idea) {
	used, _ := g.history.nodesOf(g, w, s.to)
	for _, k := range kinds {
		if !k.effect.blocks() || len(used) == 0 {
			continue
		}
		rank := k.rank
		if k.effect.onNode() {
			rank *= 3 * len(used) // The other nodes go on.
		}
		ideas = append(ideas, idea{moves: []move{{likelyKind: k, node: used[0], at: max(s.from-second, 0).Truncate(second), lasts: shortLasting}}, rank: rank})
	}
	return ideas
}

// timings say how long after the first of a pair the second begins, and how long both go on then.
var timings = []struct {
	gap, lasts time.Duration
	rank       int
}{
	{second, shortLasting, 2},
	{second, 5 * second, 6},        // A node that is back reports its pods sooner than its loss would show.
	{10 * second, shortLasting, 7}, // The first replacements count as ready.
	{noticed, shortLasting, 8},
	{second, never, 9},
}

// pairs returns ideas in which a second fault or operation meets a workload that the first has weakened.
func (g *Ground) pairs(w *workload, kinds []likelyKind, at time.Duration) (ideas []idea) {
	used, spare := g.history.nodesOf(g, w, at)
	revision := g.history.revision(w, at)
	for _, a := range kinds {
		for _, b := range kinds {
			if b.effect.blocks() || a == b && !a.effect.onNode() {
				continue
			}
			for n, nodes := range placePair(a.effect, b.effect, used, spare) {
				for _, t := range timings {
					if t.gap > second && a.effect.blocks() || t.gap == noticed && a.effect != emptiesNode {
						continue
					}
					moves := []move{{likelyKind: a, node: nodes[0], at: at, lasts: t.gap + t.lasts}, {likelyKind: b, node: nodes[1], at: at + t.gap, lasts: t.lasts}}
					if a.name == rollOut && n == 0 && t.gap == second {
						moves[1].survivor = revision
					}
					ideas = append(ideas, idea{moves: moves, rank: pairRank(a, b) * t.rank * (2*n + 1)})
				}
			}
		}
	}
	return ideas
}

// pairRank puts those pairs later that mostly repeat another one.
func pairRank(a, b likelyKind) int {
	rank := a.rank * b.rank
	if b.effect == replacesPods && a.name != rollOut {
		rank *= 2 // A controller allows for what it knows to be missing, so the opposite order does more harm.
	}
	if a.name != rollOut && b.effect == emptiesNode && b.name != drain {
		rank *= 2 // Only a drain asks for replacements at once.
	}
	return rank
}

// placePair returns nodes for the two parts of a pair, the best choice first.
func placePair(a, b effect, used, spare []string) (choices [][2]string) {
	for n, node := range used[:min(len(used), mostNodes)] {
		if !a.onNode() || !b.onNode() || a == blocksNode && b == stopsPod {
			choices = append(choices, [2]string{node, node})
		}
		switch {
		case a == blocksNode && len(spare) > 0: // That is where a replacement would go.
			choices = append(choices, [2]string{spare[n%len(spare)], node})
		case a.onNode() && b.onNode() && len(used) > 1:
			choices = append(choices, [2]string{used[(n+1)%len(used)], node})
		}
	}
	return choices
}
