package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/quota"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

const (
	// repairAfter is the assumed time from the loss of a machine to its repair.
	// It is later if evictions are still due, but never after repairLatest.
	repairAfter  = 10 * time.Minute
	repairLatest = time.Hour
	// repairReach is how long evicted pods must have made no progress before a repair. An autoscaler adds a node within that time.
	repairReach = 3 * time.Minute
)

// lose cuts the power of the trial's nodes, and repairs them if workloads do not recover without them.
func (a *attempt) lose(ctx context.Context) error {
	a.setSoldOut(true)
	a.cluster.Operator().Go("trial", func(*sim.Task) {
		for _, name := range a.Lost {
			if machine, _ := fault.Machine(a.cluster, name); machine != nil {
				fault.SwitchOf(a.cluster, name).Crash()
			}
		}
	})
	until := a.run.Now() + noticed
	if err := a.advance(ctx, func() bool { return a.run.Now() >= until }); err != nil {
		return err
	}
	a.result.ControlPlaneDown = a.cluster.EtcdLeader() < 0 || !slices.ContainsFunc(a.cluster.APIServerProcesses(), func(p *host.Process) bool { return p.Machine().Up() })
	if !a.drill.options.NoRepair {
		if err := a.repairIfNeeded(ctx); err != nil {
			return err
		}
	}
	wait, err := a.await(ctx, 0, a.tracker.hasRecovered)
	if err != nil {
		return err
	}
	a.result.Lost, a.result.Added, a.result.Hits = a.Lost, a.added(), a.hits(a.Target, wait, nil)
	return nil
}

// setSoldOut says whether an autoscaler fails to launch machines in the lost zone or pool.
func (a *attempt) setSoldOut(soldOut bool) {
	if f := a.cluster.Fleet(); f != nil && (a.Kind == ZoneLoss || a.Kind == PoolLoss) {
		f.SetSoldOut(func(g *fleet.Group) bool {
			return a.Kind == ZoneLoss && g.Zone == a.Target || a.Kind == PoolLoss && g.Pool.Name == a.Target && (twin.IsSpot(g.Template) || !a.drill.pools[a.Target].Spot)
		}, soldOut)
	}
}

// repairIfNeeded lets Kubernetes do what it can, records who is still short of replicas, and then repairs the machines.
func (a *attempt) repairIfNeeded(ctx context.Context) error {
	t, wait := a.tracker, a.run.Wait(repairReach)
	err := a.advance(ctx, func() bool {
		passed := t.now() - t.began
		return t.hasRecovered() || passed >= repairLatest || passed >= repairAfter && !wait.GoesOn() && !a.evictionIsDue(wait)
	})
	if err != nil || t.hasRecovered() {
		return err
	}
	a.findStranded()
	a.setSoldOut(false)
	left := len(a.Lost)
	for _, name := range a.Lost {
		way := repair.Returns
		if a.Kind == NodeLoss || a.Kind == PoolLoss && a.drill.pools[a.Target].Spot {
			way = t.inventory.ways[name]
		}
		a.cluster.Operator().Go("repair "+name, func(task *sim.Task) {
			if err := repair.Node(task, a.cluster, name, way); err != nil {
				a.result.Findings = append(a.result.Findings, reports.Finding{
					Source: reports.SourceRun, Code: reports.CodeStepFailed, Subject: name, Object: "node " + name, Undecided: true, Message: "it could not be repaired: " + err.Error(),
				})
			}
			left--
		})
	}
	_, err = a.await(ctx, 0, func() bool { return left == 0 })
	return err
}

// evictionIsDue reports whether a pod on a lost node has yet to be evicted.
func (a *attempt) evictionIsDue(wait *ending.Wait) bool {
	for i := range a.tracker.standings {
		if !a.result.ControlPlaneDown && a.tracker.isAwaited(i) && slices.ContainsFunc(a.tracker.replicasOf(i), func(p *health.Replica) bool {
			return p.Pod.DeletionTimestamp == nil && slices.Contains(a.Lost, p.Pod.Spec.NodeName) && wait.HasDeadline(p.Pod)
		}) {
			return true
		}
	}
	return false
}

// findStranded records the workloads that wait for the repair, and why.
func (a *attempt) findStranded() {
	a.stranded = map[int]hit{}
	view := a.view()
	serverless := slices.ContainsFunc(a.drill.twin.Pools,
		func(p planning.TwinPool) bool { return p.Serverless && slices.Contains(p.Nodes, a.Lost[0]) })
	for i, w := range a.drill.inventory.workloads {
		if !a.tracker.isAwaited(i) {
			continue
		}
		h := hit{Workload: i}
		switch waiting := view.explain(&h); {
		case a.Total, h.Cause.Quota != "" && !a.awaitsRecount(&h):
			h.WithoutRoom = a.tracker.missing(i)
		case serverless, api.Deref(w.pods[0].Spec.Priority, 0) < 0: // The first get a new node at once, and the others only keep room for other pods.
		case a.Kind == PoolLoss:
			h.WithoutRoom = waiting.count
			view.blameScheduling(&h, waiting)
		case waiting.withoutRoom > 0: // These pods are the harm, whatever holds the others back.
			h.WithoutRoom = waiting.withoutRoom
			view.blameScheduling(&h, waiting)
		}
		if h.WithoutRoom == 0 {
			a.blameLostNode(&h)
		}
		a.stranded[i] = h
	}
}

// awaitsRecount reports whether a quota refuses replacements only because its controller, which recounts every five minutes, has yet to
// release the lost pods. That needs no repair.
func (a *attempt) awaitsRecount(h *hit) bool {
	const allPods corev1.ResourceName = "count/pods" // It includes them for as long as they exist.
	o, exists := a.cluster.Store().Get(api.ResourceQuotas, api.Key(a.drill.inventory.workloads[h.Workload].ref.Namespace, h.Cause.Quota))
	if !exists {
		return false
	}
	status, now := o.(*corev1.ResourceQuota).Status, a.cluster.Simulation().Start().Add(a.tracker.now())
	hard, limited := status.Hard[allPods]
	if used := status.Used[allPods]; limited && used.Value()+int64(a.tracker.missing(h.Workload)) > hard.Value() {
		return false
	}
	return !slices.ContainsFunc(a.tracker.podsOf(h.Workload), func(pod *corev1.Pod) bool {
		return slices.Contains(a.Lost, pod.Spec.NodeName) && quota.PodCounts(pod, now)
	})
}

// blameLostNode gives the reason for a workload whose pods have not left a lost node.
func (a *attempt) blameLostNode(h *hit) {
	pods := a.tracker.podsOf(h.Workload)
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return slices.Contains(a.Lost, pod.Spec.NodeName) })
	switch {
	case i < 0:
	case a.result.ControlPlaneDown:
		h.Reason, h.Cause = "the control plane is down", obstacle{ControlPlane: true}
	case h.Cause != obstacle{}: // A component has refused a replacement.
	case pods[i].DeletionTimestamp == nil:
		const why = "it tolerates that, or so many nodes are lost that Kubernetes stops evicting"
		h.Reason = fmt.Sprintf("the pod %s is not evicted from its lost node: %s", pods[i].Name, why)
	default:
		h.blameTerminating(pods, a.Lost)
	}
}
