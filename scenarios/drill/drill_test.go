package drill

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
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
	return tryWith(t, manifest, nodes, Options{Skip: skip})
}

func tryWith(t *testing.T, manifest string, nodes int, o Options) *Result {
	t.Helper()
	o.Seed, o.Repeat = 1, "fauxkube drill -f app.yaml"
	r, err := Run(t.Context(), fromManifest(t, manifest, manifests.Options{Nodes: nodes}), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// The planted weaknesses cover the other causes.
func TestCausesInManifests(t *testing.T) {
	allowOne := fmt.Sprintf(budget, "maxUnavailable: 1")
	large := deployment("replicas: 6", "", probe+", resources: {requests: {cpu: 1500m}}") + allowOne
	zonal := asStatefulSet(deployment("replicas: 3\n  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]",
		strings.Replace(apart, "kubernetes.io/hostname", "topology.kubernetes.io/zone", 1), probe)) + allowOne
	const twoPods = "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: two}, spec: {hard: {pods: '2'}}}"
	const volume = "volumes: [{name: data, persistentVolumeClaim: {claimName: web}}]"
	for _, c := range []struct {
		name, manifest string
		nodes          int
		skip           func(TrialKind) bool
		want, shown    string
	}{
		{"no budget and no probe", deployment("replicas: 3", "", ""), 3, allBut(Drain, RollOut), "", "survives"},
		{"all on one node", deployment("replicas: 3", fmt.Sprintf(together, "kubernetes.io/hostname"), probe) + allowOne,
			3, allBut(NodeLoss),
			"together", "affinity to each other"},
		{"all in one zone", deployment("replicas: 3", fmt.Sprintf(together, "topology.kubernetes.io/zone"), probe) + allowOne,
			6, allBut(ZoneLoss),
			"together", "affinity to each other"},
		{"no room for the rest", large, 3, allBut(NodeLoss), "no-room", "Insufficient cpu"},
		{"a tight default cluster", large, 0, allBut(NodeLoss, Drain, RollOut), "", "the default nodes were made"},
		{"a volume for one node", deployment("replicas: 1", volume, probe) + claim, 6, allBut(RollOut), "roll-out-blocked fixed", "Recreate"},
		{"a volume on the only node of its zone", deployment("replicas: 1\n  strategy: {type: Recreate}", volume, probe) + claim, 0, allBut(Drain), "single-replica warns", "drain of a node 0 of 1 after"},
		{"a StatefulSet without a node for one more", asStatefulSet(deployment("replicas: 3", apart, probe)) + allowOne, 3, allBut(NodeLoss, Drain), "", "survives"},
		{"volumes that stay in their zone", zonal, 3, allBut(NodeLoss, ZoneLoss, Drain), "", "survives"},
		{"a quota that releases lost pods", deployment("replicas: 2", "", probe) + twoPods, 3, allBut(NodeLoss), "", "1 of 2 after 1"},
		{"a quota that keeps them for a long grace period", deployment("replicas: 2", "terminationGracePeriodSeconds: 7200", probe) + twoPods, 3, allBut(NodeLoss), "quota", "raise the quota"},
		{"a short grace period", deployment("replicas: 3", "terminationGracePeriodSeconds: 3", probe) + service, 3, allBut(RollOut), "lost-requests warns fixed", "terminationGracePeriodSeconds"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := tryWith(t, c.manifest, c.nodes, Options{Skip: c.skip, TryFixes: true})
			checkCauses(t, r, c.want)
			checkShown(t, r, c.shown)
		})
	}
}

// What never becomes ready is said first, and nothing is said about the rest.
func TestNeverReady(t *testing.T) {
	r := try(t, deployment("replicas: 2", "", "resources: {requests: {cpu: 999}}"), 3)
	var out bytes.Buffer
	if err := r.Sheet().WriteTerminal(&out, sheet.Screen{Width: 80}); err != nil {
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
		{"a Deployment in kube-system", inSystem, []string{"deployment/kube-system/web", nodeLoss, zoneLoss, leaderLoss, drain, rollOut}, false},
		{"a DaemonSet in kube-system", agent,
			[]string{"held", "1 trial on 3 nodes", "daemonset/kube-system/agent  roll-out          2 of 3"}, false},
		{"only a Job", "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: a, command: [sleep, '5']}]}}}}",
			[]string{"held", "job/a: pods that run to completion"}, false},
		{"only a Pod that ends", "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: c, image: a, command: [sleep, '5']}]}}",
			[]string{"nothing was tried", "pod/a: pods that run to completion"}, true},
		{"an Ingress without its Service", deployment("replicas: 2", "", probe) + ingress, []string{"the application became ready, but", "ingress default/web", "Service default/web does not exist"}, true},
		{"an object that no component handles", deployment("replicas: 2", "", probe) + class,
			[]string{"no component handles some", "--accept-inactive DeviceClass", "deviceclass gpu", "repeat with: fauxkube drill -f app.yaml\n"}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := try(t, c.manifest, 3)
			var out bytes.Buffer
			if err := r.Sheet().WriteTerminal(&out, sheet.Screen{Width: 120, Verbose: true}); err != nil {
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
			w := tryOnly(t, c.manifest, 3, Drain).Workloads[0]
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
			if w := tryOnly(t, c.manifest, 3, RollOut).Workloads[0]; !w.outcomeOf(rollOut).Recovered {
				t.Errorf("%+v", w.outcomeOf(rollOut))
			}
		})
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
		name             string
		least, window    int
		replicas, lowest int // lowest is that of the loss of a node
		warns            bool
	}{
		{"one is left", 1, 300, 1, 0, true},
		{"two are left", 2, 300, 2, 1, false},
		{"none is taken away", 3, 300, 3, 2, false},
		{"one is left after a long window", 1, 3600, 1, 0, true},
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
			if warned := len(r.Causes) == 1 && r.Causes[0].Kind == CauseSingleReplica; warned != c.warns {
				t.Errorf("causes: %+v", r.Causes)
			}
		})
	}
}

func TestTableFitsTheScreen(t *testing.T) {
	r := try(t, deployment("replicas: 1", "", ""), 3)
	var out bytes.Buffer
	if err := r.Sheet().WriteTerminal(&out, sheet.Screen{Width: 80}); err != nil {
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

// The load that keeps a ScaledObject active lasts longer than a short trial.
func TestAShortTrialBesideAScaledObject(t *testing.T) {
	const scaled = "---\n{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web}, spec: {scaleTargetRef: {name: web}, " +
		"triggers: [{type: prometheus, metadata: {serverAddress: 'http://p', query: up, threshold: '5'}}]}}"
	r := tryOnly(t, deployment("", "", probe)+scaled, 3, RollOut)
	if r.Failed() || r.Trials == 0 {
		t.Errorf("%d trials; findings: %v", r.Trials, r.Findings)
	}
}
