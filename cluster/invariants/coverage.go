package invariants

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Reason says why a check is paused. The values appear in reports and do not change.
type Reason string

// Values of Reason.
const (
	LeaderChanged       Reason = "LeaderChanged"       // a component has a new leader, or a former leader has written
	LeaseLate           Reason = "LeaseLate"           // a leader has not renewed its Lease in time
	WatchHeld           Reason = "WatchHeld"           // a fault or a back-off holds back watches of the component
	CacheStale          Reason = "CacheStale"          // an API server lags behind etcd
	ResponseLost        Reason = "ResponseLost"        // the component got no response to a write
	ClockWrong          Reason = "ClockWrong"          // a fault has set a clock wrong
	AdmissionInterfered Reason = "AdmissionInterfered" // a webhook or a policy has refused, delayed or changed a write of a component
	Restored            Reason = "Restored"            // etcd was restored from a backup
	Disabled            Reason = "Disabled"            // the controller or scheduler plugin that gives the guarantee is switched off
	NeverSeen           Reason = "NeverSeen"           // the component had work, but nobody was recognized as doing it
)

// Coverage says for how long a check was paused. A check counts as paused even if it skips only some objects or cases.
type Coverage struct {
	Guarantee ID
	// Pauses has one entry for each reason, in the order in which they first applied. Their times do not overlap.
	Pauses []Pause
}

// Pause is the total time for which a check was paused for one reason.
type Pause struct {
	Reason   Reason
	Duration time.Duration
}

// guard returns why a check cannot judge now, or "" if it can.
type guard func() Reason

// guarded is the state of one check.
type guarded struct {
	guards []guard
	pauses []Pause
}

// pausedBy declares guards of the check that is being started, so that their time is counted. The check must skip or postpone
// its judgement while the returned function reports true.
func (c *Checker) pausedBy(guards ...guard) (paused func() bool) {
	c.starting.guards = append(c.starting.guards, guards...)
	return func() bool { return firstReason(guards) != "" }
}

// disable declares that the check that is being started never judges.
func (c *Checker) disable() { c.pausedBy(when(Disabled, func() bool { return true })) }

// switchedOff pauses a check of a controller that the settings switch off, until a real program is seen to do its job.
func (c *Checker) switchedOff(controller, user string) guard {
	off := !c.config.ControllerManager.Runs(controller)
	return when(Disabled, func() bool { return off && !c.seenJobs[user] })
}

func firstReason(guards []guard) Reason {
	for _, g := range guards {
		if r := g(); r != "" {
			return r
		}
	}
	return ""
}

// when returns a guard that pauses a check while a condition is true.
func when(r Reason, condition func() bool) guard {
	return func() Reason {
		if condition() {
			return r
		}
		return ""
	}
}

// newLeader pauses a check that needs a leader to know what its component has written.
func (c *Checker) newLeader(l *leadership) guard {
	return func() Reason { return l.interruption(c.now, steadyAfter) }
}

// unsteady pauses a check that also needs the leader to have seen all changes in time for the last d.
func (c *Checker) unsteady(l *leadership, d time.Duration) guard {
	return func() Reason { return l.unrest(c.now, d) }
}

// unseen pauses a check that needs the leader to have seen the changes of one resource in time for the last d.
func (c *Checker) unseen(l *leadership, r *api.Resource, d time.Duration) guard {
	return func() Reason {
		switch {
		case l.changed == c.now && c.now > 0: // The write of a former leader, whose watches may be held.
			return LeaderChanged
		case l.held.affect(l.machine, r, c.now, d):
			return WatchHeld
		case within(max(c.managers.behind, c.schedulers.behind), c.now, d):
			return CacheStale
		case l.isHindered(c.now, d):
			return AdmissionInterfered
		}
		return ""
	}
}

// unanswered pauses a check while a user may repeat a write to which it got no response. That lasts longer if the result of
// the write is held back from its informers.
func (c *Checker) unanswered(l *leadership, user string) guard {
	return when(ResponseLost, func() bool {
		at, ok := c.lost[user]
		return ok && (c.now.Sub(at) < lostFor || l.held.beganBefore(l.machine, at.Add(lostFor), c.now))
	})
}

// sampleEvery is the resolution of Coverage.
const sampleEvery = 500 * time.Millisecond

// sample counts the time since the last sample for the checks that are paused now.
func (c *Checker) sample() {
	c.unpaused = true
	for i := range c.checks {
		g := &c.checks[i]
		reason := c.reason(g)
		g.pauses = addPause(g.pauses, reason, c.now.Sub(c.sampled))
		c.unpaused = c.unpaused && reason == ""
	}
	c.sampled = c.now
}

// staysUnpaused reports whether a sample would find no pause, because the last one found none and only renewals were left out since.
func (c *Checker) staysUnpaused() bool {
	isCalm := func(l *leadership) bool { return l.isIdle() && l.steady(c.now, steadyAfter) }
	return c.unpaused && isCalm(&c.managers) && isCalm(&c.schedulers)
}

func (c *Checker) reason(g *guarded) Reason {
	if c.now < c.suspendedUntil {
		return Restored
	}
	return firstReason(g.guards)
}

func addPause(pauses []Pause, r Reason, d time.Duration) []Pause {
	if r == "" || d <= 0 {
		return pauses
	}
	for i := range pauses {
		if pauses[i].Reason == r {
			pauses[i].Duration += d
			return pauses
		}
	}
	return append(pauses, Pause{r, d})
}

// Coverage returns the pauses of all checks up to now, in the order of Checks. It does not affect what they find.
func (c *Checker) Coverage(now sim.Time) []Coverage {
	committed := c.now
	c.now = now
	all := make([]Coverage, len(table))
	for i := range c.checks {
		g := &c.checks[i]
		all[i] = Coverage{table[i].ID, addPause(slices.Clone(g.pauses), c.reason(g), now.Sub(c.sampled))}
		if c.neverSaw(table[i].ID) && c.reason(g) != Disabled {
			all[i].Pauses = []Pause{{NeverSeen, now.Duration()}}
		}
	}
	c.now = committed
	return all
}
