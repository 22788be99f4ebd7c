package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Budget is what a scenario must survive: how many machines are away or disturbed at a time. Between two disturbances that use the
// budget up, there is time to recover.
type Budget struct {
	// Nodes are workers.
	Nodes int
	// Hosts are those of the control plane, each with a member of the store. -1 means a minority of them.
	Hosts int
	// Zones fail as a whole, with their nodes and hosts.
	Zones int
}

// DefaultBudget is one node, and a minority of the control plane's hosts.
var DefaultBudget = Budget{Nodes: 1, Hosts: -1}

// ParseBudget reads a budget such as nodes=2,hosts=1,zones=1. What it does not name is as in DefaultBudget.
func ParseBudget(text string) (Budget, error) {
	b := DefaultBudget
	fields := map[string]*int{"nodes": &b.Nodes, "hosts": &b.Hosts, "zones": &b.Zones}
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(part, "=")
		n, err := strconv.Atoi(value)
		if fields[name] == nil || err != nil || n < 0 {
			return b, fmt.Errorf("%q: want nodes=N, hosts=N or zones=N, each once, separated by commas", part)
		}
		*fields[name], fields[name] = n, nil
	}
	return b, nil
}

// Fits returns an error if a budget, which may be nil, asks for faults that cannot happen in the scenario.
func (g *Ground) Fits(b *Budget) error {
	if b != nil && b.Zones > 0 && len(g.zones) == 0 {
		return errors.New("the loss of a zone cannot be tried: the nodes are not in several zones")
	}
	return nil
}

func (b Budget) String() string {
	hosts := "a minority of the control plane's hosts"
	if b.Hosts >= 0 {
		hosts = count(b.Hosts, "control-plane host")
	}
	text := fmt.Sprintf("%s and %s at a time", count(b.Nodes, "node"), hosts)
	if b.Zones > 0 {
		text += ", and the loss of " + count(b.Zones, "zone")
	}
	return text
}

func count(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// class is what a fault or an operation takes from the budget.
type class int

const (
	nothing class = iota
	aNode
	aHost
	aZone
	// allNodes is within the budget only if that has as many nodes.
	allNodes
)

// recovery is the time after a disturbance that still counts as one: a node's loss shows after 50 s, and its pods start elsewhere.
const recovery = 90 * time.Second

// ledger keeps who is away when.
type ledger struct {
	ground  *Ground
	budget  Budget
	entries []entry
	// peaks are the most machines of each class at a time.
	peaks [aZone + 1]int
}

type entry struct {
	class class
	who   string
	when  span
}

func newLedger(g *Ground, b Budget) *ledger {
	if b.Hosts < 0 {
		b.Hosts = (len(g.hosts) - 1) / 2
	}
	return &ledger{ground: g, budget: b}
}

// take enters a disturbance if the budget has room for it.
func (l *ledger) take(c class, who string, when span) bool {
	if c == nothing {
		return true
	}
	if c == allNodes {
		return l.takeAllNodes(when)
	}
	when.to += recovery
	away := []string{who}
	for _, e := range l.entries {
		if !e.when.overlaps(when) {
			continue
		}
		if e.class == aZone || c == aZone { // A zone has machines of every class.
			if e.class != c {
				return false
			}
		}
		if e.class == c && !slices.Contains(away, e.who) {
			away = append(away, e.who)
		}
	}
	used := len(away)
	if c != aHost { // What the scenario does itself counts as well.
		for _, busy := range l.ground.busy {
			if busy.overlaps(when) {
				used++
			}
		}
	}
	if used > [...]int{nothing: 0, aNode: l.budget.Nodes, aHost: l.budget.Hosts, aZone: l.budget.Zones}[c] {
		return false
	}
	l.peaks[c] = max(l.peaks[c], used)
	l.entries = append(l.entries, entry{c, who, when})
	return true
}

// takeAllNodes enters a disturbance of every node, if there is room for all of them.
func (l *ledger) takeAllNodes(when span) bool {
	entries, peaks := slices.Clone(l.entries), l.peaks
	for _, node := range l.ground.nodes {
		if !l.take(aNode, node, when) {
			l.entries, l.peaks = entries, peaks
			return false
		}
	}
	return true
}

// exceeds says how a plan goes beyond a budget, or returns "".
func (l *ledger) exceeds(b Budget) string {
	allowed := newLedger(l.ground, b).budget
	var parts []string
	for _, c := range []struct {
		class   class
		allowed int
		thing   string
	}{{aNode, allowed.Nodes, "node"}, {aHost, allowed.Hosts, "control-plane host"}, {aZone, allowed.Zones, "zone"}} {
		if l.peaks[c.class] > c.allowed {
			parts = append(parts, count(l.peaks[c.class], c.thing)+" at a time")
		}
	}
	return strings.Join(parts, ", ")
}

// exceeds says how a single disturbance, together with the scenario's own, goes beyond a budget, or returns "".
func (g *Ground) exceeds(c class, when span, b Budget) string {
	l := newLedger(g, Budget{Nodes: math.MaxInt, Hosts: math.MaxInt, Zones: math.MaxInt})
	l.take(c, "", when)
	return l.exceeds(b)
}

// parts divides a plan that exceeds a budget into sets of items that don't: first by the machines that they hit, then also by their effect.
func (g *Ground) parts(p *plan, b Budget) (parts [][]item) {
	fits := func(items []item) bool {
		l := newLedger(g, b)
		return !slices.ContainsFunc(items, func(i item) bool { return !l.take(i.class, i.who, i.when) })
	}
	fitsInEffect := func(items []item) bool { return fits(items) && g.exceedsInEffect(p, items, b) == "" }
	if p.beyond != "" {
		parts = divide(p.items, fits)
	}
	for _, part := range divide(p.items, fitsInEffect) {
		if !slices.ContainsFunc(parts, func(other []item) bool { return slices.Equal(part, other) }) {
			parts = append(parts, part)
		}
	}
	return parts
}

// divide returns sets of items that fit. Every item that fits by itself is in one of them, along with as many others as there is room for.
func divide(items []item, fits func([]item) bool) (parts [][]item) {
	items = sorting.Sorted(slices.Values(items), func(a, b item) int { return cmp.Compare(a.when.from, b.when.from) })
	covered := map[string]bool{}
	for _, first := range items {
		taken := []item{first}
		if covered[first.step] || !fits(taken) {
			continue
		}
		for _, i := range items {
			if i != first && fits(append(taken, i)) {
				taken, covered[i.step] = append(taken, i), true
			}
		}
		parts = append(parts, slices.DeleteFunc(slices.Clone(items), func(i item) bool { return !slices.Contains(taken, i) }))
	}
	return parts
}
