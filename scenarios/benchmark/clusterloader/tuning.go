package clusterloader

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// minRate keeps the pause between two actions below a day.
const minRate = 1.0 / 86400

func (s *tuningSet) check() error {
	kinds, valid := 0, true
	count := func(given bool, ok func() bool) {
		if given {
			kinds, valid = kinds+1, valid && ok()
		}
	}
	count(s.QPSLoad != nil, func() bool { return s.QPSLoad.QPS >= minRate })
	count(s.RandomizedLoad != nil, func() bool { return s.RandomizedLoad.AverageQPS >= minRate })
	count(s.PoissonLoad != nil, func() bool { return s.PoissonLoad.ExpectedActionsPerSecond >= minRate })
	count(s.SteppedLoad != nil, func() bool { return s.SteppedLoad.BurstSize > 0 })
	count(s.TimeLimitedLoad != nil, func() bool { return true })
	count(s.RandomizedTimeLimitedLoad != nil, func() bool { return true })
	count(s.ParallelismLimitedLoad != nil, func() bool { return s.ParallelismLimitedLoad.ParallelismLimit > 0 })
	count(s.GlobalQPSLoad != nil, func() bool { return s.GlobalQPSLoad.QPS >= minRate && s.GlobalQPSLoad.Burst > 0 })
	switch {
	case kinds != 1:
		return errors.New("want exactly one of qpsLoad, randomizedLoad, poissonLoad, steppedLoad, timeLimitedLoad, randomizedTimeLimitedLoad, " +
			"parallelismLimitedLoad and globalQPSLoad")
	case !valid:
		return errors.New("rates, bursts and limits must be above 0")
	}
	return nil
}

func gap(perSecond float64) time.Duration { return time.Duration(float64(time.Second) / perSecond) }

// pace runs actions as a tuning set says, and returns when all have ended.
func (d *driver) pace(t *sim.Task, s *tuningSet, actions []func(*sim.Task)) {
	g := d.newGroup()
	switch {
	case len(actions) == 0:
	case s.ParallelismLimitedLoad != nil:
		for range min(s.ParallelismLimitedLoad.ParallelismLimit, len(actions)) {
			g.start(func(t *sim.Task) {
				for len(actions) > 0 {
					next := actions[0]
					actions = actions[1:]
					next(t)
				}
			})
		}
	case s.RandomizedTimeLimitedLoad != nil:
		d.scatter(t, g, s.RandomizedTimeLimitedLoad.TimeLimit, actions)
	case s.GlobalQPSLoad != nil:
		for _, action := range actions {
			t.Sleep(d.reserve(s))
			g.start(action)
		}
	default:
		for i, action := range actions {
			g.start(action)
			if pause := d.pauseAfter(s, i, len(actions)); pause > 0 {
				t.Sleep(pause)
			}
		}
	}
	g.wait(t)
}

// pauseAfter returns the time between the start of action i of n and that of the next. Most tuning sets also pause after the last.
func (d *driver) pauseAfter(s *tuningSet, i, n int) time.Duration {
	switch {
	case s.QPSLoad != nil:
		return gap(s.QPSLoad.QPS)
	case s.RandomizedLoad != nil:
		return time.Duration(d.random.Int63n(forPauses, 2*int64(gap(s.RandomizedLoad.AverageQPS))+1))
	case s.TimeLimitedLoad != nil:
		return s.TimeLimitedLoad.TimeLimit / time.Duration(n)
	case s.SteppedLoad != nil && (i+1)%s.SteppedLoad.BurstSize == 0:
		return s.SteppedLoad.StepDelay
	case s.PoissonLoad != nil && i < n-1:
		if d.arrivals[s] == nil {
			d.arrivals[s] = sim.Exponential(max(gap(s.PoissonLoad.ExpectedActionsPerSecond), 1))
		}
		return d.random.Duration(forPauses, d.arrivals[s])
	}
	return 0
}

// scatter starts each action at a random time within a limit.
func (d *driver) scatter(t *sim.Task, g *group, limit time.Duration, actions []func(*sim.Task)) {
	type timed struct {
		at     time.Duration
		action func(*sim.Task)
	}
	all := make([]timed, len(actions))
	for i, action := range actions {
		all[i] = timed{time.Duration(d.random.Int63n(forPauses, max(int64(limit), 1))), action}
	}
	slices.SortStableFunc(all, func(a, b timed) int { return cmp.Compare(a.at, b.at) })
	var passed time.Duration
	for _, next := range all {
		t.Sleep(next.at - passed)
		passed = next.at
		g.start(next.action)
	}
}

// reserve takes a token from the bucket that all phases with a globalQPSLoad share, and returns how long to wait for it.
func (d *driver) reserve(s *tuningSet) time.Duration {
	each, now := gap(s.GlobalQPSLoad.QPS), d.now()
	d.refilled[s] = max(d.refilled[s], now) + each
	missing := float64(d.refilled[s]-now) - float64(float64(each)*float64(s.GlobalQPSLoad.Burst))
	return time.Duration(max(missing, 0))
}

// group waits for tasks, like a sync.WaitGroup.
type group struct {
	process *sim.Process
	running int
	idle    sim.Signal
}

func (d *driver) newGroup() *group { return &group{process: d.process.Process} }

func (g *group) start(body func(*sim.Task)) {
	g.add()
	g.process.Go("clusterloader", func(t *sim.Task) {
		body(t)
		g.done()
	})
}

func (g *group) add() {
	g.running++
	g.idle.Clear()
}

func (g *group) done() {
	if g.running--; g.running == 0 {
		g.idle.Set()
	}
}

func (g *group) wait(t *sim.Task) {
	if g.running > 0 {
		t.Wait(sim.Forever, &g.idle)
	}
}
