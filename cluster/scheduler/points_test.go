package scheduler_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
)

const webTerm = "topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: web}}"

// podSpecs together give work to every plugin.
var podSpecs = map[string]string{
	"plain":    "",
	"selector": "nodeSelector: {kubernetes.io/hostname: n3}",
	"preference": "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: " +
		"[{weight: 1, preference: {matchFields: [{key: metadata.name, operator: In, values: [n5]}]}}]}}",
	"apart": "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + webTerm + "}], " +
		"preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {" + webTerm + "}}]}}",
	"spread": "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, " + webTerm + "}, " +
		"{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, " + webTerm + "}]",
	"port":    "containers: [{ports: [{hostPort: 80}]}]",
	"feature": "containers: [{restartPolicyRules: [{action: RestartAllContainers}]}]",
	"gpu":     "containers: [{resources: {requests: {nvidia.com/gpu: 1}, limits: {nvidia.com/gpu: 1}}}]",
	"idle":    "containers: [{resources: {requests: null}}]",
	"urgent":  "priority: 9, nodeSelector: {kubernetes.io/hostname: n6}, containers: [{resources: {requests: {cpu: 2}}}]",
	"bound":   "volumes: [{persistentVolumeClaim: {claimName: bound}}]",
	"unbound": "volumes: [{persistentVolumeClaim: {claimName: unbound}}]",
	"missing": "volumes: [{persistentVolumeClaim: {claimName: missing}}]",
	"device":  "resourceClaims: [{name: a, resourceClaimName: card}]",
	"gated":   "schedulingGates: [{name: later}]",
	"gang":    "schedulingGroup: {podGroupName: pair}",
}

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func podOf(t rapid.TB, kind string, number int) *corev1.Pod {
	pod := scheduler.NewPod(fmt.Sprint(kind, number), "100m")
	pod.Labels = map[string]string{"app": "web"}
	must(t, yaml.UnmarshalStrict([]byte("{"+podSpecs[kind]+"}"), &pod.Spec))
	return pod
}

// clusterObjects has enough nodes for the fast variants of plugins.
func clusterObjects(t *testing.T) (all []api.Object) {
	var nodes []*corev1.Node
	for i := range 10 {
		n := scheduler.NewNode(fmt.Sprint("n", i), "4")
		n.Labels[corev1.LabelTopologyZone] = fmt.Sprint("z", i)
		nodes = append(nodes, n)
		all = append(all, n)
	}
	nodes[1].Spec.Taints = []corev1.Taint{{Key: "busy", Effect: corev1.TaintEffectPreferNoSchedule}}
	nodes[2].Status.Images = []corev1.ContainerImage{{Names: []string{"nginx:1.25"}, SizeBytes: 4 << 30}}
	maps.Copy(nodes[7].Status.Allocatable, api.Quantities("cpu", "64", "nvidia.com/gpu", "2"))
	nodes[9].Spec.Unschedulable = true
	data, err := os.ReadFile("testdata/points.yaml")
	must(t, err)
	var items []json.RawMessage
	must(t, yaml.Unmarshal(data, &items))
	for _, item := range items {
		var kind metav1.TypeMeta
		must(t, json.Unmarshal(item, &kind))
		o := api.ForKind(kind.APIVersion, kind.Kind).New()
		must(t, yaml.UnmarshalStrict(item, o))
		all = append(all, o)
	}
	return all
}

func configure(t rapid.TB, profile string) (c scheduler.Config) {
	file := "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{" + profile + "}]}"
	gates := map[string]bool{"GenericWorkload": true}
	loaded, err := config.Load("test", []byte("---\n"+file), config.Options{Gates: gates})
	must(t, err)
	loaded.Apply(&c)
	return c
}

func off(plugin string, points ...string) (text string) {
	for _, point := range points {
		text += fmt.Sprintf("%s: {disabled: [{name: '%s'}]}, ", point, plugin)
	}
	return text
}

func only(point, plugin string) string {
	return fmt.Sprintf("%s: {disabled: [{name: '*'}], enabled: [{name: %s}]}, ", point, plugin)
}

// The results are those of pkg/scheduler/framework/plugins in Kubernetes v1.37.
func TestPluginsWithoutTheirEarlierPoints(t *testing.T) {
	cluster := clusterObjects(t)
	unprepared := func(plugin string) string { return off("*", "preScore") + only("score", plugin) }
	for _, c := range []struct{ plugins, pod, want string }{
		{unprepared("NodeResourcesFit"), "plain", "n7"},
		{unprepared("NodeResourcesBalancedAllocation"), "idle", "n0"},
		{unprepared("ImageLocality"), "plain", "n2"},
		{unprepared("NodeAffinity"), "preference", "n5"},
		{unprepared("DynamicResources"), "device", "n0"},
		{unprepared("VolumeBinding"), "bound", "n4"},
		{unprepared("TaintToleration"), "plain", `failed with: failed to read "PreScoreTaintToleration" from cycleState: not found`},
		{unprepared("PodTopologySpread"), "plain", `error reading "PreScorePodTopologySpread" from cycleState: not found`},
		{unprepared("InterPodAffinity"), "plain", `failed to read "PreScoreInterPodAffinity" from cycleState: not found`},
		{off("*", "preScore"), "selector", "n3"}, // A single node is not scored.
		{only("preScore", "TaintToleration") + only("score", "TaintToleration"), "plain", "n0"},
		{off("NodeAffinity", "preFilter"), "selector", "n3"},
		{off("VolumeZone", "preFilter"), "bound", "n4"},
		{off("NodeVolumeLimits", "preFilter"), "bound", "n4"},
		{off("*", "preFilter"), "plain", `running "NodePorts" filter plugin: reading "PreFilterNodePorts" from cycleState: not found`},
		{off("NodeResourcesFit", "preFilter"), "plain", `error reading "PreFilterNodeResourcesFit" from cycleState: not found`},
		{off("PodTopologySpread", "preFilter"), "plain", `: reading "PreFilterPodTopologySpread" from cycleState: not found`},
		{off("InterPodAffinity", "preFilter"), "plain", `error reading "PreFilterInterPodAffinity" from cycleState: not found`},
		{off("NodeDeclaredFeatures", "preFilter"), "plain", `error reading "PreFilterNodeDeclaredFeatures" from cycle-state: not found`},
		{off("VolumeRestrictions", "preFilter"), "plain", `cannot read "PreFilterVolumeRestrictions" from cycleState`},
		{off("VolumeBinding", "preFilter"), "plain", `"VolumeBinding" filter plugin: not found`},
		{off("VolumeBinding", "preFilter", "filter"), "plain", `PreScore plugin "VolumeBinding": not found`},
		{off("VolumeBinding", "preFilter", "filter"), "selector", `Reserve plugin "VolumeBinding": not found`},
		{off("VolumeBinding", "preFilter", "filter", "reserve"), "selector", `PreBindPreFlight "VolumeBinding": not found`},
		{off("VolumeBinding", "reserve"), "selector", `no pod volume found for node "n3"`},
		{off("VolumeBinding", "reserve"), "bound", `failed to get cached bindings for pod "default/bound0"`},
		{off("DynamicResources", "preFilter"), "plain", `"DynamicResources" filter plugin: not found`},
		{off("DynamicResources", "preFilter", "filter"), "plain", `"DynamicResources" failed with: not found`},
		{off("DynamicResources", "preFilter", "filter"), "selector", `Reserve plugin "DynamicResources": not found`},
		{off("DynamicResources", "preFilter", "filter", "reserve"), "selector", `PreBindPreFlight "DynamicResources": not found`},
		{off("DynamicResources", "filter"), "device", "claim allocation not found for node"},
		{off("DynamicResources", "reserve"), "device", "got deallocated elsewhere in the meantime"},
		{only("filter", "GPUShare"), "gpu", "n7"},
	} {
		got := scheduler.Outcomes(t, configure(t, "plugins: {"+c.plugins+"}"), cluster, podOf(t, c.pod, 0))[0]
		if !strings.HasSuffix(got, c.want) {
			t.Errorf("%spod %s:\ngot  %s\nwant %s", c.plugins, c.pod, got, c.want)
		}
	}
}

func TestAGangBacksOffIfItsPreFlightFails(t *testing.T) {
	c := configure(t, "plugins: {"+off("*", "reserve")+"}")
	for _, got := range scheduler.Outcomes(t, c, clusterObjects(t), podOf(t, "gang", 0), podOf(t, "gang", 1)) {
		if !strings.Contains(got, "SchedulerError running PreBindPreFlight") {
			t.Error(got)
		}
	}
}

// drawProfile disables a few plugins, or all, at any extension points. kube-scheduler requires only a QueueSort and a Bind plugin.
func drawProfile(t *rapid.T) string {
	own := rapid.SampledFrom([]string{"GPUShare", "FGD", "Random", "JobQueue", "ImageLocality"}).Draw(t, "added plugin")
	all := strings.Fields("* " + own + ` VolumeBinding DynamicResources NodeResourcesFit NodeAffinity PodTopologySpread InterPodAffinity
		VolumeZone VolumeRestrictions NodeVolumeLimits NodePorts TaintToleration NodeResourcesBalancedAllocation NodeDeclaredFeatures
		DefaultPreemption GangScheduling SchedulingGates NodeName NodeUnschedulable`)
	affected := rapid.SliceOfNDistinct(rapid.SampledFrom(all), 1, 3, rapid.ID).Draw(t, "affected plugins")
	text := "plugins: {multiPoint: {enabled: [{name: " + own + "}]}"
	for point := range strings.FieldsSeq("preEnqueue preFilter filter postFilter preScore score reserve permit preBind postBind") {
		var disabled []string
		for _, plugin := range affected {
			if rapid.Bool().Draw(t, plugin+" is off at "+point) {
				disabled = append(disabled, "{name: '"+plugin+"'}")
			}
		}
		text += fmt.Sprintf(", %s: {disabled: [%s]}", point, strings.Join(disabled, ", "))
	}
	return text + "}, pluginConfig: [{name: JobQueue, args: {discipline: priority-easy}}]"
}

func TestPodsAreTriedWithAnyPointsDisabled(t *testing.T) {
	cluster := clusterObjects(t)
	pods := []*corev1.Pod{podOf(t, "plain", 2)}
	for _, kind := range slices.Sorted(maps.Keys(podSpecs)) {
		pods = append(pods, podOf(t, kind, 0), podOf(t, kind, 1)) // The second one uses cached results.
	}
	rapid.Check(t, func(r *rapid.T) {
		c := configure(r, drawProfile(r))
		c.Explain = func(_, name string) bool { return name == pods[0].Name }
		explained := false
		c.Explained = func(scheduler.Explanation) { explained = true }
		if got := scheduler.Outcomes(r, c, cluster, pods...); got[0] == "" || !explained {
			r.Fatalf("the first pod was not tried: %q", got)
		}
	})
}
