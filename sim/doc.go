// Package sim is a deterministic discrete-event simulation kernel. It provides a virtual clock, an event queue,
// processes that can fail, coroutines, and reproducible random numbers. It knows nothing about Kubernetes.
//
// # The event loop
//
// A Simulation runs one event at a time, in order of virtual time, on the goroutine that called Run. An event consists
// of a kind (a registered handler), a number that becomes part of the digest, and a payload passed by reference.
// Scheduling an event neither allocates nor needs a closure. Handlers schedule further events. A simulation without
// events is Idle.
//
//	s := sim.New(sim.Config{Seed: 1})
//	defer s.Close()
//	hello := s.Kind("hello", func(num uint64, ref any) { fmt.Println(num) })
//	s.At(sim.Time(time.Second), 0, hello, 42, nil)
//	err := s.Run(sim.Time(time.Minute))
//
// # Processes and tasks
//
// A Process is the unit of failure. An event belongs to the process incarnation that scheduled it, and is dropped if
// that incarnation dies first. Events of a paused process run, in order, when it resumes. Simulated programs read their
// process's clocks, which may be wrong; only observers see the true Time.
//
// A Task is a coroutine, for control loops written as sequential code. It blocks on Waitables (Queue, Future, Signal,
// Alarm, other tasks), with optional timeouts. Killing a process unwinds its tasks with a panic that they must not
// recover from. Deferred functions run, but any simulated call that they make panics again.
//
// # Order
//
// Events of the same lane and instant run in the order in which they were scheduled. In Benchmark mode this also holds
// across lanes. In Hunt mode the order across lanes is random, and tasks may wake up late.
//
// # Randomness
//
// There is no generator state, so adding a component or removing a fault does not change anybody else's random numbers. Each number is a
// hash of the epoch, which the seed and a fork determine, and of one of two things:
//
//   - A Key, which says what the draw is about: its kind, its subject, and the attempt. Use it for every draw that can move a figure
//     visibly, so that what did not change gets the same numbers after a change. A key contains neither the time of the draw nor a name
//     that an unrelated change alters, such as that of a Deployment's pod. The UID of an object is itself a keyed draw, and identifies it.
//   - The name of a Stream, a purpose, the virtual time, and a counter within the instant. This is for small and frequent draws, such as
//     the latency of a packet. Any change that shifts the time draws them again. A load counts the time from its own start.
//
// # Steady periods
//
// The owner of a simulation may declare it Steady, so that programs leave out periodic work whose result is known. Every
// fault calls Disturb before it takes effect, which ends the period and lets the programs resume that work.
//
// # Critical paths
//
// With Config.Paths, each event has a Path: that of the event which scheduled it, and then the Wait until it was due. Any
// Interval on a path can so be divided into named waits. Code names a wait where it makes it:
//
//	p.For(retryWait).After(d, retry)
//
// That is enough for work that goes from event to event. Work that is put aside, in a queue or until a periodic loop finds
// it, must keep its path, and continue it with Process.Waited or Process.Rejoin. Time that has no name is reported as such.
//
// To name a wait:
//
//  1. Declare a Wait beside the timer, with the setting that decides its length. Schedule with process.For(wait).After,
//     task.For(wait).Sleep or a work queue's Delay. The pause of a periodic loop is a PollWait.
//  2. If work is put aside, store process.Path() with it. A loop that finds a changed object calls client.Noticed, and a sync that needs a
//     second object calls client.Needed. A controller that lets pods go in turns uses a controller.Pace.
//  3. If the wait has a setting, add it to scenarios/internal/selftest/generated/splits_test.go.
//
// # Digest, trace, comparison
//
// Every step is added to the Digest: its time, its process, and its number. The number represents the event's content:
// code that schedules an event or observes a fact passes a hash of the content, computed by package sim/content.
// Package sim/network does this for every message. State in a process's memory affects the digest only once the process
// sends it or acts on it.
//
// The last 65,536 steps are kept in memory and can be written as a trace (package sim/trace); Config.Trace records all
// steps. Config.OnBlock reports intermediate digests, with which package sim/lockstep finds the first difference
// between two runs.
//
// # When a digest changes
//
// A digest may change with every change of the code. What must not change without a reason is the outcome of a scenario in the library: its
// final objects, Events and verdicts. fauxkube run quickstart --json - prints both.
//
// If two runs of one binary differ, that is a bug. fauxkube verify SCENARIO runs two processes in lock-step, and prints the first step that
// differs. Usual causes are a map that is ranged over, and a value that depends on the process, such as an address in memory.
//
// If an old and a new binary differ, compare what they did. The first difference is the one that matters:
//
//	old/bin/fauxkube log quickstart --all > old.txt
//	bin/fauxkube log quickstart --all > new.txt
//	diff old.txt new.txt | head
//
// fauxkube log --why OBJECT shows what led to it. If the logs are equal, compare each event: write it with run --trace, and print it with
// fauxkube trace.
//
// # Rejected alternatives
//
//   - Goroutines under testing/synctest: their wake-up order is random by design.
//   - One random generator per component: a single extra draw changes all later ones.
//   - Snapshots of the whole simulation: the stacks of tasks cannot be copied. To go back in time, run again from the
//     start.
//   - Callbacks for everything: that is fastest, but controllers no longer read like controllers.
//   - A patched Go runtime, or WebAssembly: deterministic, but tied to one toolchain. Only built programs have a patched runtime.
//   - A real control plane with KWOK: it runs on wall-clock time, and does not repeat.
package sim
