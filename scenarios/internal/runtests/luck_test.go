package runtests_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

const luckStory = small + `  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 4
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}, annotations: {team: a}}
          spec: {containers: [{name: web, image: "web:1", env: [{name: LOG, value: info}], readinessProbe: {httpGet: {port: 80}}}]}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        replicas: 2
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec: {containers: [{name: db, image: "db:1", volumeMounts: [{name: data, mountPath: /data}]}]}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - {wait: "ready(get('StatefulSet', 'default/db')) && ready(get('Deployment', 'default/web'))"}
  - {name: kill, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: fixed, value: "2", selector: {namespaces: [default]}}}}
  - {name: roll, after: kill+40s, kubectl: set image deployment/web web=web:2}
`

// luckOf returns the convergence of the steps and the latencies of the pods, in seconds.
func luckOf(t *testing.T, story string, seed uint64) (seconds []float64) {
	t.Helper()
	r := run(t, story, scenarios.Options{Seed: seed})
	for _, step := range r.Timeline {
		if step.Convergence != nil {
			seconds = append(seconds, *step.Convergence)
		}
	}
	for _, l := range r.Latencies {
		if slices.Contains([]string{"create_to_schedule", "schedule_to_run", "pod_startup"}, l.Name) {
			seconds = append(seconds, l.P50/1000, l.P99/1000)
		}
	}
	return seconds
}

// movedValues counts the values that differ by more than 10 % and 50 ms.
func movedValues(t *testing.T, before, after []float64) (moved int) {
	t.Helper()
	if len(before) != len(after) || len(before) == 0 {
		t.Fatalf("the values %v cannot be compared with %v", before, after)
	}
	for i := range before {
		if math.Abs(after[i]-before[i]) > max(before[i]/10, 0.05) {
			moved++
		}
	}
	return moved
}

func TestHarmlessChangesKeepTheLuckOfASeed(t *testing.T) {
	const unused = "manifest: |\n      {apiVersion: v1, kind: ConfigMap, metadata: {name: unused}}\n      ---\n"
	changes := [][2]string{{"web:1", "web:1.1"}, {"team: a", "team: platform"}, {"value: info", "value: debug"}, {"manifest: |\n", unused}}
	seeds := [][]float64{luckOf(t, luckStory, 1), luckOf(t, luckStory, 2)}
	moved, all := 0, 0
	for i, before := range seeds {
		for _, change := range changes {
			after := luckOf(t, strings.Replace(luckStory, change[0], change[1], 1), uint64(i)+1)
			moved, all = moved+movedValues(t, before, after), all+len(before)
		}
	}
	if 100*moved > 4*all {
		t.Errorf("harmless changes moved %d of %d values, want at most 4 in 100", moved, all)
	}
	if movedValues(t, seeds[0], seeds[1]) == 0 {
		t.Errorf("another seed moved no value: %v", seeds)
	}
}
