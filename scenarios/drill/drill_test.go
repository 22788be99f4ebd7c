package drill

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
)

const (
	probe  = `readinessProbe: {httpGet: {path: /, port: 80}}, ports: [{containerPort: 80}]`
	budget = `
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {%s, selector: {matchLabels: {app: web}}}
`
	claim = `
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: web}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`
	service = `
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
`
	quota = `
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: three}
spec: {hard: {pods: "3"}}
`
	apart    = `affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}`
	together = `affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: %s, labelSelector: {matchLabels: {app: web}}}]}}`
)

// deployment is a Deployment with some fields of its spec, its pods and its container.
func deployment(spec, pod, container string) string {
	return fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  %s
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      %s
      containers: [{name: web, image: "web:1", %s}]
`, spec, pod, container)
}

func try(t *testing.T, manifest string, nodes int) *Result {
	t.Helper()
	return tryOnly(t, manifest, nodes)
}

// allTrials is set by the long tests.
var allTrials bool

// tryOnly leaves out other kinds of trials than the given ones, if there are any, unless allTrials is set.
func tryOnly(t *testing.T, manifest string, nodes int, kinds ...TrialKind) *Result {
	t.Helper()
	return tryKinds(t, manifest, nodes, func(k TrialKind) bool { return len(kinds) > 0 && !allTrials && !slices.Contains(kinds, k) })
}

func tryKinds(t *testing.T, manifest string, nodes int, skip func(TrialKind) bool) *Result {
	t.Helper()
	s := fromManifest(t, manifest, scenarios.ManifestOptions{Nodes: nodes})
	r, err := Run(t.Context(), s, Options{Seed: 1, Repeat: "fauxkube drill -f app.yaml", Skip: skip})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Each planted weakness gets its advice, and nothing else does.
func TestAdvice(t *testing.T) {
	allowOne := fmt.Sprintf(budget, "maxUnavailable: 1")
	for _, c := range []struct {
		name, manifest string
		nodes          int
		want           []string // the fields
		failed         bool
	}{
		{"nothing is missing", deployment("replicas: 3", "", probe) + allowOne, 3, nil, false},
		{"one replica", deployment("replicas: 1", "", probe), 3, []string{"spec.replicas"}, false},
		{"no budget", deployment("replicas: 3", "", probe), 3, []string{"PodDisruptionBudget"}, false},
		{"no readiness probe", deployment("replicas: 3", "", "") + allowOne, 3, []string{"spec.template.spec.containers[0].readinessProbe"}, false},
		{"a budget without room", deployment("replicas: 3", "", probe) + fmt.Sprintf(budget, "minAvailable: 3"), 3, []string{"PodDisruptionBudget web"}, true},
		{"all on one node", deployment("replicas: 3", fmt.Sprintf(together, "kubernetes.io/hostname"), probe) + allowOne, 3, []string{"spec.template.spec.affinity"}, true},
		{"all in one zone", deployment("replicas: 3", fmt.Sprintf(together, "topology.kubernetes.io/zone"), probe) + allowOne, 9, []string{"spec.template.spec.affinity"}, true},
		{"all replaced at once", deployment("replicas: 3\n  strategy: {type: Recreate}", "", probe) + allowOne, 3, []string{"spec.strategy"}, true},
		{"no room for the rest", deployment("replicas: 6", "", probe+", resources: {requests: {cpu: 1500m}}") + allowOne, 3, []string{"spec.template.spec.containers[0].resources.requests"}, true},
		{"a budget that wants the only replica", deployment("replicas: 1", "", probe) + fmt.Sprintf(budget, "minAvailable: 1"), 3, []string{"PodDisruptionBudget web", "spec.replicas"}, true},
		{"no node for one more", deployment("replicas: 3\n  strategy: {rollingUpdate: {maxUnavailable: 0}}", apart, probe) + allowOne, 3, []string{"spec.template.spec.affinity", "spec.strategy.rollingUpdate.maxUnavailable"}, true},
		{"a volume for one node", deployment("replicas: 1", "volumes: [{name: data, persistentVolumeClaim: {claimName: web}}]", probe) + claim, 6, []string{"spec.template.spec.volumes", "spec.strategy"}, true},
		{"a StatefulSet without a node for one more", strings.Replace(deployment("replicas: 3", apart, probe), "Deployment", "StatefulSet", 1) + allowOne, 3, []string{"Node", "spec.template.spec.affinity"}, true},
		{"volumes that stay in their zone", strings.Replace(deployment("replicas: 3\n  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]",
			strings.Replace(apart, "kubernetes.io/hostname", "topology.kubernetes.io/zone", 1), probe), "Deployment", "StatefulSet", 1) + allowOne, 3, []string{"Node", "spec.volumeClaimTemplates"}, true},
		{"clients of a Service", deployment("replicas: 3", "", probe) + allowOne + service, 3, []string{"spec.template.spec.containers[0].lifecycle.preStop"}, false},
		{"clients of a Service, with a hook", deployment("replicas: 3", "", probe+", lifecycle: {preStop: {sleep: {seconds: 5}}}") + allowOne + service, 3, nil, false},
		{"a quota without room", deployment("replicas: 3", "", probe) + allowOne + quota, 3, []string{"ResourceQuota three", "spec.strategy.rollingUpdate.maxUnavailable"}, true},
		{"a pod that stands alone", "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: a, " + probe + "}]}}", 3, []string{"kind"}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := try(t, c.manifest, c.nodes)
			if r.NotReady != nil || len(r.Workloads) != 1 {
				t.Fatalf("not ready, or not one workload: %+v", r)
			}
			var fields []string
			for _, a := range r.Workloads[0].Advice {
				fields = append(fields, a.Field)
			}
			if !slices.Equal(fields, c.want) || r.Failed() != c.failed {
				t.Errorf("advice on %q, failed %v; want %q, %v\n%+v", fields, r.Failed(), c.want, c.failed, r.Workloads[0])
			}
			for _, kind := range []string{nodeLoss, zoneLoss, leaderLoss, drain} {
				if r.Workloads[0].outcomeOf(kind) == nil {
					t.Errorf("%s was not tried", kind)
				}
			}
		})
	}
}

// What never becomes ready is said first, and nothing is said about the rest.
func TestNeverReady(t *testing.T) {
	r := try(t, deployment("replicas: 2", "", "resources: {requests: {cpu: 999}}"), 3)
	var out bytes.Buffer
	if err := r.WriteTerminal(&out, reports.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	if !r.Failed() || r.Trials > 0 || !strings.Contains(out.String(), ": the application never became ready") || !strings.Contains(out.String(), "Insufficient cpu") {
		t.Errorf("%+v\n%s", r, &out)
	}
}

// What the drill says, and whether it fails, where there is more or less to try than a Deployment.
func TestWhatIsTried(t *testing.T) {
	inSystem := strings.Replace(deployment("replicas: 2", "", probe), "name: web}", "name: web, namespace: kube-system}", 1)
	agent := `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: kube-system}, spec: {selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: a, ` + probe + `}]}}}}`
	class := "\n---\n{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: example.com/gpu}}"
	ingress := "\n---\n{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}"
	for _, c := range []struct {
		name, manifest string
		want           []string // in the text
		failed         bool
	}{
		{"a Deployment in kube-system", inSystem, []string{"deployment/kube-system/web", "drain of a node"}, false},
		{"a DaemonSet in kube-system", agent, []string{"1 trial on 3 nodes", "daemonset/kube-system/agent  roll-out          2 of 3"}, false},
		{"only a Job", "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: a, command: [sleep, '5']}]}}}}",
			[]string{"nothing was tried", "job/a: it keeps no fixed number"}, true},
		{"only a Pod that ends", "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: c, image: a, command: [sleep, '5']}]}}",
			[]string{"nothing was tried", "pod/a: it has ended"}, true},
		{"two budgets for the same pods", deployment("replicas: 3", "", probe) + fmt.Sprintf(budget, "maxUnavailable: 1") +
			strings.Replace(fmt.Sprintf(budget, "maxUnavailable: 1"), "name: web", "name: web2", 1),
			[]string{"drain blocked", "PodDisruptionBudget web: Delete one of the budgets. The budget web2 selects the same pods"}, true},
		{"a quota without room", deployment("replicas: 3", "", probe) + quota, []string{"2 of 3  not in 10m", "ResourceQuota three: Raise the quota. It leaves no room"}, true},
		{"a roll-out that never finishes", deployment("replicas: 3", apart, probe), []string{"3 of 3  never finishes"}, true},
		{"an Ingress without its Service", deployment("replicas: 2", "", probe) + ingress, []string{"the application became ready, but", "ingress default/web", "Service default/web does not exist"}, true},
		{"an object that no component handles", deployment("replicas: 2", "", probe) + class,
			[]string{"no component handles some", "--accept-inactive DeviceClass", "deviceclass gpu", "repeat with: fauxkube drill -f app.yaml\n"}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := try(t, c.manifest, 3)
			var out bytes.Buffer
			if err := r.WriteTerminal(&out, reports.Screen{Width: 120, Verbose: true}); err != nil {
				t.Fatal(err)
			}
			for _, want := range c.want {
				if !strings.Contains(layout.OneLine(out.String()), layout.OneLine(want)) {
					t.Errorf("%q is missing", want)
				}
			}
			if r.Failed() != c.failed || t.Failed() {
				t.Errorf("failed %v, want %v\n%s", r.Failed(), c.failed, &out)
			}
		})
	}
}

// A drain is blocked by pods that stay, not by new ones that come back to the node because they tolerate its taint.
func TestBlockedDrains(t *testing.T) {
	everywhere := "tolerations: [{operator: Exists}]"
	for _, c := range []struct {
		name, manifest string
		want           bool
	}{
		{"new pods come back", deployment("replicas: 3", everywhere, probe), false},
		{"the old pods stay", deployment("replicas: 3", everywhere, probe) + fmt.Sprintf(budget, "minAvailable: 3"), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := try(t, c.manifest, 3).Workloads[0]
			if o := w.outcomeOf(drain); o.Blocked != c.want || !o.Recovered {
				t.Errorf("blocked %v, want %v: %+v", o.Blocked, c.want, o)
			}
		})
	}
}

// A roll-out that waits for minReadySeconds finishes, however long that takes.
func TestSlowRollOuts(t *testing.T) {
	oneByOne := "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"
	set := func(spec string) string {
		return strings.Replace(deployment(spec, "", probe), "Deployment", "StatefulSet", 1)
	}
	for _, c := range []struct{ name, manifest string }{
		{"a few minutes for each of three", deployment("replicas: 3\n  minReadySeconds: 200", "", probe)},
		{"hours in all", deployment("replicas: 20\n  minReadySeconds: 300\n  "+oneByOne, "", probe)},
		{"longer than a run waits for progress", set("replicas: 2\n  minReadySeconds: 900\n  podManagementPolicy: Parallel")},
	} {
		t.Run(c.name, func(t *testing.T) {
			if w := tryOnly(t, c.manifest, 3, RollOut).Workloads[0]; !w.recovered(rollOut) {
				t.Errorf("%+v", w.outcomeOf(rollOut))
			}
		})
	}
}

// That new pods cannot start is said only if one was seen that did not.
func TestCauseOfAnEndlessRollOut(t *testing.T) {
	for _, podsFail := range []bool{true, false} {
		w := &Workload{Replicas: 3, object: &appsv1.Deployment{}, Outcomes: []Outcome{{Trial: rollOut, Lowest: 3, Reason: "16 are updated", podsFail: podsFail}}}
		w.advise()
		claimed := slices.ContainsFunc(w.Advice, func(a Advice) bool { return strings.Contains(a.Reason, "none can start") })
		if claimed != podsFail {
			t.Errorf("a pod failed: %v, but the advice is %+v", podsFail, w.Advice)
		}
	}
}

// What an autoscaler leaves of an idle application is tried, and scaling down is no failure.
func TestAutoscalers(t *testing.T) {
	const autoscaler = `
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: %d
  maxReplicas: 5
  behavior: {scaleDown: {stabilizationWindowSeconds: %d}}
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
`
	manifest := deployment("replicas: 3", "", probe+", resources: {requests: {cpu: 100m}}")
	for _, c := range []struct {
		name                string
		least, window       int
		replicas, lowest    int // lowest is that of the loss of a node
		adviseOnMinReplicas bool
	}{
		{"one is left", 1, 300, 1, 0, true},
		{"two are left", 2, 300, 2, 1, false},
		{"none is taken away", 3, 300, 3, 2, false},
		{"scaled down during the trials", 1, 3600, 3, 2, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := tryOnly(t, manifest+fmt.Sprintf(autoscaler, c.least, c.window), 3, NodeLoss, RollOut)
			if r.NotReady != nil {
				t.Fatalf("%+v", r.NotReady)
			}
			w := r.Workloads[0]
			if o := w.outcomeOf(nodeLoss); r.Failed() || w.Replicas != c.replicas || o.Lowest != c.lowest {
				t.Errorf("failed %v, %d replicas, want %d: %+v", r.Failed(), w.Replicas, c.replicas, w.Outcomes)
			}
			if advised := slices.ContainsFunc(w.Advice, func(a Advice) bool { return a.Field == "HorizontalPodAutoscaler web" }); advised != c.adviseOnMinReplicas {
				t.Errorf("advice: %+v", w.Advice)
			}
		})
	}
}

func TestTableFitsTheScreen(t *testing.T) {
	r := try(t, deployment("replicas: 1", "", ""), 3)
	var out bytes.Buffer
	if err := r.WriteTerminal(&out, reports.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(out.String(), "\n") {
		if layout.Width(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
	if !strings.Contains(out.String(), "deployment/web  loss of a node              0 of 1          after 5m") {
		t.Error(out.String())
	}
}
