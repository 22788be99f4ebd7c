package replay

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/sim"
)

// failingNode is a node whose machine crashes and is booted again, as long as the table is replayed.
type failingNode struct {
	player  *Player
	node    *cluster.Node
	uptimes *jobs.Uptimes
	timer   sim.Timer
	// repair is nil unless the node has failed.
	repair func()
}

func (p *Player) awaitFailures() {
	if p.config.Failures.Every == 0 {
		return
	}
	for _, node := range p.cluster.Nodes() {
		if node.Name != usage.SchedulerNode {
			n := &failingNode{player: p, node: node, uptimes: p.config.Failures.UptimesOf(node.Name, p.config.Seed)}
			p.failing = append(p.failing, n)
			n.awaitFailure()
		}
	}
}

func (n *failingNode) awaitFailure() {
	if uptime, ok := n.uptimes.Next(n.player.now()); ok {
		n.timer = n.player.cluster.Simulation().World().After(uptime, n.fail)
	}
}

// fail crashes the machine. Its jobs notice that at once, as their other members would. The control plane takes its usual time.
func (n *failingNode) fail() {
	p := n.player
	if p.cluster.Node(n.node.Name) != n.node || !n.node.Up() { // An autoscaler or a fault has been faster.
		n.awaitFailure()
		return
	}
	n.repair = fault.SwitchOf(p.cluster, n.node.Name).Fail()
	p.ledger.nodeFailed(n.node.Name, p.now())
	for _, key := range api.SortedKeys(p.attempts) {
		if a := p.attempts[key]; slices.ContainsFunc(a.bound, n.hasStay) {
			p.restart(a)
		}
	}
	n.timer = p.cluster.Simulation().World().After(p.config.Failures.Repair, func() {
		n.boot()
		n.awaitFailure()
	})
}

func (n *failingNode) hasStay(stay int) bool {
	l := n.player.ledger
	return l.nodes[l.stays[stay].Node].Name == n.node.Name
}

func (n *failingNode) boot() {
	if n.repair != nil {
		n.repair()
		n.player.ledger.nodeRepaired(n.node.Name, n.player.now())
	}
	n.repair = nil
}

// repairAll ends the failures, and boots the nodes that are down.
func (p *Player) repairAll() {
	for _, n := range p.failing {
		p.cluster.Simulation().Cancel(n.timer)
		n.boot()
	}
}

func (p *Player) isDown(node string) bool {
	return slices.ContainsFunc(p.failing, func(n *failingNode) bool { return n.repair != nil && n.node.Name == node })
}

// nodeFailed ends the stays on a node, whose pods the API shows for longer. The node offers nothing until its repair.
func (l *Ledger) nodeFailed(name string, now time.Duration) {
	node := l.node(name)
	for _, p := range l.pods { //sim:unordered each has its own stay
		if s := &l.stays[p.stay]; s.Node == node {
			s.To = min(s.To, now)
		}
	}
	l.room.down[node] = true
	l.room.offer(jobs.Offer{Node: node, At: now})
}

func (l *Ledger) nodeRepaired(name string, now time.Duration) {
	node := l.node(name)
	delete(l.room.down, node)
	l.room.offer(jobs.Offer{Node: node, At: now, Object: l.nodes[node], GPUs: l.nodeGPUs[node] / gpu.Whole})
}
