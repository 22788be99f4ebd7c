package podtopologyspread

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// scoreState is the plugin's state for scoring during an attempt.
type scoreState struct {
	layout      *layout
	tally       *tally
	constraints []constraint
	weights     []float64
	ignored     []bool // by slot: the nodes that get a score of 0 because they lack a label; nil if none do
	bare        bool   // whether the nodes to score have no pods; see framework.NodeInfo.Bare
}

// PreScore skips Score for pods without ScheduleAnyway constraints.
func (p *PodTopologySpread) PreScore(c *framework.Cycle, feasible []int32) *framework.Status {
	constraints, err := p.constraints(c.Pod.Pod, corev1.ScheduleAnyway)
	if err != nil {
		return errorf("calculating preScoreState: %w", err)
	}
	if len(constraints) == 0 {
		return skip
	}
	requireAll := len(c.Pod.Pod.Spec.TopologySpreadConstraints) > 0 || !p.system
	l, t := p.tally(c, constraints, requireAll)
	s := &scoreState{layout: l, tally: t, constraints: constraints, bare: c.Bare != nil, weights: make([]float64, len(constraints))}
	if requireAll {
		s.ignored = l.lacksKey
	}
	for i := range constraints {
		s.weights[i] = normalizingWeight(p.size(c, s, i, feasible))
	}
	c.Write(p.scoreState, s)
	return nil
}

// ignores reports whether a node is excluded from scoring.
func (s *scoreState) ignores(slot int32) bool { return s.ignored != nil && s.ignored[slot] }

// size returns the number of domains that contain feasible nodes. For hostnames, this is the number of nodes.
//
// It also records upstream's work for the constraint. Its PreScore visits all nodes, and counts pods in these domains. For hostnames,
// its Score counts the pods of the feasible nodes instead.
func (p *PodTopologySpread) size(c *framework.Cycle, s *scoreState, i int, feasible []int32) (n int) {
	part, of := &s.tally.parts[i], &s.constraints[i]
	c.Spend(framework.StagePreScore, framework.StepSpreadNode, int64(c.Snapshot.Len()))
	if part.hosts {
		n, pods := s.hosts(c.Snapshot.PodCount, feasible)
		spend(c, framework.StageScore, of, pods)
		return n
	}
	p.seen = helper.Zeroed(p.seen, len(part.members)+1) // The additional element is for nodes without the label.
	possible := len(part.members) + int(bit(s.ignored == nil && part.lacking > 0))
	for _, slot := range feasible {
		if d := part.places[slot].domain + 1; !p.seen[d] && !s.ignores(slot) {
			p.seen[d] = true
			if n++; n == possible {
				break
			}
		}
	}
	spend(c, framework.StagePreScore, of, part.pods*int64(min(int32(n), part.counted))/int64(max(part.counted, 1)))
	return n
}

// hosts counts the feasible nodes that are not ignored, and their pods.
func (s *scoreState) hosts(podCount []int64, feasible []int32) (n int, pods int64) {
	if s.ignored == nil || !slices.ContainsFunc(s.layout.topologies, func(t topology) bool { return t.lacking > 0 }) {
		for _, slot := range feasible {
			pods += podCount[slot]
		}
		return len(feasible), pods
	}
	for _, slot := range feasible {
		if !s.ignored[slot] {
			n++
			pods += podCount[slot]
		}
	}
	return n, pods
}

// normalizingWeight returns a weight that increases with the number of domains, because small domains have low counts.
func normalizingWeight(domains int) float64 { return math.Log(float64(domains + 2)) }

// Score returns the weighted sum of the matching pods in the node's domains. Before NormalizeScore, lower is better.
func (p *PodTopologySpread) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	var score [1]int64
	p.ScoreSlots(c, []int32{node.Slot}, score[:])
	return score[0], nil
}

// ScoreSlots implements framework.ColumnScorer.
func (p *PodTopologySpread) ScoreSlots(c *framework.Cycle, slots []int32, scores []int64) {
	s := framework.StateOf[scoreState](c, p.scoreState)
	p.sums = helper.Zeroed(p.sums, len(slots))
	sums := p.sums
	for i := range s.constraints {
		// Adding maxSkew-1 reduces the relative influence of differences that the constraint allows.
		part, weight, allowed := &s.tally.parts[i], s.weights[i], float64(s.constraints[i].maxSkew-1)
		places, byDomain, bySlot, hosts := part.places, part.sums, part.matching, part.hosts
		for n, slot := range slots {
			var matching int32
			switch domain := places[slot].domain; {
			case domain < 0:
				continue
			case !hosts:
				matching = byDomain[domain]
			case !s.bare:
				matching = bySlot[slot]
			}
			sums[n] += float64(float64(matching)*weight) + allowed
		}
	}
	for n, slot := range slots {
		if scores[n] = 0; !s.ignores(slot) {
			scores[n] = int64(math.Round(sums[n]))
		}
	}
}

// Partition implements framework.PartitionScorer. A score depends on the node's domains, and for hostnames on its matching pods.
func (p *PodTopologySpread) Partition(c *framework.Cycle, slots []int32, into *framework.Partition) {
	s := framework.StateOf[scoreState](c, p.scoreState)
	addDigit(into, slots, s.layout.kinds, len(s.layout.kindIDs))
	for i := range s.tally.parts {
		if part := &s.tally.parts[i]; part.hosts {
			addDigit(into, slots, part.matching, part.total+1)
		}
	}
}

func addDigit(p *framework.Partition, slots, bySlot []int32, width int) {
	if width == 1 {
		return
	}
	keys, step := p.Keys[:len(slots)], p.Digit(uint64(width))
	for i, slot := range slots {
		keys[i] += step * uint64(bySlot[slot])
	}
}

// NormalizeScore inverts the scores, so that the lowest becomes the best. Nodes that are excluded from scoring get 0.
func (p *PodTopologySpread) NormalizeScore(c *framework.Cycle, slots []int32, scores []int64) *framework.Status {
	s := framework.StateOf[scoreState](c, p.scoreState)
	smallest, largest := int64(math.MaxInt64), int64(0)
	for i, score := range scores {
		if !s.ignores(slots[i]) {
			smallest, largest = min(smallest, score), max(largest, score)
		}
	}
	for i, score := range scores {
		switch {
		case s.ignores(slots[i]):
			scores[i] = 0
		case largest == 0:
			scores[i] = framework.MaxNodeScore
		default:
			scores[i] = framework.MaxNodeScore * (largest + smallest - score) / largest
		}
	}
	return nil
}
