package manifests

import (
	"bytes"
	"encoding/json"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

const codeAddressAssumed reports.Code = "address-assumed"

// serviceRange is that of the simulated API server.
var serviceRange = netip.MustParsePrefix("10.96.0.0/12")

const (
	addressKey   = "clusterIP"
	addressesKey = "clusterIPs"
)

// freeAddresses removes from each Service a fixed clusterIP that is outside of the simulated range. The address was chosen for the
// user's cluster, whose range is unknown. This is done only for a GitOps repository or a change. If the change replaces one
// address by another, the new one is kept, so that the API server refuses the update as it would in a real cluster.
func (in *Version) freeAddresses(s *format.Scenario, o Options, run Runner) (err error) {
	if len(in.Units()) == 0 && !o.Variant.Adapts {
		return nil
	}
	var freed []kubectl.Manifest
	for i, m := range in.Plain {
		service, isService := m.Object().(*corev1.Service)
		if !isService || run.Cluster.Object(RefOf(service)) != nil {
			continue
		}
		if address, invalid := netip.ParseAddr(service.Spec.ClusterIP); invalid != nil || serviceRange.Contains(address) {
			continue
		}
		freeing := Adaptation{Ref: RefOf(service), Key: addressKey, Written: JsonOf(service.Spec.ClusterIP)}
		switch old, existed := run.previous.addressOf(freeing.Ref); {
		case old != nil && !bytes.Equal(old, freeing.Written):
			continue
		case old == nil && existed:
			in.doubtAbout(freeing.Ref, "it gets a clusterIP, which is refused unless your cluster has given it the same one")
		}
		in.Plain[i], err = m.Edited(func(document map[string]any) {
			unstructured.RemoveNestedField(document, "spec", addressKey)
			unstructured.RemoveNestedField(document, "spec", addressesKey)
		})
		if err != nil {
			return err
		}
		freed = append(freed, m)
		in.Adaptations, in.rewritten = append(in.Adaptations, freeing), true
	}
	assume(s, codeAddressAssumed, freed, "the clusterIP of these is assumed to be free and in your cluster's range; here they get another")
	return nil
}

// addressOf returns the JSON of the address that the latest deployment has taken off a Service, or nil. p may be nil.
func (p *Previous) addressOf(service reports.Ref) (address json.RawMessage, exists bool) {
	if !p.has(service) {
		return nil, false
	}
	for _, a := range p.Last.Adaptations {
		if a.Ref == service && a.Key == addressKey {
			return a.Written, true
		}
	}
	return nil, true
}
