package invariants

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkCaches checks that an API server notices when its member of etcd has no leader, so that nothing new comes from there. It looks at a Lease that is renewed every 2 s.
//
// Exceptions: it takes up to 40 s to notice that a connection is dead. The server then retries for 30 s, and gives its cache up only
// after the pause that it has begun, which can last 60 s. A server that is down or paused shows nothing.
func checkCaches(c *Checker, broken report) {
	const (
		patience = 140 * time.Second
		gap      = 10 * time.Second // between two looks: the Lease is not renewed while there is no leader
	)
	if c.config.Following == nil {
		return
	}
	behind := map[string]sim.Time{} // by server, since when
	looked := sim.Time(0)
	interrupted := c.pausedBy(when(LeaseLate, func() bool { return looked > 0 && c.now.Sub(looked) > gap }))
	on(c, api.Leases, func(old, new *coordinationv1.Lease) {
		if old == nil || new == nil || new.Namespace != "kube-system" || new.Name != "kube-scheduler" {
			return
		}
		if interrupted() {
			clear(behind)
		}
		looked = c.now
		late := map[string]sim.Time{}
		for _, server := range c.config.Following(api.Leases) {
			o, ok := server.Get(api.Leases, api.KeyOf(new))
			if !ok || c.writes.writtenAfter(o, c.now.Add(-staleness)) {
				continue
			}
			since, known := behind[server.Name()]
			if !known {
				since = c.now
			}
			if late[server.Name()] = since; c.now.Sub(since) > patience {
				broken(new, "%s has an old state and has not noticed for %v", server.Name(), patience)
			}
		}
		behind = late
	})
}
