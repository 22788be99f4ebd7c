package invariants

import (
	"cmp"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/sim"
)

// leadership describes how stable the leadership of a component is.
type leadership struct {
	// late is a pause between renewals after which a leader was cut off, paused or overloaded.
	late   time.Duration
	holder string
	// machine is where the holder runs; "" if there is no holder.
	machine string
	renewed sim.Time
	held    heldWatches
	// version is that of the Lease, which has had it since written. Renewals that are left out do not change it.
	version string
	written sim.Time
	// In the following times, 0 means never.
	// behind is the last time at which an API server returned an outdated state.
	behind sim.Time
	// resumed is the last time at which the leader renewed its Lease late.
	resumed sim.Time
	// changed is the last time at which the leader changed, or may not have known what a former leader has written.
	changed sim.Time
	// hindered is the last time at which a webhook refused, delayed or changed a write of any component.
	hindered sim.Time
	// doubtful is the earliest time at which one of the leaders that have recently written lost its Lease.
	doubtful sim.Time
	// deposed is when each former leader lost its Lease.
	deposed map[string]sim.Time
}

// lateAfter returns the interval between renewals above which the leader must have been partitioned, paused or overloaded.
// Normally, it renews once in each retry period.
func lateAfter(e *settings.LeaderElection) time.Duration { return e.RetryPeriod * 5 / 2 }

// renew records a renewal of the leader's Lease. behind means that an API server may return outdated objects.
func (l *leadership) renew(holder string, behind bool, now sim.Time) {
	switch {
	case l.holder == "":
	case holder != l.holder:
		l.deposed[l.holder] = now
		l.overlap(l.holder, now)
	case now.Sub(l.renewed) > l.late:
		l.resumed = now
	}
	l.holder, l.renewed = holder, now
	l.machine, _, _ = strings.Cut(holder, "_")
	if behind {
		l.behind = now
	}
	if within(l.changed, now, steadyAfter) && (behind || l.held.affect(l.machine, nil, now, 0)) {
		l.changed = now // The leader has not caught up with its predecessor yet.
	}
}

// overlap records that the leader may not know what a former leader has done up to now.
func (l *leadership) overlap(former string, now sim.Time) {
	if !within(l.changed, now, steadyAfter) {
		l.doubtful = now
	}
	l.changed, l.doubtful = now, min(l.doubtful, l.deposed[former])
}

// within reports whether something happened during the last d. A time of 0 means never.
func within(at, now sim.Time, d time.Duration) bool { return at > 0 && now.Sub(at) <= d }

// interruption returns why the leader has not been the only one to act, without a break, for the last d; or "" if it has. A
// new leader does not know what its predecessor was doing. A leader that was paused may act on outdated information before
// it notices, even if another one has replaced it.
func (l *leadership) interruption(now sim.Time, d time.Duration) Reason {
	switch {
	case within(l.changed, now, d):
		return LeaderChanged
	case l.holder != "" && now.Sub(l.renewed) > l.late, within(l.resumed, now, d):
		return LeaseLate
	}
	return ""
}

// unrest is like interruption, but the leader must also have seen all changes in time.
func (l *leadership) unrest(now sim.Time, d time.Duration) Reason {
	switch r := l.interruption(now, d); {
	case r != "":
		return r
	case l.held.affect(l.machine, nil, now, d):
		return WatchHeld
	case within(l.behind, now, d):
		return CacheStale
	case l.isHindered(now, d):
		return AdmissionInterfered
	}
	return ""
}

// isHindered reports whether a component may have been waiting during the last d to repeat a write that a webhook has refused.
func (l *leadership) isHindered(now sim.Time, d time.Duration) bool {
	return within(l.hindered, now, d+longestBackOff)
}

// AdmissionInterfered tells the checker that a webhook or a policy has refused, delayed or changed a write of a component.
func (c *Checker) AdmissionInterfered(now sim.Time) {
	c.managers.hindered, c.schedulers.hindered = now, now
}

// steady reports whether there was no unrest during the last d.
func (l *leadership) steady(now sim.Time, d time.Duration) bool { return l.unrest(now, d) == "" }

// predates reports whether something was written so long before the last change of leader that old and new leaders know it.
func (l *leadership) predates(at sim.Time) bool { return l.doubtful.Sub(at) > steadyAfter }

// steadyAfter is how long a leader must have been active before checks apply that require it to know earlier events.
const steadyAfter = time.Minute

// followLeaders tracks the leaders of all components, for the exceptions of other checks.
func (c *Checker) followLeaders() {
	followUpdates(c)
	managerNamespace, managerName, _ := strings.Cut(cmp.Or(c.config.ManagerLease, "kube-system/kube-controller-manager"), "/")
	schedulerNamespace, schedulerName, _ := strings.Cut(cmp.Or(c.config.SchedulerLease, "kube-system/kube-scheduler"), "/")
	on(c, api.Leases, func(_, l *coordinationv1.Lease) {
		switch {
		case l == nil:
		case l.Name == managerName && l.Namespace == managerNamespace:
			c.followRenewal(&c.managers, l)
		case l.Name == schedulerName && l.Namespace == schedulerNamespace:
			c.followRenewal(&c.schedulers, l)
		}
	})
}

func (c *Checker) followRenewal(l *leadership, lease *coordinationv1.Lease) {
	if lease.ResourceVersion != l.version {
		l.version, l.written = lease.ResourceVersion, c.now
	}
	l.renew(api.Deref(lease.Spec.HolderIdentity, ""), !l.isIdle() && c.outdated(lease), c.now)
}

// isIdle reports whether the renewals have long been left out, and all API servers were seen to have the last real one.
func (l *leadership) isIdle() bool {
	return l.renewed.Sub(l.written) > steadyAfter && l.behind < l.written
}

// followFormerLeaders notices a write by a process that does not hold its Lease. The process may have been paused or
// partitioned, or its request may have been delayed until after its death. A former leader that writes nothing pauses no check.
func (c *Checker) followFormerLeaders(r *api.Resource) {
	if c.author == nil || c.author.User == nil || c.author.User.Candidate == "" || r == api.Leases || r == api.Events || r == api.EventsV1 {
		return
	}
	l := &c.managers
	if c.by(schedulerUser) {
		l = &c.schedulers
	}
	if writer := c.author.User.Candidate; l.renewed > 0 && writer != l.holder {
		l.overlap(writer, c.now)
	}
}

// outdated reports whether an API server's watch cache lags behind etcd. If the disk of an etcd member stalls, its
// watches return no new events. Components that use the affected API server then do nothing, although they renew their
// Leases. This is detected with the leader's own Lease, which changes every 2 s, and with updates of nodes and pods.
func (c *Checker) outdated(l *coordinationv1.Lease) bool {
	if c.config.Served == nil || c.now < sim.Time(staleness) {
		return false
	}
	if c.nodeLag.lags(c, api.Nodes) || c.podLag.lags(c, api.Pods) {
		return true
	}
	return slices.ContainsFunc(c.config.Served(api.Leases, api.KeyOf(l)), func(served api.Object) bool {
		return !c.writes.writtenAfter(served, c.now.Add(-staleness))
	})
}
