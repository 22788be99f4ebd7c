package ingress

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

// ingress-nginx looks an external name up again within a second after its record has expired or the lookup has failed (balancer.lua,
// BACKENDS_SYNC_INTERVAL). It sends a query up to 5 times, and waits 2 s each time (util/dns.lua).
const (
	lookupInterval = time.Second
	lookupTimeout  = 2 * time.Second
	lookupAttempts = 5
)

// externalPort returns the port to which the proxy connects for an ExternalName Service, or 0. The Service need not list a port that is
// given by number.
func externalPort(s *corev1.Service, port networkingv1.ServiceBackendPort) int32 {
	at := tcpPort(s, port)
	switch {
	case at < 0:
		return port.Number
	case s.Spec.Ports[at].TargetPort.IntVal != 0:
		return s.Spec.Ports[at].TargetPort.IntVal
	}
	return s.Spec.Ports[at].Port
}

// externalNames lists the names that the backends of a table stand for.
func (t table) externalNames() (all []string) {
	for b := range t.backends() {
		if b.isExternal() {
			all = append(all, b.external.address)
		}
	}
	return all
}

// followNames starts to look up the external names of a new table.
func (c *Controller) followNames(next table) {
	c.nextNames = next.externalNames()
	for _, name := range c.nextNames {
		if _, followed := c.addresses[name]; !followed && c.config.GetsRequests {
			c.addresses[name] = nil
			c.lookUp(name)
		}
	}
}

// lookUp keeps the addresses of a name up to date for as long as a table has the name. After a failure there are none.
func (c *Controller) lookUp(name string) {
	if !slices.Contains(c.nextNames, name) && !slices.Contains(c.table.externalNames(), name) {
		delete(c.addresses, name)
		return
	}
	c.config.LookUp(name, lookupTimeout, lookupAttempts, func(addresses []string, ttl time.Duration) {
		c.addresses[name] = addresses
		c.process.After(max(ttl, lookupInterval), func() { c.lookUp(name) })
	})
}

// LookUp finds the addresses of a name as the controller's pod does. There are none after a failure.
type LookUp func(name string, timeout time.Duration, attempts int, done func(addresses []string, ttl time.Duration))

// resolved returns the present endpoints of a backend with an external name.
func (c *Controller) resolved(external endpoint) (all []endpoint) {
	for _, address := range c.addresses[external.address] {
		all = append(all, endpoint{address: address, port: external.port})
	}
	return all
}
