package jobs

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/exact"
)

// Failures says how often nodes fail. With the zero value they never do.
type Failures struct {
	// Every is the mean time for which a node works, and Repair is the time for which it is then down.
	Every, Repair time.Duration
}

// DefaultRepair is the time of a repair unless the user gives one. It is an assumption: a reboot, or a new machine in a cloud, and checks.
const DefaultRepair = time.Hour

// ShortestUptime is the least value of Failures.Every. It keeps the number of failures in a run within reason.
const ShortestUptime = time.Minute

// repairsAwaited is the number of repairs for which jobs may wait while none runs. A wide job may need several nodes to come back.
const repairsAwaited = 10

// Patience returns how much longer than otherwise a run goes on while no job runs.
func (f Failures) Patience() time.Duration { return repairsAwaited * f.Repair }

// Uptimes draws the times between the failures of a node. They have an exponential distribution, and depend only on the seed and the node's
// name. All candidates, and both levels of detail, therefore get the same failures.
type Uptimes struct {
	mean       time.Duration
	key, drawn uint64
}

// UptimesOf returns those of a node.
func (f Failures) UptimesOf(node string, seed uint64) *Uptimes {
	return &Uptimes{mean: f.Every, key: sim.Mix(seed, sim.HashString("failures/"+node))}
}

// Next returns the time until the next failure. If ok is false, none comes within MaxTime, given the time that has passed.
func (u *Uptimes) Next(passed time.Duration) (_ time.Duration, ok bool) {
	u.drawn++
	const steps = 1 << 53
	uniform := float64(sim.Mix(u.key, u.drawn)%steps+1) / steps
	uptime := -exact.Log(uniform) * float64(u.mean)
	if uptime > float64(MaxTime-passed) {
		return 0, false
	}
	return max(time.Millisecond, time.Duration(uptime).Round(time.Millisecond)), true
}
