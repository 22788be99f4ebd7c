package nodefit_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// All values come from small sets, so that pods and nodes often collide.

func pick[T any](t *rapid.T, label string, values ...T) T {
	return values[rapid.IntRange(0, len(values)-1).Draw(t, label)]
}

func drawNode(t *rapid.T, i int) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("node-", i)}}
	n.Labels = map[string]string{corev1.LabelHostname: n.Name}
	if zone := pick(t, "zone", "a", "b", "c", ""); zone != "" {
		n.Labels["zone"] = zone
	}
	if effect := pick[corev1.TaintEffect](t, "taint", "", "", "NoSchedule", "NoExecute", "PreferNoSchedule"); effect != "" {
		n.Spec.Taints = []corev1.Taint{{Key: "reserved", Effect: effect}}
	}
	n.Spec.Unschedulable = pick(t, "cordoned", false, false, true)
	n.Status.Allocatable = api.Quantities("cpu", pick(t, "cpus", "4", "2"), "memory", "2Gi", "pods", pick(t, "pods", "110", "2"))
	return n
}

func drawPod(t *rapid.T, name string) *corev1.Pod {
	meta := metav1.ObjectMeta{
		Name: name, UID: types.UID(name), Namespace: pick(t, "namespace", "shop", "shop", "other"),
		Labels: map[string]string{"app": pick(t, "app", "web", "db")},
	}
	first := drawContainer(t)
	first.RestartPolicy = pick(t, "sidecar", nil, new(corev1.ContainerRestartPolicyAlways))
	return &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{
		SchedulerName:  corev1.DefaultSchedulerName,
		InitContainers: []corev1.Container{first},
		Containers:     []corev1.Container{drawContainer(t)},
		NodeSelector:   pick(t, "node selector", nil, nil, map[string]string{"zone": "a"}),
		Tolerations:    []corev1.Toleration{{Key: pick(t, "toleration", "other", "reserved", ""), Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{
			NodeAffinity:    drawNodeAffinity(t),
			PodAffinity:     &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: drawTerms(t)},
			PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: drawTerms(t)},
		},
		TopologySpreadConstraints: drawSpread(t),
	}}
}

func drawContainer(t *rapid.T) corev1.Container {
	port := corev1.ContainerPort{
		HostPort: pick[int32](t, "port", 0, 80, 81), Protocol: pick(t, "protocol", corev1.ProtocolTCP, corev1.ProtocolUDP),
		HostIP: pick(t, "address", "", "0.0.0.0", "10.0.0.1", "10.0.0.2"),
	}
	requests := api.Quantities("cpu", pick(t, "cpu", "0", "500m", "2"), "memory", pick(t, "memory", "0", "1Gi"))
	return corev1.Container{Ports: []corev1.ContainerPort{port}, Resources: corev1.ResourceRequirements{Requests: requests}}
}

func drawNodeAffinity(t *rapid.T) *corev1.NodeAffinity {
	operator := pick(t, "operator", "", corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn)
	if operator == "" {
		return nil
	}
	zones := []corev1.NodeSelectorRequirement{{Key: "zone", Operator: operator, Values: []string{"a", "b"}}}
	required := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: zones}}}
	return &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: required}
}

func drawSelector(t *rapid.T) *metav1.LabelSelector {
	byApp := &metav1.LabelSelector{MatchLabels: map[string]string{"app": pick(t, "selected", "web", "db")}}
	return pick(t, "selector", byApp, byApp, &metav1.LabelSelector{}, nil)
}

func drawKeys(t *rapid.T) []string {
	return pick(t, "keys", nil, []string{"zone"}, []string{corev1.LabelHostname}, []string{"zone", corev1.LabelHostname})
}

func drawTerms(t *rapid.T) (all []corev1.PodAffinityTerm) {
	for _, key := range drawKeys(t) {
		namespaces := pick(t, "namespaces", nil, []string{"shop", "other"})
		all = append(all, corev1.PodAffinityTerm{TopologyKey: key, LabelSelector: drawSelector(t), Namespaces: namespaces})
	}
	return all
}

func drawSpread(t *rapid.T) (all []corev1.TopologySpreadConstraint) {
	policies := []*corev1.NodeInclusionPolicy{nil, new(corev1.NodeInclusionPolicyHonor), new(corev1.NodeInclusionPolicyIgnore)}
	for _, key := range drawKeys(t) {
		all = append(all, corev1.TopologySpreadConstraint{
			TopologyKey: key, LabelSelector: drawSelector(t), MaxSkew: pick[int32](t, "skew", 1, 1, 2),
			WhenUnsatisfiable:  pick(t, "when", corev1.DoNotSchedule, corev1.DoNotSchedule, corev1.ScheduleAnyway),
			MinDomains:         pick(t, "domains", nil, new(int32(3))),
			NodeAffinityPolicy: pick(t, "affinity policy", policies...),
			NodeTaintsPolicy:   pick(t, "taints policy", policies...),
		})
	}
	return all
}
