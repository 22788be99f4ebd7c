package runtests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

const adviceForbids = `try: (remove|leave [^\n]*taints)|external`

func TestAdviceKeepsThePurpose(t *testing.T) {
	const (
		spread = ", topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, " +
			"labelSelector: {matchLabels: {app: web}}}]"
		agent = "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: logs}, spec: {selector: {matchLabels: {app: logs}}, template: " +
			"{metadata: {labels: {app: logs}}, spec: {containers: [{name: a, image: logs, resources: {requests: {cpu: 3}}}]}}}}"
		tainted = "nodePools: [{name: node, count: 3}, " +
			"{name: gpu, count: 1, labels: {gpu: a}, taints: [{key: gpu, value: a, effect: NoSchedule}]}]"
	)
	becomesReady := func(kind, name string) string {
		return fmt.Sprintf(`eventually: "ready(get('%s', 'default/%s'))", after: x+5s, within: 1m`, kind, name)
	}
	onPool := func(name, label string) string { return servers(name, "", ", nodeSelector: {gpu: "+label+"}", "") }
	checkCauses(t, map[string]explained{
		"a spread honours taints": {application{
			pod: spread, steps: []string{"{name: x, kubectl: scale deployment web --replicas=7}"},
			expect: becomesReady("Deployment", "web"),
		}, `try: [^\n]*nodeTaintsPolicy: Honor[^\n]*the run held`, adviceForbids},
		"no priority that starves others": {application{
			cluster: "nodePools: [{name: node, count: 1, capacity: {cpu: 4}}]", container: ", resources: {requests: {cpu: 500m}}",
			steps: []string{applyingText("x", agent)}, expect: becomesReady("DaemonSet", "logs"),
		}, `^experiment: `, adviceForbids + "|try: [^\n]*priority"},
		"a taint is tolerated": {application{
			cluster: tainted, steps: []string{applyingText("x", onPool("train", "a"))}, expect: becomesReady("Deployment", "train"),
		}, `try: for deployment default/train, tolerate the taint gpu=a:NoSchedule`, adviceForbids},
		"a new selector stays": {application{
			steps: []string{applyingText("x", onPool("web", "b"))}, expect: becomesReady("Deployment", "web"),
		}, `step “x” added nodeSelector`, "try:"},
		"a changed selector is taken back": {application{
			cluster: "nodePools: [{name: node, count: 3, labels: {gpu: a}}]", pod: ", nodeSelector: {gpu: a}",
			steps: []string{applyingText("x", onPool("web", "b"))}, expect: becomesReady("Deployment", "web"),
		}, `try: keep the earlier nodeSelector.gpu`, adviceForbids},
		"evictions have stopped": {application{
			cluster: "controlPlane: {external: true}, nodePools: [{name: node, count: 5}]",
			steps: []string{"{kubectl: scale deployment web --replicas=5}", "{kubectl: rollout status deployment/web}",
				"{name: x, nodes: {crash: [node-0, node-1, node-2]}}"},
			expect: `eventually: "serving(get('Deployment', 'default/web')) == 5", after: x+1m, within: 8m`,
		}, `step “x”`, adviceForbids},
	})
}

func TestRemediesThatWereTried(t *testing.T) {
	t.Parallel()
	const (
		pods = "{selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}}, spec: {containers: " +
			"[{name: a, image: a, resources: {requests: {cpu: %[2]s}}}]}}}"
		burst = "cluster: {images: {a: {size: 1Mi}}, nodePools: [{name: node, count: 1}]}, " +
			"steps: [{name: x, kubectl: create deployment a --image=a --replicas=30}]"
	)
	workload := func(kind, name, cpu string) string {
		return fmt.Sprintf("{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: %s}", kind, name, fmt.Sprintf(pods, name, cpu))
	}
	big := strings.Replace(workload("Deployment", "big", "1"), "spec: {", "spec: {replicas: 4, ", 1)
	for name, c := range map[string]struct{ spec, tries string }{
		"priority": {
			"cluster: {autoscaler: cluster-autoscaler, " +
				"nodePools: [{name: a, count: 1, capacity: {cpu: 4}, autoscaling: {min: 1, max: 3}}]}, steps: [" +
				applyingText("up", big) + ", {kubectl: rollout status deployment/big}, " +
				applyingText("x", workload("DaemonSet", "logs", "500m")) + ", {kubectl: rollout status daemonset/logs, within: 5m}]",
			`priorityClassName: system-node-critical`,
		},
		"PodGroups": {
			"cluster: {nodePools: [{name: gpu, count: 2, capacity: {cpu: 32, memory: 128Gi, nvidia.com/gpu: 4}}]}, " +
				"steps: [{name: train, jobs: {trace: two.csv, withoutPodGroups: true}}]",
			`^schedule the members of each job together`,
		},
		"the setting of a queue": {
			burst + ", measure: [{metric: convergence_seconds, fault: x, max: 4s}]", `^set kubelet.serializeImagePulls=false.* instead of `,
		},
		"the named setting": {
			"cluster: {nodePools: [{name: a, count: 20}], images: {a: {size: 1Mi}}}, " +
				"steps: [{name: x, kubectl: create deployment a --image=a:1 --replicas=200}], " +
				"measure: [{metric: convergence_seconds, fault: x, max: 8s}]",
			`^set controllerManager.kube-api-qps=\d+ and controllerManager.kube-api-burst=\d+.* instead of `,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			for file, text := range map[string]string{
				"two.csv":   "name,submit,duration,members,gpus\none,0,10m,8,1\ntwo,0,10m,8,1\n",
				"test.yaml": "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec: {" + c.spec + "}",
			} {
				if err := os.WriteFile(filepath.Join(folder, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			all, err := scenarios.Load(filepath.Join(folder, "test.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1, Trail: true})
			if err != nil || report.Held() {
				t.Fatalf("the run has not failed: %v", err)
			}
			_, tried, _ := strings.Cut(printed(report), "\ntry: ")
			if !regexp.MustCompile(c.tries).MatchString(tried) {
				t.Errorf("got\n%s\nwant %s as advice", printed(report), c.tries)
			}
		})
	}
}
