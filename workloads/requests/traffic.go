package requests

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Purposes of the random streams of clients and servers.
const (
	purposeChoice sim.Purpose = iota // of one of several addresses
	purposeGap
	purposeBurst
	purposeBackoff
	purposeCPU
	purposeService
	purposeCall
	purposeError
)

const (
	// tickPeriod is how often rates change and the aggregator decides.
	tickPeriod = 250 * time.Millisecond
	// rateMetric is the custom metric that applications export. It is the rate over two scrapes.
	rateMetric = "http_requests_per_second"
	// scrapePeriod is the scrape_interval of Prometheus' sample configuration.
	scrapePeriod = 15 * time.Second
)

// Traffic is all clients and applications of a run.
type Traffic struct {
	cluster      *cluster.Cluster
	simulation   *sim.Simulation
	applications []*Application
	ended        []Summary // by application: the work of containers that have exited
	servers      []*server
	programs     []*program
	receivers    []Receiver
	history      History
	arrivals     map[string][]second // by pod
	clients      []*Client           // those that are not done
	aggregator   aggregator
	ticker       sim.Timer
	kinds        struct{ tick, arrival, waited sim.Kind }
	jobs         freeList[job]
}

// New starts the applications in containers that start from now on; the first one that selects a container applies. exact reports
// whether every request must be simulated, as while a fault is in place.
func New(on *cluster.Cluster, applications []*Application, exact func() bool) *Traffic {
	s := on.Simulation()
	t := &Traffic{cluster: on, simulation: s, applications: applications, ended: make([]Summary, len(applications))}
	t.arrivals = map[string][]second{}
	t.aggregator = aggregator{traffic: t, exact: exact, utilization: 1}
	for i, a := range applications {
		t.ended[i].Calls = make([]CallSummary, len(a.Calls))
		t.ended[i].Unprobed = a.dependentProbes()
	}
	t.kinds.tick, t.kinds.arrival, t.kinds.waited = s.Kind("requests.tick", tick), s.Kind("requests.arrival", arrive), s.Kind("requests.waited", waited)
	on.SetApplications(t)
	on.Store().OnCommit(t.commit)
	if len(applications) > 0 {
		on.ExportPodMetrics(t.podMetric)
		t.scrape()
	}
	return t
}

// Start implements runtime.Applications.
func (t *Traffic) Start(c *runtime.Server) (runtime.Application, time.Duration) {
	o, ok := t.cluster.Store().Get(api.Pods, c.Pod())
	if !ok {
		return nil, 0
	}
	pod := o.(*corev1.Pod)
	name, image := c.Container()
	i := slices.IndexFunc(t.applications, func(a *Application) bool { return a.selects(pod, name, image) })
	built := t.cluster.Containers().HasProgram(image)
	if i < 0 || !built && t.cluster.Containers().ControllerOf(image) != "" {
		return nil, 0
	}
	from := sender{t, t.cluster.PodHost(c.Process().Machine().Name()), pod, t.simulation.Stream("application/" + c.Pod() + "/" + name)}
	s := &server{sender: from, Application: t.applications[i], container: c, index: i, address: cmp.Or(c.IP(), from.host.IP)}
	s.built = built
	for i := range s.Calls {
		l := from.link(s.address, &s.Calls[i].Target)
		l.pool.Max, l.pool.Min = s.Calls[i].PoolMax, s.Calls[i].PoolMin
		s.links = append(s.links, l)
	}
	s.open()
	s.presentArrivals() // From now on, it is known if none come.
	t.ended[i].Unprobed &^= probesOf(pod, name)
	t.servers = append(t.servers, s)
	t.ended[i].Containers++
	return s, s.ReadyAfter
}

// program is a container of the cluster's own that handles requests, such as the ingress controller.
type program struct {
	*runtime.Server
	// sample is its CPU time when the aggregator's sample began, and afterwards that during the sample.
	sample time.Duration
}

// ProgramStarted implements runtime.Applications.
func (t *Traffic) ProgramStarted(c *runtime.Server) {
	t.programs = append(slices.DeleteFunc(t.programs, func(p *program) bool { return !p.Running() }), &program{Server: c})
}

// Receiver is a container that has received requests. It may have ended.
type Receiver struct {
	Pod *corev1.Pod // as it was at the first request
	*runtime.Server
}

// Reached implements runtime.Applications.
func (t *Traffic) Reached(c *runtime.Server) {
	if o, ok := t.cluster.Store().Get(api.Pods, c.Pod()); ok {
		t.receivers = append(t.receivers, Receiver{o.(*corev1.Pod), c})
	}
}

// Now implements runtime.Applications.
func (t *Traffic) Now() sim.Time { return t.simulation.Now() }

// Receivers returns the containers that have received requests, in the order of their first ones.
func (t *Traffic) Receivers() []Receiver { return t.receivers }

// ApplicationOf returns the name of the application that has received requests in a pod, given as namespace/name, or "".
func (t *Traffic) ApplicationOf(pod string) string {
	for _, r := range t.receivers {
		if api.KeyOf(r.Pod) != pod {
			continue
		}
		name, image := r.Container()
		if i := slices.IndexFunc(t.applications, func(a *Application) bool { return a.selects(r.Pod, name, image) }); i >= 0 {
			return t.applications[i].Name
		}
	}
	return ""
}

// Summaries returns what each application has done so far.
func (t *Traffic) Summaries() []Summary {
	all := slices.Clone(t.ended)
	for i, a := range t.applications {
		all[i].Name = a.Name
	}
	for _, s := range t.servers {
		all[s.index].add(s.total(), 1)
		if s.WaitsAtStart && s.container.Starting() {
			all[s.index].StartError = cmp.Or(all[s.index].StartError, s.startError)
		}
	}
	return all
}

func (t *Traffic) commit(c cluster.Commit) {
	for i := range c.Changes {
		t.aggregator.observe(&c.Changes[i])
		if c.Changes[i].Resource == api.Pods {
			for _, client := range t.clients {
				client.stale = true
			}
		}
	}
}

func tick(_ uint64, ref any) {
	t := ref.(*Traffic)
	t.aggregator.estimate()
	for _, c := range t.clients {
		c.tick()
	}
	t.clients = slices.DeleteFunc(t.clients, func(c *Client) bool { return c.done == nil })
	t.aggregator.decide()
	t.keepTicking()
}

func (t *Traffic) keepTicking() {
	if len(t.clients) > 0 && !t.simulation.Scheduled(t.ticker) {
		t.ticker = t.simulation.World().At(tickPeriod, 0, t.kinds.tick, 0, t)
	}
}

func (t *Traffic) scrape() {
	for _, s := range t.servers {
		s.rate = (s.work.Received - s.received[0]) / (2 * scrapePeriod).Seconds()
		s.received = [2]float64{s.received[1], s.work.Received}
	}
	t.simulation.World().After(scrapePeriod, t.scrape)
}

func (t *Traffic) podMetric(pod *corev1.Pod, metric string) (milli int64, found bool) {
	for _, s := range t.servers {
		if s.pod.UID == pod.UID && metric == rateMetric && s.host.Machine.Up() {
			milli, found = milli+int64(s.rate*1000), true
		}
	}
	return milli, found
}
