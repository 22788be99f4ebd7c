package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// network reads what the scenario says about the way of requests, and calls note with errors.
func (b *Builder) network(t *cluster.Topology, traffic bool, note func(field string, err error)) {
	c := &b.scenario.Spec.Cluster
	check, usual := c.Network.HealthCheck, podnetwork.DefaultHealthCheck
	t.Traffic = cluster.Traffic{
		Enabled: traffic, PolicyDelay: c.Network.PolicyDelay.Duration(), NodeLocalDNS: c.DNS.NodeLocalCache,
		HealthCheck: podnetwork.HealthCheck{
			Interval: cmp.Or(check.Interval.Duration(), usual.Interval),
			Healthy:  cmp.Or(check.HealthyThreshold, usual.Healthy), Unhealthy: cmp.Or(check.UnhealthyThreshold, usual.Unhealthy),
		},
	}
	if t.Traffic.HealthCheck.Interval < time.Second {
		note("spec.cluster.network.healthCheck.interval", fmt.Errorf("%v is too short: want 1s at least", check.Interval))
	}
	if c.DNS.NodeLocalCache && c.DNS.Disabled {
		note("spec.cluster.dns.nodeLocalCache", errors.New("needs CoreDNS, which is disabled"))
	}
	for i, given := range c.Network.ExternalHosts {
		e, err := externalHost(given, t.Traffic.ExternalHosts)
		note(fmt.Sprintf("spec.cluster.network.externalHosts[%d]", i), err)
		t.Traffic.ExternalHosts = append(t.Traffic.ExternalHosts, e)
	}
	var err error
	t.Traffic.Ingress, err = b.ingress(c.Ingress)
	note("spec.cluster.ingress.classes", err)
	checkAnswers(b.scenario.File, c.Images, note)
	checkCPUTimes(b.scenario.File, c.Images, note)
	t.Listers, err = listers(c.Images)
	note("spec.cluster.images", err)
}

// usedRanges are the addresses of pods, Services, workers, the control plane, load balancers, clients outside, and name servers.
var usedRanges = []string{"10.128.0.0/9", "10.96.0.0/12", "172.16.0.0/16", "192.168.0.0/24", "198.18.0.0/15", "203.0.113.0/24", "169.254.0.0/16"}

func externalHost(given format.ExternalHost, earlier []cluster.ExternalHost) (cluster.ExternalHost, error) {
	e := cluster.ExternalHost{
		Name: given.Name, Address: cmp.Or(given.Address, fmt.Sprint("198.51.100.", len(earlier)+1)),
		TTL: cmp.Or(given.TTL.Duration(), time.Minute), Latency: cmp.Or(given.Latency.Duration(), 10*time.Millisecond),
	}
	ip, err := netip.ParseAddr(e.Address)
	used := slices.IndexFunc(usedRanges, func(r string) bool { return netip.MustParsePrefix(r).Contains(ip) })
	switch {
	case len(validation.IsDNS1123Subdomain(e.Name)) > 0:
		return e, fmt.Errorf("name %q: want a DNS name such as api.example.com", e.Name)
	case err != nil || !ip.Is4():
		return e, fmt.Errorf("address %q: want an IPv4 address", e.Address)
	case used >= 0:
		return e, fmt.Errorf("address %s is in %s, which the simulated cluster uses", ip, usedRanges[used])
	case slices.ContainsFunc(earlier, func(other cluster.ExternalHost) bool { return other.Address == e.Address }):
		return e, fmt.Errorf("address %s belongs to another host", ip)
	}
	return e, nil
}

// ingress also lets manifests use the kinds that are installed with the controller.
func (b *Builder) ingress(given *format.Ingress) (*ingress.Settings, error) {
	if given == nil {
		return nil, nil
	}
	for _, d := range ingress.Definitions() {
		b.resources.Expect(d)
	}
	s := ingress.DefaultSettings()
	s.Replicas, s.Delay = cmp.Or(int32(given.Replicas), s.Replicas), cmp.Or(given.Delay.Duration(), s.Delay)
	if len(given.Classes) > 0 {
		s.Classes = given.Classes
	}
	for _, class := range s.Classes {
		if len(validation.IsDNS1123Subdomain(class)) > 0 {
			return nil, fmt.Errorf("%q is not a valid name of a class", class)
		}
	}
	return &s, nil
}

func listers(images map[string]format.Image) (map[string]cluster.Lister, error) {
	all := map[string]cluster.Lister{}
	for _, name := range slices.Sorted(maps.Keys(images)) {
		switch l := images[name].Lists; {
		case l == nil:
		case api.ForName(l.Resource) == nil:
			return nil, fmt.Errorf("%s.lists.resource: %q is not a built-in resource such as pods", name, l.Resource)
		case l.Every.Duration() < 10*time.Millisecond:
			return nil, fmt.Errorf("%s.lists.every: want 10ms at least", name)
		default:
			all[runtime.Plain(strings.TrimSuffix(name, ":*"))] = cluster.Lister{Resource: api.ForName(l.Resource), Every: l.Every.Duration()}
		}
	}
	return all, nil
}
