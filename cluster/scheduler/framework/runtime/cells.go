package runtime

import (
	"math/bits"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// cells divides the feasible nodes of an attempt so that the nodes of a cell differ only in the final scores of their ratings. The other
// scores are computed for the first node of each cell.
type cells struct {
	slots  []int32 // the feasible nodes
	of     []int32 // the cell of each
	known  *ratings
	cells  []cell
	first  []int32 // by cell: a slot
	scores Scores  // by cell, without final scores

	rater     rater
	partition framework.Partition
	table     []int32 // cell + 1, by hash of the key, with linear probing
	unrated   []int32 // indices in slots
	buffer    []int32
}

type cell struct {
	key     uint64
	highest int32 // of the sums in its nodes' ratings
}

// divide determines the cells. It returns false if all nodes have to be scored, because a plugin has no fast variant or fails.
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
	x.slots, x.of = slots, slices.Grow(x.of[:0], len(slots))[:len(slots)]
	x.table = helper.Zeroed(x.table, 2<<bits.Len(uint(len(slots))))
	x.cells, x.first, x.unrated, x.buffer = x.cells[:0], x.first[:0], x.unrated[:0], x.buffer[:0]
	for i := x.join(0, len(slots), step); i < len(slots); i = x.join(i+1, len(slots), step) {
		if x.known.nodes.answers[slots[i]].row == 0 {
			x.unrated, x.buffer = append(x.unrated, int32(i)), append(x.buffer, slots[i])
		} else {
			x.open(i, step)
		}
	}
	if len(x.unrated) > 0 && !x.rater.rate(f, c, x.known, x.buffer) {
		return false
	}
	for _, i := range x.unrated {
		if i := int(i); x.join(i, i+1, step) == i {
			x.open(i, step)
		}
	}
	return true
}

// join puts a range of the nodes into existing cells. It stops at a node that has no rating or needs a new cell, and returns its index.
// It calls nothing, so that its variables stay in registers.
func (x *cells) join(from, to int, step uint64) int {
	slots, of, digits := x.slots[:to], x.of[:to], x.partition.Keys[:to]
	ratings, table, cells := x.known.nodes.answers, x.table, x.cells
	for i := from; i < len(slots); i++ {
		r := ratings[slots[i]]
		key := digits[i] + step*uint64(r.row)
		for at := hashOf(key); ; at++ {
			n := table[at&(len(table)-1)] - 1
			if n < 0 {
				return i
			}
			if cell := &cells[n]; cell.key == key {
				if of[i] = n; r.sum > cell.highest {
					cell.highest = r.sum
				}
				break
			}
		}
	}
	return to
}

// open puts the node with an index into a new cell.
func (x *cells) open(i int, step uint64) {
	r := x.known.nodes.answers[x.slots[i]]
	key := x.partition.Keys[i] + step*uint64(r.row)
	x.of[i], x.first, x.cells = int32(len(x.cells)), append(x.first, x.slots[i]), append(x.cells, cell{key, r.sum})
	at := hashOf(key)
	for x.table[at&(len(x.table)-1)] != 0 {
		at++
	}
	x.table[at&(len(x.table)-1)] = int32(len(x.cells))
}

// hashOf multiplies by 2^64 divided by the golden ratio.
func hashOf(key uint64) int { return int(key * 0x9e3779b97f4a7c15 >> 40) }

// best returns the index of the feasible node that TieUpstream selects. Within one level of the heap, that can only be the first maximum.
func (x *cells) best() int {
	totals, ratings, winner := x.scores.Total, x.known.nodes.answers, -1
	var highest int64
	for n, total := range totals {
		highest = max(highest, total+int64(x.cells[n].highest))
	}
	for first := 0; first < len(x.of); first = 2*first + 1 {
		end := min(2*first+1, len(x.of))
		if winner >= 0 { // Only nodes to the left of the winner's descendants come before it.
			end = min(end, (winner+1)<<(bits.Len(uint(first+1))-bits.Len(uint(winner+1)))-1)
		}
		slots := x.slots[first:end]
		for i, n := range x.of[first:end] {
			if totals[n]+int64(ratings[slots[i]].sum) == highest {
				winner = first + i
				break
			}
		}
	}
	return winner
}

// expand writes the scores of all feasible nodes.
func (x *cells) expand(into *Scores) {
	into.Total, into.Plugin = zeroed(into.Total, len(x.of)), into.Plugin[:0]
	for i, n := range x.of {
		into.Total[i] = x.scores.Total[n] + int64(x.known.nodes.answers[x.slots[i]].sum)
	}
	final := x.known.finalNames
	for p, part := range x.scores.Plugin {
		into.Plugin = oneMore(into.Plugin)
		scores, k := zeroed(into.Plugin[p].Scores, len(x.of)), slices.Index(final, part.Name)
		for i, n := range x.of {
			if scores[i] = part.Scores[n]; k >= 0 {
				scores[i] = int64(x.known.finals[int(x.slots[i])*len(final)+k])
			}
		}
		into.Plugin[p] = PluginScores{Name: part.Name, Weight: part.Weight, Scores: scores}
	}
}
