package tainteviction

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var tolerationWait = sim.TimerWait("the toleration of a tainted node", "tolerationSeconds")

// timers are the evictions that wait or run, one per pod name.
type timers struct {
	process *host.Process
	fire    func(pod types.NamespacedName)
	pending map[types.NamespacedName]*pending
}

// pending is one eviction.
type pending struct {
	created, ends sim.Monotonic
	timer         sim.Timer
	running       bool
}

func newTimers(p *host.Process, fire func(types.NamespacedName)) *timers {
	return &timers{process: p, fire: fire, pending: make(map[types.NamespacedName]*pending)}
}

// add schedules the eviction of a pod for delay after created, or starts it now; it does nothing if there is one already.
// As upstream, the timer runs for the whole delay from now on, also where created lies in the past.
func (s *timers) add(pod types.NamespacedName, created sim.Monotonic, delay time.Duration) {
	if s.pending[pod] != nil {
		return
	}
	e := &pending{created: created, ends: s.process.Monotonic().Add(delay)}
	s.pending[pod] = e
	if delay <= 0 {
		e.running = true
		s.fire(pod)
		return
	}
	e.timer = s.process.For(tolerationWait).After(delay, func() {
		e.running = true
		s.fire(pod)
	})
}

// scheduled is when the waiting eviction of a pod was created; false if none waits.
func (s *timers) scheduled(pod types.NamespacedName) (created sim.Monotonic, ok bool) {
	e := s.pending[pod]
	if e == nil || e.running {
		return 0, false
	}
	return e.created, true
}

// cancel cancels the scheduled eviction of a pod, and returns whether there was one. An eviction that has started continues.
func (s *timers) cancel(pod types.NamespacedName) bool {
	e := s.pending[pod]
	if e == nil {
		return false
	}
	delete(s.pending, pod)
	if e.running {
		return false
	}
	s.process.Cancel(e.timer)
	return true
}

// finished forgets an eviction that has run.
func (s *timers) finished(pod types.NamespacedName) { delete(s.pending, pod) }

// Outlook implements outlook.Component.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	var all []outlook.Due
	for pod, e := range c.timers.pending { //sim:unordered sorted below
		all = append(all, Eviction(pod.String(), e.ends.Sub(c.env.Process.Monotonic())))
	}
	slices.SortFunc(all, func(a, b outlook.Due) int { return strings.Compare(a.Key, b.Key) })
	for _, d := range all {
		visit(d)
	}
}

// Eviction describes the end of a pod's toleration.
func Eviction(pod string, in time.Duration) outlook.Due {
	return outlook.Due{In: in, Resource: api.Pods, Key: pod, What: "pod " + pod + " no longer tolerates the taints of its node"}
}
