package clients

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// Reason says why requests were lost.
type Reason string

// The reasons.
const (
	// Terminating: they reached a pod after it had stopped listening, while another one was ready.
	Terminating Reason = "terminating"
	// Balancer: a load balancer sent them to a live node without an endpoint.
	Balancer Reason = "balancer"
	// Starting: they reached a pod that was ready, but not listening yet.
	Starting Reason = "starting"
	// Unready: a Service with publishNotReadyAddresses led to a pod that did not listen. No hook or probe avoids that.
	Unready Reason = "unready"
	// DeadNode: they went to a dead node before that was noticed.
	DeadNode Reason = "dead node"
	// NoEndpoints: no pod was ready.
	NoEndpoints Reason = "no endpoints"
	// DependencyDown: DNS, the ingress controller or the server of a volume was down.
	DependencyDown Reason = "dependency down"
	// Unfinished: the built program of a terminating pod accepted them, and sent no response.
	Unfinished Reason = "unfinished"
	// Failed: a built program failed them at another time.
	Failed Reason = "failed"
)

// Loss is the requests through one entry to one workload that were lost for one reason.
type Loss struct {
	Entry    reports.Ref `json:"entry"`
	Workload reports.Ref `json:"workload"`
	Reason   Reason      `json:"reason"`
	// Status is that of a built program's responses, if Reason is Failed.
	Status int `json:"status,omitempty"`
	// Requests is rounded up.
	Requests int `json:"requests"`
}

// Meter counts the losses of one run.
type Meter struct {
	cluster     *cluster.Cluster
	services    []*service
	byKey       map[string]*service
	byNamespace map[string][]*service
	nodes       map[string]*node
	backends    map[types.UID]*backend
	created     map[types.UID]bool // the pods that are newer than the meter
	outages     []outage           // for each dependency
	// serves has the indexes of the dependencies of each server, and serverHomes the servers' namespaces.
	serves      map[reports.Ref][]int
	serverHomes map[string]bool
	delays      delays
	starts      *KnownStarts // as in Map

	stale    []*service // whose losses must be computed again
	unsynced []*service // whose slices kube-proxy has yet to read
	nextSync sim.Time   // the earliest time for that
	// lost has the time for which all requests would have to fail for the same loss. Requests is 0 in its keys.
	lost map[Loss]time.Duration
	// stretches says when each workload has lost them.
	stretches map[reports.Ref][]Stretch

	began   sim.Time // when counting began
	crashes []Fault
	stopped bool // whether samples have ended
}

// outage follows the servers of a dependency.
type outage struct {
	ready map[types.UID]string // the nodes of their ready pods
	// served is true once a server has served. What was down from the start does not count.
	served, down bool
	since        sim.Time
	total        time.Duration
}

// Watch starts to count in a run of the surveyed cluster.
func (m *Map) Watch(c *cluster.Cluster) *Meter {
	meter := &Meter{
		cluster: c, byKey: map[string]*service{}, byNamespace: map[string][]*service{}, nodes: map[string]*node{}, backends: map[types.UID]*backend{},
		created: map[types.UID]bool{}, serves: map[reports.Ref][]int{}, serverHomes: map[string]bool{}, lost: map[Loss]time.Duration{}, delays: delaysOf(c.Topology()),
	}
	meter.starts, meter.stretches = m.starts, map[reports.Ref][]Stretch{}
	for _, o := range c.Store().List(api.Nodes, "", nil) {
		meter.nodeChanged(o.GetName(), o)
	}
	meter.watchServers(m.Dependencies)
	parts := slicesByService(c.Store())
	for _, t := range m.targets {
		o, exists := c.Store().Get(api.Services, t.key)
		if v := newView(parts[t.key], t); exists && len(v.ready) > 0 {
			s := &service{target: t, object: o.(*corev1.Service), stored: v, proxied: v, routed: v}
			s.startBalancer(meter)
			s.sampled = slices.DeleteFunc(slices.Clone(m.sampled), func(p *ProgramPort) bool { return p.Service != refs.Of(o) })
			if len(s.sampled) > 0 {
				meter.touch(s)
			}
			meter.services, meter.byKey[t.key] = append(meter.services, s), s
			meter.byNamespace[o.GetNamespace()] = append(meter.byNamespace[o.GetNamespace()], s)
		}
	}
	meter.began = meter.now()
	c.Store().OnCommit(meter.follow)
	return meter
}

func (m *Meter) watchServers(all []Dependency) {
	for i, d := range all {
		m.outages = append(m.outages, outage{ready: map[types.UID]string{}})
		for _, server := range d.Servers {
			m.serves[server], m.serverHomes[server.Namespace] = append(m.serves[server], i), true
		}
	}
	for _, namespace := range api.SortedKeys(m.serverHomes) {
		for _, pod := range api.Items[*corev1.Pod](m.cluster.Store().List(api.Pods, namespace, nil)) {
			m.serverChanged(pod, api.IsPodReady(pod))
		}
	}
}

// Begin forgets what was counted.
func (m *Meter) Begin() {
	m.began = m.now()
	clear(m.lost)
	clear(m.stretches)
	for _, s := range m.services {
		s.since = m.now()
	}
	for i := range m.outages {
		m.outages[i].since, m.outages[i].total = m.now(), 0
	}
}

// Losses returns what was lost since Begin, sorted by entry, workload and reason.
func (m *Meter) Losses() (all []Loss) {
	for _, s := range m.services {
		m.count(s)
	}
	const gap = time.Second / Rate
	for loss, d := range m.lost { //sim:unordered sorted below
		if loss.Requests = int((d + gap - 1) / gap); loss.Requests > 0 {
			all = append(all, loss)
		}
	}
	compare := func(a, b reports.Ref) int {
		return cmp.Or(cmp.Compare(a.String(), b.String()), cmp.Compare(a.Group, b.Group))
	}
	slices.SortFunc(all, func(a, b Loss) int {
		return cmp.Or(compare(a.Entry, b.Entry), compare(a.Workload, b.Workload), cmp.Compare(a.Reason, b.Reason), a.Status-b.Status)
	})
	return all
}

// Down returns for each dependency how long, since Begin, no server had a ready pod on a running machine.
func (m *Meter) Down() []time.Duration {
	all := make([]time.Duration, len(m.outages))
	for i := range m.outages {
		m.outages[i].count(m.now())
		all[i] = m.outages[i].total
	}
	return all
}

func (o *outage) count(now sim.Time) {
	if o.down {
		o.total += now.Sub(o.since)
	}
	o.since = now
}

func (m *Meter) now() sim.Time { return m.cluster.Simulation().Now() }

func (m *Meter) after(d time.Duration, f func()) { m.cluster.Simulation().World().After(d, f) }

// count adds what the entries of a Service have lost up to now.
func (m *Meter) count(s *service) {
	for _, l := range s.leaks {
		m.lost[l.Loss] += time.Duration(l.share * float64(m.now().Sub(s.since)))
		m.addStretch(&l, s.since)
	}
	s.since = m.now()
}

// touch computes the losses of a Service again, after the present event.
func (m *Meter) touch(s *service) {
	if s.stale {
		return
	}
	if s.stale, m.stale = true, append(m.stale, s); len(m.stale) > 1 {
		return
	}
	m.after(0, func() {
		stale := m.stale
		m.stale = nil
		for _, s := range stale {
			m.count(s)
			s.stale, s.leaks = false, m.leaksOf(s)
			m.resample(s)
		}
	})
}

func (m *Meter) follow(commit cluster.Commit) {
	for i := range commit.Changes {
		switch c := &commit.Changes[i]; c.Resource {
		case api.Pods:
			m.podChanged(c)
		case api.EndpointSlices:
			m.sliceChanged(c)
		case api.Nodes:
			m.nodeChanged(c.Key, c.New)
		}
	}
}

func (m *Meter) podChanged(c *cluster.Change) {
	pod := cmp.Or(c.New, c.Old).(*corev1.Pod)
	if m.serverHomes[pod.Namespace] {
		m.serverChanged(pod, c.New != nil && api.IsPodReady(pod))
	}
	if b := m.backends[pod.UID]; b != nil && pod.Status.PodIP != "" {
		b.current = pod
	}
	switch {
	case c.Old == nil:
		m.created[pod.UID] = true
	case c.Old.GetDeletionTimestamp() == nil && (c.New == nil || pod.DeletionTimestamp != nil):
		for _, s := range m.byNamespace[pod.Namespace] {
			if api.MatchesSet(s.object.Spec.Selector, pod.Labels) {
				b := m.backendOf(pod)
				b.deleted, b.changed = true, m.now()
				m.touch(s)
			}
		}
	}
}

func (m *Meter) serverChanged(pod *corev1.Pod, ready bool) {
	if ready {
		for _, i := range m.serves[health.OwnerOf(m.cluster.Store(), pod).Ref] {
			m.outages[i].ready[pod.UID] = pod.Spec.NodeName
			m.checkDependency(i)
		}
		return
	}
	for i := range m.outages { // The pod's owner may be gone.
		if _, was := m.outages[i].ready[pod.UID]; was {
			delete(m.outages[i].ready, pod.UID)
			m.checkDependency(i)
		}
	}
}

func (m *Meter) checkDependency(i int) {
	o, serves := &m.outages[i], false
	for _, name := range o.ready { //sim:unordered any will do
		serves = serves || cluster.PowerOf(m.cluster, name).Up()
	}
	o.served = o.served || serves
	if down := o.served && !serves; down != o.down {
		o.count(m.now())
		o.down = down
		for _, s := range m.services {
			if slices.Contains(s.needs, i) || len(s.routes) > 0 {
				m.touch(s)
			}
		}
	}
}
