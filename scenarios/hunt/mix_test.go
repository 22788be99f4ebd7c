package hunt

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// richField is a field in which every kind of fault has something to hit.
func richField(t *testing.T) *plans.Ground {
	g := field(t)
	g.Scenario = decoded(t, small+"  cluster: {applications: [{image: shop/web, cpuTime: 5ms, files: {/data/log: [write]}}]}\n")
	g.Traffic, g.Disks, g.Members, g.Changing = true, true, 3, []string{"pods"}
	g.Workloads[0].Mounts, g.Workloads[0].Image = []corev1.VolumeMount{{MountPath: "/data"}}, "shop/web:1"
	g.Workloads[0].HasLiveness = true
	widgets := surveys.ControllerResource{Image: "operator", Resource: "widgets.example.com"}
	g.Controllers = &surveys.Controllers{
		Writes: []surveys.ControllerWrite{{ControllerResource: widgets}}, Watched: []*surveys.Watched{{
			ControllerResource: widgets, Bursts: []surveys.Burst{{Span: timeline.Span{From: 0, To: second}}},
		}}, ListsAnyVersion: true,
	}
	return g
}

// drawnChaos calls visit for each chaos step in the plans of some seeds.
func drawnChaos(t *testing.T, h *Hunt, seeds uint64, visit func(seed uint64, step format.Step, f *fault.Fault)) {
	t.Helper()
	for seed := range seeds {
		for _, step := range h.ground.RandomPlan(seed, h.budget).Steps {
			c, ok := step.Do.(steps.Chaos)
			if !ok {
				continue
			}
			f, err := fault.Parse("plan", step.Name, (*format.Chaos)(&c))
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			visit(seed, step, f)
		}
	}
}

func TestEachActionIsHuntedOrSaysWhyNot(t *testing.T) {
	drawn := map[[2]string]bool{}
	note := func(_ uint64, _ format.Step, f *fault.Fault) { drawn[[2]string{f.Kind, f.Action}] = true }
	drawnChaos(t, New(richField(t), Options{Budget: &plans.Budget{Nodes: 4, Hosts: 1, Zones: 1}}), 1500, note)
	drawnChaos(t, New(serviceField(t), Options{}), 200, note)
	for _, a := range fault.Actions() {
		if is := drawn[[2]string{a.Kind, a.Name}]; is == (a.NotHunted() != "") {
			t.Errorf("%v: drawn is %t, and the reason against it is %q; see plans.ExtraFaultKinds", a, is, a.NotHunted())
		}
	}
	for _, k := range fault.Kinds() {
		if !slices.ContainsFunc(fault.Actions(), func(a fault.Action) bool { return a.Kind == k.Name }) {
			t.Errorf("%s has no row in the table of actions", k.Name)
		}
	}
}

// specText returns a chaos step as YAML.
func specText(step format.Step) string {
	return string(format.Encode(&scenarios.Scenario{Spec: format.Spec{Steps: []format.Step{step}}}))
}

// hitsControlPlane judges by the document, and not by the table from which it was drawn.
func hitsControlPlane(step format.Step, f *fault.Fault) bool {
	text := specText(step)
	switch f.Kind {
	case "EtcdChaos", "ControlPlaneChaos":
		return true
	case "WatchChaos":
		return !strings.Contains(text, "node-")
	}
	return f.Action == "zone-outage" || strings.Contains(text, "kube-system") || strings.Contains(text, "cp-")
}

func TestApplicationHuntsHitTheApplication(t *testing.T) {
	for name, g := range map[string]*plans.Ground{"with requests and volumes": richField(t), "without": field(t)} {
		all, others := 0, 0
		drawnChaos(t, New(g, Options{Application: true}), 300, func(_ uint64, step format.Step, f *fault.Fault) {
			if all++; hitsControlPlane(step, f) {
				others++
			}
		})
		if all < 300 || others == 0 || 2*others > all {
			t.Errorf("%s: %d of %d faults hit the control plane", name, others, all)
		}
	}
}

func TestApplicationHuntsSpareExternalControlPlanes(t *testing.T) {
	g, all := richField(t), 0
	g.Scenario.Spec.Cluster.ControlPlane.External = true
	drawnChaos(t, New(g, Options{Application: true, Budget: &plans.Budget{Nodes: 4, Hosts: 1, Zones: 1}}), 300,
		func(seed uint64, step format.Step, f *fault.Fault) {
			if all++; hitsControlPlane(step, f) {
				t.Errorf("seed %d: %s", seed, specText(step))
			}
		})
	if all < 300 {
		t.Errorf("only %d faults were drawn", all)
	}
}

// A pod can be on any node, so a fault of a pod and a fault of a node are two disturbances.
func TestPodFaultsCountAsNodesOfTheirOwn(t *testing.T) {
	g := richField(t)
	for seed := range uint64(500) {
		p := g.RandomPlan(seed, plans.DefaultBudget)
		for _, a := range p.Items {
			for _, b := range p.Items {
				if p.Beyond == "" && strings.HasPrefix(a.Kind, "pod ") && a != b && b.Class == plans.OneNode &&
					a.When.From >= b.When.From && a.When.From <= b.When.To {
					t.Fatalf("seed %d: %s comes during %s", seed, a.Step, b.Step)
				}
			}
		}
	}
}
