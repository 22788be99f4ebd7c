package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

// load describes a run of one Deployment that is rolled out once.
type load struct {
	inputs          string
	replicas, nodes int64
	// created is the number of pods, and patches that of the kubelets' requests for each of them. beats are those for each node.
	created, patches, beats int64
	autoscaled              bool
}

const staticPods = 12

func (l load) runs() []*reports.Report {
	return runs(8, func(r *reports.Report) {
		r.Scenario.Inputs, r.Cluster.Nodes, r.Cluster.PodsAtEnd = l.inputs, int(l.nodes), int(l.replicas)+staticPods
		r.History = &reports.History{From: -1, Width: 1, Lines: []reports.Line{
			{Name: reports.LineWanted, Low: reports.Numbers{0, 0, l.replicas}, High: reports.Numbers{0, l.replicas, l.replicas}},
		}}
		r.Requests = []reports.Requests{
			{Client: "kube-controller-manager", Verb: "create", Resource: "pods", Code: 201, Count: l.created},
			{Client: "kubelet", Verb: "create", Resource: "pods", Code: 201, Count: 5},
			{Client: "kubelet", Verb: "patch", Resource: "pods/status", Code: 200, Count: l.created * l.patches},
			{Client: "kubelet", Verb: "update", Resource: "leases", Code: 200, Count: l.nodes * l.beats},
		}
		if l.autoscaled {
			r.Cluster.FirstNodes, r.Autoscaling = new(2), &reports.Autoscaling{CostDollars: float64(l.nodes)}
		}
	})
}

func TestMoreWorkIsNoRegression(t *testing.T) {
	const kubelet, manager = "API requests of kubelet", "API requests of kube-controller-manager"
	for _, x := range []struct {
		name  string
		after load
		want  []string
	}{
		{"more replicas", load{"b", 30, 2, 60, 4, 20, false}, nil},
		{"more nodes", load{"b", 10, 8, 20, 4, 20, false}, nil},
		{"more of both", load{"b", 30, 8, 60, 4, 20, false}, nil},
		{"more replicas, and nodes that are launched for them", load{"b", 30, 6, 60, 4, 20, true}, nil},
		{"more requests for the same pods", load{"b", 10, 2, 20, 6, 20, false}, []string{kubelet}},
		{"more replicas, and more requests for each pod", load{"b", 30, 2, 60, 5, 20, false}, []string{kubelet}},
		{"more replicas, and more heartbeats", load{"b", 30, 2, 60, 4, 50, false}, []string{kubelet}},
		{"more nodes, and more requests for each pod", load{"b", 10, 8, 20, 8, 20, false}, []string{kubelet}},
		{"more replicas, which are replaced more often", load{"b", 20, 2, 80, 4, 20, false}, []string{manager, kubelet}},
		{"more pods for the same replicas", load{"b", 10, 2, 40, 4, 20, false}, []string{manager, kubelet}},
		{"more replicas with the same inputs", load{"a", 30, 2, 60, 4, 20, false}, []string{manager, kubelet}},
		{"more nodes that are launched for the same pods", load{"b", 10, 6, 20, 4, 20, true}, []string{"cost of nodes", kubelet}},
	} {
		before := load{"a", 10, 2, 20, 4, 20, x.after.autoscaled}.runs()
		s := Compare(before, x.after.runs(), DefaultThreshold).Scenarios[0]
		var got, shifted []string
		for _, c := range s.worse() {
			got = append(got, c.Name)
		}
		for _, c := range Join([][]*Curve{Curves(before), Curves(x.after.runs())}) {
			if slices.ContainsFunc(c.Shifts(DefaultThreshold), func(s Shift) bool { return s.Worse }) {
				shifted = append(shifted, c.Name)
			}
		}
		if !slices.Equal(got, x.want) || !slices.Equal(slices.Sorted(slices.Values(shifted)), slices.Sorted(slices.Values(x.want))) {
			t.Errorf("%s: the regressions are %q, and the shifts %q, want %q", x.name, got, shifted, x.want)
		}
	}
}

func TestMoreWorkIsShownWithTheMeasuredValues(t *testing.T) {
	before := load{"a", 10, 2, 20, 4, 20, false}.runs()
	for want, after := range map[string]load{
		"(3 times the pods) metric was is change API requests of kube-controller-manager 20 requests 60": {"b", 30, 2, 60, 4, 20, false},
		"405 requests, was 125 requests (8 seeds), which is more than 3 times the pods explain":          {"b", 30, 2, 60, 6, 20, false},
	} {
		if got := onOneLine(t, Compare(before, after.runs(), DefaultThreshold).Sheet(), 200); !strings.Contains(got, want) {
			t.Errorf("%q is not in %s", want, got)
		}
	}
}
