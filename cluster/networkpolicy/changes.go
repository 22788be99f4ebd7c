package networkpolicy

import (
	"maps"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// change is one that the agent has seen, and that its rules do not have yet. Either object may be nil.
type change struct {
	old, now api.Object
	due      sim.Monotonic
}

// changed applies a change after the delay.
func (a *Agent) changed(old, now api.Object) {
	a.pending = append(a.pending, change{old: old, now: now, due: a.process.Monotonic().Add(a.delay)})
	if len(a.pending) == 1 {
		a.await()
	}
}

// await sets the timer for the oldest pending change.
func (a *Agent) await() {
	if len(a.pending) > 0 {
		a.timer = a.process.After(a.pending[0].due.Sub(a.process.Monotonic()), a.applyDue)
	}
}

func (a *Agent) applyDue() {
	for due := max(a.pending[0].due, a.process.Monotonic()); len(a.pending) > 0 && a.pending[0].due <= due; {
		c := a.pending[0]
		if policy, is := c.old.(*networkingv1.NetworkPolicy); is && a.process.Log() != nil {
			a.replaced = append(a.replaced, policy)
		}
		a.apply(c.old, c.now)
		a.pending = a.pending[1:]
	}
	a.await()
}

// mirror makes an Agent a client.Mirrored. A follower uses the rules of its leader.
type mirror Agent

// Agrees reports whether both have yet to apply the same changes.
func (m *mirror) Agrees(other client.Mirrored) bool {
	return slices.EqualFunc(m.pending, other.(*mirror).pending, func(a, b change) bool { return a.old == b.old && a.now == b.now })
}

// Follow implements client.Mirrored.
func (m *mirror) Follow(other client.Mirrored) {
	m.process.Cancel(m.timer)
	*m = mirror{process: m.process, delay: m.delay, leader: (*Agent)(other.(*mirror))}
}

// Continue implements client.Mirrored.
func (m *mirror) Continue() {
	a, leader := (*Agent)(m), m.leader
	a.leader, a.verdicts = nil, map[flow]error{}
	a.replaced = slices.Clone(leader.replaced)
	a.policies = maps.Clone(leader.policies)
	a.bySelector, a.selectorKeys = maps.Clone(leader.bySelector), leader.selectorKeys
	a.namespaces = maps.Clone(leader.namespaces)
	a.pods, a.byAddress = maps.Clone(leader.pods), maps.Clone(leader.byAddress)
	for _, c := range leader.pending {
		c.due = a.process.Monotonic().Add(c.due.Sub(leader.process.Monotonic()))
		a.pending = append(a.pending, c)
	}
	a.await()
}
