package compare

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

const poolsOfAllKinds = `
  csiDrivers: [ebs.csi.aws.com]
  nodePools:
  - {name: gpu, count: 11, zones: [a, b], capacity: {cpu: 96, memory: 768Gi, nvidia.com/gpu: 8, hugepages-2Mi: 1Gi},
     labels: {node.kubernetes.io/instance-type: p5}, taints: [{key: nvidia.com/gpu, effect: NoSchedule}]}
  - name: arm
    count: 2
    names: [zulu, alpha]
    region: north
    labels: {kubernetes.io/arch: arm64}
    kubeletConfiguration: {maxPods: 20, kubeReserved: {cpu: 500m, memory: 1Gi}, evictionHard: {memory.available: 5%}}
  - {name: fake, count: 2, kubelet: {stages: ../internal/selftest/generated/files/kwok-fast.yaml}}
  - {name: closed, count: 1, taints: [{key: team, value: red, effect: NoExecute}]}
`

// dumpOfAllStates has two healthy nodes, and one in each other state.
func dumpOfAllStates() string {
	const ready = `{type: Ready, status: "True"}`
	var text strings.Builder
	for _, n := range []struct{ name, spec, conditions string }{
		{name: "a", conditions: ready},
		{name: "b", conditions: ready},
		{name: "cordoned", spec: "unschedulable: true", conditions: ready},
		{name: "down", conditions: "{type: Ready, status: Unknown}"},
		{name: "unready", conditions: `{type: Ready, status: "False"}`},
		{name: "full", conditions: ready + `, {type: DiskPressure, status: "True"}`},
		{name: "emptied", spec: "taints: [{key: node.kubernetes.io/disk-pressure, effect: NoSchedule}]", conditions: ready},
		{name: "back", spec: "taints: [{key: node.kubernetes.io/unreachable, effect: NoExecute}]", conditions: ready},
		{name: "woken", spec: "taints: [{key: node.cloudprovider.kubernetes.io/shutdown, effect: NoSchedule}]", conditions: ready},
		{name: "leaving", spec: "taints: [{key: ToBeDeletedByClusterAutoscaler, effect: NoSchedule}]", conditions: ready},
	} {
		fmt.Fprintf(&text, `---
apiVersion: v1
kind: Node
metadata: {name: %s, labels: {eks.amazonaws.com/nodegroup: main, failure-domain.beta.kubernetes.io/zone: z}}
spec: {%s}
status: {capacity: {cpu: 8, memory: 32Gi, nvidia.com/gpu: 2}, allocatable: {cpu: 7500m, memory: 30Gi}, conditions: [%s]}
`, n.name, n.spec, n.conditions)
	}
	return text.String()
}

const kindCluster = "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{role: control-plane, labels: {rack: r1}}]\n"

func onCluster(t testing.TB, text string, settings ...string) *workload {
	t.Helper()
	read := func(path string) ([]byte, error) {
		if strings.HasSuffix(path, "kwok-fast.yaml") {
			return os.ReadFile("../internal/selftest/generated/files/kwok-fast.yaml")
		}
		return []byte(kindCluster), nil
	}
	s, err := compose.FromCluster("nodes.yaml", compose.ClusterOptions{Stdin: strings.NewReader(text), Read: read})
	w := &workload{}
	if err == nil {
		err = w.useCluster(&Options{Cluster: s, Settings: settings})
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// describeNodes returns what a scheduler sees of the nodes that take jobs, and the names of the others.
func describeNodes(nodes []*corev1.Node) (lines []string) {
	for _, n := range nodes {
		if takesNoJob(n) {
			lines = append(lines, n.Name)
			continue
		}
		line := fmt.Sprint(n.Name, n.Labels, n.Spec.Taints)
		for _, list := range []corev1.ResourceList{n.Status.Capacity, n.Status.Allocatable} {
			for _, name := range api.SortedKeys(list) {
				line += fmt.Sprintf(" %s=%d", name, list.Name(name, "").MilliValue())
			}
		}
		lines = append(lines, line)
	}
	return lines
}

func TestNodesAreThoseOfABootedCluster(t *testing.T) {
	const ofKind = "cluster: {clusterConfiguration: kind.yaml}"
	const scaled = "  - {name: scaled, count: 1, autoscaling: {max: 3}}\n  autoscaler: cluster-autoscaler\n"
	for name, w := range map[string]*workload{
		"pools":            onCluster(t, "cluster:"+poolsOfAllKinds),
		"pools in a cloud": onCluster(t, "cluster:"+poolsOfAllKinds+scaled),
		"kind":             onCluster(t, ofKind),
		"kind in a cloud":  onCluster(t, ofKind, "controllerManager.cloud-provider=external"),
		"dump":             onCluster(t, dumpOfAllStates()),
		"dump, fewer":      onCluster(t, dumpOfAllStates(), "pool.main.count=8"),
		"dump, more":       onCluster(t, dumpOfAllStates(), "pool.main.count=12"),
		"dump in a cloud":  onCluster(t, dumpOfAllStates(), "pool.main.count=12", "controllerManager.cloud-provider=external"),
	} {
		t.Run(name, func(t *testing.T) {
			nodes, autoscaled, err := planning.NodesOf(w.cluster)
			if err != nil {
				t.Fatal(err)
			}
			e, err := scenarios.Start(w.cluster, scenarios.Options{Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = e.Close() }()
			if err := e.RunUntil(t.Context(), scenarios.At(0)); err != nil {
				t.Fatal(err)
			}
			got, want := describeNodes(nodes), describeNodes(api.Items[*corev1.Node](e.Cluster().Store().List(api.Nodes, "", nil)))
			if !slices.Equal(got, want) || autoscaled != (e.Cluster().Topology().Autoscaler != nil) {
				t.Errorf("autoscaled: %v, nodes:\n%s\nwant\n%s", autoscaled, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
			if _, _, err := w.clusterNodes(); err != nil {
				t.Error(err)
			}
		})
	}
}

func BenchmarkClusterNodes(b *testing.B) {
	const pool = "cluster: {nodePools: [{name: gpu, count: 1, capacity: {cpu: 96, memory: 768Gi, nvidia.com/gpu: 8}}]}"
	for _, from := range []struct{ text, setting string }{
		{text: pool, setting: "nodes=1000"},
		{text: pool, setting: "nodes=10000"},
		{text: dumpOfAllStates(), setting: "pool.main.count=1000"},
		{text: dumpOfAllStates(), setting: "pool.main.count=10000"},
	} {
		b.Run(from.setting, func(b *testing.B) {
			w := onCluster(b, from.text, from.setting)
			for b.Loop() {
				if _, _, err := w.clusterNodes(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
