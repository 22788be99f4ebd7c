package accuracy

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Plane is a control plane with a client on the same machine. It calls functions one at a time, and only during Wait.
type Plane interface {
	Now() time.Duration
	After(d time.Duration, then func())
	// Do sends a creation or a list of pods.
	Do(r *api.Request, done func(error))
	// Wait returns when over does, or with an error if that takes minutes.
	Wait(over func() bool) error
	// Begin is called when the residents exist. It returns when scheduler and controllers run. From then on, bound gets the name
	// of each Measured pod that a watch shows on a node.
	Begin(bound func(name string)) error
	// Prepare is called before each load.
	Prepare(l Load)
	// Counters returns the totals so far.
	Counters() (Counters, error)
}

// Counters are totals of a control plane, or their increase.
type Counters struct {
	// CPU is in seconds, by program. The load's own client is "client".
	CPU map[string]float64 `json:"cpu"`
	// Seconds and Calls are the sums and counts of the scheduler's histograms, by extension point, and what the keys below name.
	Seconds map[string]float64 `json:"seconds,omitempty"`
	Calls   map[string]float64 `json:"calls,omitempty"`
	// Charges and Units are by row of the cost table. Only the simulation has them.
	Charges map[string]float64 `json:"-"`
	Units   map[string]float64 `json:"-"`
}

// Keys of Counters.Seconds and Counters.Calls.
const (
	// Algorithm is scheduler_scheduling_algorithm_duration_seconds.
	Algorithm = "Algorithm"
	// Probe is a fixed computation that a real plane repeats beside the load.
	Probe = "Probe"
	// Stolen is the time for which the hypervisor kept each core from running.
	Stolen = "Stolen"
)

// Points are the extension points that Counters has.
var Points = []string{"PreFilter", "Filter", "PostFilter", "PreScore", "Score"}

func (c Counters) since(before Counters) Counters {
	less := func(now, then map[string]float64) map[string]float64 {
		increase := map[string]float64{}
		for key, value := range now {
			if d := rounded(value - then[key]); d != 0 {
				increase[key] = d
			}
		}
		return increase
	}
	return Counters{less(c.CPU, before.CPU), less(c.Seconds, before.Seconds), less(c.Calls, before.Calls), less(c.Charges, before.Charges), less(c.Units, before.Units)}
}

func rounded(x float64) float64 { return math.Round(x*1e5) / 1e5 }

// Result is what a load took. The latency of a pod lasts from sending its creation, or that of its Deployment, until the watch shows
// it bound. That of another request lasts until its answer is decoded.
type Result struct {
	Cluster string `json:"cluster"`
	Load    string `json:"load"`
	// PerSecond is the number of pods or requests over the time from the first request until the last latency ends.
	PerSecond float64 `json:"perSecond"`
	P50       float64 `json:"p50Millis"`
	P90       float64 `json:"p90Millis"`
	P99       float64 `json:"p99Millis"`
	// Window is the number of seconds over which Counters increased.
	Window float64 `json:"windowSeconds"`
	Counters
}

const (
	// Idle is the name of a Result at the end of each cluster, without load.
	Idle = "idle"
	// warmUpPods are scheduled before the first load, because a real program is slow at its first requests.
	warmUpPods = 50
	// pause follows each load, for the Events that the scheduler still writes.
	pause        = 300 * time.Millisecond
	setupClients = 32
)

// session is a cluster that gets its loads.
type session struct {
	plane   Plane
	cluster Cluster
	// finished ends the latency of the current load's pod or request of that name.
	finished func(name string)
	err      error
}

// Run sets up a cluster and gives it its loads.
func Run(p Plane, c Cluster) ([]Result, error) {
	s := &session{plane: p, cluster: c}
	s.setUp()
	if s.err == nil {
		s.err = p.Begin(func(name string) { s.finished(name) })
	}
	s.measure("warm", Load{Kind: Plain, Count: warmUpPods, Clients: 2, App: "warm"})
	var results []Result
	for i, l := range c.Loads {
		results = append(results, s.measure(fmt.Sprint("load", i), l))
	}
	idle := Result{Cluster: c.Name, Load: Idle}
	s.count(&idle, func() { s.sleep(pause) })
	if s.err != nil {
		return nil, fmt.Errorf("%s: %w", c.Name, s.err)
	}
	return append(results, idle), nil
}

func (s *session) wait(over func() bool) {
	if s.err == nil {
		err := s.plane.Wait(func() bool { return s.err != nil || over() })
		s.err = cmp.Or(s.err, err)
	}
}

func (s *session) sleep(d time.Duration) {
	over := false
	s.plane.After(d, func() { over = true })
	s.wait(func() bool { return over })
}

// send sends the requests of a load, and waits for their answers.
func (s *session) send(l Load, request func(i int) *api.Request, answered func(i int)) {
	began, sent, done := s.plane.Now(), 0, 0
	var next func()
	next = func() {
		if sent == l.Count || s.err != nil {
			return
		}
		i := sent
		sent++
		s.plane.Do(request(i), func(err error) {
			done++
			if s.err = cmp.Or(s.err, err); answered != nil {
				answered(i)
			}
			if l.PerSecond == 0 {
				next()
			}
		})
		if l.PerSecond > 0 {
			s.plane.After(max(began+time.Duration(sent)*time.Second/time.Duration(l.PerSecond)-s.plane.Now(), 0), next)
		}
	}
	for range max(l.Clients, 1) {
		s.plane.After(0, next)
	}
	s.wait(func() bool { return done == l.Count })
}

func (s *session) setUp() {
	objects := []api.Object{&schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: urgent}, Value: 1000}}
	for _, name := range []string{"shop", "data"} {
		objects = append(objects, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}},
			&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "default"}})
	}
	s.send(Load{Count: len(objects)}, func(i int) *api.Request { return create(objects[i]) }, nil)
	c := s.cluster
	s.send(Load{Count: c.Nodes, Clients: setupClients}, func(i int) *api.Request { return create(c.node(i)) }, nil)
	for n, l := range c.Residents {
		l.Clients = setupClients
		s.send(l, func(i int) *api.Request {
			pod := l.pod(fmt.Sprintf("resident%d-%d", n, i))
			pod.Labels, pod.Spec.NodeName = l.app(), nodeName(i%c.Nodes)
			return create(pod)
		}, nil)
	}
}

// count sets the result's Counters to their increase during the work and a pause.
func (s *session) count(r *Result, work func()) {
	if s.err != nil {
		return
	}
	before, err := s.plane.Counters()
	began := s.plane.Now()
	work()
	s.sleep(pause)
	r.Window = rounded((s.plane.Now() - began).Seconds())
	after, again := s.plane.Counters()
	r.Counters, s.err = after.since(before), cmp.Or(s.err, err, again)
}

// measure runs a load. The names of its objects begin with prefix.
func (s *session) measure(prefix string, l Load) Result {
	result := Result{Cluster: s.cluster.Name, Load: l.Name}
	s.plane.Prepare(l)
	var began, ended time.Duration
	var latencies []time.Duration
	sentAt := map[string]time.Duration{}
	s.finished = func(name string) {
		ended = s.plane.Now()
		latencies = append(latencies, ended-cmp.Or(sentAt[name], began))
	}
	requests, data := l, text(l.Bytes)
	if l.Kind == Deployment {
		requests.Count = 1
	}
	name := func(i int) string { return fmt.Sprint(prefix, "-", i) }
	s.count(&result, func() {
		began = s.plane.Now()
		s.send(requests, func(i int) *api.Request {
			sentAt[name(i)] = s.plane.Now()
			return l.request(name(i), data)
		}, func(i int) {
			if !l.schedules() {
				s.finished(name(i))
			}
		})
		if s.wait(func() bool { return len(latencies) >= l.Count }); s.err != nil {
			s.err = fmt.Errorf("%s, after %d of %d: %w", prefix, len(latencies), l.Count, s.err)
		}
	})
	if s.err == nil && len(latencies) != l.Count {
		s.err = fmt.Errorf("%s: %d latencies, want %d", l.Name, len(latencies), l.Count)
	}
	if s.err != nil {
		return result
	}
	slices.Sort(latencies)
	millis := func(percent int) float64 { return rounded(latencies[(l.Count*percent+99)/100-1].Seconds() * 1000) }
	result.PerSecond = rounded(float64(l.Count) / (ended - began).Seconds())
	result.P50, result.P90, result.P99 = millis(50), millis(90), millis(99)
	return result
}
