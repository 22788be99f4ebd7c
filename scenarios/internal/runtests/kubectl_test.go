package runtests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// What commands print, word for word as kubectl v1.36 prints it.
func TestCommandsPrintWhatKubectlPrints(t *testing.T) {
	lines := []struct{ command, want string }{
		{"create deployment web --image=nginx:1 --replicas=2", "deployment.apps/web created"},
		{"create service clusterip a --tcp=80:8080", "service/a created"},
		{"rollout status deploy/web", `deployment "web" successfully rolled out`},
		{"rollout status deployment -l app=web", `deployment "web" successfully rolled out`},
		{"wait deploy/web --for=condition=Available", "deployment.apps/web condition met"},
		{"set image deploy/web nginx=nginx:2", "deployment.apps/web image updated"},
		{"set env deploy/web LEVEL=debug OLD-", "deployment.apps/web env updated"},
		{"set resources deploy/web --requests=cpu=10m --limits=memory=64Mi", "deployment.apps/web resource requirements updated"},
		{"expose deploy web --port=80 --target-port=8080 --name=front", "service/front exposed"},
		{"get svc front -o jsonpath={.spec.selector.app}-{.spec.ports[0].targetPort}", "web-8080"},
		{"run one --image=nginx:1 --restart=Never --env=A=b -- sleep 5", "pod/one created"},
		{"get pod one -o jsonpath={.metadata.labels.run}{.spec.containers[0].env[0].value}{.spec.containers[0].args[1]}", "oneb5"},
		{"create deployment tool --image=tool:1 -- serve now", "deployment.apps/tool created"},
		{"get deploy tool -o jsonpath={.spec.template.spec.containers[0].command[1]}", "now"},
		{"scale deploy/web --replicas=3", "deployment.apps/web scaled"},
		{"patch deploy/web -p {spec:{paused:false}}", "deployment.apps/web patched (no change)"},
		{"label node n-0 a=b", "node/n-0 labeled"},
		{"label node n-0 a=b", "node/n-0 not labeled"},
		{"label node n-0 a- c=d", "node/n-0 modified"},
		{"label node n-0 c-", "node/n-0 unlabeled"},
		{"annotate deploy/web a=b", "deployment.apps/web annotated"},
		{"taint node n-0 k=v:NoSchedule", "node/n-0 tainted"},
		{"taint node n-0 k-", "node/n-0 untainted"},
		{"cordon n-0", "node/n-0 cordoned"},
		{"cordon n-0", "node/n-0 already cordoned"},
		{"uncordon n-0", "node/n-0 uncordoned"},
		{"delete svc a", `service "a" deleted from default namespace`},
		{"delete deploy web", `deployment.apps "web" deleted from default namespace`},
		{"delete pods --all --force", `force deleted from default namespace`},
		{"create namespace shop", "namespace/shop created"},
		{"delete ns shop", `namespace "shop" deleted`},
	}
	steps := new(strings.Builder)
	steps.WriteString("  - {name: conf, kubectl: create configmap conf --from-literal=a=b}\n" +
		"  - {name: replace, kubectl: replace -f -, manifest: \"{apiVersion: v1, kind: ConfigMap, metadata: {name: conf}, data: {c: d}}\"}\n")
	for i, l := range lines {
		fmt.Fprintf(steps, "  - {name: s%d, kubectl: %q}\n", i, strings.ReplaceAll(l.command, "{spec:{paused:false}}", `'{"spec":{"paused":false}}'`))
	}
	r := run(t, small+"  steps:\n"+steps.String(), scenarios.Options{})
	if r.Verdict() != reports.Held {
		t.Errorf("%s: %v", r.Verdict(), r.Findings())
	}
	if got := stepOf(t, r, "replace").Output; got != "configmap/conf replaced" {
		t.Errorf("replace prints %s", got)
	}
	for i, l := range lines {
		s := stepOf(t, r, fmt.Sprintf("s%d", i))
		if printed := strings.Split(s.Output, "\n"); !strings.HasSuffix(printed[len(printed)-1], l.want) {
			t.Errorf("%s\ngot  %s\nwant %s", l.command, s.Output, l.want)
		}
	}
}

// A command that runs out of time says what it waited for and how that stands.
func TestLateCommandsSayWhatTheyWaitedFor(t *testing.T) {
	const steps = small + `
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}}
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: kept, finalizers: [example.com/mine]}}
  - {name: web, kubectl: create deployment web --image=nginx --replicas=4}
  - {name: ready, wait: "get('PodDisruptionBudget', 'default/web').status.currentHealthy == 4", within: 2m}
`
	for command, want := range map[string]string{
		"drain n-0": "node n-0 is not drained: pod default/web-",
		"drain n-0 --ignore-daemonsets": "Cannot evict pod as it would violate the pod's disruption budget. " +
			"The disruption budget web needs 4 healthy pods and has 4 currently, so it allows no disruption",
		"drain n-0 --timeout=20s":                              "global timeout reached: 20s: node n-0 is not drained",
		"delete configmap kept":                                "configmaps/kept: it is being deleted and has finalizers: example.com/mine",
		"wait deploy/web --for=condition=Progressing=False":    `deployments/web: Progressing=True (NewReplicaSetAvailable: ReplicaSet "web-`,
		"wait deploy/web --for=jsonpath={.status.replicas}=5":  "deployments/web: {.status.replicas} is 4",
		"wait deploy/web --for=delete --timeout=10s":           "timed out waiting for the condition on deployments/web: it is not being deleted",
		"wait pod/none --for=condition=Ready":                  `pods "none" not found`,
		"wait pod/none --for=create":                           "there is no such object",
		"scale deploy/web --replicas=2 --current-replicas=100": "Expected replicas to be 100, was 4",
	} {
		r := run(t, steps+fmt.Sprintf("  - {name: late, kubectl: %q, within: 30s}\n", command), scenarios.Options{})
		if s := stepOf(t, r, "late"); r.Verdict() != reports.Failed || !strings.Contains(s.Error, want) {
			t.Errorf("%s: %s\ngot  %s\nwant %s", command, r.Verdict(), s.Error, want)
		}
	}
}

func TestATypeWithoutAName(t *testing.T) {
	r := run(t, small+`
  steps:
  - kubectl: [create deployment a --image=a, create deployment b --image=b, rollout restart deployment]
  - wait: list('Deployment', 'default').all(d, d.metadata.generation == 2)
  - {name: patch, kubectl: "patch deployment -p {}", mayFail: true}
  - {name: scale, kubectl: scale deployment --replicas=2}
`, scenarios.Options{})
	for verb, want := range map[string]string{"patch": "want a name", "scale": "want a name, -l SELECTOR or --all"} {
		s := stepOf(t, r, verb)
		if got := s.Error + s.Tolerated; strings.Count(got, "kubectl "+verb) != 1 || !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %s: %s", verb, s.Verdict, got)
		}
	}
}

func TestACommandWithoutAnswerSaysSo(t *testing.T) {
	r := run(t, small+`
  steps:
  - {name: web, kubectl: create deployment web --image=nginx}
  - {name: silence, nodes: {pause: [cp-0]}}
  - {name: late, kubectl: scale deploy/web --replicas=2, within: 10s}
`, scenarios.Options{})
	if s := stepOf(t, r, "late"); !strings.HasSuffix(s.Error, "kubectl scale deploy/web --replicas=2: the API server has not answered") {
		t.Errorf("got %s: %s", s.Verdict, s.Error)
	}
}

// kubectl evicts each pod by itself, so one that can never be evicted does not keep the others on the node.
func TestDrainEvictsTheOthersIfAPodHasTwoBudgets(t *testing.T) {
	r := run(t, small+`  steps:
  - kubectl: [apply -f -, cordon n-1, run a --image=app, run b --image=app, wait pod/a pod/b --for=condition=Ready]
    manifest: |
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: one}, spec: {minAvailable: 0, selector: {matchLabels: {run: a}}}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: two}, spec: {minAvailable: 0, selector: {matchLabels: {run: a}}}}
  - {name: drain, kubectl: drain n-0 --force, mayFail: true}
  - {name: left, kubectl: get pods -o name}
`, scenarios.Options{})
	if got := stepOf(t, r, "left").Output; got != "pod/a" {
		t.Errorf("got %q after the drain, want pod/a; the findings are %v", got, r.Findings())
	}
}
