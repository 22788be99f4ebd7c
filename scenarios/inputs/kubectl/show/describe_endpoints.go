package show

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const unset = "<unset>"

func describeEndpoints(d *description, e *corev1.Endpoints) {
	d.head(&e.ObjectMeta)
	d.pairs("Labels", e.Labels)
	d.annotations("Annotations", e.Annotations)
	d.line(0, "Subsets:")
	for i := range e.Subsets {
		subset := &e.Subsets[i]
		d.line(1, "Addresses:\t%s", addresses(subset.Addresses))
		d.line(1, "NotReadyAddresses:\t%s", addresses(subset.NotReadyAddresses))
		if len(subset.Ports) > 0 {
			d.line(1, "Ports:")
			d.line(2, "Name\tPort\tProtocol")
			d.line(2, "----\t----\t--------")
			for _, p := range subset.Ports {
				d.line(2, "%s\t%d\t%s", orText(p.Name, unset), p.Port, p.Protocol)
			}
		}
		d.line(0, "")
	}
}

func addresses(all []corev1.EndpointAddress) string {
	var ips []string
	for _, a := range all {
		ips = append(ips, a.IP)
	}
	return orText(strings.Join(ips, ","), "<none>")
}

func describeEndpointSlice(d *description, s *discoveryv1.EndpointSlice) {
	d.head(&s.ObjectMeta)
	d.pairs("Labels", s.Labels)
	d.annotations("Annotations", s.Annotations)
	d.line(0, "AddressType:\t%s", s.AddressType)
	if len(s.Ports) == 0 {
		d.line(0, "Ports: <unset>")
	} else {
		d.line(0, "Ports:")
		d.line(1, "Name\tPort\tProtocol")
		d.line(1, "----\t----\t--------")
		for _, p := range s.Ports {
			d.line(1, "%s\t%s\t%s", orText(api.Deref(p.Name, ""), unset), orUnset(p.Port), api.Deref(p.Protocol, corev1.ProtocolTCP))
		}
	}
	if len(s.Endpoints) == 0 {
		d.line(0, "Endpoints: <none>")
		return
	}
	d.line(0, "Endpoints:")
	for i := range s.Endpoints {
		e := &s.Endpoints[i]
		d.line(1, "- Addresses:\t%s", orText(strings.Join(e.Addresses, ", "), "<none>"))
		d.line(2, "Conditions:")
		d.line(3, "Ready:\t%s", orUnset(e.Conditions.Ready))
		d.line(2, "Hostname:\t%s", orUnset(e.Hostname))
		if e.TargetRef != nil {
			d.line(2, "TargetRef:\t%s/%s", e.TargetRef.Kind, e.TargetRef.Name)
		}
		d.line(2, "NodeName:\t%s", orUnset(e.NodeName))
		d.line(2, "Zone:\t%s", orUnset(e.Zone))
	}
}

func orUnset[T any](value *T) string {
	if value == nil {
		return unset
	}
	return fmt.Sprint(*value)
}
