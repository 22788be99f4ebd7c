package runtime

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// rescores reports whether batching goes on if a pod also fits on the previous pod's node (kubernetes/kubernetes pull request 140289).
func (f *Framework) rescores() bool { return f.handle.Minor >= 37 }

// fillRawScores sets a row for each node, with the score of each scorer before normalization. PreScore must have run.
func (f *Framework) fillRawScores(c *framework.Cycle, slots []int32, rows [][]int64) *framework.Status {
	width := len(f.scorers)
	all, column := make([]int64, len(slots)*width), make([]int64, len(slots))
	for n := range rows {
		rows[n] = all[n*width : (n+1)*width]
	}
	for i := range f.scorers {
		if c.SkipScore.Has(f.scorers[i].id) {
			continue
		}
		clear(column)
		if status := f.rawScores(c, &f.scorers[i], slots, column); !status.IsSuccess() {
			return status
		}
		for n, score := range column {
			rows[n][i] = score
		}
	}
	return nil
}

// rescore scores the previous pod's node and returns it to the order. The other nodes keep their raw scores, and all are normalized
// again. It returns the reason why that has failed, or "".
func (b *batch) rescore(c *framework.Cycle, last int32) string {
	f, o := b.f, b.order
	slots := make([]int32, 0, o.Len()+1)
	for _, name := range o.names {
		node := c.Snapshot.Node(name)
		if node == nil {
			return flushNodeMissing
		}
		slots = append(slots, node.Slot)
	}
	slots, c = append(slots, last), c.Clone()
	raw := append(o.raw, nil)
	if f.preScore(c, slots) != nil || f.fillRawScores(c, slots[o.Len():], raw[o.Len():]) != nil {
		return flushRescoreError
	}
	totals, column := make([]int64, len(slots)), make([]int64, len(slots))
	for i := range f.scorers {
		p := &f.scorers[i]
		if c.SkipScore.Has(p.id) {
			continue
		}
		for n := range column {
			column[n] = raw[n][i]
		}
		if normalize(c, p, slots, column) != nil {
			return flushRescoreError
		}
		for n, score := range column {
			totals[n] += p.weight * score
		}
	}
	o.names, o.totals, o.raw, o.sorted = append(o.names, b.chosen), totals, raw, false
	return ""
}
