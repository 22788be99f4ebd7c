package typedjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"pgregory.net/rapid"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func oneOf[T any](t *rapid.T, values ...T) T { return rapid.SampledFrom(values).Draw(t, "choice") }

func encode(t *rapid.T, value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// fill sets random fields, at any depth.
func fill(t *rapid.T, v reflect.Value) {
	switch p := v.Addr().Interface().(type) {
	case *metav1.Time:
		p.Time = oneOf(t, time.Time{}, time.Unix(1_780_000_000, 5))
	case *resource.Quantity:
		*p = resource.MustParse(oneOf(t, "0", "1000m", "1Gi"))
	case *intstr.IntOrString:
		*p = intstr.Parse(oneOf(t, "80", "<http>"))
	case *metav1.FieldsV1:
		_ = p.UnmarshalJSON([]byte(`{"f:a":{}}`)) // It only copies.
	default:
		fillByKind(t, v)
	}
}

func fillByKind(t *rapid.T, v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(oneOf(t, "a", "", "<ü\xff"))
	case reflect.Bool:
		v.SetBool(oneOf(t, true, false))
	case reflect.Int32, reflect.Int64:
		v.SetInt(oneOf[int64](t, 0, -7))
	case reflect.Pointer:
		unshare(v)
		fill(t, v.Elem())
	case reflect.Slice, reflect.Map:
		unshare(v)
		for i := range oneOf(t, 1, 0, 2) {
			element := reflect.New(v.Type().Elem()).Elem()
			if fill(t, element); v.Kind() == reflect.Map {
				v.SetMapIndex(reflect.ValueOf(fmt.Sprint(i)).Convert(v.Type().Key()), element)
			} else {
				v.Set(reflect.Append(v, element))
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if oneOf(t, true, false) {
				fill(t, v.Field(i))
			}
		}
	}
}

func TestGenericEqualsDecodedJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		obj := oneOf(t, api.Pods, api.Nodes).New()
		fill(t, reflect.ValueOf(obj).Elem())
		got, err := Generic(obj, &Parts{whole: true})
		if want, _ := decode(encode(t, obj)); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %v, %v\nwant %v", got, err, want)
		}
	})
}

func TestParsingOutlinesEqualsParsingTexts(t *testing.T) {
	p := Parser{ToJSON: yaml.YAMLToJSON}
	scalars := rapid.OneOf(rapid.StringMatching(`[0-2abex.:/_-]{5,9}`), rapid.StringMatching(`"[a :#'"\\<ü/]{0,4}"`), rapid.SampledFrom([]string{
		"Running", `"web"`, "false", "Null", "10.0.0.1", "1.5e-10", "0x10ab", "123456", "2026-01-02T03:04:05.6Z", "2026-01-02", "12:30:45", "Infinity",
		placeholder + "0", `"Placeholder\x5f0"`, "several words", "",
	}))
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			var text []byte
			for range oneOf(t, 1, 2, 3) {
				form := oneOf(t, "a: %s", "b: %s", "c:\n- d: %s", "e: {f: %s, g: 1}", `h: {"i":%s}`, "j: |\n  k: %s", "l: 'm: %s\n '", "o: \"p: %s\n \"",
					"# q: %s", "r: &r\n  s: %s\nt: *r", "u: %s\n  more", "v: %s, 1", "w: !!int %s", "x:%s", "? z\n: %s", "  a: %s", "<<: %s")
				text = fmt.Appendf(text, form+"\n", scalars.Draw(t, "scalar"))
			}
			want, wantErr := yaml.YAMLToJSON(text)
			d, err := p.Parse(text)
			if fmt.Sprint(err) != fmt.Sprint(wantErr) || !bytes.Equal(d.JSON(), want) || d.SizeBytes() != len(want) {
				t.Fatalf("%s\n got %s (%d bytes), %v\nwant %s, %v", text, d.JSON(), d.SizeBytes(), err, want, wantErr)
			}
		}
	})
}

func TestOnlyTheFirstTextOfAnOutlineAndTheOutlineAreParsed(t *testing.T) {
	calls := 0
	p := Parser{ToJSON: func(text []byte) ([]byte, error) { calls++; return yaml.YAMLToJSON(text) }}
	var all []Document
	for i := range 3 {
		d, err := p.Parse(fmt.Appendf(nil, "a: \"%d\"\nb: {c: worker-%[1]d}\nd: 10.0.0.%[1]d\n", i))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, d)
	}
	if first := string(all[0].JSON()); calls != 2 || first != `{"a":"0","b":{"c":"worker-0"},"d":"10.0.0.0"}` {
		t.Errorf("parsed %d times, and the first document is %s", calls, first)
	}
}

// members has the entries of the maps in patches of a pod. The name of another map stands for that map.
var members = map[string][]string{
	"":         {"status", "status", "status", "metadata", "spec", "status: null", "Status: {}", "kind: Node"},
	"metadata": {"labels", "labels", "labels: null", "finalizers: [a]", "finalizers: [b]", "uid: other", "generation: 3", "generation: x"},
	"labels":   {"a: first-value", "a/b: c", "a: null", `b: "<"`, "a: 1", "$patch: replace"},
	"spec": {
		"overhead: {cpu: 1}", `overhead: {cpu: "1500m", memory: 1Gi}`, "overhead: {cpu: null}", "priority: 3", "priority: 1.5", "overhead: {cpu: {}}",
		"containers: [{name: a, ports: [{containerPort: 80}]}]", "containers: [{name: a, livenessProbe: {tcpSocket: {port: 80}}}]",
		"containers: [{name: b, resources: {limits: {cpu: null}}}]", "securityContext: {runAsUser: 1}", "securityContext: {runAsGroup: 2}", "volumes: [{name: v}]",
	},
	"status": {
		"conditions", "conditions", "conditions", "phase: Running", `startTime: "2026-01-02T03:04:05.6+01:00"`, "startTime: null", "startTime: soon",
		"containerStatuses: [{name: a, started: true, state: {running: {}}}]", "containerStatuses: [{name: b, state: null}]", "containerStatuses: [null]",
		"podIPs: [{ip: 10.0.0.1}]", "podIPs: [{ip: a}, {ip: a}]", "podIPs: [{}]", "podIPs: {}", "conditions: [{type: A, $patch: delete}]", "typo: 1",
	},
}

func drawMerge(t *rapid.T, name string) string {
	var parts []string
	if name == "conditions" {
		for _, key := range rapid.Permutation(strings.Fields("A B C D E")).Draw(t, "keys")[:oneOf(t, 3, 2, 4, 1, 0, 5)] {
			parts = append(parts, "{type: "+key+", "+oneOf(t, `status: "True"`, "reason: Started", "reason: null")+"}")
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	for range oneOf(t, 1, 2) {
		part := oneOf(t, members[name]...)
		if !strings.Contains(part, ":") {
			part += ": " + drawMerge(t, part)
		}
		parts = append(parts, part)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func drawOperations(t *rapid.T) (text string) {
	for range oneOf(t, 1, 2, 3) {
		text += fmt.Sprintf("- {op: %s, path: %s}\n", oneOf(t, "add", "add", "replace", "remove", "test"), oneOf(t,
			"/status/phase, value: Failed", "/status/conditions/-, value: {type: F}", "/status/conditions/0, value: {type: G}",
			"/status/conditions/1/status, value: Unknown", "/status/conditions/0/status, value: Unknown", "/status/conditions/2, value: {}",
			"/status/conditions, value: []", "/status, value: {}", "/metadata/labels/a~1b, value: d", "/metadata/labels, value: {a: b}",
			"/spec/securityContext/runAsUser, value: 5", "/spec/containers/-, value: {name: c}", "/status/phase/a, value: b", "/status/phase", "/typo, value: 1"))
	}
	return text
}

// patchByLibrary returns the pod as it is read back after the patch.
func patchByLibrary(t types.PatchType, before, patch []byte) (_ api.Object, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("malformed patch: %v", value)
		}
	}()
	var after []byte
	var operations jsonpatch.Patch
	pod := &corev1.Pod{}
	switch t {
	case types.StrategicMergePatchType:
		after, err = strategicpatch.StrategicMergePatch(before, patch, pod)
	case types.MergePatchType:
		after, err = jsonpatch.MergePatch(before, patch)
	default:
		if operations, err = jsonpatch.DecodePatch(patch); err == nil {
			after, err = operations.Apply(before)
		}
	}
	strict, decodeErr := kjson.UnmarshalStrict(after, pod)
	stored, encodeErr := json.Marshal(pod)
	err = errors.Join(append(strict, err, decodeErr, encodeErr, json.Unmarshal(stored, pod))...)
	api.NormaliseTimes(pod)
	return pod, err
}

func TestPatchesEqualThoseOfTheLibraries(t *testing.T) {
	p, applied := Parser{ToJSON: yaml.YAMLToJSON}, map[types.PatchType]int{}
	all := []types.PatchType{types.StrategicMergePatchType, types.MergePatchType, types.JSONPatchType}
	rapid.Check(t, func(t *rapid.T) {
		obj := api.Pods.New()
		for range 20 {
			kind, text := oneOf(t, all...), drawMerge(t, "")
			if kind == types.JSONPatchType {
				text = drawOperations(t)
			}
			d, err := p.Parse([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			before := encode(t, obj)
			got := d.Patch(kind, obj)
			if after := encode(t, obj); !bytes.Equal(before, after) {
				t.Fatalf("%s modified %s to %s", text, before, after)
			}
			if got == nil {
				continue
			}
			want, err := patchByLibrary(kind, before, d.JSON())
			if err != nil || !bytes.Equal(encode(t, got), encode(t, want)) || !reflect.DeepEqual(got.(*corev1.Pod).Status.StartTime, want.(*corev1.Pod).Status.StartTime) {
				t.Fatalf("%s %s on %s:\n got %s\nwant %s, %v", kind, text, before, encode(t, got), encode(t, want), err)
			}
			obj = got
			applied[kind]++
		}
	})
	if len(applied) != len(all) {
		t.Errorf("applied only %v", applied)
	}
}
