package runtime

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

const (
	core = 1000 // in thousandths
	// quotaPeriod is the kubelet's cpuCFSQuotaPeriod. A container that has used its limit's part of a period waits for the next one.
	quotaPeriod = 100 * time.Millisecond
	// leastWeight is the weight of containers without a CPU request (MinShares in pkg/kubelet/cm).
	leastWeight = 2
	// memoryStep is the change of an application's memory after which evictions and the node's OOM killer are planned again.
	memoryStep = 32 << 20
)

// cores is the competition for a node's CPU time.
type cores struct {
	// all is the sum of the claims of all containers.
	all claim
	// validUntil is when limits and background usage are read again.
	validUntil sim.Monotonic
	kind       sim.Kind
}

// claim is how many thousandths of a core a container could use now, and its weight if they are short.
type claim struct{ milli, weight int64 }

// Thread is work that needs CPU time.
type Thread interface{ Computed() }

type thread struct {
	Thread
	end time.Duration // the value of cgroup.progress at which it is done
}

// cgroup shares a container's CPU time equally among its threads, and counts its memory.
type cgroup struct {
	threads  []thread      // the next to end is last
	progress time.Duration // the work that a thread would have done if it had always been there
	at       sim.Monotonic // of progress and spent
	timer    sim.Timer
	// speed is what each thread gets now, usage what the container gets, and background what it wants apart from the threads.
	// Like limit and weight, they are in thousandths of a core.
	speed              float64
	usage, background  int64
	limit, weight      int64
	claimed            claim
	periodEnd          sim.Monotonic
	spent              time.Duration // in this period
	shortUntil         sim.Monotonic // the end of the period after the last one in which threads were throttled
	cpuTime, throttled time.Duration
	meter              cpuMeter

	// held is the application's memory, planned the value that the node knows, and room what the limit leaves for it.
	held, planned, room int64
	memoryLimit         int64
	resources           *corev1.ResourceRequirements // from which the limits were read
	nextSample          sim.Monotonic
}

// readCgroups reads the limits of the containers and what they use apart from requests, once a second.
func (r *Runtime) readCgroups(now sim.Monotonic) {
	if now < r.cores.validUntil {
		return
	}
	r.cores.validUntil, r.cores.all = now.Add(time.Second), claim{}
	for _, p := range r.sortedPods() {
		for _, n := range p.containers {
			if n.State == Running {
				n.serving().readCgroup(now)
			}
		}
	}
}

func (s *Server) readCgroup(now sim.Monotonic) {
	n, age := s.container, s.container.ageAt(now)
	if s.resources != n.Resources || s.weight == 0 {
		s.resources, s.limit, s.memoryLimit, s.weight = n.Resources, n.cpuLimit(), memoryLimit(n.Resources), n.cpuWeight()
	}
	_, shared := s.runtime.config.Demand.Use(n.uid, n.Name, 0)
	s.background = orCourse(n.image.CPU, defaultCPU).Step(age) + shared + n.work.wants()
	s.room = s.memoryLimit - orCourse(n.image.Memory, defaultMemory).At(age) - n.inMemory(age)
	s.claimed = claim{}
	s.claim()
}

// claim updates the container's part of the node's claims.
func (s *Server) claim() {
	c := claim{milli: int64(len(s.threads))*core + s.background}
	c.weight = s.weight * min(c.milli, core) / core // An idle container does not compete.
	if s.limit > 0 {
		c.milli = min(c.milli, s.limit)
	}
	all := &s.runtime.cores.all
	all.milli, all.weight, s.claimed = all.milli+c.milli-s.claimed.milli, all.weight+c.weight-s.claimed.weight, c
}

// Compute calls t.Computed when the thread has had an amount of CPU time, unless the container ends first.
func (s *Server) Compute(cpu time.Duration, t Thread) {
	s.advance()
	if speed := s.runtime.machine.Speed(); speed != core {
		cpu = cpu * core / time.Duration(speed)
	}
	end, i := s.progress+cpu, 0
	for i < len(s.threads) && s.threads[i].end > end {
		i++
	}
	s.threads = slices.Insert(s.threads, i, thread{t, end})
	s.schedule()
}

// advance accounts for the time since the last change. While there are threads, it is called at least at the end of each period.
func (s *Server) advance() {
	now := s.runtime.shims.Monotonic()
	s.runtime.readCgroups(now)
	passed := min(now.Sub(s.at), quotaPeriod) // It is more if the machine was paused.
	s.at = now
	if len(s.threads) > 0 {
		work := time.Duration(float64(passed) * s.speed / core)
		s.progress += work
		s.UseCPU(work * time.Duration(len(s.threads)))
		if s.speed == 0 {
			s.throttled += passed
		}
	}
	if now >= s.periodEnd {
		passed = now.Sub(s.container.started) % quotaPeriod
		s.periodEnd, s.spent = now.Add(quotaPeriod-passed), 0
	}
	s.spent += passed * time.Duration(s.usage) / core
}

// schedule sets the speed of the threads, and a timer for when the next one ends, the quota is used up, or the period ends.
func (s *Server) schedule() {
	r := s.runtime
	r.shims.Cancel(s.timer)
	s.timer = sim.Timer{}
	s.claim()
	if len(s.threads) == 0 {
		s.usage = s.background
		return
	}
	next, left := s.periodEnd.Sub(s.at), quotaPeriod*time.Duration(s.limit)/core-s.spent
	if s.limit > 0 && left <= 0 {
		s.speed, s.usage, s.shortUntil = 0, 0, s.periodEnd.Add(quotaPeriod)
	} else {
		s.share()
		next = min(next, timeFor(s.threads[len(s.threads)-1].end-s.progress, s.speed))
		if s.limit > 0 && next*time.Duration(s.usage) > left*core {
			next = timeFor(left, float64(s.usage))
		}
	}
	s.timer = r.shims.At(next, 0, r.cores.kind, 0, s)
}

// share gives the container what the others leave of the node, and at least its part by weight.
func (s *Server) share() {
	all, node := s.runtime.cores.all, int64(s.runtime.machine.Cores())*core
	wanted, free := int64(len(s.threads))*core+s.background, node-(all.milli-s.claimed.milli)
	if wanted <= free {
		s.speed, s.usage = core, wanted
		return
	}
	s.usage = min(wanted, max(free, node*s.claimed.weight/all.weight, 1))
	s.speed = float64(s.usage*core) / float64(wanted)
}

// timeFor returns how long work takes at a speed, rounded up.
func timeFor(work time.Duration, milli float64) time.Duration {
	return time.Duration(float64(max(work, 0)*core)/milli) + 1
}

func computed(_ uint64, ref any) {
	s := ref.(*Server)
	s.advance()
	last := len(s.threads) - 1
	t := s.threads[last]
	if t.end > s.progress {
		s.schedule()
		return
	}
	s.threads[last], s.threads = thread{}, s.threads[:last]
	s.schedule()
	t.Computed()
}

// UseCPU adds to the CPU time that the container's metrics show, without delaying anything.
func (s *Server) UseCPU(d time.Duration) {
	if now := s.runtime.shims.Monotonic(); now >= s.nextSample {
		n := s.container
		n.takeSamples(n.ageAt(now))
		s.nextSample = n.started.Add(n.sample.next)
	}
	s.cpuTime += d
}

// CPU returns the CPU time of the application so far, and how long its limit has kept it waiting.
func (s *Server) CPU() (used, throttled time.Duration) { return s.cpuTime, s.throttled }

// ShortOfCPU reports whether threads are slowed down by the container's limit or by a busy node.
func (s *Server) ShortOfCPU() bool {
	return len(s.threads) > 0 && (s.speed < core || s.shortUntil > s.runtime.shims.Monotonic())
}

// CPUCapacity returns how many thousandths of a core the application can use at most.
func (s *Server) CPUCapacity() int64 {
	if limit := s.container.cpuLimit(); limit > 0 {
		return max(limit-s.background, 0)
	}
	return int64(s.runtime.machine.Cores()) * core
}

// Allocate changes the application's memory by a number of bytes. If that exceeds the limit, the container is killed in a later event
// of this instant.
func (s *Server) Allocate(bytes int64) {
	r, n := s.runtime, s.container
	r.readCgroups(r.shims.Monotonic())
	s.UseCPU(0) // Samples that are due show the old amount.
	s.held += bytes
	switch {
	case s.memoryLimit > 0 && s.held > s.room:
		r.shims.At(0, 0, r.kinds.killed, killedByOOM, n)
	case distance(s.held, s.planned) >= memoryStep:
		s.planned = s.held
		n.usageChanged()
	}
}

// NearMemoryLimit reports whether, with further bytes, the application would have more than nine tenths of what its limit leaves it.
func (s *Server) NearMemoryLimit(further int64) bool {
	return s.memoryLimit > 0 && s.held+further > s.room/10*9
}
