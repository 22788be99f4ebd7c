package runtime

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// ratings contains the scores of the local scorers for a class of pods. Those of a scorer without NormalizeScore are final. The others
// are raw, and nodes with equal raw scores share a row.
type ratings struct {
	nodes    []rating // by slot
	snapshot *framework.Snapshot
	follower framework.Follower
	// final and raw contain indices in Framework.scorers.
	final, raw []int
	finalNames []string
	finals     []uint8          // by slot, then in the order of final
	rows       map[string]int32 // by their encoded scores
	columns    [][]int64        // by index in Framework.scorers, then by row - 1
}

// rating is what an attempt reads about a node.
type rating struct {
	row int32 // from 1; 0 means that the node has no rating
	sum int32 // of the final scores, with their weights
}

// rowLimit is the number of rows at which a class starts anew, because rows that no node has any more are not removed.
const rowLimit = 4096

// rater finds and completes ratings. Its fields are buffers.
type rater struct {
	scores [][]int64 // by index in Framework.scorers
	key    []byte
}

// find returns the ratings of the pod's class, or nil if a plugin has no fast variant or the class is new.
func (r *rater) find(f *Framework, c *framework.Cycle) *ratings {
	r.key = r.key[:0]
	for i := range f.scorers {
		switch p := &f.scorers[i]; {
		case c.SkipScore.Has(p.id):
		case p.local != nil:
			r.key = p.local.AppendLocalScoreClass(append(r.key, byte(p.id)), c)
		case p.partition == nil:
			return nil
		}
	}
	known, found := f.ratings.Find(r.key)
	if !found {
		known.snapshot = nil
		return nil
	}
	if known.snapshot != c.Snapshot || len(known.rows) > rowLimit {
		known.reset(f, c)
	}
	if more := len(c.Snapshot.Nodes) - len(known.nodes); more > 0 {
		known.nodes, known.finals = append(known.nodes, make([]rating, more)...), append(known.finals, make([]uint8, more*len(known.final))...)
	}
	known.follower.Follow(c.Snapshot, func(slot int32) { known.nodes[slot] = rating{} })
	return known
}

func (k *ratings) reset(f *Framework, c *framework.Cycle) {
	k.snapshot, k.nodes, k.finals = c.Snapshot, k.nodes[:0], k.finals[:0]
	k.final, k.finalNames, k.raw, k.rows, k.columns = nil, nil, nil, map[string]int32{}, make([][]int64, len(f.scorers))
	for i := range f.scorers {
		switch p := &f.scorers[i]; {
		case p.local == nil || c.SkipScore.Has(p.id):
		case p.normalize == nil:
			k.final, k.finalNames = append(k.final, i), append(k.finalNames, p.plugin.Name())
		default:
			k.raw = append(k.raw, i)
		}
	}
}

// rate runs the local scorers for nodes. It returns false if one fails or returns an invalid score.
func (r *rater) rate(f *Framework, c *framework.Cycle, known *ratings, slots []int32) bool {
	r.scores = append(r.scores, make([][]int64, max(len(f.scorers)-len(r.scores), 0))...)
	for _, scorers := range [...][]int{known.final, known.raw} {
		for _, i := range scorers {
			if r.scores[i] = zeroed(r.scores[i], len(slots)); !f.rawScores(c, &f.scorers[i], slots, r.scores[i]).IsSuccess() {
				return false
			}
		}
	}
	row := int32(0)
	for n, slot := range slots {
		var sum int64
		for k, i := range known.final {
			score := r.scores[i][n]
			if sum += f.scorers[i].weight * score; score < framework.MinNodeScore || score > framework.MaxNodeScore || sum > math.MaxInt32 {
				return false
			}
			known.finals[int(slot)*len(known.final)+k] = uint8(score)
		}
		if n == 0 || slices.ContainsFunc(known.raw, func(i int) bool { return r.scores[i][n] != r.scores[i][n-1] }) {
			row = r.row(known, n)
		}
		known.nodes[slot] = rating{row, int32(sum)}
	}
	return true
}

// row returns the row for the raw scores of the n-th node that is being rated.
func (r *rater) row(known *ratings, n int) int32 {
	r.key = r.key[:0]
	for _, i := range known.raw {
		r.key = binary.AppendVarint(r.key, r.scores[i][n])
	}
	row := known.rows[string(r.key)]
	if row == 0 {
		row = int32(len(known.rows) + 1)
		known.rows[string(r.key)] = row
		for _, i := range known.raw {
			known.columns[i] = append(known.columns[i], r.scores[i][n])
		}
	}
	return row
}

// read copies the raw scores of the scorer with an index. It leaves out final scores.
func (k *ratings) read(scorer int, slots []int32, scores []int64) {
	if column := k.columns[scorer]; column != nil {
		for i, slot := range slots {
			scores[i] = column[k.nodes[slot].row-1]
		}
	}
}
