package runtests_test

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	poolupgrade "github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
	"github.com/fauxkube/fauxkube/sim"
)

// shop has three replicas. Its arguments are fields of the cluster, of the container and of the Service, and further steps.
const shop = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: node, count: 3}, {name: edge, count: 1}], %s}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: client, labels: {app: client}}, spec: {nodeName: edge-0, containers: [{name: main, image: "client:1"}]}}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
        spec: {containers: [{name: main, image: "web:1", ports: [{containerPort: 80}], %s}]}}}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}], %s}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}
      ---
      {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/proxy-next-upstream: "off"}}, spec: {ingressClassName: nginx,
        rules: [{host: shop.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
%s`

const (
	internal = "clusterIP: 10.96.0.80"
	balanced = "type: LoadBalancer"
	local    = balanced + ", externalTrafficPolicy: Local"
)

func sleep(seconds int) string {
	return fmt.Sprintf("lifecycle: {preStop: {sleep: {seconds: %d}}}", seconds)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func advance(t *testing.T, run *scenarios.Execution, d time.Duration) {
	t.Helper()
	must(t, run.RunUntil(t.Context(), scenarios.At(run.Now()+d)))
}

// start runs the first minute of a scenario.
func startServing(t *testing.T, s *scenarios.Scenario) *scenarios.Execution {
	t.Helper()
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1, Duration: time.Hour})
	must(t, err)
	t.Cleanup(func() { must(t, run.Close()) })
	must(t, run.RunUntil(t.Context(), scenarios.At(time.Minute)))
	return run
}

func startShop(t *testing.T, cluster, container, service, steps string) (*scenarios.Execution, *clients.Meter) {
	t.Helper()
	all, err := scenarios.Decode("shop.yaml", fmt.Appendf(nil, shop, cluster, container, service, steps))
	must(t, err)
	run := startServing(t, all[0])
	return run, clients.Survey(run.Cluster()).Watch(run.Cluster())
}

func rollOut(t *testing.T, run *scenarios.Execution) {
	_, err := run.Kubectl(t.Context(), "rollout restart deployment/web")
	must(t, err)
}

// victim returns a node with a replica and without the client.
func victim(run *scenarios.Execution) (name string) {
	for _, pod := range api.Items[*corev1.Pod](run.Cluster().Store().List(api.Pods, "default", nil)) {
		name = max(name, pod.Spec.NodeName)
	}
	return name
}

func drain(t *testing.T, run *scenarios.Execution) {
	_, err := run.Kubectl(t.Context(), "drain --ignore-daemonsets "+victim(run))
	must(t, err)
}

func crashNode(_ *testing.T, run *scenarios.Execution) { run.Cluster().Node(victim(run)).Crash() }

// lost sums the losses of an entry, for some reasons or for all.
func lost(m *clients.Meter, entry string, reasons ...clients.Reason) (sum int) {
	for _, l := range m.Losses() {
		if l.Entry.String() == entry && (len(reasons) == 0 || slices.Contains(reasons, l.Reason)) {
			sum += l.Requests
		}
	}
	return sum
}

func TestAgreesWithExactRequests(t *testing.T) {
	const routed, slow = "ingress: {}", "images: {web: {readyAfter: 3s}}"
	for _, c := range []struct {
		name, cluster, container, service string
		act                               func(*testing.T, *scenarios.Execution)
		want                              clients.Reason
	}{
		{"roll-out", "", "", internal, rollOut, clients.Terminating},
		{"roll-out with a hook", "", sleep(5), internal, rollOut, ""},
		{"drain", "", "", internal, drain, clients.Terminating},
		{"drain with a hook", "", sleep(5), balanced, drain, ""},
		{"slow start", slow, sleep(5), internal, rollOut, clients.Starting},
		{"shutdown delay", "applications: [{image: web, shutdownDelay: 5s}]", "", internal, rollOut, ""},
		{"ingress", routed, "", internal, rollOut, clients.Terminating},
		{"ingress with a hook", routed, sleep(5), internal, rollOut, ""},
		{"local with a short hook", "", sleep(5), local, drain, clients.Balancer},
		{"local with a long hook", "", sleep(15), local, drain, ""},
		{"local roll-out with a long hook", "", sleep(15), local, rollOut, ""},
		{"crash", "", sleep(5), internal, crashNode, clients.DeadNode},
		{"crash behind a load balancer", "", sleep(5), balanced, crashNode, clients.DeadNode},
	} {
		t.Run(c.name, func(t *testing.T) {
			entry, url := "service/default/web", `"http://web.default/"`
			if c.cluster == routed {
				entry, url = "ingress/default/web", `"http://shop.example/"`
			} else if c.service == internal {
				url = `"http://10.96.0.80/", from: app=client`
			}
			run, meter := startShop(t, cmp.Or(c.cluster, "network: {}"), c.container, c.service,
				"  - {name: exact, after: up+58s, requests: {url: "+url+", rate: 100, for: 65s, exact: true, timeout: 900ms}}")
			c.act(t, run)
			advance(t, run, 70*time.Second)
			exact, got := int(run.Report().Traffic[0].Failed), lost(meter, entry)-lost(meter, entry, clients.DependencyDown)
			t.Logf("exact %d, meter %d", exact, got)
			chance, late := 3*int(math.Sqrt(float64(got))), 0 // three standard deviations
			if c.service != internal {
				late = 5 * clients.Rate / 3 // The meter's health checks are up to one interval late, for one of three nodes.
			}
			if exact > got+chance || exact < got-chance-late || got != lost(meter, entry, c.want) || (got == 0) != (c.want == "") {
				t.Errorf("the meter has %v, want about %d for the reason %q", meter.Losses(), exact, c.want)
			}
			if meter.Begin(); len(meter.Losses()) > 0 {
				t.Errorf("Begin has kept %v", meter.Losses())
			}
		})
	}
}

func TestUpgradeLosesRequestsOnlyWithoutAHook(t *testing.T) {
	for _, c := range []struct {
		container, service string
		loses              bool
	}{
		{"", internal, true},
		{"", "clusterIP: None", false},
		{sleep(5), internal, false},
		{sleep(5), balanced, false},
		{sleep(15), local, false},
		{"lifecycle: {preStop: {exec: {command: [/wait-shutdown]}}}", local, false},
		{"lifecycle: {preStop: {exec: {command: [sleep, '2']}}}", local, true},
	} {
		run, meter := startShop(t, "", c.container, c.service, "")
		u, err := &poolupgrade.Upgrade{Cluster: run.Cluster(), Pool: "node", Surge: 1}, errors.New("the upgrade has not ended")
		run.Cluster().Operator().Go("upgrade", func(task *sim.Task) { err = u.Run(task) })
		advance(t, run, 10*time.Minute)
		must(t, err)
		if (lost(meter, "service/default/web") > 0) != c.loses || (lost(meter, "ingress/default/web") > 0) != (c.container == "") {
			t.Errorf("%+v: got %v", c, meter.Losses())
		}
	}
}

func TestOnlyWhatAHookAvoidsIsBlamedOnTermination(t *testing.T) {
	for _, c := range []struct {
		service, command string
		want             clients.Reason
	}{
		{"publishNotReadyAddresses: true", "rollout restart deployment/web", clients.Unready},
		{internal, "scale deployment/web --replicas 0", clients.NoEndpoints},
	} {
		run, meter := startShop(t, "", sleep(5), c.service, "")
		_, err := run.Kubectl(t.Context(), c.command)
		must(t, err)
		advance(t, run, time.Minute)
		if all := lost(meter, "service/default/web"); all == 0 || all != lost(meter, "service/default/web", c.want) {
			t.Errorf("%+v: got %v", c, meter.Losses())
		}
	}
}

func TestAnUndeclaredPortIsOpenAfterInitContainers(t *testing.T) {
	text := strings.Replace(fmt.Sprintf(shop, "", sleep(5), internal, ""), `containers: [{name: main, image: "web:1", ports: [{containerPort: 80}],`,
		`initContainers: [{name: init, image: "init:1"}], containers: [{name: main, image: "web:1",`, 1)
	all, err := scenarios.Decode("shop.yaml", []byte(text))
	must(t, err)
	run := startServing(t, all[0])
	surveyed := clients.Survey(run.Cluster())
	meter := surveyed.Watch(run.Cluster())
	rollOut(t, run)
	if advance(t, run, time.Minute); surveyed.Entries != 2 || len(meter.Losses()) > 0 {
		t.Errorf("%d entries have lost %v", surveyed.Entries, meter.Losses())
	}
}

func TestARouteLosesRequestsByItsWeights(t *testing.T) {
	run, m := startShop(t, "", "", "", `      ---
      {apiVersion: v1, kind: Service, metadata: {name: other}, spec: {selector: {app: client}, ports: [{port: 80}]}}
      ---
      {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: main},
        spec: {gatewayClassName: any, listeners: [{name: http, port: 80, protocol: HTTP}]}}
      ---
      {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: main}],
        rules: [{backendRefs: [{name: web, port: 80, weight: 9}, {name: other, port: 80}]}]}}
`)
	crashNode(t, run)
	advance(t, run, 20*time.Second)
	direct, routed := lost(m, "service/default/web"), lost(m, "httproute/default/web")
	if direct == 0 || math.Abs(float64(routed)-.9*float64(direct)) > 1 {
		t.Errorf("the route lost %d requests, want nine tenths of %d: %v", routed, direct, m.Losses())
	}
}
