package kubeproxy

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// Verdict is what happens to a connection.
type Verdict uint8

// Values of Verdict.
const (
	// NoRule: the address does not belong to a service; the connection is not changed.
	NoRule Verdict = iota
	// Forward: the connection goes to the endpoint.
	Forward
	// Reject: the service has no endpoints; the client gets "connection refused".
	Reject
	// Drop: the traffic policy is Local, and the only endpoints are on other nodes; the client gets no response.
	Drop
	// Filter: the client is not in the loadBalancerSourceRanges; it gets no response.
	Filter
)

// Connection is a new connection that passes the proxy's node.
type Connection struct {
	Client   string // source address, for session affinity
	Address  string // empty if NodePort is set
	Port     int32
	Protocol corev1.Protocol // default: TCP
	NodePort bool            // whether the destination is a port of the node itself
	// Outside means that the client is neither a pod on the node nor the node itself. Only such clients follow the traffic policy
	// for external addresses: others reach every endpoint, as through a load balancer (pkg/proxy/iptables/proxier.go).
	Outside bool
}

// affinity assigns a client to an endpoint of a service port.
type affinity struct {
	endpoint Endpoint
	last     sim.Monotonic
}

type affinityKey struct {
	service, port, client string
}

// Target is where a connection is forwarded to.
type Target struct {
	Endpoint
	// Masquerade means that the endpoint sees the node's address in place of the client's.
	Masquerade bool
}

// Lookup determines what happens to a new connection, according to the applied table.
func (p *Proxy) Lookup(c Connection) (Target, Verdict) {
	if c.Protocol == "" {
		c.Protocol = corev1.ProtocolTCP
	}
	port, external := p.Table().find(c)
	if port == nil {
		return Target{}, NoRule
	}
	candidates, verdict := p.choose(choiceKey{port, p.where(), external, c.Outside})
	if verdict != Reject && !Accepts(p.Table().sources[address{c.Address, c.Port, c.Protocol}], c.Client) {
		return Target{}, Filter // Only Services with endpoints have such a rule (pkg/proxy/iptables/proxier.go, usesFWChain).
	}
	if verdict != Forward {
		return Target{}, verdict
	}
	masquerade := external && !port.ExternalLocal
	if port.Affinity == 0 {
		return Target{p.pick(port, candidates), masquerade}, Forward
	}
	return Target{p.stick(port, c.Client, candidates), masquerade}, Forward
}

// Service returns the namespace/name of the Service whose rule applies to a connection; "" if there is none.
func (p *Proxy) Service(c Connection) string {
	if port, _ := p.Table().find(c); port != nil {
		return port.Service
	}
	return ""
}

// choiceKey and choice are the arguments and results of Port.route.
type choiceKey struct {
	port              *Port
	at                where
	external, outside bool
}

type choice struct {
	candidates []Endpoint
	verdict    Verdict
}

// choose caches Port.route until the next sync.
func (p *Proxy) choose(k choiceKey) ([]Endpoint, Verdict) {
	if table := p.Table(); table != p.chosenFrom {
		p.choices, p.chosenFrom = nil, table
	}
	c, known := p.choices[k]
	if !known {
		if p.choices == nil {
			p.choices = map[choiceKey]choice{}
		}
		c.candidates, c.verdict = k.port.route(k.at, k.external, k.outside)
		p.choices[k] = c
	}
	return c.candidates, c.verdict
}

// Candidates returns the endpoints among which the proxy of a node chooses for a connection.
func (t *Table) Candidates(c Connection, node, zone string) ([]Endpoint, Verdict) {
	port, external := t.find(c)
	if port == nil {
		return nil, NoRule
	}
	return port.route(where{node, zone}, external, c.Outside)
}

// HasLocalEndpoint reports whether the Service with a healthCheckNodePort has a ready endpoint on a node.
func (t *Table) HasLocalEndpoint(healthCheckNodePort int32, node string) bool {
	return slices.ContainsFunc(t.healthChecks[healthCheckNodePort], func(p *Port) bool {
		return slices.ContainsFunc(p.Endpoints, func(e Endpoint) bool { return e.Ready && e.Node == node })
	})
}

// Healthy answers the health check of a load balancer: at a Service's healthCheckNodePort, or at the proxy's own port if that is 0.
func (p *Proxy) Healthy(healthCheckNodePort int32) bool {
	if p.applied == nil || !p.process.IsUp() || p.process.Paused() {
		return false
	}
	return healthCheckNodePort == 0 || p.Table().HasLocalEndpoint(healthCheckNodePort, p.config.NodeName)
}

func (t *Table) find(c Connection) (port *Port, external bool) {
	if t == nil {
		return nil, false
	}
	if c.NodePort {
		return t.nodePorts[nodePort{c.Port, c.Protocol}], true
	}
	a := address{c.Address, c.Port, c.Protocol}
	return t.addresses[a], t.external[a]
}

// servicePort identifies a Port across tables.
type servicePort struct{ service, port string }

func (p *Proxy) pick(port *Port, candidates []Endpoint) Endpoint {
	if len(candidates) == 1 {
		return candidates[0]
	}
	if p.config.Settings.Mode == IPVS { // Its default scheduler is round robin (pkg/proxy/ipvs/proxier.go).
		if p.turns == nil {
			p.turns = map[servicePort]int{}
		}
		key := servicePort{port.Service, port.Name}
		p.turns[key]++
		return candidates[p.turns[key]%len(candidates)]
	}
	return candidates[p.draws.Int63n(purposeEndpoint, int64(len(candidates)))]
}

// stick returns the endpoint to which a client is assigned, if it is still a candidate. The assignment ends if the
// client does not connect for the affinity's timeout.
func (p *Proxy) stick(port *Port, client string, candidates []Endpoint) Endpoint {
	key := affinityKey{port.Service, port.Name, client}
	now := p.process.Monotonic()
	a := p.affinities[key]
	valid := a != nil && now.Sub(a.last) < port.Affinity && slices.ContainsFunc(candidates, func(e Endpoint) bool {
		return e.IP == a.endpoint.IP && e.Port == a.endpoint.Port
	})
	if !valid {
		a = &affinity{endpoint: p.pick(port, candidates)}
		p.affinities[key] = a
	}
	a.last = now
	return a.endpoint
}
