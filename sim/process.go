package sim

import "time"

// Process is the unit of failure: a program that can be killed and started again. Events, timers and tasks belong to
// the incarnation that created them and are dropped when it dies.
type Process struct {
	simulation  *Simulation
	name        string
	clock       *Clock
	skew        time.Duration
	id          uint32
	incarnation uint32
	alive       bool
	paused      bool
	tasks       taskList
	// overdue holds the events that came due while the process was paused.
	overdue []entry
}

// NewProcess returns a running process that uses the given clock.
func (s *Simulation) NewProcess(name string, c *Clock) *Process {
	p := &Process{
		simulation: s, name: name, clock: c,
		id: uint32(len(s.processes)) + 1, incarnation: 1, alive: true,
	}
	s.processes = append(s.processes, p)
	s.traceProcess(p.id, name)
	return p
}

// Name returns the process's name.
func (p *Process) Name() string { return p.name }

// ID returns the process's number in traces.
func (p *Process) ID() uint32 { return p.id }

// Incarnation returns how often the process has been started.
func (p *Process) Incarnation() uint32 { return p.incarnation }

// Alive reports whether the process is running or paused, not dead.
func (p *Process) Alive() bool { return p.alive }

// Paused reports whether the process is stopped, as by SIGSTOP.
func (p *Process) Paused() bool { return p.paused }

// Wall reads the machine's wall clock, with the process's own skew.
func (p *Process) Wall() Wall { return p.clock.Wall() + Wall(p.skew) }

// SkewWall lets this incarnation of the process see a wall clock that is d ahead of the machine's, or behind if d is
// negative. Several skews add up.
func (p *Process) SkewWall(d time.Duration) {
	p.Disturb()
	p.skew += d
}

// Monotonic reads the machine's monotonic clock.
func (p *Process) Monotonic() Monotonic { return p.clock.Monotonic() }

// longestDelay is beyond the end of any run. Longer delays, which can come from a field of an object, would overflow Time.
const longestDelay = 100 * 365 * 24 * time.Hour

// At schedules an event after d on the process's monotonic clock; a negative d counts as 0. If the process is dead, At
// does nothing and returns the zero Timer. It does not allocate if ref is a pointer.
func (p *Process) At(d time.Duration, lane Lane, k Kind, num uint64, ref any) Timer {
	s := p.simulation
	if !p.alive {
		s.checkKilled()
		return Timer{}
	}
	return s.schedule(s.now.Add(max(p.clock.trueDuration(min(d, longestDelay)), 0)), p, lane, k, num, ref)
}

// AtTime schedules an event at a true virtual time. It is only for simulated hardware.
func (p *Process) AtTime(at Time, lane Lane, k Kind, num uint64, ref any) Timer {
	if !p.alive {
		p.simulation.checkKilled()
		return Timer{}
	}
	return p.simulation.schedule(at, p, lane, k, num, ref)
}

// After runs fn after d on the process's monotonic clock. It allocates.
func (p *Process) After(d time.Duration, fn func()) Timer {
	return p.At(d, 0, p.simulation.closureKind, 0, fn)
}

// Cancel removes a scheduled event; see Simulation.Cancel.
func (p *Process) Cancel(t Timer) bool { return p.simulation.Cancel(t) }

// LastOfInstant reports whether no further event is due at this instant; see Simulation.LastOfInstant.
func (p *Process) LastOfInstant() bool { return p.simulation.LastOfInstant() }

// Kind registers an event kind; see Simulation.Kind.
func (p *Process) Kind(name string, handler func(num uint64, ref any)) Kind {
	return p.simulation.Kind(name, handler)
}

// NewLane returns a new, unused lane.
func (p *Process) NewLane() Lane { return p.simulation.NewLane() }

// Stream returns the stream with the given name; see Simulation.Stream.
func (p *Process) Stream(name string) *Stream { return p.simulation.Stream(name) }

// Observe adds a fact to the digest and the trace; see Simulation.Observe.
func (p *Process) Observe(k Kind, a, b uint64) { p.simulation.Observe(k, a, b) }

// Mode returns the mode of the run.
func (p *Process) Mode() Mode { return p.simulation.config.Mode }

// Kill ends the current incarnation: it drops its events and unwinds its tasks. If the caller is a task of this
// process, Kill does not return.
func (p *Process) Kill() {
	if !p.alive || p == p.simulation.world {
		return
	}
	p.Disturb()
	p.alive, p.paused = false, false
	p.dropOverdue()
	p.killTasks()
	p.simulation.checkKilled()
}

// Do runs fn now, as this process: events that fn schedules belong to it. Use it to start a program; everything else
// reaches a process as an event.
func (p *Process) Do(fn func()) {
	s := p.simulation
	outer := s.process
	s.process = p
	defer func() { s.process = outer }()
	fn()
}

// Start begins the next incarnation of a dead process. It panics if the process is alive.
func (p *Process) Start() {
	if p.alive {
		panic("sim: process " + p.name + " started while alive")
	}
	p.incarnation++
	p.alive, p.skew = true, 0
}

// Pause stops the process, as SIGSTOP does. Its events wait until it resumes.
func (p *Process) Pause() {
	if p.alive {
		p.Disturb()
		p.paused = true
	}
}

// Resume continues a paused process. Events that came due in the meantime run now, in order.
func (p *Process) Resume() {
	if !p.paused {
		return
	}
	p.Disturb()
	p.paused = false
	overdue := p.overdue
	p.overdue = nil
	if len(overdue) > 0 {
		s := p.simulation
		s.schedule(s.now, p, 0, s.pauseKind, uint64(len(overdue)), &catchUp{process: p, entries: overdue})
	}
}

// catchUp holds the overdue events of a resumed process. They run as one event, so that later ones cannot overtake
// them.
type catchUp struct {
	process *Process
	entries []entry
}

func runOverdue(_ uint64, ref any) {
	c := ref.(*catchUp)
	s := c.process.simulation
	for _, e := range c.entries {
		if s.entryAlive(e) { // An earlier overdue event may have cancelled it.
			s.dispatch(e)
		}
	}
}

// dropOverdue releases the overdue events of a killed process.
func (p *Process) dropOverdue() {
	p.simulation.dropEntries(p.overdue)
	p.overdue = nil
}

// dropEntries releases events that will never run because their process was killed.
func (s *Simulation) dropEntries(entries []entry) {
	for _, e := range entries {
		if s.entryAlive(e) {
			s.releaseSlot(e.slot)
			s.dropped++
		}
	}
}
