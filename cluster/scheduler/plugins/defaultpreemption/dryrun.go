package defaultpreemption

import (
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// candidate is a node on which the pod would fit without the victims. The victims are sorted by importance, highest
// first.
type candidate struct {
	node       string
	victims    []*framework.PodInfo
	violations int // the number of victims protected by a PodDisruptionBudget
}

// findCandidates examines the nodes on which preemption can help, beginning at a random one, until it has enough
// candidates, including one without budget violations. refused contains the statuses of the others.
func (p *DefaultPreemption) findCandidates(c *framework.Cycle, statuses *framework.NodeStatuses) (found []candidate, refused *framework.NodeStatuses, err error) {
	refused = framework.NewNodeStatuses(len(c.Snapshot.Nodes))
	full := statuses.WithCode(c.Snapshot, framework.Unschedulable)
	if len(full) == 0 {
		return nil, refused, nil
	}
	budgets := &budgets{list: p.handle.Listers.PodDisruptionBudgets, emptyProtects: p.handle.Minor >= 38}
	enough := p.enough(len(full))
	var gentle, violating []candidate
	var failed []error
	var copies int64
	offset := p.handle.Draw(len(full))
	for i := range full {
		slot := full[(offset+i)%len(full)]
		c.DryRuns++
		one, status := p.tryNode(c, slot, budgets, &copies)
		switch {
		case status.IsSuccess() && one.violations == 0:
			gentle = append(gentle, one)
		case status.IsSuccess():
			violating = append(violating, one)
		default:
			if status.IsError() {
				failed = append(failed, status.AsError())
			}
			refused.Set(slot, status)
		}
		if len(gentle) > 0 && len(gentle)+len(violating) >= enough {
			break
		}
	}
	c.SpendCopies(framework.StagePostFilter, copies)
	return append(gentle, violating...), refused, errors.Join(failed...)
}

// enough returns the number of candidates to find.
func (p *DefaultPreemption) enough(nodes int) int {
	return min(max(nodes*p.args.MinCandidateNodesPercentage/100, p.args.MinCandidateNodesAbsolute), nodes)
}

// tryNode selects victims on a copy of the node. It adds the number of times that upstream copies the plugins' state to copies.
func (p *DefaultPreemption) tryNode(c *framework.Cycle, slot int32, b *budgets, copies *int64) (candidate, *framework.Status) {
	d := dryRun{runner: p.handle.Runner, cycle: c, node: c.Snapshot.Nodes[slot], now: p.handle.Now()}
	victims, violations, status := d.selectVictims(b)
	c.Spend(framework.StagePostFilter, framework.StepPreemptPod, d.removed)
	c.Spend(framework.StagePostFilter, framework.StepPreemptPlugin, d.tests*c.FurtherFilters)
	*copies++
	if n := p.handle.Nominator; n != nil && len(n.NominatedPods(d.node.Name())) > 0 {
		c.Spend(framework.StagePostFilter, framework.StepNominated, d.tests)
		*copies += d.tests
	}
	if status == errNoVictims && c.Resize {
		status = errNoVictimsForResize
	}
	if status.IsSuccess() && len(victims) == 0 {
		status = framework.AsStatus(fmt.Errorf("expected at least one victim pod on node %q", d.node.Name()))
	}
	return candidate{d.node.Name(), victims, violations}, status
}
