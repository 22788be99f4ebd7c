package fit

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// dumpOf builds the text of a dump.
type dumpOf struct {
	documents []string
	nodes     []string
}

func (d *dumpOf) add(format string, args ...any) *dumpOf {
	d.documents = append(d.documents, fmt.Sprintf(format, args...))
	return d
}

// pool adds nodes with 4 CPUs and 16Gi, in the zones a, b and c in turn. labels and spec are YAML fields.
func (d *dumpOf) pool(name string, count int, labels, spec string) *dumpOf {
	for i := range count {
		node := fmt.Sprint(name, "-", i)
		d.nodes = append(d.nodes, node)
		d.add(`{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %[1]s, kubernetes.io/arch: amd64, kubernetes.io/os: linux,
  eks.amazonaws.com/nodegroup: %s, topology.kubernetes.io/zone: %c, %s}}, spec: {%s},
  status: {capacity: {cpu: 4, memory: 16Gi, pods: 58}, allocatable: {cpu: 4, memory: 16Gi, pods: 58}, conditions: [{type: Ready, status: "True"}]}}`, node, name, 'a'+i%3, labels, spec)
	}
	return d
}

// podSpec returns a pod's spec with a request for CPU and further YAML fields.
func podSpec(cpu, fields string) string {
	return fmt.Sprintf("containers: [{name: main, image: app, resources: {requests: {cpu: %s, memory: 100Mi}}}], %s", cpu, fields)
}

// replicaSet adds a ReplicaSet with a pod on each of the nodes. A pod whose node is "" is pending. running is their spec, if that is
// not the template's.
func (d *dumpOf) replicaSet(name, spec, running string, nodes ...string) *dumpOf {
	d.add(`{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: %s, namespace: default, uid: %[1]s},
  spec: {replicas: %d, selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}}, spec: {%[3]s}}}}`, name, len(nodes), spec)
	if running == "" {
		running = spec
	}
	for i, node := range nodes {
		status := `phase: Running, conditions: [{type: Ready, status: "True"}]`
		if node == "" {
			status = "phase: Pending"
		}
		d.add(`{apiVersion: v1, kind: Pod, metadata: {name: %s-%d, namespace: default, labels: {app: %[1]s},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[1]s, uid: %[1]s, controller: true}]}, spec: {nodeName: %[3]q, %s}, status: {%s}}`, name, i, node, running, status)
	}
	return d
}

// resized replaces the spec of the pod that was added last.
func (d *dumpOf) resized(from, to string) *dumpOf {
	last := &d.documents[len(d.documents)-1]
	*last = strings.Replace(*last, from, to, 1)
	return d
}

// scenario returns the twin, with the manifests in app if that is not empty.
func (d *dumpOf) scenario(t *testing.T, app string) *scenarios.Scenario {
	t.Helper()
	read := func(path string) ([]byte, error) {
		switch path {
		case "dump.yaml":
			return []byte("---\n" + strings.Join(d.documents, "\n---\n")), nil
		case "app.yaml":
			return []byte("---\n" + app), nil
		}
		return nil, fs.ErrNotExist
	}
	s, err := compose.FromCluster("dump.yaml", compose.ClusterOptions{Read: read})
	if err == nil && app != "" {
		s, err = scenarios.FromManifests([]string{"app.yaml"}, manifests.Options{Cluster: s, Read: read})
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}
