package autoscaler

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// testPod returns a pod with a label app and fields of its spec.
func testPod(t *testing.T, app, spec string) *Pod {
	t.Helper()
	var pod corev1.Pod
	if err := yaml.UnmarshalStrict([]byte("{metadata: {namespace: default, labels: {app: "+app+"}}, spec: {"+spec+"}}"), &pod); err != nil {
		t.Fatal(err)
	}
	return new(State).ParseVariant(&pod)
}

// testNode returns a node with two CPUs and room for three pods. Its zone is the first letter of its name.
func testNode(name string, pods ...*Pod) *Node {
	o := &corev1.Node{Status: corev1.NodeStatus{Allocatable: api.Quantities("cpu", "2", "pods", "3")}}
	o.Name, o.Labels = name, map[string]string{"host": name, "zone": name[:1]}
	n := newNode(o, nil).With(pods...)
	n.usable = true
	return n
}

func cpus(amount string) string {
	return "containers: [{resources: {requests: {cpu: " + amount + "}}}]"
}

func affinity(kind, key, app string) string {
	return "affinity: {" + kind + ": {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: " + key + ", labelSelector: {matchLabels: {app: " + app + "}}}]}}"
}

func spread(more string) string {
	return "topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, labelSelector: {matchLabels: {app: web}}, " + more + "}]"
}

func TestWherePodsFit(t *testing.T) {
	const port = "containers: [{ports: [{hostPort: 80, protocol: TCP}]}]"
	const hard, soft = "whenUnsatisfiable: DoNotSchedule", "whenUnsatisfiable: ScheduleAnyway"
	tainted := testNode("c1")
	tainted.Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
	s := &Snapshot{Nodes: []*Node{
		testNode("a1", testPod(t, "web", cpus("1500m"))),
		testNode("a2", testPod(t, "proxy", port)),
		testNode("b1", testPod(t, "db", affinity("podAntiAffinity", "zone", "batch"))),
		testNode("b2", testPod(t, "idle", ""), testPod(t, "idle", ""), testPod(t, "idle", "")),
		tainted,
	}}
	for _, c := range []struct {
		name, app, spec string
		preferences     bool
		want            string
	}{
		{"any pod", "x", "", false, "a1 a2 b1"},
		{"exactly the free CPU", "x", cpus("500m"), false, "a1 a2 b1"},
		{"more CPU", "x", cpus("501m"), false, "a2 b1"},
		{"a large init container", "x", "initContainers: [{resources: {requests: {cpu: 1}}}]", false, "a2 b1"},
		{"a toleration", "x", "tolerations: [{key: gpu, operator: Exists}]", false, "a1 a2 b1 c1"},
		{"a selector", "x", "nodeSelector: {zone: b}", false, "b1"},
		{"a host port", "x", port, false, "a1 b1"},
		{"the same port for UDP", "x", strings.Replace(port, "TCP", "UDP", 1), false, "a1 a2 b1"},
		{"affinity", "x", affinity("podAffinity", "zone", "web"), false, "a1 a2"},
		{"affinity to nobody", "x", affinity("podAffinity", "zone", "other"), false, ""},
		{"the first of its kind", "x", affinity("podAffinity", "zone", "x"), false, "a1 a2 b1"},
		{"anti-affinity", "x", affinity("podAntiAffinity", "host", "web"), false, "a2 b1"},
		{"another pod's anti-affinity", "batch", "", false, "a1 a2"},
		{"spread", "web", spread(hard), false, "b1"},
		{"spread among the selected nodes", "web", "nodeSelector: {zone: a}, " + spread(hard), false, "a1 a2"},
		{"spread over too few domains", "web", "nodeSelector: {zone: a}, " + spread(hard+", minDomains: 2"), false, ""},
		{"a preference is ignored", "web", spread(soft), false, "a1 a2 b1"},
		{"a preference is required", "web", spread(soft), true, "b1"},
		{"a resource claim", "x", "resourceClaims: [{name: gpu}]", false, ""},
	} {
		var got []string
		fit := s.Fit(testPod(t, c.app, c.spec), c.preferences)
		for _, n := range s.Nodes {
			if fit.Obstacle(n) == "" {
				got = append(got, n.Name)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: fits on %v, want %s", c.name, got, c.want)
		}
	}
}

func TestPossibleNodesAreEmptyDomains(t *testing.T) {
	p := testPod(t, "web", spread("whenUnsatisfiable: DoNotSchedule"))
	s := &Snapshot{Nodes: []*Node{testNode("a1", p)}}
	if why := s.Fit(p, false).Obstacle(s.Nodes[0]); why != "" {
		t.Errorf("with one zone: %s", why)
	}
	if s.Possible = []*Node{testNode("b1")}; s.Fit(p, false).Obstacle(s.Nodes[0]) == "" {
		t.Error("the pod fits although another zone is empty")
	}
}

func TestClonesAndCopiesAreIndependent(t *testing.T) {
	p := testPod(t, "web", cpus("2"))
	s := &Snapshot{Nodes: []*Node{testNode("a1"), testNode("a2")}}
	clone := s.Clone()
	for _, want := range []string{"a1", "a2"} {
		if n := clone.Place(clone.Fit(p, false), 0, 2); n == nil || n.Name != want {
			t.Fatalf("the pod was not placed on %s", want)
		}
	}
	fit := clone.Fit(p, false)
	if clone.Place(fit, 0, 2) != nil || fit.Obstacle(s.Nodes[0]) != "" {
		t.Error("the clone must be full, and the original empty")
	}
	if emptied := clone.Nodes[0].Only(func(*Pod) bool { return false }); fit.Obstacle(emptied) != "" || fit.Obstacle(clone.Nodes[0]) == "" {
		t.Error("only the copy must have room again")
	}
}

func TestTemplatesHaveTheDaemonSetsThatSelectThem(t *testing.T) {
	s := &Snapshot{daemons: []*Pod{testPod(t, "everywhere", cpus("1")), testPod(t, "elsewhere", "nodeSelector: {zone: b}, "+cpus("1"))}}
	for zone, want := range map[string]string{"a": "", "b": "Insufficient cpu"} { //sim:unordered the cases are independent
		n := s.Template(&fleet.Group{Template: testNode(zone).Node}, "new")
		if got := s.Fit(testPod(t, "web", cpus("1")), false).Obstacle(n); got != want || n.Labels[corev1.LabelHostname] != "new" {
			t.Errorf("zone %s: got %q with the labels %v, want %q", zone, got, n.Labels, want)
		}
	}
}
