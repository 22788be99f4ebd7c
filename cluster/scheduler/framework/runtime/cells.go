package runtime

import (
	"math/bits"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// cells divides the feasible nodes of an attempt so that the nodes of a cell differ only in the final scores of their ratings. The other
// scores are computed for the first node of each cell.
type cells struct {
	slots  []int32 // the feasible nodes
	of     []uint8 // the cell of each, as a place in table
	known  *ratings
	table  [256]cell // by hash of the key, with linear probing
	used   []uint8   // the places in table
	first  []int32   // for each of used: a slot
	scores Scores    // for each of used, without final scores

	rater     rater
	partition framework.Partition
	unrated   []int32 // indices in slots
	buffer    []int32
}

type cell struct {
	key     uint64
	highest int32 // of the sums in its nodes' ratings
	number  int32 // its index in used + 1; 0 if the place is free
}

// cellLimit keeps the table sparse. With more cells, little would be saved.
const cellLimit = 160

// divide determines the cells. It returns false if all nodes have to be scored: if a plugin has no fast variant or fails, or if there are
// too many cells.
func (x *cells) divide(f *Framework, c *framework.Cycle, slots []int32) bool {
	if f.plain || len(slots) < classPays || len(f.config.Extenders) > 0 {
		return false
	}
	if x.known = x.rater.find(f, c); x.known == nil {
		return false
	}
	x.partition.Reset(len(slots))
	for i := range f.scorers {
		if p := &f.scorers[i]; p.local == nil && !c.SkipScore.Has(p.id) {
			p.partition.Partition(c, slots, &x.partition)
		}
	}
	step := x.partition.Digit(uint64(len(x.known.rows) + len(slots) + 1)) // Each node may get a new row.
	if x.partition.Overflowed() {
		return false
	}
	for _, at := range x.used {
		x.table[at] = cell{}
	}
	x.slots, x.of = slots, slices.Grow(x.of[:0], len(slots))[:len(slots)]
	x.used, x.first, x.unrated, x.buffer = x.used[:0], x.first[:0], x.unrated[:0], x.buffer[:0]
	for i := x.join(0, step); i < len(slots); i = x.join(i+1, step) {
		if x.known.nodes[slots[i]].row == 0 {
			x.unrated, x.buffer = append(x.unrated, int32(i)), append(x.buffer, slots[i])
		} else if !x.put(i, step) {
			return false
		}
	}
	if len(x.unrated) > 0 && !x.rater.rate(f, c, x.known, x.buffer) {
		return false
	}
	return !slices.ContainsFunc(x.unrated, func(i int32) bool { return !x.put(int(i), step) })
}

// join is put for the usual nodes from an index on: those whose cell exists and is at the first place tried. It returns the index of the
// first other node. It calls nothing, so that its variables stay in registers.
func (x *cells) join(from int, step uint64) int {
	if step == 1 && len(x.known.rows) == 1 && from > 0 {
		return x.continueRun(from)
	}
	slots, ratings := x.slots, x.known.nodes
	of, digits := x.of[:len(slots)], x.partition.Keys[:len(slots)]
	for i := uint(from); i < uint(len(slots)); i++ {
		r := ratings[slots[i]]
		key := digits[i] + step*uint64(r.row)
		at := placeOf(key)
		cell := &x.table[at]
		if cell.key != key || cell.number == 0 {
			return int(i)
		}
		if of[i] = at; r.sum > cell.highest {
			cell.highest = r.sum
		}
	}
	return len(slots)
}

// continueRun is join if there is only one cell.
func (x *cells) continueRun(from int) int {
	ratings, at := x.known.nodes, x.of[from-1]
	before, rest, of := ratings[x.slots[from-1]], x.slots[from:], x.of[from:]
	if before.row == 0 {
		return from
	}
	n, highest := 0, x.table[at].highest
	for of = of[:len(rest)]; n < len(rest) && ratings[rest[n]].row == before.row; n++ {
		of[n], highest = at, max(highest, ratings[rest[n]].sum)
	}
	x.table[at].highest = highest
	return from + n
}

// put puts the node with an index into its cell. It returns false if that would be one cell too many.
func (x *cells) put(i int, step uint64) bool {
	r := x.known.nodes[x.slots[i]]
	key := x.partition.Keys[i] + step*uint64(r.row)
	at := placeOf(key)
	for x.table[at].number != 0 && x.table[at].key != key {
		at++
	}
	if x.table[at].number == 0 {
		x.used, x.first = append(x.used, at), append(x.first, x.slots[i])
		x.table[at] = cell{key: key, number: int32(len(x.used))}
	}
	x.of[i], x.table[at].highest = at, max(x.table[at].highest, r.sum)
	return len(x.used) <= cellLimit
}

// placeOf multiplies by 2^64 divided by the golden ratio, which puts keys that are close to each other far apart.
func placeOf(key uint64) uint8 { return uint8(key * 0x9e3779b97f4a7c15 >> 56) }

// cellOf returns the index in scores for the node with an index.
func (x *cells) cellOf(i int) int32 { return x.table[x.of[i]].number - 1 }

// best returns the index of the feasible node that TieUpstream selects. Within one level of the heap, that can only be the first maximum.
func (x *cells) best() int {
	totals, ratings, winner := x.scores.Total, x.known.nodes, -1
	var highest int64
	for n, total := range totals {
		highest = max(highest, total+int64(x.table[x.used[n]].highest))
	}
	for first := 0; first < len(x.of); first = 2*first + 1 {
		end := min(2*first+1, len(x.of))
		if winner >= 0 { // Only nodes to the left of the winner's descendants come before it.
			end = min(end, (winner+1)<<(bits.Len(uint(first+1))-bits.Len(uint(winner+1)))-1)
		}
		for i := first; i < end; i++ {
			if totals[x.cellOf(i)]+int64(ratings[x.slots[i]].sum) == highest {
				winner = i
				break
			}
		}
	}
	return winner
}

// expand writes the scores of all feasible nodes.
func (x *cells) expand(into *Scores) {
	into.Total, into.Plugin = zeroed(into.Total, len(x.of)), into.Plugin[:0]
	for i := range x.of {
		into.Total[i] = x.scores.Total[x.cellOf(i)] + int64(x.known.nodes[x.slots[i]].sum)
	}
	final := x.known.finalNames
	for p, part := range x.scores.Plugin {
		into.Plugin = oneMore(into.Plugin)
		scores, k := zeroed(into.Plugin[p].Scores, len(x.of)), slices.Index(final, part.Name)
		for i := range x.of {
			if scores[i] = part.Scores[x.cellOf(i)]; k >= 0 {
				scores[i] = int64(x.known.finals[int(x.slots[i])*len(final)+k])
			}
		}
		into.Plugin[p] = PluginScores{Name: part.Name, Weight: part.Weight, Scores: scores}
	}
}
