package drill

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// checkOutside drills a change with and without an old version. reason is a part of why an object is not judged, or empty if the
// change must fail.
func checkOutside(t *testing.T, name, added, reason string) {
	t.Helper()
	other := with(shop, "web", "other")
	for kind, old := range map[string]tree{"old target": plain(other), "new target": {}} {
		t.Run(name+", "+kind, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, old, plain(other+"\n---"+added)), Options{Skip: allBut()})
			explains := func(row *diff.Object) bool { return strings.Contains(row.NotJudged, reason) }
			if r.Failed() != (reason == "") || !r.Failed() && !slices.ContainsFunc(r.Diff.Objects, explains) {
				t.Errorf("want the reason %q, got:\n%s", reason, textOf(t, r))
			}
		})
	}
}

func withPodField(text, field string) string {
	return with(text, "      containers:", "      "+field+"\n      containers:")
}

func singleWithClaim(fields string) string {
	return with(withSharedClaim(shop, "files"), "replicas: 3", "replicas: 1", "[ReadWriteMany]", "[ReadWriteOnce], "+fields)
}

func TestWhatIsNotSimulatedFailsNoChange(t *testing.T) {
	const autoscaler = `
---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: default}, spec: {maxReplicas: 5,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, metrics: [METRIC]}}`
	const rate = `{type: Pods, pods: {metric: {name: rate}, target: {type: AverageValue, averageValue: "5"}}}`
	const storage = `{type: Resource, resource: {name: storage, target: {type: Utilization, averageUtilization: 50}}}`
	const server = `
{apiVersion: v1, kind: Pod, metadata: {name: once, namespace: default, labels: {app: once}},
  spec: {restartPolicy: Never, containers: [{name: c, image: "once:1"}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: once, namespace: default}, spec: {selector: {app: once}, ports: [{port: 80}]}}`
	class := func(driver string) string {
		return singleWithClaim("storageClassName: own") +
			"\n---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: own}, provisioner: " + driver + "}"
	}
	gated := withPodField(shop, "readinessGates: [{conditionType: example.com/registered}]")
	balanced := with(shop, "selector: {app: web}, ports", "type: LoadBalancer, loadBalancerClass: tailscale, selector: {app: web}, ports")
	snapshot := "dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: s}"

	checkOutside(t, "inline driver", withPodField(shop, "volumes: [{name: v, csi: {driver: csi.example.com}}]"), "needs a driver")
	checkOutside(t, "class of load balancer", balanced, "its class of load balancers")
	checkOutside(t, "class and wrong selector", with(balanced, "selector: {app: web}, ports", "selector: {app: none}, ports"), "")
	checkOutside(t, "readiness gate", gated, "readiness gate")
	checkOutside(t, "gate and missing Secret", with(gated, "env: []", "envFrom: [{secretRef: {name: login}}]"), "")
	checkOutside(t, "custom metric", shop+with(autoscaler, "METRIC", rate), "its metrics are not simulated")
	checkOutside(t, "metric and wrong target", shop+with(autoscaler, "METRIC", rate, "Deployment, name: web", "Deployment, name: none"), "")
	checkOutside(t, "resource without a request", shop+with(autoscaler, "METRIC", storage), "")
	checkOutside(t, "pod that is not restarted", server, "is assumed to exit")
	checkOutside(t, "snapshot", singleWithClaim(snapshot), "the source of its data")
	checkOutside(t, "new driver", class("csi.example.com"), "its driver csi.example.com")
}

func TestAChangeMayNeedWhatOnlyItsClusterHas(t *testing.T) {
	reads := func(name string) string {
		return with(shop, "env: []", "env: [{name: A, valueFrom: {secretKeyRef: {name: "+name+", key: password}}}]")
	}
	empty := func(annotations string) string {
		return "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default, annotations: {" + annotations + "}}}"
	}
	const route = `
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: ui, namespace: default},
  spec: {defaultBackend: {service: {name: prometheus-operated, port: {number: 80}}}}}
---
{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: main, namespace: default}, spec: {}}`
	writer := with(widget, "size: 1", "writeConnectionSecretToRef: {name: login}")

	checkOutside(t, "class of k3s", singleWithClaim("storageClassName: local-path"), "")
	checkOutside(t, "unknown class", singleWithClaim("storageClassName: fast"), "")
	checkOutside(t, "bound pods", withPodField(shop, "nodeName: pi"), "it needs nodes")
	checkOutside(t, "Secret of an operator", reads("w-app")+pgCluster, "check that cluster/w")
	checkOutside(t, "connection Secret", reads("login")+writer, "check that widget/w")
	checkOutside(t, "Secret in a list", reads("login")+sopsSecret, "check that sopssecret/w")
	checkOutside(t, "other Secret", reads("login")+widget, "")
	checkOutside(t, "generated key", reads("login")+empty("secret-generator.v1.mittwald.de/autogenerate: password"), "a controller fills")
	checkOutside(t, "missing key", reads("login")+empty(""), "")
	checkOutside(t, "Service of an operator", route, "check that prometheus/default/main")
}

func TestWorkloadsMayShareAVolumeOfTheGuessedClass(t *testing.T) {
	first := singleWithClaim("volumeMode: Filesystem")
	workload, _, _ := strings.Cut(first, "\n---")
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
	second := "\n---" + withPodField(with(workload, "web", "worker"), apart)
	const class = "\n---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: own}, provisioner: driver.longhorn.io}"
	checkOutside(t, "known class", singleWithClaim("storageClassName: own")+class+second, "")
	r := drillChange(t, changeOfTrees(t, plain(first), plain(first+"\n---"+with(workload, "web", "worker"))), Options{Skip: allBut()})
	if text := textOf(t, r); r.Failed() || !strings.Contains(text, "shares a ReadWriteOnce volume") {
		t.Errorf("want the worker not to be judged:\n%s", text)
	}
}

func TestAnOldWorkloadHasTheNodeThatItNames(t *testing.T) {
	bound := withPodField(shop, "nodeName: pi")
	checkDeployments(t, []changeCase{
		{name: "new image", old: plain(bound), present: plain(with(bound, "web:1", "web:2")), says: "judged 1 of 1 changed object"},
	})
}

func TestANewBarePodHasOnlyADefect(t *testing.T) {
	const pod = "\n---\n{apiVersion: v1, kind: Pod, metadata: {name: debug, namespace: default}, spec: {containers: [{name: c, image: a}]}}"
	r := drillChange(t, changeOfTrees(t, plain(shop), plain(shop+pod)), Options{Skip: allBut(NodeLoss)})
	if text := textOf(t, r); r.Failed() || !strings.Contains(text, "defect: no controller creates pod/debug again") {
		t.Errorf("want only a defect:\n%s", text)
	}
}

func TestAddressesOfAnotherRangeAreCompared(t *testing.T) {
	at := func(address string) tree {
		return plain(with(shop, "selector: {app: web}, ports", "clusterIP: "+address+", selector: {app: web}, ports"))
	}
	checkDeployments(t, []changeCase{{name: "first", old: plain(shop), present: at("10.43.0.5"), says: "has given it the same one"}})
	checkFirstRuns(t, nil, []changeCase{
		{name: "another", old: at("10.43.0.5"), present: at("10.43.0.6"), says: "may not change once set"},
		{name: "same", old: at("10.43.0.5"), present: plain(with(at("10.43.0.5")["app.yaml"], "web:1", "web:2"))},
	})
}

func TestACustomKindMayHaveTheNameOfABuiltInOne(t *testing.T) {
	const definition = `
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: nodes.longhorn.io}, spec: {group: longhorn.io,
  scope: Namespaced, names: {kind: Node, plural: nodes}, versions: [{name: v1, served: true, storage: true, subresources: {status: {}},
  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`
	const node = "\n---\n{apiVersion: longhorn.io/v1, kind: Node, metadata: {name: pi, namespace: default}, spec: {disks: 1}}"
	checkDeployments(t, []changeCase{
		{name: "old", old: plain(shop + definition + node), present: plain(with(shop, "web:1", "web:2") + definition + node),
			says: "restarted: deployment/default/web"},
		{name: "new", old: plain(shop + definition), present: plain(shop + definition + node), says: "not judged: node/default/pi"},
	})
}

func TestAServiceIsJudgedBesideOneWithAClass(t *testing.T) {
	classed := with(shop, "selector: {app: web}, ports", "type: LoadBalancer, loadBalancerClass: own, selector: {app: web}, ports")
	classed = "\n---" + with(classed, "web", "other")
	present := with(shop, "selector: {app: web}, ports", "sessionAffinity: ClientIP, selector: {app: web}, ports")
	checkDeployments(t, []changeCase{
		{name: "other Service", old: plain(shop + classed), present: plain(present + classed), says: "judged 1 of 1 changed object"},
		{name: "that Service", old: plain(shop + classed), says: "its class of load balancers",
			present: plain(shop + with(classed, "type: LoadBalancer", "type: LoadBalancer, sessionAffinity: ClientIP"))},
	})
}

func TestOneUnitOfANewTargetMayNeedSomethingOutside(t *testing.T) {
	stored := with(shop, "env: []", "envFrom: [{secretRef: {name: w-app}}]", "web", "other") +
		with(pgCluster, "name: w", "name: w, namespace: default")
	checkDeployments(t, []changeCase{
		{name: "Secret", old: tree{}, present: withSecondUnit(withFlux(pruning, shop), pruning, stored), says: "check that cluster/"},
	})
}

func TestAnObjectThatNoComponentHandlesFailsNoChange(t *testing.T) {
	const reason = "a feature that is not simulated"
	checkOutside(t, "credentials without a ScaledObject", `
{apiVersion: keda.sh/v1alpha1, kind: TriggerAuthentication, metadata: {name: a, namespace: default}, spec: {}}`, reason)
	checkOutside(t, "unknown trigger", shop+`
---
{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: a, namespace: default},
  spec: {scaleTargetRef: {name: web}, triggers: [{type: github-runner, metadata: {owner: shop}}]}}`, reason)
	checkOutside(t, "range of addresses", `
{apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: a}, spec: {cidrs: [10.200.0.0/24]}}`, reason)
}

func TestAnUnknownTriggerLeavesTheOtherScaledObjectsNotJudged(t *testing.T) {
	const scaled = `
---
{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: unknown, namespace: default},
  spec: {scaleTargetRef: {name: web}, triggers: [{type: github-runner, metadata: {owner: shop}}]}}
---
{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: known, namespace: default},
  spec: {scaleTargetRef: {name: none}, minReplicaCount: 1,
    triggers: [{type: cpu, metricType: Utilization, metadata: {value: "50"}}]}}`
	r := drillChange(t, changeOfTrees(t, plain(shop), plain(shop+scaled)), Options{Skip: allBut()})
	isJudged := func(row *diff.Object) bool { return row.NotJudged == "" }
	if len(r.Diff.Objects) != 2 || slices.ContainsFunc(r.Diff.Objects, isJudged) {
		t.Errorf("want two objects that are not judged, got:\n%s", textOf(t, r))
	}
}

func TestAChangeMayAddAnUnknownTriggerBesideAKnownOne(t *testing.T) {
	const known = `
---
{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web, namespace: default}, spec: {scaleTargetRef: {name: web},
  minReplicaCount: 3, triggers: [{type: prometheus, metadata: {serverAddress: "http://example.com", query: up, threshold: "1"}}]}}`
	unknown := "\n---" + with(shop+with(known, "prometheus", "github-runner"), "web", "runner")
	if r := drillChange(t, changeOfTrees(t, plain(shop+known), plain(shop+known+unknown)), Options{Skip: allBut()}); r.Failed() {
		t.Errorf("want no failure:\n%s", textOf(t, r))
	}
}
