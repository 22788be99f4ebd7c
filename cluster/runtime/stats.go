package runtime

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim"
)

// Demand is work that several pods share, and which therefore does not follow from a container's image.
type Demand interface {
	// Use returns the CPU time in nanoseconds that a container's share took until some time ago, and the thousandths of a core at
	// that time.
	Use(pod types.UID, container string, ago time.Duration) (cpuTime, milli int64)
}

type noDemand struct{}

func (noDemand) Use(types.UID, string, time.Duration) (int64, int64) { return 0, 0 }

// Stats is the latest sample that cAdvisor has of a running container.
type Stats struct {
	Pod, Name   string // the pod is namespace/name
	StartedAt   sim.Wall
	SampledAt   sim.Wall
	CPUTime     time.Duration // since the start
	MemoryBytes int64
}

// housekeeping is the time between two samples of a container: 10 s, and up to as much again (cAdvisor's jitter;
// defaultHousekeepingInterval in pkg/kubelet/cadvisor).
var housekeeping = sim.Uniform(10*time.Second, longestHousekeeping)

var housekeepingKey = sim.NewKey("housekeeping")

const longestHousekeeping = 20 * time.Second

// sample is cAdvisor's state for a container. Times are ages of the container.
type sample struct {
	age, next time.Duration
	demanded  int64 // CPU time without a limit
	used      int64
	memory    int64
}

// AppendStats appends the latest samples of all running containers to a list. Those of a pod follow each other, and pods are sorted
// by UID. Samples are taken at random times, but computed only when somebody asks.
func (r *Runtime) AppendStats(all []Stats) []Stats {
	r.AnswerScrapes()
	if len(r.pods) == 0 {
		return all
	}
	r.checkMetrics()
	now := r.scrapeNow()
	return r.appendStats(all, &now, r.config.Demand)
}

// scrape is a moment at which samples are asked for.
type scrape struct {
	wall sim.Wall
	at   sim.Monotonic
	luck sim.Luck
}

func (r *Runtime) scrapeNow() scrape {
	return scrape{wall: r.shims.Wall(), at: r.shims.Monotonic(), luck: r.shims.Draw(housekeepingKey)}
}

func (r *Runtime) appendStats(all []Stats, s *scrape, demand Demand) []Stats {
	for _, p := range r.sampledPods() {
		for _, c := range p.containers {
			if c.State != Running {
				continue
			}
			age := c.ageAt(s.at)
			c.sampleUntil(age, s.luck, demand)
			all = append(all, Stats{
				Pod: p.key, Name: c.Name, StartedAt: s.wall - sim.Wall(age), SampledAt: s.wall - sim.Wall(age-c.sample.age),
				CPUTime: time.Duration(c.sample.used), MemoryBytes: c.sample.memory,
			})
		}
	}
	return all
}

func (r *Runtime) sampledPods() (pods []*pod) {
	if r.config.Sampled == nil {
		return r.sortedPods()
	}
	for _, uid := range r.config.Sampled() {
		if p := r.pods[uid]; p != nil {
			pods = append(pods, p)
		}
	}
	return pods
}

// takeSamples takes the samples that are due now, at an age.
func (n *container) takeSamples(age time.Duration) {
	r := n.runtime
	r.AnswerScrapes()
	n.sampleUntil(age, r.shims.Draw(housekeepingKey), r.config.Demand)
}

func (n *container) sampleUntil(age time.Duration, luck sim.Luck, demand Demand) {
	for n.sample.next <= age {
		shared, _ := demand.Use(n.uid, n.Name, age-n.sample.next)
		n.takeSample(n.sample.next, shared)
		n.planSample(luck)
	}
}

// planSample draws the container's age at its next sample.
func (n *container) planSample(luck sim.Luck) {
	n.sample.next += luck.Of(n.key.Number(uint64(n.sample.next))).Duration(housekeeping)
}

// takeSample computes a sample of the past, until which shared loads took some CPU time. A container that demands more CPU time than its
// limit gets its limit.
func (n *container) takeSample(at time.Duration, shared int64) {
	demanded := orCourse(n.image.CPU, defaultCPU).cpuTime(at) + max(shared-n.sharedBefore, 0)
	demanded += int64(n.work.spentAt(n.started.Add(at)))
	memory := orCourse(n.image.Memory, defaultMemory).At(at)
	if s := n.server; s != nil { // It takes the samples that are due before it changes these.
		demanded, memory = demanded+int64(s.cpuTime), memory+s.held
	}
	used := max(demanded-n.sample.demanded, 0)
	if limit := n.cpuLimit(); limit > 0 {
		used = min(used, CPUTime(limit, at-n.sample.age))
	}
	n.sample = sample{
		age: at, next: n.sample.next, demanded: demanded, used: n.sample.used + used,
		memory: memory,
	}
}
