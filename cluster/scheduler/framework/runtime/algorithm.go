package runtime

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// Limits on the number of feasible nodes to find (pkg/scheduler/schedule_one.go).
const (
	minFeasibleNodesToFind           = 100
	minFeasibleNodesPercentageToFind = 5
)

// ErrNoNodesAvailable reports that the cluster has no nodes.
var ErrNoNodesAvailable = errors.New("no nodes available to schedule pods")

// Algorithm selects nodes for pods. All profiles of a scheduler share one, because they share the rotating start index.
// The zero value is ready to use. It is not safe for concurrent use.
type Algorithm struct {
	// PercentageOfNodesToScore limits the nodes to score; 0 adapts it to the size of the cluster.
	PercentageOfNodesToScore int32
	Tie                      Tie
	// Start is the index in the snapshot's order at which the next attempt starts to examine nodes.
	Start int

	run      filterRun
	hint     string
	feasible []int32
	statuses framework.NodeStatuses
	sifted   window // the nodes whose statuses are still missing
	scores   Scores
	cells    cells
	inCells  bool // whether the scores are still those of the cells
}

// Result is the result of a successful attempt.
type Result struct {
	Slot           int32
	Node           string
	EvaluatedNodes int
	FeasibleNodes  int
	// Hint is the node that batching suggested, or "". It equals Node if the hint was used.
	Hint string
}

// Work is the amount of work in an attempt, for which CPU time is charged.
type Work struct {
	Filtered int // nodes
	Scored   int // nodes
}

// Attempt is the result of an attempt: a Result, a Diagnosis if no node is feasible, or an error.
type Attempt struct {
	Result    Result
	Diagnosis *framework.Diagnosis
	Err       error
	Work      Work
}

// Schedule selects a node for the cycle's pod. The diagnosis is valid until the next attempt.
func (a *Algorithm) Schedule(f *Framework, c *framework.Cycle) (attempt Attempt) {
	a.statuses.Reset(len(c.Snapshot.Nodes))
	a.hint, a.sifted, a.inCells = "", window{}, false
	a.forgetScores()
	if c.Snapshot.Len() == 0 {
		attempt.Err = ErrNoNodesAvailable
		return attempt
	}
	d := &framework.Diagnosis{Statuses: &a.statuses}
	err := a.findNodes(f, c, d, &attempt.Work)
	switch {
	case err != nil:
		attempt.Err = err
	case len(a.feasible) == 0:
		attempt.Diagnosis = d
	default:
		attempt.Result, attempt.Err = a.selectNode(f, c, &attempt.Work)
		attempt.Result.EvaluatedNodes = a.evaluated()
		attempt.Result.FeasibleNodes = len(a.feasible)
		attempt.Result.Hint = a.hint
	}
	return attempt
}

func (a *Algorithm) forgetScores() {
	a.scores.Slots, a.scores.Total, a.scores.Plugin = nil, a.scores.Total[:0], a.scores.Plugin[:0]
	a.scores.Extender, a.scores.extended = nil, nil
}

// Scores returns the scores of the last attempt. They are empty if there was at most one feasible node.
func (a *Algorithm) Scores() *Scores {
	if a.inCells {
		a.inCells = false
		a.cells.expand(&a.scores)
	}
	return &a.scores
}

// Statuses returns the reasons why nodes were rejected in the last attempt. Call it before the attempt's cycle or snapshot changes.
func (a *Algorithm) Statuses() *framework.NodeStatuses {
	a.explainSifted()
	return &a.statuses
}

// evaluated returns the number of nodes that were found feasible or were rejected.
func (a *Algorithm) evaluated() int { return len(a.feasible) + a.statuses.Len() + a.sifted.rejected }

// findNodes sets a.feasible. It first tries only the nominated or hinted node, and then filters all nodes that
// PreFilter allows.
func (a *Algorithm) findNodes(f *Framework, c *framework.Cycle, d *framework.Diagnosis, work *Work) error {
	a.feasible = a.feasible[:0]
	nodes, narrowed, status := f.PreFilter(c)
	d.UnschedulablePlugins = narrowed
	if !status.IsSuccess() {
		if !status.IsRejected() {
			return status.AsError()
		}
		a.statuses.SetAbsent(status)
		d.PreFilterMessage = status.Message()
		f.blame(d, status)
		return nil
	}
	if f.batch != nil {
		a.hint = f.batch.hint(c)
	}
	// A nominated node takes precedence over a hint. As upstream, the hint is then lost.
	if nominated := cmp.Or(c.Pod.Pod.Status.NominatedNodeName, a.hint); nominated != "" {
		if node := c.Snapshot.Node(nominated); node != nil {
			// As upstream, an error is only logged here, and the node's status is kept.
			err := a.filter(f, c, d, []int32{node.Slot}, work)
			if err == nil {
				err = a.passExtenders(f, c)
			}
			if err == nil && len(a.feasible) > 0 {
				return nil
			}
		}
	}
	slots := c.Snapshot.Order
	if nodes != nil {
		slots = slotsOf(c.Snapshot, nodes)
		// As upstream, this includes the plugins that rejected the nominated node.
		names := slices.Sorted(slices.Values(f.names.Names(d.UnschedulablePlugins)))
		a.statuses.SetAbsent(framework.NewStatus(framework.UnschedulableAndUnresolvable,
			"node(s) didn't satisfy plugin(s) ["+strings.Join(names, " ")+"]"))
	}
	err := a.filter(f, c, d, slots, work)
	a.Start = (a.Start + a.evaluated()) % c.Snapshot.Len()
	if err != nil {
		return err
	}
	before := len(a.feasible)
	err = a.passExtenders(f, c)
	if err == nil && len(a.feasible) != before {
		d.UnschedulablePlugins = d.UnschedulablePlugins.With(f.names.ID(framework.ExtenderName))
	}
	return err
}

// slotsOf returns the slots of the named nodes that exist, sorted by name.
func slotsOf(s *framework.Snapshot, names map[string]bool) []int32 {
	var slots []int32
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if node := s.Node(name); node != nil {
			slots = append(slots, node.Slot)
		}
	}
	return slots
}

// filter examines nodes, beginning at the rotating start index, until enough feasible nodes are found.
func (a *Algorithm) filter(f *Framework, c *framework.Cycle, d *framework.Diagnosis, slots []int32, work *Work) error {
	a.feasible = a.feasible[:0]
	if len(slots) == 0 {
		return nil
	}
	enough := a.enough(f, len(slots))
	f.startFilters(c, len(slots), &a.run)
	defer func(before int) { a.run.spend(int64(work.Filtered - before)) }(work.Filtered)
	if a.sift(slots, enough, work) {
		return nil
	}
	next := a.Start % len(slots)
	for range slots {
		slot := slots[next]
		if next++; next == len(slots) {
			next = 0
		}
		work.Filtered++
		status := a.run.slot(slot)
		if status == nil {
			// As upstream, the search ends when it finds one feasible node more than necessary, which it discards.
			if len(a.feasible) == enough {
				return nil
			}
			a.feasible = append(a.feasible, slot)
			continue
		}
		if status.IsError() {
			a.blameAll(f, d)
			return status.AsError()
		}
		a.statuses.Set(slot, status)
	}
	if len(a.feasible) == 0 || len(f.config.Extenders) > 0 { // Otherwise the attempt has no diagnosis.
		a.blameAll(f, d)
	}
	return nil
}

// blameAll records every plugin that rejected a node.
func (a *Algorithm) blameAll(f *Framework, d *framework.Diagnosis) {
	var last *framework.Status
	a.statuses.Each(func(_ int32, status *framework.Status) {
		if status != last && (last == nil || status.Code() != last.Code() || status.Plugin() != last.Plugin()) {
			f.blame(d, status)
			last = status
		}
	})
}

func (f *Framework) blame(d *framework.Diagnosis, status *framework.Status) {
	if status.Plugin() == "" {
		return
	}
	id := f.names.ID(status.Plugin())
	if status.IsRejected() {
		d.UnschedulablePlugins = d.UnschedulablePlugins.With(id)
	}
	if status.Code() == framework.Pending {
		d.PendingPlugins = d.PendingPlugins.With(id)
	}
}

// enough returns the number of feasible nodes to find.
func (a *Algorithm) enough(f *Framework, nodes int) int {
	if len(f.scorers) == 0 && !slices.ContainsFunc(f.config.Extenders, framework.Extender.IsFilter) &&
		!slices.ContainsFunc(f.config.Extenders, framework.Extender.IsPrioritizer) {
		return 1 // Without scoring, the first feasible node is used.
	}
	if nodes < minFeasibleNodesToFind {
		return nodes
	}
	percentage := int(a.PercentageOfNodesToScore)
	if own := f.config.PercentageOfNodesToScore; own != nil {
		percentage = int(*own)
	}
	if percentage == 0 {
		percentage = max(50-nodes/125, minFeasibleNodesPercentageToFind)
	}
	return max(nodes*percentage/100, minFeasibleNodesToFind)
}

// selectNode scores the feasible nodes and selects one.
func (a *Algorithm) selectNode(f *Framework, c *framework.Cycle, work *Work) (Result, error) {
	winner := 0
	var others *order
	if len(a.feasible) > 1 {
		work.Scored = len(a.feasible)
		if status := a.score(f, c); !status.IsSuccess() {
			return Result{}, status.AsError()
		}
		if len(f.config.Extenders) > 0 {
			a.prioritize(f, c)
		}
		winner = a.best(f, c)
		if others = unkept; c.Signature != "" {
			others = newOrder(c, a.feasible, a.Scores().Total, a.Tie)
			if f.rescores() {
				if status := f.fillRawScores(c.Clone(), a.feasible, others.raw); status != nil {
					return Result{}, status.AsError()
				}
			}
			others = others.without(winner)
		}
	}
	slot := a.feasible[winner]
	node := c.Snapshot.Name(slot)
	if f.batch != nil {
		f.batch.store(c, a.hint, node, others)
	}
	return Result{Slot: slot, Node: node}, nil
}

// score is like Framework.Score, but scores only one node of each cell if it can.
func (a *Algorithm) score(f *Framework, c *framework.Cycle) *framework.Status {
	a.scores.Slots = a.feasible
	if status := f.preScore(c, a.feasible); status != nil {
		return status
	}
	if !a.cells.divide(f, c, a.feasible) {
		return f.sum(c, a.feasible, len(a.feasible), nil, &a.scores)
	}
	status := f.sum(c, a.cells.first, len(a.feasible), a.cells.known, &a.cells.scores)
	a.inCells = status == nil
	return status
}

// best returns the index of the selected node. As upstream, ties among nodes that an extender scored are broken at
// random.
func (a *Algorithm) best(f *Framework, c *framework.Cycle) int {
	if a.inCells && a.Tie == TieUpstream {
		return a.cells.best()
	}
	winner := a.Tie.best(a.Scores().Total, func(i int) string { return c.Snapshot.Name(a.feasible[i]) }, f.handle.Draw)
	if a.Tie != TieUpstream || len(a.scores.extended) == 0 {
		return winner
	}
	var equal []int
	for i, total := range a.scores.Total {
		if total == a.scores.Total[winner] && a.scores.extended[i] {
			equal = append(equal, i)
		}
	}
	if len(equal) == 0 {
		return winner
	}
	return equal[f.handle.Draw(len(equal))]
}
