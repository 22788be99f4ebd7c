package drill

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/upgrade"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// clusterResult is the result of a clusterTrial, as a journal stores it.
type clusterResult struct {
	Hits             []hit             `json:"hits,omitempty"`
	Lost             []string          `json:"lost,omitempty"`
	Added            []Node            `json:"added,omitempty"`
	Blockers         []Blocker         `json:"blockers,omitempty"`
	Upgrade          *Upgrade          `json:"upgrade,omitempty"`
	ControlPlaneDown bool              `json:"controlPlaneDown,omitempty"`
	Watched          time.Duration     `json:"watchedNanos"`
	Findings         []reports.Finding `json:"findings,omitempty"`
	// Saturated has the notes about what the control plane ran out of.
	Saturated []reports.Note `json:"saturated,omitempty"`
	// Aborted is true if the run ended by itself, as it does when a guarantee is violated. The trial then has no outcomes.
	Aborted bool `json:"aborted,omitempty"`
}

// hit is what a trial did to a workload that it touched. Workload is an index in the inventory.
type hit struct {
	trialOutcome
	Moves []Move `json:"moves,omitempty"`
}

const (
	// lookEvery is the time between two looks at whether a trial is decided.
	lookEvery = 2 * time.Second
	// noticed is the time after which a cluster has noticed lost machines.
	noticed = time.Minute
	// undoReach is how long an undone roll-out may go without progress. After that, a new run is cheaper.
	undoReach = 2 * time.Minute
	// endless keeps a run going until the drill closes it.
	endless = 365 * 24 * time.Hour
)

// attempt is one run of a trial.
type attempt struct {
	*clusterTrial
	run     *scenarios.Execution
	cluster *cluster.Cluster
	tracker *tracker
	result  *clusterResult
}

// run carries out the trial. Roll-outs need a further run after each one that cannot be undone.
func (t clusterTrial) run(ctx context.Context) (result clusterResult, err error) {
	s := *t.drill.scenario
	s.Spec.Expect = nil // The first run has checked them.
	for again := true; again && err == nil; {
		again, err = guarded(t.drill.drill, &s, endless, func(run *scenarios.Execution) (bool, error) {
			a := &attempt{clusterTrial: &t, run: run, cluster: run.Cluster(), result: &result}
			err := a.perform(ctx)
			if run.Ended() && ctx.Err() == nil {
				result = clusterResult{Findings: run.Report().Findings(), Aborted: true}
				return false, nil
			}
			result.Findings = append(result.Findings, run.Breakdowns()...)
			result.Saturated = append(result.Saturated, run.Saturated()...)
			return len(t.restarts) > 0, err
		})
	}
	return result, err
}

func (a *attempt) perform(ctx context.Context) error {
	if err := a.run.RunUntil(ctx, scenarios.At(a.drill.begins)); err != nil {
		return err
	}
	a.tracker = track(a.cluster, a.drill.inventory)
	defer func() { a.result.Watched += a.run.Now() - a.drill.begins }()
	switch a.Kind {
	case RollOut:
		return a.rollOut(ctx)
	case PoolUpgrade:
		return a.upgrade(ctx)
	case WebhookLoss:
		return a.loseWebhook(ctx)
	}
	return a.lose(ctx)
}

// advance runs the cluster until done returns true.
func (a *attempt) advance(ctx context.Context, done func() bool) error {
	for {
		if err := a.run.RunUntil(ctx, scenarios.At(a.run.Now()+lookEvery)); err != nil || done() {
			return err
		}
	}
}

// await runs the cluster until done returns true, or nothing makes progress or is due. For reach, see convergence.Tracker.Wait.
func (a *attempt) await(ctx context.Context, reach time.Duration, done func() bool) (*convergence.Wait, error) {
	wait := a.run.Wait(reach)
	return wait, a.advance(ctx, func() bool { return done() || wait.Expired() || !wait.GoesOn() })
}

// isFinal reports whether a workload would stay as it is after a wait.
func (a *attempt) isFinal(wait *convergence.Wait, i int) bool {
	return !wait.Expired() && !slices.ContainsFunc(a.tracker.podsOf(i), wait.HasDeadline)
}

// lose cuts the power of the trial's nodes.
func (a *attempt) lose(ctx context.Context) error {
	if f := a.cluster.Fleet(); f != nil && a.Kind != NodeLoss {
		f.SetSoldOut(func(g *fleet.Group) bool {
			return a.Kind == ZoneLoss && g.Zone == a.Target || a.Kind == PoolLoss && g.Pool.Name == a.Target
		}, true)
	}
	a.cluster.Operator().Go("trial", func(*sim.Task) {
		for _, name := range a.Lost {
			if machine, _ := fault.Machine(a.cluster, name); machine != nil {
				machine.Crash()
			}
		}
	})
	wait, err := a.await(ctx, 0, func() bool { return a.tracker.now()-a.tracker.began >= noticed && a.tracker.hasRecovered() })
	if err != nil {
		return err
	}
	a.result.Lost, a.result.Added = a.Lost, a.added()
	a.result.ControlPlaneDown = a.cluster.EtcdLeader() < 0 || !slices.ContainsFunc(a.cluster.APIServerProcesses(), func(p *host.Process) bool { return p.Machine().Up() })
	a.result.Hits = a.hits(a.Target, wait, nil)
	return nil
}

// added describes the nodes that have appeared and are still there.
func (a *attempt) added() (nodes []Node) {
	if len(a.tracker.added) == 0 {
		return nil
	}
	return slices.DeleteFunc(nodesOf(a.cluster), func(n Node) bool {
		return !slices.ContainsFunc(a.tracker.added, func(added *corev1.Node) bool { return added.Name == n.Name })
	})
}

// hits returns the outcomes of the workloads that have lost a pod, and of those that are in also.
func (a *attempt) hits(target string, wait *convergence.Wait, also map[int]bool) (hits []hit) {
	t, unsettled := a.tracker, sync.OnceValue(a.run.Unsettled)
	for i, w := range t.inventory.workloads {
		t.look(i)
		s := &t.standings[i]
		if !also[i] && (s.lowest >= w.Replicas || w.isDaemonSet() && a.Kind != RollOut) {
			continue
		}
		h := hit{trialOutcome: trialOutcome{Workload: i, Watched: t.now() - t.began}}
		h.Outcome = Outcome{Trial: a.Name, Target: target, Trials: 1, Lowest: s.lowest, Recovered: !s.short && (a.Kind != RollOut || !also[i] || a.hasRolledOut(i))}
		if a.Kind != RollOut {
			h.Moves = t.moves(i)
		}
		switch {
		case !h.Recovered && w.NotSimulated:
			h.NotSimulated, h.Reason = true, fmt.Sprintf("the operator of the kind %s is not simulated", w.ref.Kind)
		case !h.Recovered:
			h.Never, h.Missing = a.isFinal(wait, i), max(w.wanted(a.cluster.Store())-w.serving(t.record), 0)
			h.explain(unsettled(), a.cluster.Store(), w)
			a.blameLostNode(&h)
		case a.Kind == PoolUpgrade:
			h.RecoverySeconds = s.longest.Seconds()
		default:
			h.RecoverySeconds = (s.fullSince.Duration() - t.began).Seconds()
		}
		hits = append(hits, h)
	}
	return hits
}

// blameLostNode gives the reason for a workload whose pods have not left a lost node.
func (a *attempt) blameLostNode(h *hit) {
	pods := a.tracker.podsOf(h.Workload)
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return slices.Contains(a.Lost, pod.Spec.NodeName) })
	switch {
	case i < 0:
	case a.result.ControlPlaneDown:
		h.Reason, h.Cause = "the control plane is down", cause{ControlPlane: true}
	case pods[i].DeletionTimestamp == nil:
		h.Reason, h.Cause = fmt.Sprintf("the pod %s is not evicted from its lost node: it tolerates that, or so many nodes are lost that Kubernetes stops evicting", pods[i].Name), cause{}
	default:
		h.blameTerminating(pods, a.Lost)
	}
}

// upgrade replaces the nodes of the trial's pool.
func (a *attempt) upgrade(ctx context.Context) error {
	u := &upgrade.Upgrade{Cluster: a.cluster, Pool: a.Target, Surge: max(a.drill.options.Surge, 1), Hopeless: func(pod *corev1.Pod) bool {
		i, found := a.tracker.find(pod)
		return found && (a.drill.inventory.workloads[i].NotSimulated || a.drill.inventory.workloads[i].Wanted > 0)
	}}
	result := &Upgrade{Pool: a.Target, Nodes: len(upgrade.Nodes(a.cluster, a.Target)), Surge: u.Surge}
	done := false
	a.cluster.Operator().Go("upgrade", func(t *sim.Task) {
		if err := u.Run(t); err != nil {
			result.Unfinished = err.Error()
		}
		done = true
	})
	if err := a.advance(ctx, func() bool { return done }); err != nil {
		return err
	}
	wait, err := a.await(ctx, 0, a.tracker.hasRecovered)
	if err != nil {
		return err
	}
	result.Seconds = u.Took.Seconds()
	a.result.Upgrade, a.result.Lost, a.result.Added = result, u.Replaced, a.added()
	blocked := a.findBlockers(u.Blocks)
	a.result.Hits = a.hits(a.Target, wait, blocked)
	for i := range a.result.Hits {
		h := &a.result.Hits[i]
		if h.Blocked = blocked[h.Workload]; h.NotSimulated { // Its operator would have replaced each pod before the next node.
			h.Lowest = a.drill.inventory.workloads[h.Workload].Replicas - mostOnOneNode(h.Moves)
		}
	}
	return nil
}

func mostOnOneNode(moves []Move) (most int) {
	counts := map[string]int{}
	for _, m := range moves {
		counts[m.From]++
		most = max(most, counts[m.From])
	}
	return most
}

// findBlockers adds the budgets that have blocked the upgrade to the result, and returns their workloads.
func (a *attempt) findBlockers(blocks []upgrade.Block) map[int]bool {
	blocked, nodes := map[int]bool{}, map[string]bool{}
	for _, b := range blocks {
		blocker := Blocker{Budget: api.KeyOf(b.Budgets[0]), Workload: nameOf(health.OwnerOf(a.cluster.Store(), b.Pod).Ref), Pool: a.Target, Reason: b.Reason(), Permanent: b.Permanent()}
		if i, found := a.tracker.find(b.Pod); found {
			w := a.drill.inventory.workloads[i]
			if w.NotSimulated && !w.wasBlocked(b) {
				continue // It waits for a pod that the operator would have replaced.
			}
			if blocker.Permanent && !w.wasBlocked(b) { // A budget with a number in minAvailable expects only the pods that exist.
				blocker.Permanent, blocker.Reason = false, "a pod that was evicted before has not been replaced, and it allows no further eviction"
			}
			blocked[i], blocker.Workload, blocker.Unhealthy = true, w.Name, w.Wanted > 0 && !blocker.Permanent
		}
		at := slices.IndexFunc(a.result.Blockers, func(known Blocker) bool { return known.Budget == blocker.Budget && known.Workload == blocker.Workload })
		if at < 0 {
			at, a.result.Blockers = len(a.result.Blockers), append(a.result.Blockers, blocker)
		}
		if known := &a.result.Blockers[at]; !slices.Contains(known.Nodes, b.Pod.Spec.NodeName) {
			known.Nodes = append(known.Nodes, b.Pod.Spec.NodeName)
		}
		nodes[b.Pod.Spec.NodeName] = true
	}
	a.result.Upgrade.Blocked = len(nodes)
	return blocked
}

// wasBlocked reports whether the budgets of a block allowed no eviction even before the trial, when the workload had all its pods.
func (w *Workload) wasBlocked(b upgrade.Block) bool {
	b.Budgets = w.budgets
	return len(b.Budgets) > 0 && b.Permanent()
}

// rollOut restarts the workloads one after another, and removes them from a.restarts. It returns early if the cluster is no longer as it was.
func (a *attempt) rollOut(ctx context.Context) error {
	for len(a.restarts) > 0 {
		i := a.restarts[0]
		w := a.drill.inventory.workloads[i]
		a.restarts = a.restarts[1:]
		a.tracker.begin()
		target := fmt.Sprintf("%s/%s -n %s", strings.ToLower(w.ref.Kind), w.ref.Name, w.ref.Namespace)
		if _, err := a.run.Kubectl(ctx, "rollout restart "+target); err != nil {
			return fmt.Errorf("restart %s: %w", w.Name, err)
		}
		finished := func() bool {
			return a.hasRolledOut(i) && len(a.tracker.replicasOf(i)) == w.serving(a.tracker.record)
		}
		wait, err := a.await(ctx, 0, func() bool {
			return a.tracker.hasRecovered() && finished()
		})
		if err != nil {
			return err
		}
		hits := a.hits(w.Name, wait, map[int]bool{i: true})
		a.result.Hits = append(a.result.Hits, hits...)
		if slices.ContainsFunc(hits, func(h hit) bool { return !h.Recovered && h.Workload != i }) {
			return nil
		}
		if finished() || len(a.restarts) == 0 {
			continue
		}
		if _, err := a.run.Kubectl(ctx, "rollout undo "+target); err != nil {
			return context.Cause(ctx) // The next run begins with the cluster as it was.
		}
		if _, err := a.await(ctx, undoReach, finished); err != nil || !finished() {
			return err
		}
	}
	return nil
}

// hasRolledOut reports whether a workload's own status says that all its pods are updated and available.
func (a *attempt) hasRolledOut(i int) bool {
	return a.drill.inventory.workloads[i].isReady(a.cluster.Store())
}
