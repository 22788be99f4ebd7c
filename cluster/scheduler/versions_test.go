package scheduler_test

import (
	"cmp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
)

type step = []api.Object

// with sets fields of an object from YAML.
func with[T api.Object](t *testing.T, o T, fields string) T {
	t.Helper()
	must(t, yaml.UnmarshalStrict([]byte("{"+fields+"}"), o))
	return o
}

func play(t *testing.T, o config.Options, plugins string, steps ...step) (func(name string) *corev1.Pod, string) {
	t.Helper()
	file := "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{plugins: {" + plugins + "}}]"
	loaded, err := config.Load("test", []byte(file), o)
	must(t, err)
	var c scheduler.Config
	loaded.Apply(&c)
	return scheduler.Play(t, c, o.Minor, steps...)
}

func TestPlacementsThatDependOnTheVersion(t *testing.T) {
	node := func(name, cpu, fields string) *corev1.Node { return with(t, scheduler.NewNode(name, cpu), fields) }
	pod := func(name, cpu, fields string) *corev1.Pod { return with(t, scheduler.NewPod(name, cpu), fields) }
	volume := func(name, size string) *corev1.PersistentVolume {
		return with(t, &corev1.PersistentVolume{}, `metadata: {name: `+name+`}, status: {phase: Available}, spec: {storageClassName: local,
			capacity: {storage: `+size+`}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions:
			[{key: kubernetes.io/hostname, operator: In, values: [`+name+`]}]}]}}}`)
	}
	avoid := func(terms string) string {
		return "spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [" + terms + "]}}}"
	}
	const web = "topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}"
	const labelled = "metadata: {labels: {app: web}}, spec: {nodeName: a}"
	for name, c := range map[string]struct {
		from          int
		before, after string // the node of pod p, or its nominated one
		plugins       string
		steps         []step
	}{
		"an empty spread selector counts all pods": {38, "a", "", "", []step{{
			node("a", "4", ""), node("b", "4", "spec: {unschedulable: true}"), pod("other", "1", "spec: {nodeName: a}"),
			pod("p", "1", `spec: {topologySpreadConstraints:
				[{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}`),
		}}},
		"NodeResourcesFit scores the pod's own requests": {38, "a", "b", only("score", "NodeResourcesFit"), []step{{
			node("a", "4", ""), node("b", "16", ""), pod("other", "4", "spec: {nodeName: b}"),
			pod("p", "100m", "spec: {resources: {requests: {cpu: 3}}}"),
		}}},
		"a volume with more room scores higher": {37, "a", "b", "", []step{{
			node("a", "5", ""), node("b", "4", ""), volume("a", "1Gi"), volume("b", "10Gi"),
			with(t, &storagev1.StorageClass{}, "metadata: {name: local}, volumeBindingMode: WaitForFirstConsumer"),
			with(t, &corev1.PersistentVolumeClaim{},
				`metadata: {namespace: default, name: data, uid: data},
				spec: {storageClassName: local, resources: {requests: {storage: 1Gi}}}`),
			pod("p", "1", "spec: {volumes: [{persistentVolumeClaim: {claimName: data}}]}"),
		}}},
		"an image volume raises the upper bound of ImageLocality": {37, "a", "b", only("score", "ImageLocality"), []step{{
			node("a", "4", "status: {images: [{names: ['nginx:1.25'], sizeBytes: 2200000000}]}"),
			node("b", "4", "status: {images: [{names: ['model:1'], sizeBytes: 4000000000}]}"),
			pod("p", "1", "spec: {volumes: [{image: {reference: 'model:1'}}]}"),
		}}},
		"a gated pod keeps its nominated room": {37, "a", "", "", []step{{
			node("a", "4", ""), pod("gated", "3", "spec: {priority: 9, schedulingGates: [{name: g}]}, status: {nominatedNodeName: a}"),
			pod("p", "3", ""),
		}}},
		"one term of anti-affinity wakes a pod": {37, "", "a", "", []step{
			{node("a", "4", ""), pod("other", "1", labelled), pod("p", "1", avoid("{"+web+"}, {topologyKey: zone}"))},
			{pod("other", "1", "spec: {nodeName: a}")},
		}},
		"a term with a namespace selector wakes a pod": {38, "", "a", "", []step{
			{
				with(t, &corev1.Namespace{}, "metadata: {name: default, labels: {team: x}}"),
				node("a", "4", ""), pod("other", "1", labelled),
				pod("p", "1", avoid("{"+web+", namespaceSelector: {matchLabels: {team: x}}}")),
			},
			{pod("other", "1", "spec: {nodeName: a}")},
		}},
		"a nominated node that shrinks wakes a pod": {38, "a", "b", "", []step{
			{
				node("a", "4", ""), node("b", "4", ""), pod("low", "3", "spec: {nodeName: a}"),
				pod("middle", "3", "spec: {nodeName: b, priority: 1}"), pod("p", "3", "spec: {priority: 9}"),
			},
			{node("a", "2", "")},
		}},
	} {
		for minor, want := range map[int]string{c.from - 1: c.before, c.from: c.after} {
			find, notes := play(t, config.Options{Minor: minor}, c.plugins, c.steps...)
			if got := cmp.Or(find("p").Spec.NodeName, find("p").Status.NominatedNodeName); got != want {
				t.Errorf("%s: v1.%d has the node %q, want %q\n%s", name, minor, got, want, notes)
			}
		}
	}
}

func TestMessagesOfPreemptionFollowTheVersion(t *testing.T) {
	for minor, want := range map[int]string{
		36: "1 Insufficient cpu.\n",
		37: "1 Insufficient cpu. preemption: found a potential placement for pod on node a, preempting 1 victims\n",
	} {
		_, notes := play(t, config.Options{Minor: minor}, "", step{
			scheduler.NewNode("a", "4"), with(t, scheduler.NewPod("low", "3"), "spec: {nodeName: a}"),
			with(t, scheduler.NewPod("high", "3"), "spec: {priority: 9}"), scheduler.NewPod("huge", "9"),
		})
		if !strings.Contains(notes, want) || strings.Contains(notes, "no new claims to deallocate") != (minor == 36) {
			t.Errorf("v1.%d:\n%s", minor, notes)
		}
	}
}

func TestADeferredResizePreempts(t *testing.T) {
	// resizing returns a pod on node a that has 1 CPU.
	resizing := func(name, cpu, spec string) *corev1.Pod {
		return with(t, scheduler.NewPod(name, cpu), "spec: {nodeName: a, "+spec+`}, status: {
			conditions: [{type: PodResizePending, status: "True", reason: Deferred}],
			containerStatuses: [{name: c, allocatedResources: {cpu: 1}, resources: {requests: {cpu: 1}}}]}`)
	}
	node := func(spec string) *corev1.Node { return with(t, scheduler.NewNode("a", "4"), "spec: {"+spec+"}") }
	low, high := with(t, scheduler.NewPod("low", "2"), "spec: {nodeName: a}"), resizing("p", "3", "priority: 9")
	forbids, usual := node("podPreemptionPolicy: {disableResizePreemption: [me]}"), []step{{node(""), low, high}}
	v38 := config.Options{Minor: 38}
	gateOff := config.Options{Minor: 38, Gates: map[string]bool{"InPlacePodVerticalScalingSchedulerPreemption": false}}
	for name, c := range map[string]struct {
		options             config.Options
		plugins             string
		steps               []step
		preempts, evaluated bool
		note                string
	}{
		"v1.38":              {v38, "", usual, true, false, "1 Insufficient cpu. preemption: found potential victims"},
		"v1.37":              {config.Options{Minor: 37}, "", usual, false, false, ""},
		"without the gate":   {gateOff, "multiPoint: {enabled: [{name: DeferredPodScheduling}]}", usual, false, false, ""},
		"without the plugin": {v38, off("DeferredPodScheduling", "multiPoint"), usual, false, false, ""},
		"on a cordoned node": {v38, "", []step{{node("unschedulable: true"), low, high}}, true, false, ""},
		"equal priority":     {v38, "", []step{{node(""), low, resizing("p", "3", "")}}, false, false, "victims found for pod resize"},
		"the node forbids":   {v38, "", []step{{forbids, low, high}}, false, false, "node had resize preemption disabled"},
		"and then allows":    {v38, "", []step{{forbids, low, high}, {node("")}}, true, false, ""},
		"its policy forbids": {
			v38, "", []step{{node(""), low, resizing("p", "3", "priority: 9, preemptionPolicy: Never")}}, false, false, "=Never",
		},
		"another deferred resize takes no room": {v38, "", []step{{node(""), resizing("low", "4", ""), high}}, false, true, ""},
	} {
		find, notes := play(t, c.options, c.plugins, c.steps...)
		p := find("p")
		preempts, evaluated := find("low").DeletionTimestamp != nil, api.PodCondition(p, "SchedulerEvaluationCompleted") != nil
		if preempts != c.preempts || evaluated != c.evaluated || !strings.Contains(notes, c.note) {
			t.Errorf("%s: preempts: %v, evaluated: %v\n%s", name, preempts, evaluated, notes)
		}
		if api.PodCondition(p, corev1.PodScheduled) != nil || p.Status.NominatedNodeName != "" {
			t.Errorf("%s: the running pod has the status %+v", name, p.Status)
		}
	}
}
