package endpointslice

import (
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// overload is by how much a zone's endpoints may get more than their even part of the traffic (endpointslice/topologycache).
const overload float64 = 0.2

// wantsAutoHints reports whether an annotation asks for hints. The older name wins, and both win over trafficDistribution.
func wantsAutoHints(service *corev1.Service) bool {
	mode, isSet := service.Annotations[corev1.DeprecatedAnnotationTopologyAwareHints]
	if !isSet {
		mode = service.Annotations[corev1.AnnotationTopologyMode]
	}
	return mode == "Auto" || mode == "auto"
}

// zone has the part of the cluster's allocatable CPU that is in one zone. It is taken to send the same part of the traffic.
type zone struct {
	name  string
	share float64
}

// least returns how many of a Service's endpoints the zone needs.
func (z zone) least(endpoints int) int {
	return int(math.Ceil(z.share * float64(endpoints) * (1 / (1 + overload))))
}

// zonesOf returns the zones of the ready workers by name. There are none if a worker lacks a zone or CPU, or all are in one zone.
func zonesOf(nodes []*corev1.Node) (zones []zone) {
	milli, total := map[string]int64{}, int64(0)
	for _, n := range nodes {
		_, isControlPlane := n.Labels["node-role.kubernetes.io/control-plane"]
		_, isMaster := n.Labels["node-role.kubernetes.io/master"]
		if isControlPlane || isMaster || !api.IsNodeReady(n) {
			continue
		}
		name, cpu := n.Labels[corev1.LabelTopologyZone], n.Status.Allocatable.Cpu().MilliValue()
		if name == "" || cpu == 0 {
			return nil
		}
		milli[name], total = milli[name]+cpu, total+cpu
	}
	if len(milli) < 2 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(milli)) {
		zones = append(zones, zone{name, float64(milli[name]) / float64(total)})
	}
	return zones
}

// allotment counts the ready endpoints of one IP family that have a hint for each zone.
type allotment struct {
	endpoints int
	byZone    map[string]int
}

// overloads reports whether hints were given, and leave one of the zones with too few endpoints.
func (a allotment) overloads(zones []zone) bool {
	isShort := func(z zone) bool { return a.byZone[z.name] < z.least(a.endpoints) }
	return a.endpoints > 0 && (len(zones) == 0 || slices.ContainsFunc(zones, isShort))
}

func isReady(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, false) }

// allot gives each ready endpoint a hint for one zone, so that the zones get endpoints in proportion to their CPU. It leaves the plan as
// it is and returns false if a zone would be overloaded, or an endpoint has no zone.
func allot(p *plan, zones []zone, unchanged []*discoveryv1.EndpointSlice) bool {
	a := allotment{byZone: map[string]int{}}
	for _, s := range slices.Concat(p.create, p.update, unchanged) {
		for _, e := range s.Endpoints {
			if isReady(e) && e.Zone == nil {
				return false
			} else if isReady(e) {
				a.endpoints++
			}
		}
	}
	spare := a.endpoints
	for _, z := range zones {
		spare -= z.least(a.endpoints)
	}
	if len(zones) == 0 || len(zones) > a.endpoints || spare < 0 {
		return false
	}
	for _, s := range unchanged {
		if !a.adopt(s, zones, spare) {
			p.update = append(p.update, s)
		}
	}
	var open []*discoveryv1.Endpoint
	for _, written := range [][]*discoveryv1.EndpointSlice{p.create, p.update} {
		for i, s := range written {
			written[i] = api.Shallow(s)
			written[i].Endpoints = slices.Clone(s.Endpoints)
			for j, e := range s.Endpoints {
				if isReady(e) {
					open = append(open, &written[i].Endpoints[j])
					a.byZone[*e.Zone]++
				}
			}
		}
	}
	a.assign(open, zones)
	p.allotted = a
	return true
}

// adopt counts the hints of a slice that need not be written. It returns false if some are missing, or give a zone too many endpoints.
func (a allotment) adopt(s *discoveryv1.EndpointSlice, zones []zone, spare int) bool {
	counts, left := map[string]int{}, 0
	for _, e := range s.Endpoints {
		if !isReady(e) {
			continue
		}
		if e.Hints == nil || len(e.Hints.ForZones) == 0 {
			return false
		}
		for _, z := range e.Hints.ForZones {
			counts[z.Name], left = counts[z.Name]+1, left+1
		}
	}
	for _, z := range zones {
		if counts[z.name] > 0 && a.byZone[z.name]+counts[z.name] > z.least(a.endpoints)+spare {
			return false
		}
		left -= counts[z.name]
	}
	if left > 0 { // Some are for a zone that has no ready node.
		return false
	}
	for _, z := range zones {
		a.byZone[z.name] += counts[z.name]
	}
	return true
}

// assign sets the hints of endpoints that are counted for their own zones. Zones with a surplus lend some to those that lack most.
func (a allotment) assign(open []*discoveryv1.Endpoint, zones []zone) {
	surplus := make([]float64, len(zones))
	for i, z := range zones {
		surplus[i] = float64(a.byZone[z.name]) - max(float64(z.share*float64(a.endpoints)), float64(z.least(a.endpoints)))
	}
	lends, borrowers := map[string]int{}, []string(nil)
	for {
		most, least := slices.Max(surplus), slices.Min(surplus)
		if min(most, -least) < 0.5 || max(most, -least) < 1 {
			break
		}
		from, to := slices.Index(surplus, most), slices.Index(surplus, least)
		surplus[from], surplus[to] = most-1, least+1
		lends[zones[from].name]++
		borrowers = append(borrowers, zones[to].name)
	}
	for _, e := range open {
		name := *e.Zone
		if lends[name] > 0 {
			lends[name]--
			a.byZone[name]--
			name, borrowers = borrowers[0], borrowers[1:]
			a.byZone[name]++
		}
		e.Hints = &discoveryv1.EndpointHints{ForZones: []discoveryv1.ForZone{{Name: name}}}
	}
}
