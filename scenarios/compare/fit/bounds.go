package fit

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// amounts are quantities of resources: CPU in thousandths, the others in units.
type amounts map[corev1.ResourceName]int64

func amountsOf(list corev1.ResourceList) amounts {
	a := amounts{}
	for _, name := range api.SortedKeys(list) {
		if q := list[name]; name == corev1.ResourceCPU {
			a[name] = q.MilliValue()
		} else if !q.IsZero() {
			a[name] = q.Value()
		}
	}
	return a
}

// times returns how often a request fits into a. It is 0 for an empty request.
func (a amounts) times(request amounts) (n int64) {
	n = -1
	for name, amount := range request { //sim:unordered finds the minimum
		if amount > 0 && (n < 0 || a[name]/amount < n) {
			n = max(0, a[name]/amount)
		}
	}
	return max(0, n)
}

// A cell is the nodes of one pool in one zone. cells is a set of them, with a byte for each that is 1 or 0, so that it can be a map's key.
type cells string

func (c cells) has(cell int) bool { return c[cell] == 1 }

// filtered returns the cells for which keep is true.
func (c cells) filtered(keep func(cell int) bool) cells {
	kept := make([]byte, len(c))
	for cell := range kept {
		if c.has(cell) && keep(cell) {
			kept[cell] = 1
		}
	}
	return cells(kept)
}

// union returns the cells of both sets. other may be the zero value.
func (c cells) union(other cells) cells {
	both := []byte(c)
	for cell := range len(other) {
		both[cell] |= other[cell]
	}
	return cells(both)
}

func (c cells) isEmpty() bool { return !slices.Contains([]byte(c), 1) }

func (c cells) within(other cells) bool { return c.filtered(other.has) == c }

// dimension is something that nodes offer: a resource, or room for the pods of one group. The zero value counts the nodes that take pods.
type dimension struct {
	resource corev1.ResourceName
	group    *group
}

// of returns how much of it a node offers that has this much free.
func (d dimension) of(free amounts) int64 {
	switch {
	case d == dimension{}:
		return min(1, int64(len(free)))
	case d.group == nil:
		return max(0, free[d.resource])
	case d.group.exclusive:
		return min(1, free.times(d.group.least))
	}
	return free.times(d.group.least)
}

// bound says that some cells must offer at least what the pods need that can run nowhere else. It ignores how pods pack, so a sizing that
// satisfies all bounds may still fail in the simulation.
type bound struct {
	cells     cells
	dimension int
	// need is the pods' sum. today is what today's nodes offer; no sizing has to offer more.
	need, today int64
	// lessLargest is true for the loss of a node. lost describes the loss, and is empty if there is none.
	lessLargest bool
	lost        string
	// ofZones is true if the bound counts the zones that offer anything.
	ofZones bool
	// lacking, if not empty, is the result of describe.
	lacking string
}

// addBounds computes the bounds for the cluster as it is, without its largest node, and without each zone.
func (m *model) addBounds() {
	requested := map[corev1.ResourceName]bool{}
	for _, g := range m.groups {
		for name := range g.total { //sim:unordered builds another map
			requested[name] = true
		}
	}
	for _, d := range m.dormant {
		for _, name := range api.SortedKeys(d.pods[0].need) {
			requested[name] = true
		}
	}
	m.dimensions = []dimension{{}}
	for _, name := range api.SortedKeys(requested) {
		m.dimensions = append(m.dimensions, dimension{resource: name})
	}
	for _, g := range m.groups {
		if g.exclusive || g.large {
			m.dimensions = append(m.dimensions, dimension{group: g})
		}
	}
	// Spot nodes must not become necessary for pods that do without them today.
	m.addBoundsFor(bound{}, func(g *group, cell int) bool { return g.onSpot || !m.pools[cell/len(m.zones)].Spot })
	m.addBoundsFor(bound{lessLargest: true, lost: "a node"}, func(g *group, _ int) bool { return !g.tied })
	for z, zone := range m.zones {
		if zone != "" {
			m.addBoundsFor(bound{lost: "zone " + zone}, func(_ *group, cell int) bool { return cell%len(m.zones) != z })
		}
	}
}

// addBoundsFor adds bounds like b for each set of cells that a group may use, and for all cells. A group without any needs nothing.
func (m *model) addBoundsFor(b bound, usable func(g *group, cell int) bool) {
	add := func(set cells, dimension int, need int64) {
		b.cells, b.dimension, b.need = set, dimension, need
		if b.today = m.offered(m.today(), &b); need > 0 && b.today > 0 {
			m.bounds = append(m.bounds, b)
		}
	}
	needs, all := map[cells]amounts{}, make([]byte, len(m.pools)*len(m.zones))
	for _, g := range m.groups {
		set := g.cells.filtered(func(cell int) bool { return usable(g, cell) })
		if set.isEmpty() {
			continue
		}
		if needs[set] == nil {
			needs[set] = amounts{}
		}
		needs[set].add(g.total, 1)
		for cell := range all {
			all[cell] |= set[cell]
		}
		if own := slices.Index(m.dimensions, dimension{group: g}); own >= 0 {
			add(set, own, g.count)
		}
	}
	if needs[cells(all)] == nil {
		needs[cells(all)] = amounts{}
	}
	sets := api.SortedKeys(needs)
	for _, set := range sets {
		sum := amounts{}
		for _, part := range sets {
			if part.within(set) {
				sum.add(needs[part], 1)
			}
		}
		for i, d := range m.dimensions {
			add(set, i, sum[d.resource])
		}
	}
}

func (a amounts) add(other amounts, times int64) {
	for name, amount := range other { //sim:unordered builds another map
		a[name] += amount * times
	}
}

// supply is what the nodes of a pool offer, by zone and dimension: in all, and on the node that offers most.
type supply struct{ sum, largest [][]int64 }

// supplyOf returns what a pool offers with a choice.
func (m *model) supplyOf(p *pool, c choice) *supply {
	if s := p.supplies[c]; s != nil {
		return s
	}
	s := &supply{}
	for range m.zones {
		s.sum, s.largest = append(s.sum, make([]int64, len(m.dimensions))), append(s.largest, make([]int64, len(m.dimensions)))
	}
	for i := range c.count {
		n := p.node(c, i)
		z := slices.Index(m.zones, n.zone)
		for k, d := range m.dimensions {
			s.sum[z][k], s.largest[z][k] = s.sum[z][k]+d.of(n.free), max(s.largest[z][k], d.of(n.free))
		}
	}
	p.supplies[c] = s
	return s
}

// offered returns what a sizing offers for a bound.
func (m *model) offered(l sizing, b *bound) int64 {
	if b.ofZones {
		return m.zonesOffering(l, b)
	}
	var sum, largest int64
	for i, p := range m.pools {
		s := m.supplyOf(p, l[i])
		for z := range m.zones {
			if b.cells.has(i*len(m.zones) + z) {
				sum, largest = sum+s.sum[z][b.dimension], max(largest, s.largest[z][b.dimension])
			}
		}
	}
	if b.lessLargest {
		return sum - largest
	}
	return sum
}

func (m *model) zonesOffering(l sizing, b *bound) (zones int64) {
	for z := range m.zones {
		for i, p := range m.pools {
			if b.cells.has(i*len(m.zones)+z) && m.supplyOf(p, l[i]).sum[z][b.dimension] > 0 {
				zones++
				break
			}
		}
	}
	return zones
}

// violated returns a bound that a sizing does not satisfy, or nil. Resources must suffice for slack percent more than the pods need.
func (m *model) violated(l sizing, slack int64) *bound {
	for i := range m.bounds {
		b := &m.bounds[i]
		need := b.need
		if d := m.dimensions[b.dimension]; d.resource == corev1.ResourceCPU || d.resource == corev1.ResourceMemory {
			need += need / 100 * slack
		}
		if m.offered(l, b) < min(need, b.today) {
			return b
		}
	}
	return nil
}

// describe says what is lacking if a bound is violated.
func (m *model) describe(b *bound) string {
	d := m.dimensions[b.dimension]
	text := fmt.Sprintf("too little %s", d.resource)
	switch {
	case b.lacking != "":
		return b.lacking
	case d.group != nil:
		text = "too few nodes with room for the pods of " + d.group.name
	case d.resource == corev1.ResourcePods:
		text = "room for too few pods"
	}
	if b.lost != "" {
		text += " after the loss of " + b.lost
	}
	most := &group{}
	for _, g := range m.groups {
		if g.excess[d.resource] > most.excess[d.resource] && !g.cells.filtered(b.cells.has).isEmpty() {
			most = g
		}
	}
	if most.name != "" {
		text += "; " + most.name + " uses more than it requests"
	}
	return text
}

// addPlaces adds a bound on a number of nodes or zones, unless there is one as strict.
func (m *model) addPlaces(b bound) {
	b.dimension = slices.Index(m.dimensions, dimension{})
	m.addStrictest(b)
}

func (m *model) addStrictest(b bound) {
	covers := func(old bound) bool {
		return old.cells == b.cells && old.dimension == b.dimension && old.ofZones == b.ofZones && !old.lessLargest && old.need >= b.need
	}
	if b.today = m.offered(m.today(), &b); !slices.ContainsFunc(m.bounds, covers) {
		m.bounds = append(m.bounds, b)
	}
}

// addSpreadBounds requires enough nodes and zones that no loss must take more replicas of a workload than today.
func (m *model) addSpreadBounds() {
	usable := map[string]cells{}
	for _, g := range m.groups {
		usable[g.name] = g.cells.union(usable[g.name])
	}
	for _, loss := range losses {
		if loss == drill.ZoneLoss && slices.Contains(m.zones, "") { // Nodes without a zone can take any number.
			continue
		}
		spreads := m.placement.spreads(loss)
		for _, name := range api.SortedKeys(spreads) {
			if s := spreads[name]; s.lowest() > 0 {
				m.addPlaces(bound{
					cells: usable[name], need: int64((s.replicas + s.together - 1) / s.together), ofZones: loss == drill.ZoneLoss,
					lacking: fmt.Sprintf("%s with fewer than today's %d of %d replicas after %s", name, s.lowest(), s.replicas, trialNames[loss]),
				})
			}
		}
	}
}

// addReservationBounds requires room for dormant pods beside the running ones. usable has the cells of each.
func (m *model) addReservationBounds(usable map[*resident]cells) {
	for _, d := range m.dormant {
		for _, r := range d.pods {
			m.addPlaces(bound{cells: usable[r], need: 1, lacking: "no node for " + d.name})
		}
	}
	for _, pods := range m.reservations {
		set, sum := cells(""), amounts{}
		for _, r := range pods {
			set = usable[r].union(set)
			sum.add(r.need, 1)
		}
		for _, g := range m.groups {
			if g.cells.within(set) && !isCronJob(g.name) {
				sum.add(g.total, 1)
			}
		}
		for i, d := range m.dimensions {
			if sum[d.resource] > 0 {
				m.addStrictest(bound{cells: set, dimension: i, need: sum[d.resource], lacking: fmt.Sprintf("too little room (%s) for %s to start", d.resource, pods[0].workload)})
			}
		}
	}
}
