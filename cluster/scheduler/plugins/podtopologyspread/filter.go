package podtopologyspread

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// filterState is the plugin's state during an attempt. The tally is shared; changes made by a dry run are stored
// separately.
type filterState struct {
	tally       *tally
	constraints []constraint
	lowest      []lowest // by constraint
	changes     []change // by constraint
}

// change is the change that a dry run made to a domain. A dry run modifies only one node, and so one domain per
// constraint.
type change struct {
	domain int32
	delta  int32
}

// CloneState implements framework.Cloner.
func (s *filterState) CloneState() any {
	clone := *s
	clone.changes = make([]change, len(s.constraints))
	copy(clone.changes, s.changes)
	return &clone
}

// CopyEffort implements framework.CostlyState. Upstream has a count for each domain of each constraint.
func (s *filterState) CopyEffort() (framework.Step, int64) {
	var domains int64
	for i := range s.tally.parts {
		domains += int64(s.tally.parts[i].counted)
	}
	return framework.StepSpreadCopy, domains
}

// PreFilter skips Filter for pods without DoNotSchedule constraints.
func (p *PodTopologySpread) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	constraints, err := p.constraints(c.Pod.Pod, corev1.DoNotSchedule)
	if err != nil {
		return nil, errorf("get constraints from pod: %w", err)
	}
	if len(constraints) == 0 {
		return nil, skip
	}
	_, t := p.tally(c, constraints, true)
	s := &filterState{tally: t, constraints: constraints, lowest: make([]lowest, len(constraints))}
	for i := range t.parts {
		part := &t.parts[i]
		s.lowest[i] = part.lowest()
		// Upstream's calPreFilterState counts on all nodes.
		c.Spend(framework.StagePreFilter, framework.StepSpreadNode, int64(c.Snapshot.Len()))
		spend(c, framework.StagePreFilter, &constraints[i], part.pods)
	}
	c.Write(p.filterState, s)
	return nil, nil
}

// Filter rejects nodes on which the pod would violate a constraint.
func (p *PodTopologySpread) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	return p.FilterSlot(c, node.Slot)
}

// FilterSlot implements framework.ColumnFilter.
func (p *PodTopologySpread) FilterSlot(c *framework.Cycle, slot int32) *framework.Status {
	s := framework.StateOf[filterState](c, p.filterState)
	for i := range s.constraints {
		domain := s.tally.parts[i].places[slot].domain
		if domain < 0 {
			return errMissingLabel
		}
		if s.skew(i, domain) > int64(s.constraints[i].maxSkew) {
			return errConstraints
		}
	}
	return nil
}

// Sift implements framework.SieveFilter. It is not called in dry runs.
func (p *PodTopologySpread) Sift(c *framework.Cycle, slots []int32) []int32 {
	s := framework.StateOf[filterState](c, p.filterState)
	for i := range s.constraints {
		part, one := &s.tally.parts[i], &s.constraints[i]
		most := int64(one.maxSkew) - int64(bit(one.matchesItself))
		if part.counted >= one.minDomains {
			most += int64(s.lowest[i].first)
		}
		places, sums, kept := part.places, part.sums, 0
		for _, slot := range slots {
			if domain := places[slot].domain; domain >= 0 {
				slots[kept] = slot
				kept += int(bit(int64(sums[domain]) <= most))
			}
		}
		slots = slots[:kept]
	}
	return slots
}

// skew returns the difference between the domain with the new pod and the smallest domain. If there are fewer than
// minDomains domains, the minimum is 0.
func (s *filterState) skew(i int, domain int32) int64 {
	part, c := &s.tally.parts[i], &s.constraints[i]
	sum, smallest := part.sums[domain], s.lowest[i].first
	if len(s.changes) > 0 && s.changes[i].delta != 0 {
		changed := s.changes[i]
		before := part.sums[changed.domain]
		if before == smallest {
			smallest = s.lowest[i].second
		}
		smallest = min(smallest, before+changed.delta)
		if changed.domain == domain {
			sum += changed.delta
		}
	}
	if part.counted < c.minDomains {
		smallest = 0
	}
	if c.matchesItself {
		sum++
	}
	return int64(sum) - int64(smallest)
}

// AddPod implements framework.PreFilterExtensions.
func (p *PodTopologySpread) AddPod(c *framework.Cycle, added *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	p.change(c, added, node, 1)
	return nil
}

// RemovePod implements framework.PreFilterExtensions.
func (p *PodTopologySpread) RemovePod(c *framework.Cycle, removed *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	p.change(c, removed, node, -1)
	return nil
}

func (p *PodTopologySpread) change(c *framework.Cycle, other *framework.PodInfo, node *framework.NodeInfo, delta int32) {
	s := framework.StateOf[filterState](c, p.filterState)
	if s == nil || other.Pod.Namespace != c.Pod.Pod.Namespace || !hasKeys(node.Node.Labels, s.constraints) {
		return
	}
	if s.changes == nil {
		s.changes = make([]change, len(s.constraints))
	}
	for i := range s.constraints {
		counted := s.tally.parts[i].places[node.Slot]
		if counted.counts && s.constraints[i].selector.Matches(labels.Set(other.Pod.Labels)) {
			s.changes[i].domain = counted.domain
			s.changes[i].delta += delta
		}
	}
}
