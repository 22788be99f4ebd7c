package runtests_test

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/steps/replace"
)

// The budget of a and b allows one disruption for both, so some of their evictions succeed only when they are tried again.
const scenario = `
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: replace}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: shared}, spec: {minAvailable: 3, selector: {matchLabels: {budget: shared}}}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: strict}, spec: {minAvailable: 1, selector: {matchLabels: {budget: strict}}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {containers: [{name: c, image: "app:1"}]}}
%s%s%s%s
  - {at: 1m, replacePods: default}
`

func statefulSet(name string, replicas int, budget string) string {
	return fmt.Sprintf(`      ---
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %[1]s}, spec: {replicas: %d, selector: {matchLabels: {app: %[1]s}}, template: {
        metadata: {labels: {app: %[1]s, budget: %[3]s}},
        spec: {containers: [{name: c, image: "app:1", readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 10}}]}}}}
`, name, replicas, budget)
}

// runReplace returns the pods in the order of their evictions, and those that stay.
func runReplace(t *testing.T, seed uint64) (order, left []string) {
	all, err := scenarios.Decode("s.yaml", fmt.Appendf(nil, scenario,
		statefulSet("a", 2, "shared"), statefulSet("b", 2, "shared"), statefulSet("db", 1, "strict"), statefulSet("free", 2, "none")))
	if err != nil {
		t.Fatal(err)
	}
	e, err := scenarios.Start(all[0], scenarios.Options{Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	ready := map[string]bool{}
	e.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			pod, ok := change.New.(*corev1.Pod)
			if !ok {
				continue
			}
			ready[pod.Name] = api.IsPodReady(pod) && pod.DeletionTimestamp == nil
			if old, ok := change.Old.(*corev1.Pod); ok && old.DeletionTimestamp == nil && pod.DeletionTimestamp != nil {
				if order = append(order, pod.Name); !ready["free-0"] && !ready["free-1"] {
					t.Errorf("both replicas of free are down after the evictions of %v", order)
				}
			}
		}
	})
	report, err := e.Finish(t.Context())
	if err != nil || !report.Held() {
		t.Fatalf("got the error %v and the report %+v", err, report)
	}
	for _, n := range report.AllNotes() {
		if n.Code == replace.CodeNotReplaced {
			left = append(left, n.Objects[0].Name)
		}
	}
	return order, left
}

func TestEachPodIsEvictedOnceUnlessItCannotBe(t *testing.T) {
	var orders [][]string
	for seed := range uint64(2) {
		order, left := runReplace(t, seed)
		if want := []string{"a-0", "a-1", "b-0", "b-1", "free-0", "free-1"}; !slices.Equal(slices.Sorted(slices.Values(order)), want) || !slices.Equal(left, []string{"db-0", "bare"}) {
			t.Errorf("seed %d: evicted %v and left %v, want %v, db-0 and bare", seed, order, left, want)
		}
		orders = append(orders, order)
	}
	if slices.Equal(orders[0], orders[1]) {
		t.Errorf("both seeds have the order %v", orders[0])
	}
}
