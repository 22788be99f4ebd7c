package kubelet_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/sim/host"
)

const dongle = "example.com/dongle"

func (w *world) patchCapacity(node, entries string) {
	w.Helper()
	data := []byte(`{"status":{"capacity":{` + entries + `}}}`)
	w.must(&api.Request{Verb: api.VerbPatch, Resource: api.Nodes, Subresource: "status", Name: node, Patch: &api.PatchBody{Type: types.MergePatchType, Data: data}})
}

// offers checks that a resource has the same amount in capacity and allocatable. "" means that both lack it.
func (w *world) offers(node string, name corev1.ResourceName, want string) {
	w.Helper()
	s := w.node(node).Status
	for _, list := range []corev1.ResourceList{s.Capacity, s.Allocatable} {
		if q, has := list[name]; has != (want != "") || has && q.String() != want {
			w.Errorf("want %q of %s, got the capacity %v and allocatable %v", want, name, s.Capacity, s.Allocatable)
		}
	}
}

func TestPatchedResourcesStayOnTheNode(t *testing.T) {
	w := newWorld(t, nil, 1)
	w.run(30 * time.Second)
	w.patchCapacity("node-0", `"example.com/dongle": "2", "hugepages-32Mi": "1Gi", "cpu": "64"`)
	w.run(11 * time.Second)
	w.offers("node-0", dongle, "2")
	w.offers("node-0", "cpu", "4")
	if got := w.node("node-0").Status.Allocatable.Memory().Value(); got != 7<<30-100<<20 {
		t.Errorf("%d bytes are allocatable beside 1Gi of huge pages", got)
	}

	for _, c := range []struct{ pod, resource, amount, reason string }{
		{"first", dongle, "2", ""},
		{"second", dongle, "1", "OutOfexample.com/dongle"},
		{"unknown", "example.com/licence", "1", ""},
		{"pages", "hugepages-64Ki", "64Ki", "OutOfhugepages-64Ki"},
	} {
		limits := api.Quantities(c.resource, c.amount, "cpu", "100m")
		w.create(bound(c.pod, "node-0", corev1.Container{Name: "c", Image: "app:1", Resources: corev1.ResourceRequirements{Limits: limits}}))
		w.run(10 * time.Second)
		if s := w.pod(c.pod).Status; s.Reason != c.reason || (s.Phase == corev1.PodRunning) != (c.reason == "") {
			t.Errorf("pod %s is %s with the reason %q, want %q", c.pod, s.Phase, s.Reason, c.reason)
		}
	}

	w.run(10 * time.Minute)
	w.offers("node-0", dongle, "2")
	w.nodes[0].Process.Restart(time.Second)
	w.run(30 * time.Second)
	w.offers("node-0", dongle, "2")
	w.offers("node-0", "hugepages-32Mi", "")

	w.patchCapacity("node-0", `"example.com/dongle": null`)
	w.run(11 * time.Second)
	w.offers("node-0", dongle, "")
	w.detector.Verify()
}

func TestANewMachineZeroesTheExtendedResourcesOfItsNode(t *testing.T) {
	w := newWorld(t, nil, 0)
	w.create(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "old"}, Status: corev1.NodeStatus{Capacity: api.Quantities(dongle, "2", "example.com/own", "1")}})
	kubelet.Spawn(host.NewMachine(w.s, host.Config{Name: "old", Zone: "a", Cores: 4}), kubelet.Config{
		NodeName: "old", Network: w.network, Server: apiAddress, Capacity: api.Quantities("cpu", "4", "memory", "8Gi", "example.com/own", "3"),
	})
	w.run(30 * time.Second)
	w.offers("old", dongle, "0")
	w.offers("old", "example.com/own", "3")
	w.detector.Verify()
}
