package importer

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// survivors returns the fields whose markers are in a file, with one line for each type.
func survivors(file string) string {
	for _, encoded := range regexp.MustCompile(`"QEBA[\w+/=]+`).FindAllString(file, -1) { // @@@ in base64
		decoded, _ := base64.StdEncoding.DecodeString(encoded[1:])
		file += string(decoded) + " "
	}
	fields := map[string][]string{}
	for _, match := range regexp.MustCompile(`@@@(\w+)\.([\w()]+)`).FindAllStringSubmatch(file, -1) {
		fields[match[1]] = append(fields[match[1]], match[2])
	}
	var list strings.Builder
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		fmt.Fprintln(&list, name, strings.Join(slices.Compact(slices.Sorted(slices.Values(fields[name]))), " "))
	}
	return list.String()
}

const nginxPrefix = "nginx.ingress.kubernetes.io/"

func marker(field string) string { return "@@@" + field }

// A field that is new in the list must be a name or an enumeration, or be read by the simulation. `make generate` rewrites the list.
func TestTheFieldsInWhichAMarkerSurvives(t *testing.T) {
	const golden = "testdata/survivors.txt"
	d := &dump.Dump{}
	for _, r := range api.Resources() {
		if r.IsStored() && r != api.Events && r != api.EventsV1 {
			o := r.New()
			plant(reflect.ValueOf(o).Elem(), "", marker)
			applied, err := api.Encode(o)
			check(t, err)
			o.GetAnnotations()[corev1.LastAppliedConfigAnnotation] = string(applied)
			d.Objects = append(d.Objects, o)
		}
	}
	got := survivors(scrubbed(t, d, false))
	if os.Getenv("UPDATE_SCRIPTS") != "" {
		check(t, os.WriteFile(golden, []byte(got), 0o600))
	}
	want, err := os.ReadFile(golden)
	check(t, err)
	if !slices.Equal(strings.Fields(got), strings.Fields(string(want))) {
		t.Errorf("the marker survives in other fields than those of %s:\n%s", golden, got)
	}
}

func TestCustomObjectsKeepOnlyMetadataAndKeys(t *testing.T) {
	var spec corev1.PodSpec
	plant(reflect.ValueOf(&spec).Elem(), "", marker)
	data, err := json.Marshal(spec)
	check(t, err)
	d := &dump.Dump{}
	for _, kind := range append(simulatedKinds(), api.Pods.GroupKind()) {
		o := &unstructured.Unstructured{}
		check(t, json.Unmarshal(fmt.Appendf(nil, `{"spec": {"template": {"spec": %s}}, "status": %[1]s}`, data), &o.Object))
		if kind.Group == "" {
			kind.Group = "example.com"
		}
		o.SetGroupVersionKind(kind.WithVersion("v1"))
		o.SetName(marker("ObjectMeta.name"))
		d.Custom = append(d.Custom, o)
	}
	if got := regexp.MustCompile(`(?m)^\w+( \w+\(keys\))+\n`).ReplaceAllString(survivors(scrubbed(t, d, false)), ""); got != "ObjectMeta annotations(keys) labels(keys) name\n" {
		t.Error(got)
	}
}

func TestWhatTheSimulationReadsSurvives(t *testing.T) {
	const configMap, nodeClass = "apiVersion: v1, kind: ConfigMap, metadata: ", "apiVersion: karpenter.k8s.aws/v1, kind: EC2NodeClass, metadata: {name: a}, spec: "
	for _, c := range []struct{ object, want string }{
		{configMap + `{name: cluster-autoscaler-status}, data: {status: "{message: canary, nodeGroups: [{name: 'https://canary/gke-a', health: {minSize: 3, maxSize: 9}}]}"}`,
			`"status":"{"nodeGroups":[{"name":"gke-a","health":{"minSize":3,"maxSize":9}}]}"`},
		{configMap + `{name: cluster-autoscaler-priority-expander}, data: {priorities: "10: [.*spot.*] # canary"}`, `expander"},"data":{"priorities":"{"10":[".*spot.*"]}"`},
		{configMap + `{name: ingress-nginx-controller, namespace: ingress-nginx}, data: {proxy-read-timeout: "5", http-snippet: canary}`, `"proxy-read-timeout":"5"`},
		{"apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a, annotations: {" + nginxPrefix + "rewrite-target: /api}}, spec: {rules: [{http: {paths: [{path: /api}]}}]}", `target":"/api"`},
		{"apiVersion: v1, kind: Node, metadata: {name: a}, spec: {providerID: 'aws:///canary'}", `"providerID":"aws://hash-`},
		{"apiVersion: v1, kind: Pod, metadata: {name: a}, status: {reason: Evicted, conditions: [{reason: a canary, message: canary}]}", `"reason":"Evicted"`},
		{"apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {dnsConfig: {options: [{name: ndots, value: '2'}]}}", `{"name":"ndots","value":"2"}`},
		{"apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: a}, spec: {disruption: {budgets: [{nodes: 10%, schedule: 0 9 * * mon}]}, limits: {memory: '17179869184'}}",
			`"disruption":{"budgets":[{"nodes":"10%","schedule":"0 9 * * mon"}]},"limits":{"memory":"17179869184"}`},
		{nodeClass + "{userData: canary, tags: {name: canary}, blockDeviceMappings: [{deviceName: /dev/xvda, ebs: {volumeSize: 80Gi}}]}",
			`"blockDeviceMappings":[{"deviceName":"/dev/xvda","ebs":{"volumeSize":"80Gi"}}]`},
		{nodeClass + "{tags: {name: 4711}}", `:{"name":"hash-`},
		{nodeClass + "{kubelet: {evictionHard: {nodefs.available: 5%}}}", `"EC2NodeClass","metadata":{"name":"a"},"spec":{"kubelet":{"evictionHard":{"nodefs.available":"5%"}}}`},
	} {
		for _, anonymize := range []bool{false, true} {
			file := strings.ReplaceAll(scrubbed(t, read(t, "{"+c.object+"}"), anonymize), `\"`, `"`)
			if requireNoCanary(t, file); !strings.Contains(file, c.want) {
				t.Errorf("anonymize=%v: want %s in\n%s", anonymize, c.want, file)
			}
		}
	}
}

func TestHooksAndProbesKeepTheirEffect(t *testing.T) {
	const exec = `{exec: {command: [sh, -c, "echo canary; sleep 2; exit 3"]}}`
	d := read(t, "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{readinessProbe: "+exec+
		", lifecycle: {preStop: "+exec+"}}]}}")
	requireNoCanary(t, scrubbed(t, d, false))
	c := api.PodSpecOf(d.Objects[0]).Containers[0]
	for _, command := range [][]string{c.ReadinessProbe.Exec.Command, c.Lifecycle.PreStop.Exec.Command} {
		if got, _ := runtime.ResultOf(command); got.Takes.Seconds() != 2 || got.ExitCode != 3 {
			t.Errorf("%q: %+v", command, got)
		}
	}
}

func TestCommandsKeepTheirEffect(t *testing.T) {
	for _, fields := range []string{
		`command: [sleep], args: ["3600"]`, `args: [sleep, infinity]`, `command: [sh, -ec, "echo canary; sleep 1.5m; false"]`, `command: ["true"]`,
		`command: [/canary/pause]`, `image: agnhost, args: [pause]`, `image: pause`, `command: [sh, -c, "canary; sleep 5"]`,
	} {
		d := read(t, "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{"+fields+"}]}}")
		effect := func() *runtime.Command {
			spec := api.PodSpecOf(d.Objects[0])
			return runtime.CommandOf(spec, &spec.Containers[0])
		}
		want := effect()
		for _, anonymize := range []bool{false, true} {
			if requireNoCanary(t, scrubbed(t, d, anonymize)); !reflect.DeepEqual(effect(), want) {
				t.Errorf("%s: got %+v, want %+v", fields, effect(), want)
			}
		}
	}
}
