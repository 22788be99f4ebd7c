package endpointslice

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/controller/endpointutil"
)

// workers returns one ready node in each zone, with that many cores.
func workers(cores ...int64) (nodes []*corev1.Node) {
	for i, n := range cores {
		node := zoneNode(fmt.Sprint("node-", i))
		node.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: *resource.NewQuantity(n, resource.DecimalSI)}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		nodes = append(nodes, node)
	}
	return nodes
}

// The cases follow each other on the same slices. pods and want have a digit for the zone of each pod, or of its hint.
func TestTopologyModeAllotsEndpointsByCPU(t *testing.T) {
	const mode, older = corev1.AnnotationTopologyMode, corev1.DeprecatedAnnotationTopologyAwareHints
	st, even := &store{slices: map[string]*discoveryv1.EndpointSlice{}}, workers(4, 4, 4)
	for _, c := range []struct {
		name, key  string
		nodes      []*corev1.Node
		pods, want string
	}{
		{"even", mode, even, "012012", "012012"},
		{"a zone has no ready node", mode, workers(4, 4), "012012", "012012"},
		{"a zone grows", mode, workers(16, 4, 4), "012012", "000012"},
		{"a node without CPU", mode, workers(4, 4, 0), "012012", "------"},
		{"the older name", older, even, "012012", "012012"},
		{"overload", mode, even, "0120", "----"},
		{"all in one zone", mode, even, "000", "120"},
		{"fewer endpoints than zones", mode, even, "01", "--"},
		{"one zone", mode, workers(4), "000", "---"},
	} {
		svc := service(port("http", 80))
		svc.Annotations, svc.Spec.TrafficDistribution = map[string]string{c.key: "Auto"}, new(corev1.ServiceTrafficDistributionPreferClose)
		selected := &endpointutil.Selection{}
		for i, digit := range c.pods {
			p := pod(i, true)
			p.Spec.NodeName = "node-" + string(digit)
			selected.Pods = append(selected.Pods, p)
		}
		state := newServiceState(svc)
		state.families[0].zones = zonesOf(c.nodes)
		plans := state.reconcile(selected, st.list(), zoneNode, func(*discoveryv1.EndpointSlice) bool { return false }, maxEndpoints)
		st.apply(plans)
		got := ""
		for _, e := range st.list()[0].Endpoints {
			if e.Hints == nil {
				got += "-"
			} else {
				got += strings.TrimPrefix(e.Hints.ForZones[0].Name, "zone-")
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
		if hasHints := c.want[0] != '-'; plans[0].allotted.overloads(nil) != hasHints {
			t.Errorf("%s: the loss of all zones must call for a sync only if there are hints", c.name)
		}
	}
}
