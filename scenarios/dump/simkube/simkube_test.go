package simkube_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tinylib/msgp/msgp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/simkube"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// pack turns YAML into MessagePack.
func pack(t *testing.T, data []byte, text string) []byte {
	var value any
	err := yaml.Unmarshal([]byte(text), &value)
	if err == nil {
		data, err = msgp.AppendIntf(data, value)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// encode returns a trace. Each owner is followed by its pods.
func encode(t *testing.T, version int, events string, owners ...string) []byte {
	data := msgp.AppendInt(msgp.AppendString(msgp.AppendMapHeader(nil, 3), "version"), version)
	data = pack(t, msgp.AppendString(data, "events"), events)
	data = msgp.AppendMapHeader(msgp.AppendString(data, "pod_lifecycles"), uint32(len(owners)/2))
	for owner := range slices.Chunk(owners, 2) {
		data = pack(t, msgp.AppendUint64(msgp.AppendMapHeader(pack(t, data, owner[0]), 1), 1<<63), owner[1])
	}
	return data
}

func read(t *testing.T, data []byte, start ...api.Object) (*dump.Dump, error) {
	path := filepath.Join(t.TempDir(), "trace")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return simkube.Read(path, &dump.Dump{Objects: start})
}

var node = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n1"}}

const events = `
- ts: 1000
  applied_objs:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 1}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {a: hunter2}}
  - {apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: shop}}
- ts: 1010
  applied_objs:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 3}}
  - {apiVersion: v1, kind: Pod, metadata: {name: once, namespace: data}, spec: &spec {restartPolicy: Never, containers: [{image: "a:1"}]}}
  - {apiVersion: batch/v1, kind: Job, metadata: {name: train, namespace: data}, spec: {template: {spec: *spec}}}
- ts: 1030
  deleted_objs:
  - {apiVersion: v1, kind: Pod, metadata: {name: once, namespace: data}}
  - {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}}
`

// encodeIndexed returns a trace of version 3.
func encodeIndexed(t *testing.T, index string) []byte {
	data := msgp.AppendInt(msgp.AppendString(msgp.AppendMapHeader(nil, 3), "version"), 3)
	return pack(t, msgp.AppendString(pack(t, msgp.AppendString(data, "events"), events), "index"), index)
}

func TestATraceBecomesChangesAndPods(t *testing.T) {
	t.Run("version 2", func(t *testing.T) {
		checkChangesAndPods(t, encode(t, 2, events,
			"[batch/v1.Job, data/train]", "[{Finished: [1011, 1050]}, Empty, {Running: 1020}]",
			"[v1.Pod, data/once]", "[{Finished: [1012, 1015]}]"))
	})
	t.Run("version 3", func(t *testing.T) {
		checkChangesAndPods(t, encodeIndexed(t, `
apps/v1.Deployment: {shop/web: {"1000": []}}
batch/v1.Job:
  data/train:
    "1010": [{lifecycle: {Finished: [1011, 1050]}, metrics: {containers: {main: {cpu: [0.5]}}}}, {lifecycle: Empty}]
    "1018": [{lifecycle: {Running: 1020}}]
v1.Pod: {data/once: {"1010": [{lifecycle: {Finished: [1012, 1015]}}]}}`))
	})
}

func checkChangesAndPods(t *testing.T, data []byte) {
	d, err := read(t, data, node, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "of-the-dump"}})
	if err != nil || !simkube.Is(data[:10]) || simkube.Is([]byte(`{"version":2}`)) {
		t.Fatal("the trace is not recognised:", err)
	}
	h := d.History
	got := []string{fmt.Sprintln(d.Time.Unix(), h.Source, h.End, h.Omissions)}
	for _, o := range d.Objects {
		got = append(got, fmt.Sprintln(api.ResourceOf(o).Kind, o.GetName()))
	}
	for _, c := range h.Changes {
		got = append(got, fmt.Sprintln(c.At, c.Verb, c.Object.GetName(), c.Fields, c.Finished))
	}
	for _, p := range h.Pods {
		got = append(got, fmt.Sprintln(p.Owner, p.Image, p.At[history.Running], p.At[history.Ended]))
	}
	const want = `1000 SimKube trace 50000 [{changes of custom objects 1} {changes of objects of the kind ConfigMap 1}]
Node n1
Namespace data
Namespace shop
0 create web [] false
10000 update web [spec.replicas] false
10000 create once [] false
10000 create train [] false
30000 delete once [] true
30000 delete web [] false
{Job data train} a:1 11000 50000
{Pod data once} a:1 12000 15000
{Job data train} a:1 20000 -2
`
	if diff := cmp.Diff(want, strings.Join(got, "")); diff != "" {
		t.Error(diff)
	}
}

func TestABadTraceGetsAnErrorWithoutItsValues(t *testing.T) {
	whole := encode(t, 2, events)
	for want, data := range map[string][]byte{
		"not a trace":               []byte("hunter2"),
		"damaged":                   append(slices.Clone(whole), 0),
		"version: want 2 or 3":      encode(t, 4, events),
		"index: want lists":         encodeIndexed(t, "{v1.Pod: {a/b: {'1': [{hunter2: 1}]}}}"),
		"with SimKube 2":            pack(t, nil, "[{trackedObjects: {}}, [], {}, {}]"),
		"at least one event":        encode(t, 2, "[]"),
		"events[0]: want ts":        encode(t, 2, "[{ts: hunter2}]"),
		"events[1].ts":              encode(t, 2, "[{ts: 2}, {ts: 1}]"),
		"cannot be replayed":        encode(t, 2, "[{ts: 1}, {ts: 9000000}]"),
		"events[0].applied_objs[0]": encode(t, 2, strings.Replace(events, "replicas: 1", "replicas: hunter2", 1)),
		"events[0].deleted_objs[0]": encode(t, 2, "[{ts: 1, deleted_objs: [hunter2]}]"),
		"pod_lifecycles":            encode(t, 2, events, "[v1.Pod, a/b]", "[{Finished: hunter2}]"),
	} {
		if _, err := read(t, data, node); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
	for size := 10; size < len(whole); size += 7 {
		if _, err := read(t, whole[:size], node); err == nil || !strings.Contains(err.Error(), "is truncated") {
			t.Errorf("the first %d bytes: got %v", size, err)
		}
	}
	if _, err := read(t, whole); err == nil || !strings.Contains(err.Error(), "--from") {
		t.Errorf("without nodes: got %v", err)
	}
}
