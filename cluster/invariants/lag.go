package invariants

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// lagProbe notices that an API server misses the updates of one resource. Each resource has its own connection to etcd, so one can
// stall while Leases are renewed in time.
type lagProbe struct {
	// awaited is an update that an API server may lack, and latest the last of all.
	awaited, latest timedUpdate
}

type timedUpdate struct {
	object api.Object
	at     sim.Time
}

func followUpdates(c *Checker) {
	on(c, api.Nodes, func(before, after *corev1.Node) {
		if before != nil && after != nil {
			c.nodeLag.latest = timedUpdate{after, c.now}
		}
	})
	on(c, api.Pods, func(before, after *corev1.Pod) {
		if before != nil && after != nil {
			c.podLag.latest = timedUpdate{after, c.now}
		}
	})
}

// lags reports whether an API server has lacked an update for longer than staleness.
func (p *lagProbe) lags(c *Checker, r *api.Resource) bool {
	if o := p.awaited.object; o != nil {
		isOlder := func(served api.Object) bool {
			return api.ParseRV(served.GetResourceVersion()) < api.ParseRV(o.GetResourceVersion())
		}
		// After a restore from a backup, etcd itself has an older version.
		stored, exists := c.config.Store.Get(r, api.KeyOf(o))
		if (!exists || !isOlder(stored)) && slices.ContainsFunc(c.config.Served(r, api.KeyOf(o)), isOlder) {
			return c.now.Sub(p.awaited.at) > staleness
		}
	}
	p.awaited, p.latest = p.latest, timedUpdate{}
	return false
}
