package alone

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// failingNode is a node that fails and is repaired, again and again.
type failingNode struct {
	run     *run
	index   int
	uptimes *jobs.Uptimes
	repair  time.Duration
}

func (r *run) awaitFailures(f jobs.Failures, seed uint64) {
	if f.Every == 0 {
		return
	}
	r.result.Offers = jobs.OffersOf(r.result.Nodes)
	r.allowance = f.Patience()
	for i, node := range r.result.Nodes {
		n := &failingNode{run: r, index: i, uptimes: f.UptimesOf(node.Name, seed), repair: f.Repair}
		n.awaitFailure()
	}
}

func (n *failingNode) awaitFailure() {
	if uptime, ok := n.uptimes.Next(n.run.now()); ok {
		n.run.simulation.After(uptime, n.fail)
	}
}

// fail interrupts the jobs with a member on the node. The scheduler learns of the failure at once.
func (n *failingNode) fail() {
	r := n.run
	down := api.Shallow(r.result.Nodes[n.index])
	notReady := corev1.Taint{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}
	down.Spec.Taints = append(slices.Clip(down.Spec.Taints), notReady)
	r.nodes.setDown(n.index, true)
	r.result.Offers = append(r.result.Offers, jobs.Offer{Node: int32(n.index), At: r.now()})
	r.scheduler.SetNode(down)
	for len(r.nodes.members[n.index]) > 0 {
		a := r.nodes.members[n.index][0].attempt
		r.result.Records[a.index].Restarts++
		r.interrupt(a, jobs.LostNode)
	}
	r.Idle() // No preemptor has a claim to the room, so the jobs get their places in the queue before the next round.
	r.simulation.After(n.repair, n.comeBack)
}

func (n *failingNode) comeBack() {
	r, offer := n.run, n.run.result.Offers[n.index]
	offer.At = r.now()
	r.result.Offers = append(r.result.Offers, offer)
	r.nodes.setDown(n.index, false)
	r.scheduler.SetNode(offer.Object)
	n.awaitFailure()
}
