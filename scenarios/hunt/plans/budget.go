package plans

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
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

var unlimitedBudget = Budget{Nodes: math.MaxInt, Hosts: math.MaxInt, Zones: math.MaxInt}

// DefaultBudget is one node, and a minority of the control plane's hosts.
var DefaultBudget = Budget{Nodes: 1, Hosts: -1}

// Fits returns an error if a budget, which may be nil, asks for faults that cannot happen in the scenario.
func (g *Ground) Fits(b *Budget) error {
	if b != nil && b.Zones > 0 && len(g.Zones) == 0 {
		return errors.New("the loss of a zone cannot be tried: the nodes are not in several zones")
	}
	return nil
}

func (b Budget) String() string {
	hosts := "a minority of the control plane's hosts"
	if b.Hosts >= 0 {
		hosts = units.Count(b.Hosts, "control-plane host")
	}
	text := fmt.Sprintf("%s and %s at a time", units.Count(b.Nodes, "node"), hosts)
	if b.Zones > 0 {
		text += ", and the loss of " + units.Count(b.Zones, "zone")
	}
	return text
}

// Class is what a fault or an operation takes from the budget.
type Class int

const (
	Nothing Class = iota
	OneNode
	OneHost
	OneZone
	// AllNodes is within the budget only if that has as many nodes.
	AllNodes
	// AllServers stands for the nodes of all built servers.
	AllServers
)

// Recovery is the time after a disturbance that still counts as one: a node's loss shows after 50 s, and its pods start elsewhere.
const Recovery = 90 * time.Second

// Ledger keeps who is away when.
type Ledger struct {
	ground  *Ground
	budget  Budget
	entries []Entry
	// peaks are the most machines of each class at a time.
	peaks [OneZone + 1]int
}

// Entry says which machine or zone is disturbed, and when.
type Entry struct {
	Class Class
	Who   string
	When  timeline.Span
}

func NewLedger(g *Ground, b Budget) *Ledger {
	if b.Hosts < 0 {
		b.Hosts = (len(g.Hosts) - 1) / 2
	}
	return &Ledger{ground: g, budget: b}
}

// Take enters a disturbance if the budget has room for it.
func (l *Ledger) Take(c Class, who string, when timeline.Span) bool {
	if c == Nothing {
		return true
	}
	if c == AllNodes || c == AllServers {
		return l.takeAll(l.nodesOf(c), when)
	}
	when.To += Recovery
	away := []string{who}
	for _, e := range l.entries {
		if !e.When.Overlaps(when) {
			continue
		}
		if e.Class == OneZone || c == OneZone { // A zone has machines of every class.
			if e.Class != c {
				return false
			}
		}
		if e.Class == c && !slices.Contains(away, e.Who) {
			away = append(away, e.Who)
		}
	}
	used := len(away)
	if c != OneHost { // What the scenario does itself counts as well.
		for _, busy := range l.ground.Busy {
			if busy.Overlaps(when) {
				used++
			}
		}
	}
	if used > [...]int{Nothing: 0, OneNode: l.budget.Nodes, OneHost: l.budget.Hosts, OneZone: l.budget.Zones}[c] {
		return false
	}
	l.peaks[c] = max(l.peaks[c], used)
	l.entries = append(l.entries, Entry{c, who, when})
	return true
}

// nodesOf returns the nodes for which AllNodes or AllServers stands.
func (l *Ledger) nodesOf(c Class) []string {
	if c == AllServers {
		return l.ground.Services.Nodes()
	}
	return l.ground.Nodes
}

// takeAll enters a disturbance of some nodes, if there is room for all of them.
func (l *Ledger) takeAll(nodes []string, when timeline.Span) bool {
	entries, peaks := slices.Clone(l.entries), l.peaks
	for _, node := range nodes {
		if !l.Take(OneNode, node, when) {
			l.entries, l.peaks = entries, peaks
			return false
		}
	}
	return true
}

// Exceeds says how a plan goes beyond a budget, or returns "".
func (l *Ledger) Exceeds(b Budget) string {
	allowed := NewLedger(l.ground, b).budget
	var parts []string
	for _, c := range []struct {
		class   Class
		allowed int
		thing   string
	}{{OneNode, allowed.Nodes, "node"}, {OneHost, allowed.Hosts, "control-plane host"}, {OneZone, allowed.Zones, "zone"}} {
		if l.peaks[c.class] > c.allowed {
			parts = append(parts, units.Count(l.peaks[c.class], c.thing)+" at a time")
		}
	}
	return strings.Join(parts, ", ")
}

// Exceeds says how a single disturbance, together with the scenario's own, goes beyond a budget, or returns "".
func (g *Ground) Exceeds(c Class, when timeline.Span, b Budget) string {
	l := NewLedger(g, unlimitedBudget)
	l.Take(c, "", when)
	return l.Exceeds(b)
}

// Parts divides a plan that exceeds a budget into sets of items that don't: first by the machines that they hit, then also by their effect.
func (g *Ground) Parts(p *Plan, b Budget) (parts [][]Item) {
	fits := func(items []Item) bool {
		l := NewLedger(g, b)
		return !slices.ContainsFunc(items, func(i Item) bool { return !l.Take(i.Class, i.Who, i.When) })
	}
	fitsInEffect := func(items []Item) bool { return fits(items) && g.ExceedsInEffect(p, items, b) == "" }
	if p.Beyond != "" {
		parts = divide(p.Items, fits)
	}
	for _, part := range divide(p.Items, fitsInEffect) {
		if !slices.ContainsFunc(parts, func(other []Item) bool { return slices.Equal(part, other) }) {
			parts = append(parts, part)
		}
	}
	return parts
}

// divide returns sets of items that fit. Every item that fits by itself is in one of them, along with as many others as there is room for.
func divide(items []Item, fits func([]Item) bool) (parts [][]Item) {
	items = slices.SortedStableFunc(slices.Values(items), func(a, b Item) int { return cmp.Compare(a.When.From, b.When.From) })
	covered := map[string]bool{}
	for _, first := range items {
		taken := []Item{first}
		if covered[first.Step] || !fits(taken) {
			continue
		}
		for _, i := range items {
			if i != first && fits(append(taken, i)) {
				taken, covered[i.Step] = append(taken, i), true
			}
		}
		parts = append(parts, slices.DeleteFunc(slices.Clone(items), func(i Item) bool { return !slices.Contains(taken, i) }))
	}
	return parts
}

// ExhaustedPercent is the share of the window in which the scenario's own steps leave no room for the fault of a node.
func (g *Ground) ExhaustedPercent(b Budget) (percent int) {
	if b.Nodes == 0 || len(g.Nodes) == 0 {
		return 0
	}
	step := g.Window() / 100
	for at := step / 2; at < 100*step; at += step {
		if !NewLedger(g, b).Take(OneNode, "", timeline.Span{From: at, To: at}) {
			percent++
		}
	}
	return percent
}
