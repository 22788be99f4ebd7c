//go:build linux

package programs_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// createNode gives only the allocatable CPUs, as Karpenter's provider for KWOK does.
func createNode(t *testing.T) string {
	return "post, 0s" + posting(t, "/api/v1/nodes", runtime.ContentTypeJSON, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{
			Name: "made", Labels: map[string]string{corev1.LabelTopologyZone: "z", "fauxkube.dev/cost-per-hour": "6"},
			Annotations: map[string]string{provider.ProvisioningTimeAnnotation: "40s"},
		},
		Spec: corev1.NodeSpec{ProviderID: "test://made"}, Status: corev1.NodeStatus{Allocatable: api.Quantities("cpu", "32")},
	})
}

func placeOrders(t *testing.T) string {
	inA := provider.Offering{Type: "big", Zone: "a", CapacityType: provider.Spot}
	inB := provider.Offering{Type: "big", Zone: "b", CapacityType: provider.Spot}
	args := "post, 0s"
	for _, o := range []struct {
		name      string
		offerings []provider.Offering
	}{
		{"second-choice", []provider.Offering{inA, inB}}, {"sold-out", []provider.Offering{inA}},
		{"unknown", []provider.Offering{{Type: "huge"}}},
	} {
		order := provider.Order{Pool: "p", Offerings: o.offerings, Labels: map[string]string{"team": "red"}}
		placed := provider.With(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: o.name}}, order)
		args += posting(t, "/api/v1/namespaces/"+provider.Namespace+"/configmaps", runtime.ContentTypeJSON, placed)
	}
	return args
}

// withProvider has one free worker, a provider, and a pod that needs a larger node.
func withProvider(t *testing.T, cluster, image, args, rest string) *scenarios.Scenario {
	t.Helper()
	needInside(t)
	all, err := scenarios.Decode("provider.yaml", fmt.Appendf(nil, `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: provider}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: own, count: 1, zones: [a, b], labels: {fauxkube.dev/cost-per-hour: "0"}}], %s}
  steps:
  - kubectl: apply -f -
    manifest: |
      ---
      {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: provider},
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}, subjects: [{kind: ServiceAccount, namespace: default, name: default}]}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: provider}, spec: {selector: {matchLabels: {app: provider}}, template: {metadata: {labels: {app: provider}},
        spec: {nodeSelector: {pool: own}, containers: [{name: c, image: "test/%s:v1", args: [%s]}]}}}}
%s`, cluster, image, args, rest))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

const largePod = `  - kubectl: [create deployment web --image=web --replicas=0, set resources deployment web --requests=cpu=12, scale deployment web --replicas=1]
`

func runToEnd(t *testing.T, s *scenarios.Scenario) (*scenarios.Execution, *reports.Report) {
	t.Helper()
	e, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.Close() })
	r, err := e.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !r.Held() {
		t.Fatalf("findings: %v", r.Findings())
	}
	return e, r
}

func TestANodeOfAProviderHasAMachineUntilItIsDeleted(t *testing.T) {
	const crash = `  - {at: 2m, nodes: {crash: [made]}}
  - {kubectl: wait --for=condition=Ready=Unknown node/made --timeout=2m}
  - {nodes: {boot: [made]}}
`
	for autoscaler, steps := range map[string]string{"": "", "autoscaler: external": crash} {
		e, r := runToEnd(t, withProvider(t, autoscaler, "inside", createNode(t), largePod+steps+`  - at: 5m
    kubectl: [rollout status deployment web, delete deployment web, delete node made]
  expect:
  - eventually: list('Pod').exists(p, has(p.spec.nodeName) && p.spec.nodeName == 'made' && p.status.phase == 'Running')
  - always: list('Node').all(n, n.metadata.name != 'made' || n.metadata.labels['topology.kubernetes.io/zone'] == 'z')
`))
		if e.Cluster().Node("made") != nil {
			t.Error("the machine has outlived its Node")
		}
		if autoscaler == "" {
			continue
		}
		if a := r.Autoscaling; a.Launched != 1 || a.Terminated != 1 || a.AssumedPrices || math.Abs(a.CostDollars-6*5/60.) > .03 {
			t.Errorf("%v, want one node for five minutes at $6 an hour", a)
		}
	}
}

func TestTheCloudAnswersOrders(t *testing.T) {
	const types = `autoscaler: external, instanceTypes: {types: [{name: big, capacity: {cpu: "16", memory: 32Gi}, spotPrice: 6}]}`
	for name, c := range map[string]struct {
		step  string
		state provider.State
	}{
		"interrupted": {"nodes: {interrupt: [p-0]}", provider.Terminated},
		"deleted":     {"kubectl: delete configmap second-choice -n " + provider.Namespace, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := withProvider(t, types, "inside", placeOrders(t), "  - nodes: {stockOut: [big/a]}\n"+largePod+
				`  - kubectl: [rollout status deployment web, delete deployment web]
  - {at: 4m, `+c.step+`}
  - {at: 8m, kubectl: get nodes}
  expect:
  - eventually: list('Node').exists(n, n.metadata.name == 'p-0' && n.metadata.labels['team'] == 'red' && has(n.spec.providerID) && n.spec.providerID == 'fauxkube://b/p-0')
  - finally: list('Node').all(n, n.metadata.name != 'p-0')
`)
			e, r := runToEnd(t, s)
			for name, want := range map[string]provider.State{"second-choice": c.state, "sold-out": provider.NoCapacity, "unknown": provider.Refused} {
				got := &provider.Machine{}
				if o, ok := e.Cluster().Store().Get(api.ConfigMaps, provider.Namespace+"/"+name); ok {
					got, _ = provider.Read[provider.Machine](o.(*corev1.ConfigMap))
				}
				if got == nil || got.State != want {
					t.Errorf("order %s: %+v, want %q", name, got, want)
				}
			}
			lived := map[string]time.Duration{"interrupted": 6 * time.Minute, "deleted": 4 * time.Minute}[name]
			if a := r.Autoscaling; a.Launched != 1 || a.Terminated != 1 || a.FailedLaunches != 2 || math.Abs(a.CostDollars-6*lived.Hours()) > .03 {
				t.Errorf("%v, want one node for %v at $6 an hour, and two failures", a, lived)
			}
		})
	}
}

func TestTheModelOfKarpenterMakesWayForARealOne(t *testing.T) {
	const pool = `  - kubectl: apply -f -
    manifest: |
      ---
      {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: p}, spec: {template: {spec: {requirements: [], nodeClassRef: {group: g, kind: K, name: c}}}}}
`
	e, err := scenarios.Start(withProvider(t, "", "karpenter", "idle", pool+largePod), scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if err := e.RunUntil(t.Context(), scenarios.At(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if launched := e.Cluster().Fleet().Instances(); len(launched) > 0 {
		t.Errorf("the model has launched %s", launched[0].Name)
	}
	if planning.Check(withProvider(t, "autoscaler: karpenter", "karpenter", "idle", pool)) == nil {
		t.Error("a scenario may run both")
	}
}
