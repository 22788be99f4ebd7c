package interpodaffinity

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// filterState is the plugin's state during an attempt. The tally is shared; changes made by a dry run are stored
// separately.
type filterState struct {
	in       *incoming
	snapshot *framework.Snapshot
	tally    *tally
	changes  []contribution
	// affinityKeys and antiKeys contain the topology keys of the pod's own terms.
	affinityKeys, antiKeys []int32
	// first is true if the pod matches its own affinity terms, so that it can be the first pod of its group.
	first bool
}

// CloneState implements framework.Cloner.
func (s *filterState) CloneState() any {
	clone := *s
	clone.changes = slices.Clone(s.changes)
	return &clone
}

// CopyEffort implements framework.CostlyState. Upstream has a count for each kind of term and domain with a match.
func (s *filterState) CopyEffort() (framework.Step, int64) {
	var counts int64
	for _, key := range s.tally.keys {
		for _, sums := range key.sums[:score] {
			for _, sum := range sums {
				counts += min(sum, 1)
			}
		}
	}
	return framework.StepAffinityCopy, counts
}

// PreFilter skips Filter if the pod has no required terms and no existing pod's anti-affinity concerns it.
func (p *InterPodAffinity) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	pod := c.Pod
	own := len(pod.RequiredAffinity) + len(pod.RequiredAntiAffinity)
	if own == 0 && pod.ParseError == nil && len(c.Snapshot.WithRequiredAntiAffinity) == 0 {
		return nil, skip
	}
	if pod.ParseError != nil {
		return nil, framework.NewStatus(framework.UnschedulableAndUnresolvable, fmt.Sprintf("parsing pod: %+v", pod.ParseError))
	}
	in := p.incoming(pod)
	in.requiredAffinity, in.requiredAnti = p.resolveAll(pod.RequiredAffinity), p.resolveAll(pod.RequiredAntiAffinity)
	t := p.find(&p.filterTallies, c.Snapshot, in, in.matchRequired)
	in.spendRequired(c, t)
	if t.entries[existingAnti] == 0 && own == 0 {
		return nil, skip
	}
	c.Write(p.filterState, newFilterState(c.Snapshot, in, t))
	return nil, nil
}

func newFilterState(snapshot *framework.Snapshot, in *incoming, t *tally) *filterState {
	s := &filterState{snapshot: snapshot, in: in, tally: t, first: framework.MatchesAll(in.requiredAffinity, in.pod.Pod)}
	for i := range in.requiredAffinity {
		s.affinityKeys = append(s.affinityKeys, t.key(in.requiredAffinity[i].TopologyKey))
	}
	for i := range in.requiredAnti {
		s.antiKeys = append(s.antiKeys, t.key(in.requiredAnti[i].TopologyKey))
	}
	return s
}

// spendRequired records the work of upstream's getExistingAntiAffinityCounts and getIncomingAffinityAntiAffinityCounts.
func (in *incoming) spendRequired(c *framework.Cycle, t *tally) {
	const stage = framework.StagePreFilter
	c.Spend(stage, framework.StepAffinityNode, int64(len(c.Snapshot.WithRequiredAntiAffinity)))
	spendExisting(c, stage, func(n framework.Census) int64 { return n.RequiredAntiAffinity })
	own := slices.Concat(in.requiredAffinity, in.requiredAnti)
	if len(own) > 0 {
		c.Spend(stage, framework.StepAffinityNode, int64(c.Snapshot.Len()))
	}
	for i := range own {
		spendTerm(c, stage, &own[i])
	}
	c.Spend(stage, framework.StepAffinityMerge, t.matchingNodes)
}

// matchRequired is the matcher for required terms.
func (in *incoming) matchRequired(existing *framework.PodInfo, visit func(key string, k kind, amount int64)) {
	in.keptAwayBy(existing, func(key string) { visit(key, existingAnti, 1) })
	in.wants(existing, func(key string) { visit(key, affinity, 1) })
	in.avoids(existing, func(key string) { visit(key, antiAffinity, 1) })
}

// keptAwayBy visits the topology keys of the existing pod's required anti-affinity terms that match the new pod.
func (in *incoming) keptAwayBy(existing *framework.PodInfo, visit func(key string)) {
	for i := range existing.RequiredAntiAffinity {
		if t := &existing.RequiredAntiAffinity[i]; t.Matches(in.pod.Pod, in.namespaceLabels) {
			visit(t.TopologyKey)
		}
	}
}

// wants visits the topology keys of the new pod's required affinity terms, if all of them match the existing pod.
func (in *incoming) wants(existing *framework.PodInfo, visit func(key string)) {
	if !framework.MatchesAll(in.requiredAffinity, existing.Pod) {
		return
	}
	for i := range in.requiredAffinity {
		visit(in.requiredAffinity[i].TopologyKey)
	}
}

// avoids visits the topology keys of the new pod's required anti-affinity terms that match the existing pod.
func (in *incoming) avoids(existing *framework.PodInfo, visit func(key string)) {
	for i := range in.requiredAnti {
		if t := &in.requiredAnti[i]; t.Matches(existing.Pod, nil) {
			visit(t.TopologyKey)
		}
	}
}

// AddPod implements framework.PreFilterExtensions.
func (p *InterPodAffinity) AddPod(c *framework.Cycle, added *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	p.change(c, added, node, 1)
	return nil
}

// RemovePod implements framework.PreFilterExtensions.
func (p *InterPodAffinity) RemovePod(c *framework.Cycle, removed *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	p.change(c, removed, node, -1)
	return nil
}

func (p *InterPodAffinity) change(c *framework.Cycle, other *framework.PodInfo, node *framework.NodeInfo, sign int64) {
	s := framework.StateOf[filterState](c, p.filterState)
	if s == nil {
		return
	}
	s.in.matchRequired(other, func(name string, k kind, _ int64) {
		key := s.tally.key(name)
		if domain := s.domainOf(key, node); domain >= 0 {
			s.changes = append(s.changes, contribution{key: key, domain: domain, kind: k, amount: sign})
		}
	})
}

// domainOf returns the node's domain for a topology key, or -1.
func (s *filterState) domainOf(key int32, node *framework.NodeInfo) int32 {
	return s.tally.keys[key].domainsOf(s.snapshot)[node.Slot]
}

// sum returns the count for a domain, including the changes made by a dry run.
func (s *filterState) sum(key, domain int32, k kind) int64 {
	sum := s.tally.keys[key].sums[k].at(domain)
	for _, c := range s.changes {
		if c.kind == k && c.key == key && c.domain == domain {
			sum += c.amount
		}
	}
	return sum
}

// matchesNowhere reports whether no existing pod in the cluster matches the pod's affinity terms.
func (s *filterState) matchesNowhere() bool {
	entries := s.tally.entries[affinity]
	for _, c := range s.changes {
		if c.kind == affinity {
			entries += c.amount
		}
	}
	return entries == 0
}

// Filter rejects nodes that violate an affinity or anti-affinity term.
func (p *InterPodAffinity) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	s := framework.StateOf[filterState](c, p.filterState)
	switch {
	case !s.nearWanted(node):
		return errAffinity
	case s.nearUnwanted(node):
		return errAntiAffinity
	case s.keptAway(node):
		return errExisting
	}
	return nil
}

// Sift implements framework.SieveFilter. It is not called in dry runs.
func (p *InterPodAffinity) Sift(c *framework.Cycle, slots []int32) []int32 {
	s := framework.StateOf[filterState](c, p.filterState)
	least := int64(1)
	if s.first && s.matchesNowhere() {
		least = 0
	}
	for _, key := range s.affinityKeys {
		slots = s.keep(slots, key, affinity, least, math.MaxInt64)
	}
	for _, key := range s.antiKeys {
		slots = s.keep(slots, key, antiAffinity, 0, 0)
	}
	if s.tally.entries[existingAnti] > 0 {
		for key := range s.tally.keys {
			slots = s.keep(slots, int32(key), existingAnti, 0, 0)
		}
	}
	return slots
}

// fewDomains is the number of domains below which keep judges each once. Zones are fewer, and hosts more.
const fewDomains = 16

// keep removes the nodes whose domains have a sum outside of a range. Nodes without the label are removed only for affinity.
func (s *filterState) keep(slots []int32, key int32, k kind, least, most int64) []int32 {
	domains, sums, kept := s.tally.keys[key].domainsOf(s.snapshot), s.tally.keys[key].sums[k], 0
	if n := len(s.tally.keys[key].domains); n < fewDomains {
		var passes [fewDomains]uint8 // by domain + 1
		for d := range int32(n + 1) {
			if sum := sums.at(d - 1); sum >= least && sum <= most && (d > 0 || k != affinity) {
				passes[d] = 1
			}
		}
		for _, slot := range slots {
			slots[kept] = slot
			kept += int(passes[domains[slot]+1])
		}
		return slots[:kept]
	}
	for _, slot := range slots {
		domain := domains[slot]
		if domain < 0 && k == affinity {
			continue
		}
		slots[kept] = slot
		if uint64(sums.at(domain)-least) <= uint64(most-least) {
			kept++
		}
	}
	return slots[:kept]
}

// nearWanted reports whether each term's domain contains a pod that matches all terms. If no pod in the cluster matches
// and the pod matches its own terms, it can be placed on any node that has the labels.
func (s *filterState) nearWanted(node *framework.NodeInfo) bool {
	present := true
	for _, key := range s.affinityKeys {
		domain := s.domainOf(key, node)
		if domain < 0 {
			return false
		}
		present = present && s.sum(key, domain, affinity) > 0
	}
	return present || s.first && s.matchesNowhere()
}

func (s *filterState) nearUnwanted(node *framework.NodeInfo) bool {
	for _, key := range s.antiKeys {
		if domain := s.domainOf(key, node); domain >= 0 && s.sum(key, domain, antiAffinity) > 0 {
			return true
		}
	}
	return false
}

func (s *filterState) keptAway(node *framework.NodeInfo) bool {
	if s.tally.entries[existingAnti] == 0 && len(s.changes) == 0 {
		return false
	}
	for key := range s.tally.keys {
		if domain := s.domainOf(int32(key), node); domain >= 0 && s.sum(int32(key), domain, existingAnti) > 0 {
			return true
		}
	}
	return false
}
