package sim

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/fauxkube/fauxkube/sim/trace"
)

// Mode selects how the kernel orders events whose order is not determined.
type Mode uint8

const (
	// Benchmark runs simultaneous events in the order in which they were scheduled.
	Benchmark Mode = iota
	// Hunt runs simultaneous events in random order and delays some wake-ups, to explore more interleavings.
	Hunt
)

func (m Mode) String() string {
	if m == Hunt {
		return "hunt"
	}
	return "benchmark"
}

// Config configures a simulation. The zero value means seed 0 in Benchmark mode.
type Config struct {
	// Seed determines all random numbers.
	Seed uint64
	// Mode is Benchmark by default.
	Mode Mode
	// Start is the wall-clock time at Time 0; 2026-01-01T00:00:00Z by default.
	Start time.Time
	// StepsPerInstant is the number of steps at one instant after which the run fails with a LivelockError; 0 means 10
	// million.
	StepsPerInstant int
	// Trace receives the binary trace (package sim/trace); nil disables tracing.
	Trace io.Writer
	// Log receives the log messages of simulated components; nil disables logging.
	Log *Log
	// Paths records the critical path of each event; see Path. It has no influence on the run.
	Paths bool
	// Scenario is a hash of the scenario, written to the trace's header.
	Scenario uint64
	// OnBlock is called with the digest after every BlockSteps steps, for comparing two runs in lockstep.
	BlockSteps uint64
	OnBlock    func(Block)
	// If ForkEpoch is not 0, it changes all random numbers from ForkAt on: the run is identical up to there and
	// different afterwards.
	ForkAt    Time
	ForkEpoch uint64
	// NoWatchdog disables the goroutine that reports a step that does not return.
	NoWatchdog bool
}

const defaultStepsPerInstant = 10_000_000

// Simulation is one deterministic world: a virtual clock, an event queue, and processes. It must be used from a single
// goroutine. Several simulations may run in parallel.
type Simulation struct {
	config     Config
	startNanos int64
	now        Time
	stepAt     Time // Time of the last step; Run may have advanced now since.
	epoch      uint64
	attempts   Attempts

	queue     queue
	slots     []event
	freeSlots []uint32
	lanes     Lane

	kinds       []kindEntry
	kindByName  map[string]Kind
	closureKind Kind
	resumeKind  Kind
	timeoutKind Kind
	alarmKind   Kind
	pauseKind   Kind

	// The current step, its process, and its task if the step runs one.
	step    uint64
	process *Process
	task    *Task
	cause   Cause
	paths   *pathRecorder // nil unless Config.Paths is set

	attached  map[string]any
	processes []*Process
	world     *Process
	tasks     uint64
	swallowed []string

	instantSteps int
	stopped      bool
	stopAt       uint64
	stopWhen     func() bool
	stopError    error
	running      bool
	closed       bool

	digest     digest
	ring       ring
	trace      *trace.Writer
	traceError error
	dropped    uint64
	nextBlock  uint64
	hunt       *Stream
	watchdog   watchdog
	probe      probe
	steady     steadiness
}

// New returns an empty simulation at Time 0. Call Close to release it.
func New(c Config) *Simulation {
	if c.Start.IsZero() {
		c.Start = defaultStart
	}
	if c.StepsPerInstant <= 0 {
		c.StepsPerInstant = defaultStepsPerInstant
	}
	s := &Simulation{
		config: c, startNanos: c.Start.UnixNano(), epoch: Mix(c.Seed, seedSalt), attempts: Attempts{},
		kindByName: map[string]Kind{}, attached: map[string]any{}, digest: newDigest(c.Seed, c.Mode), nextBlock: c.BlockSteps,
	}
	if c.Log != nil {
		c.Log.simulation = s
	}
	if c.Paths {
		s.paths = newPathRecorder()
	}
	s.openTrace()
	s.closureKind = s.Kind("sim.closure", runClosure)
	s.resumeKind = s.Kind("sim.task.resume", resumeTask)
	s.timeoutKind = s.Kind("sim.task.timeout", timeoutTask)
	s.alarmKind = s.Kind("sim.alarm", fireAlarm)
	s.pauseKind = s.Kind("sim.process.catchup", runOverdue)
	s.NameWaits(lateWakeUp, s.resumeKind)
	s.hunt = s.Stream("sim/hunt")
	s.world = s.NewProcess("world", s.NewClock())
	return s
}

// Now returns the true virtual time.
func (s *Simulation) Now() Time { return s.now }

// Start returns the wall-clock time at Time 0.
func (s *Simulation) Start() time.Time { return s.config.Start }

// Seed returns the seed of the run.
func (s *Simulation) Seed() uint64 { return s.config.Seed }

// Mode returns the mode of the run.
func (s *Simulation) Mode() Mode { return s.config.Mode }

// World returns the process for everything that runs on no machine, such as the scenario and observers. It never dies.
func (s *Simulation) World() *Process { return s.world }

// Running returns the process whose event is running now, or nil if there is none.
func (s *Simulation) Running() *Process { return s.process }

// Steps returns the number of events that have run.
func (s *Simulation) Steps() uint64 { return s.step }

// Pending returns the number of scheduled events.
func (s *Simulation) Pending() int { return s.queue.live }

// LastOfInstant reports whether no further event is due at this instant. Code that batches the events of one instant
// uses it to finish the batch right away. It may return false when only cancelled events are left.
func (s *Simulation) LastOfInstant() bool {
	zero := &s.queue.buckets[0]
	return zero.head == len(zero.entries)
}

// Idle reports whether no events are scheduled, so that nothing more will happen on its own.
func (s *Simulation) Idle() bool { return s.queue.live == 0 }

// Next returns the time of the next event, or false if none is scheduled. It may return the time of a cancelled event,
// which is not later. A driver that shares its clock with other code runs the simulation up to this time at most.
func (s *Simulation) Next() (Time, bool) { return s.queue.earliest() }

// Stop makes Run return err after the current step.
func (s *Simulation) Stop(err error) {
	s.stopped, s.stopError = true, err
}

// StopAt makes Run return nil after the given step. 0 removes the limit.
func (s *Simulation) StopAt(step uint64) { s.stopAt = step }

// StopWhen makes Run return nil after the first step after which reached returns true. nil removes the condition.
// reached must not change the simulation.
func (s *Simulation) StopWhen(reached func() bool) { s.stopWhen = reached }

// ErrClosed is returned when a closed simulation is used.
var ErrClosed = errors.New("sim: the simulation is closed")

// Run runs all events due up to and including until, and then sets the clock to until. It returns early with the error
// passed to Stop, or with a *LivelockError. If a task panics, Run panics with a *TaskPanic; other panics pass through
// unchanged.
func (s *Simulation) Run(until Time) error {
	if until < s.now {
		panic(fmt.Sprintf("sim: Run until %v, which is before now, %v", until, s.now))
	}
	s.enter()
	defer s.leave()
	if !s.config.NoWatchdog {
		s.watchdog.start()
	}
	for !s.stopped {
		ran, err := s.next(until)
		if err != nil {
			return err
		}
		if !ran {
			s.now = until
			return nil
		}
	}
	s.stopped = false
	return s.stopError
}

// Step runs the next event. It returns false if no event is scheduled.
func (s *Simulation) Step() (bool, error) {
	s.enter()
	defer s.leave()
	return s.next(1<<63 - 1)
}

func (s *Simulation) enter() {
	if s.closed {
		panic(ErrClosed)
	}
	if s.running {
		panic("sim: Run was called from within the simulation")
	}
	s.running = true
}

func (s *Simulation) leave() {
	s.watchdog.stop()
	s.running, s.process, s.task = false, nil, nil
}

// next runs the earliest event, unless it is due after until.
func (s *Simulation) next(until Time) (bool, error) {
	e, ok := s.pop(until)
	if !ok {
		return false, nil
	}
	if e.at != s.now {
		s.now, s.instantSteps = e.at, 0
	}
	if s.now >= s.probe.due && s.probe.look != nil {
		s.runProbe()
	}
	if s.config.ForkEpoch != 0 && e.at >= s.config.ForkAt {
		s.epoch = Mix(s.epoch, s.config.ForkEpoch)
		s.config.ForkEpoch = 0
	}
	s.stepAt = e.at
	s.instantSteps++
	if s.instantSteps > s.config.StepsPerInstant {
		return false, s.livelock()
	}
	s.dispatch(e)
	if s.watchdog.stepEnded() && !s.stopped {
		s.Stop(nil)
	}
	return true, nil
}

// pop returns the next entry that was not cancelled.
func (s *Simulation) pop(until Time) (entry, bool) {
	q := &s.queue
	if q.live == 0 {
		q.reset(s.now)
		return entry{}, false
	}
	zero := &q.buckets[0]
	for q.prepare(until) {
		if s.config.Mode == Hunt {
			s.stir(zero)
		}
		e := zero.entries[zero.head]
		zero.head++
		if s.slots[e.slot].generation == e.generation {
			return e, true
		}
		q.dead--
	}
	return entry{}, false
}

// stirWindow limits how many simultaneous entries stir chooses from.
const stirWindow = 64

// stir moves one of the entries due now, chosen at random from the first few, to the front. It keeps the order within
// lanes.
func (s *Simulation) stir(b *bucket) {
	rest := b.entries[b.head:]
	n := min(len(rest), stirWindow)
	if n < 2 {
		return
	}
	now := s.now
	s.now = s.stepAt // The draw must not depend on the time passed to Run.
	pick := int(s.hunt.Uint64(purposeOrder) % uint64(n))
	s.now = now
	if lane := s.slots[rest[pick].slot].lane; lane != 0 {
		for i := range pick {
			if s.entryAlive(rest[i]) && s.slots[rest[i].slot].lane == lane {
				pick = i
				break
			}
		}
	}
	chosen := rest[pick]
	copy(rest[1:pick+1], rest[:pick])
	rest[0] = chosen
}

// dispatch runs one event; this is a step.
func (s *Simulation) dispatch(due entry) {
	e := &s.slots[due.slot]
	owner, kind, num, ref, lane, incarnation := e.owner, e.kind, e.num, e.ref, e.lane, e.incarnation
	scheduledBy, cause := e.scheduledBy, e.cause
	if owner != nil && owner.paused && owner.incarnation == incarnation {
		owner.overdue = append(owner.overdue, due) // The event keeps its slot, so it can still be cancelled.
		return
	}
	s.releaseSlot(due.slot)
	var id uint32
	if owner != nil {
		id = owner.id
		if owner.incarnation != incarnation || !owner.alive {
			s.dropped++
			if kind == s.pauseKind { // The process was killed after Resume, before its overdue events ran.
				s.dropEntries(ref.(*catchUp).entries)
			}
			s.record(trace.Dropped, kind, id, incarnation, lane, num, scheduledBy)
			return
		}
	}
	s.step++
	s.record(trace.Step, kind, id, incarnation, lane, num, scheduledBy)
	s.process, s.cause = owner, cause
	if s.paths != nil {
		s.paths.dispatched(due, s.now)
	}
	s.kinds[kind].handler(num, ref)
	s.process = nil
	if s.step == s.stopAt || s.stopWhen != nil && s.stopWhen() {
		s.Stop(nil)
	}
	if s.step == s.nextBlock {
		s.endBlock()
	}
}

// Close ends all tasks and goroutines and releases all memory. It may be called more than once.
func (s *Simulation) Close() {
	if s.closed {
		return
	}
	for _, p := range s.processes {
		p.killTasks()
	}
	s.closed = true
	s.watchdog.stop()
	s.closeTrace()
}
