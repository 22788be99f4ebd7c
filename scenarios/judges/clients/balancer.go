package clients

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// node is a machine as load balancers see it.
type node struct {
	power      cluster.Power
	up         bool
	registered bool
	// died is true if it has been down since the meter began, and noticed is when load balancers know of that.
	died    bool
	noticed sim.Time
}

// check is the health of a node for one load balancer.
type check struct {
	healthy, passes bool
	due             sim.Time // when healthy follows passes
	last            endpoint // the last one that was ready on the node
}

// nodeChanged follows a Node. o is nil if it was deleted.
func (m *Meter) nodeChanged(name string, o api.Object) {
	n, power := m.nodes[name], cluster.PowerOf(m.cluster, name)
	exists := power != cluster.Power{}
	if n == nil || exists && n.power != power {
		n = &node{power: power, up: power.Up()}
		m.nodes[name] = n
		power.OnChange(func() { m.after(0, func() { m.powerChanged(name, n) }) })
	}
	if registered := o != nil && m.cluster.Node(name) != nil && api.TakesBalancedTraffic(o.(*corev1.Node)); registered != n.registered {
		n.registered = registered
		m.touchBalancers()
	}
}

func (m *Meter) powerChanged(name string, n *node) {
	if n.up == n.power.Up() {
		return
	}
	if n.up = !n.up; !n.up {
		n.died, n.noticed = true, m.now().Add(m.delays.unhealthy)
		n.registered = n.registered && m.cluster.Node(name) != nil // A provider deregisters a machine before it removes it.
		m.after(m.delays.unhealthy, m.touchBalancers)
	}
	m.touchBalancers()
	isHere := func(e endpoint) bool { return e.node() == name }
	for _, s := range m.services {
		if slices.ContainsFunc(s.proxied.all, isHere) || len(s.routes) > 0 && slices.ContainsFunc(s.routed.all, isHere) {
			m.touch(s)
		}
	}
	for i := range m.outages {
		m.checkDependency(i)
	}
}

func (m *Meter) touchBalancers() {
	for _, s := range m.services {
		if s.object.Spec.Type == corev1.ServiceTypeLoadBalancer {
			m.touch(s)
		}
	}
}

// startBalancer begins with the nodes that have ready endpoints as the healthy ones. If none of them is registered, the load balancer
// must lead to the pods in another way, and the policy is ignored.
func (s *service) startBalancer(m *Meter) {
	if s.object.Spec.Type != corev1.ServiceTypeLoadBalancer || s.object.Spec.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal {
		return
	}
	checks := map[string]*check{}
	for _, e := range s.proxied.ready {
		if n := m.nodes[e.node()]; n != nil && n.registered && n.up {
			s.checks, checks[e.node()] = checks, &check{healthy: true, passes: true, last: e}
		}
	}
}

// balance sends the requests through the nodes of a load balancer.
func (f *flow) balance() {
	m, s := f.meter, f.service
	if s.checks != nil {
		f.balanceLocally()
		return
	}
	live, dead := 0, 0
	for _, n := range m.nodes { //sim:unordered counts
		if n.registered && n.up {
			live++
		} else if n.registered && m.now() < n.noticed {
			dead++
		}
	}
	share := float64(dead) / float64(max(live+dead, 1))
	if dead > 0 {
		f.lose(share, s.workload, DeadNode)
	}
	f.send(1-share, s.candidates(""), 1)
}

func (f *flow) balanceLocally() {
	m, s := f.meter, f.service
	targets := m.healthyNodes(s)
	if len(s.candidates("")) == 0 {
		f.lose(1, s.workload, NoEndpoints)
		return
	}
	empty := Balancer
	if len(targets) == 0 { // It then uses all nodes. That is the rest of an outage, which no hook would avoid.
		empty, targets = NoEndpoints, slices.DeleteFunc(api.SortedKeys(m.nodes), func(name string) bool { return !m.nodes[name].registered })
	}
	for _, name := range targets {
		switch share, local := 1/float64(len(targets)), s.candidates(name); {
		case !m.nodes[name].up:
			f.lose(share, s.workload, DeadNode)
		case len(local) > 0:
			first := len(f.leaks)
			if f.send(share, local, 1); empty == Balancer && !s.checks[name].passes {
				for i := first; i < len(f.leaks); i++ {
					f.leaks[i].Reason = Balancer
				}
			}
		case empty == NoEndpoints:
			f.lose(share, s.workload, empty)
		default:
			last := s.checks[name].last
			if b := m.backendAt(s, last); b != nil && (!b.deleted || !m.isGraceful(b.pod, last.port)) {
				f.lose(share, b.workload, empty)
			}
		}
	}
}

// healthyNodes brings the health checks of a Service up to date, and returns the nodes that get its requests.
func (m *Meter) healthyNodes(s *service) (healthy []string) {
	passes := map[string]bool{}
	for _, e := range s.proxied.ready {
		if name := e.node(); m.nodes[name] != nil {
			s.checks[name] = cmp.Or(s.checks[name], &check{})
			s.checks[name].last, passes[name] = e, m.nodes[name].up
		}
	}
	for _, name := range api.SortedKeys(s.checks) {
		c := s.checks[name]
		if c.passes != passes[name] {
			delay := m.delays.unhealthy
			if c.passes = passes[name]; c.passes {
				delay = m.delays.healthy
			}
			c.due = m.now().Add(delay)
			m.after(delay, func() { m.touch(s) })
		}
		if m.now() >= c.due {
			c.healthy = c.passes
		}
		if c.healthy && m.nodes[name].registered {
			healthy = append(healthy, name)
		}
	}
	return healthy
}
