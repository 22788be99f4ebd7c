package podtopologyspread

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// tally counts the pods that the selectors of a set of similar pods match, with one part per constraint.
type tally struct {
	follower framework.PodFollower
	version  int64 // of the layout
	parts    []part
}

// part is the part of a tally for one constraint.
type part struct {
	*topology
	matching []int32 // by slot
	sums     []int32 // by domain: the matching pods on nodes that count
	total    int
	// bySum contains the number of domains by their sum, except for the sum 0. It is used to find the minimum.
	bySum map[int32]int32
}

// tally returns the layout and the tally for a pod's constraints, updated to the current snapshot.
func (p *PodTopologySpread) tally(c *framework.Cycle, constraints []constraint, allKeys bool) (*layout, *tally) {
	namespace := c.Pod.Pod.Namespace
	p.key = layoutKey(p.key[:0], c.Pod.Pod, constraints, allKeys)
	l := p.layout(c, p.key, constraints, allKeys)
	p.key = helper.AppendString(append(p.key, 0), namespace)
	for i := range constraints {
		p.key = helper.AppendSelector(p.key, constraints[i].selector)
	}
	t, found := p.tallies.Find(p.key)
	follow := func(cohort *framework.Cohort, slot, pods int32) {
		for i := range constraints {
			if constraints[i].counts(cohort, namespace) {
				t.parts[i].add(slot, pods)
			}
		}
	}
	limit := -1 // Following is worthwhile if that is less work than counting anew.
	if found && t.version == l.version {
		limit = 8 + t.parts[0].total/2 + len(l.nodes)/256
	}
	if !t.follower.Follow(c.Snapshot, limit, follow) {
		t.recount(c.Snapshot, l, constraints, namespace)
	}
	return l, t
}

func (t *tally) recount(s *framework.Snapshot, l *layout, constraints []constraint, namespace string) {
	t.version = l.version
	if len(t.parts) != len(constraints) {
		t.parts = make([]part, len(constraints))
	}
	for i := range t.parts {
		p, topology, selector := &t.parts[i], &l.topologies[i], constraints[i].selector
		*p = part{
			topology: topology, bySum: map[int32]int32{},
			matching: helper.Zeroed(p.matching, len(topology.places)), sums: helper.Zeroed(p.sums, len(topology.members)),
		}
		s.EachCandidate(namespace, selector, func(cohort *framework.Cohort) {
			if constraints[i].counts(cohort, namespace) {
				cohort.Each(p.add)
			}
		})
	}
}

// counts reports whether pods are in a namespace, match the selector, and are not terminating.
func (c *constraint) counts(cohort *framework.Cohort, namespace string) bool {
	pod := cohort.Example.Pod
	return pod.DeletionTimestamp == nil && pod.Namespace == namespace && c.countsPods && c.selector.Matches(labels.Set(pod.Labels))
}

func (p *part) add(slot, pods int32) {
	p.matching[slot] += pods
	p.total += int(pods)
	at := p.places[slot]
	if !at.counts {
		return
	}
	sum := &p.sums[at.domain]
	if *sum != 0 {
		if p.bySum[*sum]--; p.bySum[*sum] == 0 {
			delete(p.bySum, *sum)
		}
	}
	if *sum += pods; *sum != 0 {
		p.bySum[*sum]++
	}
}

// noDomains is upstream's minimum if there are no domains.
const noDomains = 1<<31 - 1

// lowest contains the sums of the two domains with the fewest matching pods. They may be equal.
type lowest struct{ first, second int32 }

func (p *part) lowest() lowest {
	l, empty := lowest{noDomains, noDomains}, p.counted
	include := func(sum, domains int32) {
		for range min(domains, 2) {
			l.first, l.second = min(l.first, sum), min(l.second, max(l.first, sum))
		}
	}
	for sum, domains := range p.bySum { //sim:unordered finds minima
		include(sum, domains)
		empty -= domains
	}
	include(0, empty)
	return l
}

// spend records what upstream's countPodsMatchSelector does for a number of pods: it passes each, and tests the selector on those in
// the namespace that are not terminating. Their share is taken to be the same on all nodes.
func spend(c *framework.Cycle, stage framework.Stage, of *constraint, pods int64) {
	if pods == 0 || !of.countsPods {
		return
	}
	own := c.Snapshot.CensusOf(c.Pod.Pod.Namespace)
	c.Spend(stage, framework.StepSpreadPod, pods)
	c.Spend(stage, framework.StepSelector, pods*(own.Pods-own.Terminating)/max(c.Snapshot.Census().Pods, 1))
}
