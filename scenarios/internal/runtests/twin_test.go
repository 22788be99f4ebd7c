package runtests_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func awkward(t *testing.T) *dump.Dump {
	text, err := os.ReadFile("testdata/twin/awkward.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return parse(t, string(text))
}

func named(pods []*corev1.Pod, prefixes ...string) []*corev1.Pod {
	return slices.DeleteFunc(pods, func(p *corev1.Pod) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(p.Name, prefix) })
	})
}

func TestATwinStaysStillAndReplacesPodsWithTheirLike(t *testing.T) {
	m := build(t, awkward(t))
	w := startTwin(t, m, m.Objects)
	defer w.simulation.Close()
	w.staysStill()
	budget, _ := w.cluster.Store().Get(api.PodDisruptionBudgets, "default/kafka")
	equal(t, "disruptions that the budget of an operator's pod allows", budget.(*policyv1.PodDisruptionBudget).Status.DisruptionsAllowed, 1)

	w.replace(named(w.pods(), "web", "db", "agent", "queue", "kafka", "crash", "train"), 2*time.Minute)
	var got []string
	for _, pod := range named(w.pods(), "web", "db", "agent", "queue", "kafka", "crash", "train") {
		name, _, _ := strings.Cut(pod.Name, "-")
		text := fmt.Sprint(name, " ", pod.Spec.Containers[0].Image, " ", api.IsPodReady(pod) && pod.Status.ContainerStatuses[0].RestartCount == 0)
		if name == "db" || name == "queue" || name == "agent" {
			text += " on " + pod.Spec.NodeName
		}
		got = append(got, text)
	}
	equal(t, "replacements", strings.Join(got, "; "),
		"crash crash:1 false; db db:1 true on b; db db:2 true on a; queue plain:1 true on b; train train:1 true; web web:1 true; agent plain:1 true on a")
	web := named(w.pods(), "web")[0].Spec
	equal(t, "the new web pod", fmt.Sprint(web.Containers[0].Resources.Requests.Cpu(), " ", web.Containers[len(web.Containers)-1].Resources.Requests.Cpu(), " ", *web.Priority, " ", web.Tolerations[0].Key), "2 500m 1000 spot")
}

func TestWhatIsAssumedOrBrokenIsListed(t *testing.T) {
	m := build(t, awkward(t))
	for code, want := range map[reports.Code]string{
		"twin-nodes-assumed":       "node/unlisted",
		"twin-unmanaged-pods":      "strimzipodset/default/kafka",
		"twin-webhooks":            "mutatingwebhookconfiguration/injector",
		"twin-injected-containers": "deployment/default/web",
		"twin-injected-resources":  "deployment/default/web",
		"twin-injected-placement":  "deployment/default/web",
		"twin-other-scheduler":     "deployment/default/web",
		"twin-readiness-gates":     "deployment/default/web",
		"twin-inline-volumes":      "deployment/default/web",
		"twin-finalizers":          "pod/default/kafka-0",
		"twin-devices":             "pod/default/needs-device",
		"twin-ipv6":                "service/default/web",
		"twin-autoscalers-held":    "horizontalpodautoscaler/default/api",
		"twin-volumes-assumed":     "persistentvolumeclaim/default/data-db-0 persistentvolumeclaim/default/data-db-1 persistentvolumeclaim/default/data-queue-3",
		"twin-pods-refused":        "",
		"twin-pods-missing":        "",
	} {
		equal(t, string(code), noted(m, code), want)
	}
	for _, want := range []string{"secret/default/keys", "serviceaccount/default/web", "priorityclass/high", "namespace/ops", "daemonset/ops/agent", "csidriver/ebs.csi.aws.com"} {
		equal(t, "assumed "+want, slices.Contains(strings.Fields(noted(m, "twin-assumed")), want), true)
	}
	var broken []string
	for _, b := range m.Broken {
		broken = append(broken, strings.TrimSpace(fmt.Sprint(b.Object.Name, " ", b.Reason, " ", b.Ready, "/", b.Desired, " ", b.Workload.Name, " ", b.Detail)))
	}
	equal(t, "broken", strings.Join(broken, "; "), "down NodeNotReady 0/0; crash-abc ShortOfReplicas 0/1; crash-abc-1 PodNotReady 0/0 crash-abc CrashLoopBackOff; "+
		"huge PodPending 0/0; needs-device PodPending 0/0  Unschedulable; stuck ClaimUnbound 0/0; nobody WithoutEndpoints 0/0; going StuckTerminating 0/0")
	affinity := func(volume string) string {
		return find[*corev1.PersistentVolume](m.Objects, volume).Spec.NodeAffinity.Required.NodeSelectorTerms[0].MatchExpressions[0].Values[0]
	}
	equal(t, "place of a local volume", affinity("pv-3"), "b")
	equal(t, "place of a disk", affinity(find[*corev1.PersistentVolumeClaim](m.Objects, "default/data-db-0").Spec.VolumeName), "south")
}

func TestBuildAndChangeLeaveTheirInputAloneAndRepeat(t *testing.T) {
	encode := func(objects []api.Object) string {
		data, err := json.Marshal(objects)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	for _, d := range []*dump.Dump{awkward(t), generate(t, 9, 60)} {
		before := encode(d.Objects)
		m := build(t, d)
		m.Changed(twin.Change{PlaceAfresh: true, WithoutNodes: []string{m.Nodes[0].Name}})
		equal(t, "the dump is unchanged", encode(d.Objects) == before, true)
		equal(t, "a second model is equal", encode(build(t, d).Objects) == encode(m.Objects), true)
	}
}

func TestChangesTakePodsOffTheirNodes(t *testing.T) {
	m := build(t, awkward(t))
	for _, c := range []struct {
		change   twin.Change
		pods     string
		apiReady int32
	}{
		{twin.Change{PlaceAfresh: true}, "huge@ kafka-0@ lonely@ needs-device@ train-x@ agent-x@a", 0},
		{twin.Change{WithoutNodes: []string{"a"}}, "api-2@b db-0@b huge@ kafka-0@b lonely@unlisted needs-device@ queue-3@b train-x@", 1},
	} {
		objects := m.Changed(c.change)
		var pods []string
		for _, o := range objects {
			if pod, ok := o.(*corev1.Pod); ok {
				pods = append(pods, pod.Name+"@"+pod.Spec.NodeName)
			}
		}
		equal(t, "pods", strings.Join(pods, " "), c.pods)
		equal(t, "ready replicas", find[*appsv1.Deployment](objects, "default/api").Status.ReadyReplicas, c.apiReady)
		equal(t, "the node is there", find[*corev1.Node](objects, "a") != nil, len(c.change.WithoutNodes) == 0)
	}
}

const node = "{apiVersion: v1, kind: Node, metadata: {name: a}}\n---\n"

func TestObjectsThatNoControllerCanHandleAreErrors(t *testing.T) {
	for text, field := range map[string]string{
		"{apiVersion: apps/v1, kind: Deployment, metadata: {name: x, creationTimestamp: \"2026-01-01T00:00:00Z\"}, spec: {template: {spec: {containers: [{name: c, image: i}]}}}}": "spec.selector",
		"{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: x}, spec: {selector: {matchExpressions: [{key: a, operator: Near}]}}}":                                "spec.selector",
		"{apiVersion: v1, kind: ReplicationController, metadata: {name: x}, spec: {selector: {a: b}}}":                                                                             "spec.template",
		"{apiVersion: v1, kind: Namespace, metadata: {name: x, creationTimestamp: \"9999-01-01T00:00:00Z\"}}":                                                                      "metadata.creationTimestamp",
		"{apiVersion: v1, kind: Node, metadata: {name: x}, status: {allocatable: {cpu: \"-4\"}}}":                                                                                  "status.allocatable[cpu]",
		"{apiVersion: v1, kind: Node, metadata: {name: x}, status: {capacity: {cpu: \"1e12\"}}}":                                                                                   "status.capacity[cpu]",
		"{apiVersion: v1, kind: Pod, metadata: {name: x}}":                                                                                                                         "spec.containers",
	} {
		_, err := twin.Build(parse(t, node+text))
		if located := new(format.Error); !errors.As(err, &located) || located.Line != 3 || !strings.HasPrefix(located.Field, field) {
			t.Errorf("%s: got %v, want an error about %s in line 3", text, err, field)
		}
	}
	if _, err := twin.Build(parse(t, "{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {nodeName: a, containers: [{name: c, image: i}]}}")); err == nil {
		t.Error("a dump without nodes was accepted")
	}
}

func TestACycleOfOwnersIsCut(t *testing.T) {
	const spec = "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}"
	object := func(kind, owner string) string {
		return fmt.Sprintf("{apiVersion: apps/v1, kind: %s, metadata: {name: x, ownerReferences: [{apiVersion: apps/v1, kind: %s, name: x, controller: true}]}, %s}\n---\n", kind, owner, spec)
	}
	m := build(t, parse(t, node+object("Deployment", "ReplicaSet")+object("ReplicaSet", "Deployment")))
	equal(t, "owners of the Deployment", len(find[*appsv1.Deployment](m.Objects, "default/x").OwnerReferences), 0)
	equal(t, "owners of the ReplicaSet", len(find[*appsv1.ReplicaSet](m.Objects, "default/x").OwnerReferences), 1)
}
