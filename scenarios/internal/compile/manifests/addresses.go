package manifests

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

const codeAddressAssumed reports.Code = "address-assumed"

// serviceRange is that of the simulated API server.
var serviceRange = netip.MustParsePrefix("10.96.0.0/12")

// freeAddresses takes fixed addresses from another range off the Services of a repository. It was written for one cluster, whose range
// it does not show.
func (in *inputs) freeAddresses(s *format.Scenario, c *Cluster) (err error) {
	if in.sync == nil || len(in.sync.units) == 0 {
		return nil
	}
	var freed []kubectl.Manifest
	for i, m := range in.plain {
		service, isService := m.Object().(*corev1.Service)
		if !isService || c.object(refOf(service)) != nil {
			continue
		}
		if address, invalid := netip.ParseAddr(service.Spec.ClusterIP); invalid != nil || serviceRange.Contains(address) {
			continue
		}
		in.plain[i], err = m.Edited(func(document map[string]any) {
			unstructured.RemoveNestedField(document, "spec", "clusterIP")
			unstructured.RemoveNestedField(document, "spec", "clusterIPs")
		})
		if err != nil {
			return err
		}
		freed = append(freed, m)
	}
	assume(s, codeAddressAssumed, freed, "the clusterIP of these is assumed to be free and in your cluster's range; here they get another")
	return nil
}
