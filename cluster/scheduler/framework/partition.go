package framework

import "math/bits"

// LocalFilter is a FilterPlugin whose result depends only on the NodeInfo and on some of the pod's data. The runtime keeps the result
// until the node or one of its pods changes. An ObjectFilter is treated in this way too.
type LocalFilter interface {
	FilterPlugin
	// AppendLocalFilterClass appends a self-delimiting encoding of this data. It is called after PreFilter.
	AppendLocalFilterClass(key []byte, c *Cycle) []byte
}

// SieveFilter is a FilterPlugin that never returns an error, and can test many nodes at once if nobody asks for the reasons.
type SieveFilter interface {
	FilterPlugin
	// Sift removes the nodes that Filter rejects from slots, in place, and keeps the order of the others.
	Sift(c *Cycle, slots []int32) []int32
}

// LocalScorer is a ScorePlugin whose raw score depends only on the NodeInfo and on some of the attempt's data. The runtime keeps the
// score until the node or one of its pods changes. NormalizeScore may get only some of the nodes that have equal raw scores.
type LocalScorer interface {
	ScorePlugin
	// AppendLocalScoreClass appends a self-delimiting encoding of this data. It is called after PreScore.
	AppendLocalScoreClass(key []byte, c *Cycle) []byte
}

// PartitionScorer is a ScorePlugin that can tell which nodes get equal scores in an attempt. Score and NormalizeScore may then get only
// some of these nodes.
type PartitionScorer interface {
	ScorePlugin
	// Partition gives different keys to nodes whose raw or normalised scores may differ. It is called after PreScore.
	Partition(c *Cycle, slots []int32, p *Partition)
}

// Partition divides a list of nodes by their keys. A key is a number with one digit for each property of the node that matters.
type Partition struct {
	// Keys contains a key for each node of the list.
	Keys []uint64

	step uint64 // of the next digit; 0 after an overflow
}

// Reset makes the keys of a number of nodes equal.
func (p *Partition) Reset(nodes int) {
	if cap(p.Keys) < nodes {
		p.Keys = make([]uint64, nodes)
	}
	p.Keys, p.step = p.Keys[:nodes], 1
	clear(p.Keys)
}

// Digit makes room for a property whose values differ by less than width. The caller adds step times the value to each key.
func (p *Partition) Digit(width uint64) (step uint64) {
	step = p.step
	high, low := bits.Mul64(step, width)
	if p.step = low; high != 0 {
		p.step = 0
	}
	return step
}

// Overflowed reports whether the digits did not fit, so that equal keys mean nothing.
func (p *Partition) Overflowed() bool { return p.step == 0 }
