package interpodaffinity

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// scoreState is the plugin's state for scoring during an attempt.
type scoreState struct{ tally *tally }

// PreScore skips Score if no term affects any node.
func (p *InterPodAffinity) PreScore(c *framework.Cycle, _ []int32) *framework.Status {
	pod := c.Pod
	own := len(pod.PreferredAffinity)+len(pod.PreferredAntiAffinity) > 0
	if !own && (p.ignoreOthers || len(c.Snapshot.WithAffinity) == 0) {
		return skip
	}
	in := p.incoming(pod)
	in.preferredAffinity, in.preferredAnti = p.resolveWeighted(pod.PreferredAffinity), p.resolveWeighted(pod.PreferredAntiAffinity)
	t := p.find(&p.scoreTallies, c.Snapshot, in, func(existing *framework.PodInfo, visit func(string, kind, int64)) {
		p.matchPreferred(in, existing, visit)
	})
	p.spendPreferred(c, in, t)
	if t.entries[score] == 0 {
		return skip
	}
	c.Write(p.scoreState, &scoreState{t})
	return nil
}

// spendPreferred records the work of upstream's PreScore. If the new pod has no preferred terms, it visits only pods with terms.
func (p *InterPodAffinity) spendPreferred(c *framework.Cycle, in *incoming, t *tally) {
	const stage = framework.StagePreScore
	own, nodes := slices.Concat(in.preferredAffinity, in.preferredAnti), c.Snapshot.Len()
	if len(own) == 0 {
		nodes = len(c.Snapshot.WithAffinity)
	}
	c.Spend(stage, framework.StepAffinityNode, int64(nodes))
	for i := range own {
		spendTerm(c, stage, &own[i].AffinityTerm)
	}
	spendExisting(c, stage, func(n framework.Census) int64 { return n.Preferred + min(p.hardWeight, 1)*n.RequiredAffinity })
	c.Spend(stage, framework.StepAffinityMerge, t.matchingNodes)
}

// matchPreferred matches the preferred terms of both pods, and the required affinity terms of the existing one.
func (p *InterPodAffinity) matchPreferred(in *incoming, existing *framework.PodInfo, visit func(key string, k kind, amount int64)) {
	weigh := func(terms []framework.WeightedAffinityTerm, pod *corev1.Pod, namespace labels.Set, sign int64) {
		for i := range terms {
			if terms[i].Matches(pod, namespace) {
				visit(terms[i].TopologyKey, score, sign*int64(terms[i].Weight))
			}
		}
	}
	weigh(in.preferredAffinity, existing.Pod, nil, 1)
	weigh(in.preferredAnti, existing.Pod, nil, -1)
	weigh(existing.PreferredAffinity, in.pod.Pod, in.namespaceLabels, 1)
	weigh(existing.PreferredAntiAffinity, in.pod.Pod, in.namespaceLabels, -1)
	for i := range existing.RequiredAffinity {
		if term := &existing.RequiredAffinity[i]; p.hardWeight > 0 && term.Matches(in.pod.Pod, in.namespaceLabels) {
			visit(term.TopologyKey, score, p.hardWeight)
		}
	}
}

// Score returns the sum of the weights for the node's domains. It can be negative before NormalizeScore.
func (p *InterPodAffinity) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	var sum [1]int64
	p.ScoreSlots(c, []int32{node.Slot}, sum[:])
	return sum[0], nil
}

// ScoreSlots implements framework.ColumnScorer.
func (p *InterPodAffinity) ScoreSlots(c *framework.Cycle, slots []int32, scores []int64) {
	t := framework.StateOf[scoreState](c, p.scoreState).tally
	clear(scores)
	for key := range t.keys {
		domains, sums := t.keys[key].domainsOf(c.Snapshot), t.keys[key].sums[score]
		for i, slot := range slots {
			scores[i] += sums.at(domains[slot])
		}
	}
}

// Partition implements framework.PartitionScorer. The digit is the raw score.
func (p *InterPodAffinity) Partition(c *framework.Cycle, slots []int32, into *framework.Partition) {
	t := framework.StateOf[scoreState](c, p.scoreState).tally
	keys, step := into.Keys[:len(slots)], into.Digit(uint64(2*t.entries[score]*t.largest+1))
	for key := range t.keys {
		domains, sums := t.keys[key].domainsOf(c.Snapshot), t.keys[key].sums[score]
		for i, slot := range slots {
			keys[i] += step * uint64(sums.at(domains[slot]))
		}
	}
}

// NormalizeScore maps the scores linearly to 0 to 100. If all are equal, they become 0.
func (p *InterPodAffinity) NormalizeScore(_ *framework.Cycle, _ []int32, scores []int64) *framework.Status {
	smallest, largest := int64(math.MaxInt64), int64(math.MinInt64)
	for _, score := range scores {
		smallest, largest = min(smallest, score), max(largest, score)
	}
	spread := largest - smallest
	for i, score := range scores {
		scores[i] = 0
		if spread > 0 {
			scores[i] = int64(framework.MaxNodeScore * (float64(score-smallest) / float64(spread)))
		}
	}
	return nil
}
