package interpodaffinity

import (
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// tally counts matching pods per topology domain, for a set of similar pods.
type tally struct {
	follower framework.PodFollower
	version  int64 // the snapshot's NodesVersion
	all      topologies
	keys     []keySums
	// entries contains the number of matches of each kind, which shows whether any pod matched.
	entries [kinds]int64
	largest int64 // no match has a larger absolute amount
	// matches contains the number of matches by slot, and matchingNodes the number of nodes that have any.
	matches       []int32
	matchingNodes int64
	terms         []match // a buffer
}

// kind is a type of contribution.
type kind uint8

const (
	existingAnti kind = iota // existing pods whose anti-affinity matches the pod
	affinity                 // existing pods that match the pod's affinity
	antiAffinity             // existing pods that match the pod's anti-affinity
	score                    // weights of preferred terms
	kinds
)

// keySums contains the sums for a topology key.
type keySums struct {
	*topology
	sums [kinds]sums
}

// sums contains a sum for each domain. It ends before domains that were unknown when the last pod was counted.
type sums []int64

// at returns the sum of a domain, or 0 for -1.
func (s sums) at(domain int32) int64 {
	if uint(domain) >= uint(len(s)) {
		return 0
	}
	return s[domain]
}

// match is what a pod adds to its domain for a term.
type match struct {
	key    int32
	kind   kind
	amount int64
}

// contribution is a match in a domain.
type contribution struct {
	key, domain int32
	kind        kind
	amount      int64
}

// matcher visits the terms that match between an existing pod and the new one.
type matcher func(existing *framework.PodInfo, visit func(key string, k kind, amount int64))

// find returns the tally for a pod, updated to the current snapshot.
func (p *InterPodAffinity) find(tallies *helper.Recent[tally], s *framework.Snapshot, in *incoming, matcher matcher) *tally {
	t, found := tallies.Find(in.key())
	examine := func(c *framework.Cohort) bool {
		t.terms = t.terms[:0]
		matcher(c.Example, func(key string, k kind, amount int64) { t.terms = append(t.terms, match{t.key(key), k, amount}) })
		return len(t.terms) > 0
	}
	add := func(slot, pods int32) { t.add(s, slot, pods) }
	limit := -1 // Following is worthwhile if that is less work than counting anew.
	if found && t.version == s.NodesVersion() {
		limit = s.Cohorts() + int(t.matchingNodes) + len(s.Nodes)/32
	}
	if t.follower.Follow(s, limit, func(c *framework.Cohort, slot, pods int32) {
		if examine(c) {
			add(slot, pods)
		}
	}) {
		return t
	}
	*t = tally{follower: t.follower, version: s.NodesVersion(), all: p.topologies, matches: helper.Zeroed(t.matches, len(s.Nodes))}
	s.EachConcerning(in.pod, func(c *framework.Cohort) {
		if examine(c) {
			c.Each(add)
		}
	})
	return t
}

// add counts the matches in t.terms for a number of pods on a node. A node without a term's label does not count for it.
func (t *tally) add(s *framework.Snapshot, slot, pods int32) {
	before := t.matches[slot]
	for _, m := range t.terms {
		k := &t.keys[m.key]
		domain := k.domainsOf(s)[slot]
		if domain < 0 {
			continue
		}
		if more := len(k.domains) - len(k.sums[m.kind]); int(domain) >= len(k.sums[m.kind]) {
			k.sums[m.kind] = append(k.sums[m.kind], make(sums, more)...)
		}
		k.sums[m.kind][domain] += int64(pods) * m.amount
		t.largest = max(t.largest, m.amount, -m.amount)
		t.entries[m.kind] += int64(pods)
		t.matches[slot] += pods
	}
	t.matchingNodes += int64(min(t.matches[slot], 1) - min(before, 1))
}

// key returns the index of a topology key in t.keys.
func (t *tally) key(name string) int32 {
	for i := range t.keys {
		if t.keys[i].name == name {
			return int32(i)
		}
	}
	t.keys = append(t.keys, keySums{topology: t.all.find(name)})
	return int32(len(t.keys) - 1)
}

// spendTerm records that upstream compares a term of the new pod with all pods, and tests its selector on those in its namespaces.
func spendTerm(c *framework.Cycle, stage framework.Stage, term *framework.AffinityTerm) {
	all := c.Snapshot.Census().Pods
	c.Spend(stage, framework.StepAffinityTerm, all)
	if term.NamespaceSelector.Empty() {
		c.Spend(stage, framework.StepSelector, all)
		return
	}
	for _, namespace := range term.Namespaces {
		c.Spend(stage, framework.StepSelector, c.Snapshot.CensusOf(namespace).Pods)
	}
}

// spendExisting records that upstream compares terms of existing pods with the new pod. The terms are taken to select in their pods'
// namespaces.
func spendExisting(c *framework.Cycle, stage framework.Stage, terms func(framework.Census) int64) {
	c.Spend(stage, framework.StepAffinityTerm, terms(c.Snapshot.Census()))
	c.Spend(stage, framework.StepSelector, terms(c.Snapshot.CensusOf(c.Pod.Pod.Namespace)))
}
