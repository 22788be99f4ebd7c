package judges

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

func toJSON(text string) []byte {
	data, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		panic(err)
	}
	return data
}

// object decodes an object of the namespace default. spec is YAML without the outer braces.
func object(t *testing.T, apiVersion, kind, name, spec string) api.Object {
	t.Helper()
	metadata := "{name: " + name + ", namespace: default, labels: {app: web}}"
	text := "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: " + metadata + ", spec: {" + spec + "}}"
	o, _, err := api.Decode(toJSON(text))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func pod(t *testing.T, spec string) *corev1.Pod {
	return object(t, "v1", "Pod", "web", spec).(*corev1.Pod)
}

func TestMalformedPatternsAreRefused(t *testing.T) {
	for pattern, valid := range map[string]bool{ //sim:unordered independent cases
		AllWorkloads:               true,
		"deployment/default/web-*": true,
		"":                         false,
		"deployment/web":           false,
		"deployment//web":          false,
		"apps/deployment/a/web":    false,
		"Deployment/default/web":   false,
		"deployment/default/[":     false,
	} {
		if err := CheckServingPattern(pattern); (err == nil) != valid {
			t.Errorf("%q: got the error %v, want valid: %v", pattern, err, valid)
		}
	}
}

func TestAStrategyLimitsWhatARollOutTakes(t *testing.T) {
	for _, c := range []struct {
		kind, spec     string
		replicas, want int
	}{
		{kind: "Deployment", spec: recreate, replicas: 5, want: 5},
		{kind: "Deployment", spec: unavailable(0), replicas: 5, want: 0},
		{kind: "Deployment", spec: unavailable(2), replicas: 5, want: 2},
		{kind: "Deployment", spec: "strategy: {rollingUpdate: {maxUnavailable: 25%}}", replicas: 3, want: 0},
		{kind: "Deployment", spec: "strategy: {rollingUpdate: {maxUnavailable: 25%}}", replicas: 4, want: 1},
		{kind: "StatefulSet", spec: "", replicas: 5, want: 1},
		{kind: "StatefulSet", spec: "updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}", replicas: 5, want: 2},
		{kind: "DaemonSet", spec: "updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}", replicas: 5, want: 3},
	} {
		if got := rollOutTakes(object(t, "apps/v1", c.kind, "web", c.spec), c.replicas); got != c.want {
			t.Errorf("a %s of %d with %q loses %d at a time, want %d", c.kind, c.replicas, c.spec, got, c.want)
		}
	}
}

func TestLabelsAndTaintsKeepASurgeOffANode(t *testing.T) {
	for _, c := range []struct {
		pod   string
		taint corev1.TaintEffect
		want  bool
	}{
		{want: true},
		{pod: "nodeSelector: {zone: a}", want: true},
		{pod: "nodeSelector: {zone: b}"},
		{taint: corev1.TaintEffectNoSchedule},
		{taint: corev1.TaintEffectNoExecute},
		{taint: corev1.TaintEffectPreferNoSchedule, want: true},
		{pod: "tolerations: [{key: reserved, operator: Exists}]", taint: corev1.TaintEffectNoSchedule, want: true},
	} {
		node := nodeIn("a")
		if c.taint != "" {
			node.Spec.Taints = []corev1.Taint{{Key: "reserved", Effect: c.taint}}
		}
		if got := canSurge(nodefit.NewNodes(nil, []*corev1.Node{node}, nil), nodefit.NewPod(nil, pod(t, c.pod)), false); got != c.want {
			t.Errorf("a node with the taint %q admits {%s}: %v, want %v", c.taint, c.pod, got, c.want)
		}
	}
}

func nodeIn(zone string) *corev1.Node {
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"zone": zone}},
		Status:     corev1.NodeStatus{Allocatable: api.Quantities("cpu", "4", "pods", "110")},
	}
}

// surges reports whether a copy of a pod that runs on the first of some nodes fits on any of them.
func surges(pod *corev1.Pod, roomCanGrow bool, nodes ...*corev1.Node) bool {
	nodes[0].Name = "first"
	pod.Spec.NodeName = "first"
	return canSurge(nodefit.NewNodes(nil, nodes, []*corev1.Pod{pod}), nodefit.NewPod(nil, pod), roomCanGrow)
}

func TestASurgeNeedsRoomUnlessThatCanGrow(t *testing.T) {
	large := pod(t, "containers: [{name: c, resources: {requests: {cpu: 3}}}]")
	for _, roomCanGrow := range []bool{false, true} {
		if got := surges(large, roomCanGrow, nodeIn("a")); got != roomCanGrow {
			t.Errorf("room can grow: %v, but a surge is possible: %v", roomCanGrow, got)
		}
	}
}

func TestHostPortsAndAntiAffinityKeepCopiesApart(t *testing.T) {
	avoids := func(app, key string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: " + key + ", labelSelector: {matchLabels: {app: " + app + "}}}]}}"
	}
	node := nodeIn("a")
	for _, c := range []struct {
		name, pod string
		other     *corev1.Node
		want      bool
	}{
		{name: "a container port", pod: "containers: [{name: c, ports: [{containerPort: 80}]}]", other: node},
		{name: "a host port", pod: "containers: [{name: c, ports: [{containerPort: 80, hostPort: 80}]}]", other: node, want: true},
		{name: "a host port on another node", pod: hostPort, other: nodeIn("a")},
		{name: "the same zone", pod: avoids("web", "zone"), other: nodeIn("a"), want: true},
		{name: "another zone", pod: avoids("web", "zone"), other: nodeIn("b")},
		{name: "a key that nodes lack", pod: avoids("web", "rack"), other: node},
		{name: "other pods", pod: avoids("db", "zone"), other: node},
	} {
		if got := !surges(pod(t, c.pod), false, node, c.other); got != c.want {
			t.Errorf("%s: conflict is %v, want %v", c.name, got, c.want)
		}
	}
}

func TestOnlySharedVolumesAllowASurge(t *testing.T) {
	claim := func(name, mode string) api.Object {
		return object(t, "v1", "PersistentVolumeClaim", name, "accessModes: ["+mode+"], resources: {requests: {storage: 1Gi}}")
	}
	run := EndedRun(t,
		claim("once", "ReadWriteOnce"), claim("pod", "ReadWriteOncePod"), claim("many", "ReadWriteMany"), claim("read", "ReadOnlyMany"))
	for _, c := range []struct {
		volume string
		want   bool
	}{
		{volume: "emptyDir: {}"},
		{volume: "persistentVolumeClaim: {claimName: once}", want: true},
		{volume: "persistentVolumeClaim: {claimName: pod}", want: true},
		{volume: "persistentVolumeClaim: {claimName: many}"},
		{volume: "persistentVolumeClaim: {claimName: read}"},
	} {
		if got := hasVolumeForOneNode(run.Cluster.Store(), pod(t, "volumes: [{name: v, "+c.volume+"}]")); got != c.want {
			t.Errorf("%s is for one node: %v, want %v", c.volume, got, c.want)
		}
	}
}

func TestTheCodeSaysWhatWasLost(t *testing.T) {
	for _, c := range []struct {
		lowest   int
		provides string
		want     reports.Code
	}{
		{lowest: 0, want: clients.CodeAllReplicasLost},
		{lowest: 1, want: clients.CodeMajorityLost},
		{lowest: 0, provides: "DNS", want: clients.CodeDependencyDown},
		{lowest: 1, provides: "DNS", want: clients.CodeMajorityLost},
	} {
		o := outage{lowest: c.lowest, reason: reasonDrain}
		if got := o.finding(&workload{Workload: &health.Workload{}, size: 3, provides: c.provides}).Code; got != c.want {
			t.Errorf("%d replicas remain of a workload that provides %q: got %s, want %s", c.lowest, c.provides, got, c.want)
		}
	}
}
