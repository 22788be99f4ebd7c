package importer

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

const canary = "canary"

// plant puts the marker of its field into every string of a value, with one element in each slice and map.
func plant(v reflect.Value, field string, marker func(field string) string) {
	switch p := v.Addr().Interface().(type) {
	case *apiresource.Quantity, *metav1.Time, *metav1.MicroTime, *[]metav1.ManagedFieldsEntry, *metav1.TypeMeta:
		return
	case *intstr.IntOrString:
		*p = intstr.FromString(marker(field))
		return
	case *runtime.RawExtension:
		p.Raw = fmt.Appendf(nil, `{%q: [%q], "name": %[2]q}`, marker(field+"(keys)"), marker(field))
		return
	case *apiextensionsv1.JSONSchemaProps:
		p.Description = marker(field)
		return
	case *[]byte:
		*p = []byte(marker(field))
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(marker(field))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		plant(v.Elem(), field, marker)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		plant(v.Index(0), field, marker)
	case reflect.Map:
		key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		plant(key, field+"(keys)", marker)
		plant(element, field, marker)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, element)
	case reflect.Struct:
		for f, inner := range v.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			plant(inner, v.Type().Name()+"."+name, marker)
		}
	}
}

func scrubbed(t *testing.T, d *dump.Dump, anonymize bool) string {
	t.Helper()
	var file bytes.Buffer
	check(t, Scrub(t.Context(), d, anonymize))
	check(t, d.Write(&file))
	return file.String()
}

func requireNoCanary(t *testing.T, file string) {
	t.Helper()
	for _, form := range []string{canary, "Canary", base64.StdEncoding.EncodeToString([]byte(canary))} {
		if at := strings.Index(file, form); at >= 0 {
			t.Errorf("leaked: %s", file[max(0, at-200):at+len(form)])
		}
	}
}

func TestAnonymizeLeavesNoStringOfAnyField(t *testing.T) {
	d := &dump.Dump{
		ServerVersion: "v1.33.0-canary", Listed: []schema.GroupKind{{Group: "canary.com", Kind: "Canary"}}, Gaps: []dump.Gap{{Group: canary, Kind: canary, Namespace: canary}},
		Usage: map[string]corev1.ResourceList{"canary/canary/canary": {canary: {}}},
	}
	for _, r := range api.Resources() {
		o := r.New()
		plant(reflect.ValueOf(o).Elem(), "", func(string) string { return canary })
		applied, err := api.Encode(o)
		check(t, err)
		o.GetAnnotations()[corev1.LastAppliedConfigAnnotation] = string(applied)
		d.Objects = append(d.Objects, o)
		// The same fields in a kind that is unknown, and in one of Karpenter.
		for _, kind := range []schema.GroupVersionKind{{Group: "canary.com", Version: "v1", Kind: "Canary"}, simulatedKinds()[0].WithVersion("v1")} {
			custom := &unstructured.Unstructured{}
			check(t, json.Unmarshal(applied, &custom.Object))
			custom.SetGroupVersionKind(kind)
			d.Custom = append(d.Custom, custom)
		}
	}
	requireNoCanary(t, scrubbed(t, d, true))
}

func read(t *testing.T, text string) *dump.Dump {
	t.Helper()
	d, err := dump.Read(func(path string) ([]byte, error) {
		if path != "in" {
			return nil, os.ErrNotExist
		}
		return []byte(text), nil
	}, "in")
	check(t, err)
	return d
}

const (
	container = `{name: app, image: web, command: [canary], args: [--a=canary], env: [{name: A, value: canary}],
  livenessProbe: {exec: {command: [canary]}}, readinessProbe: {httpGet: {port: 80, path: "/canary?canary", httpHeaders: [{name: A, value: canary}]}},
  lifecycle: {preStop: {exec: {command: [sh, -c, "curl canary; sleep 15"]}}}}`
	template = `{metadata: {labels: {app: web}, annotations: {vault/template: canary}}, spec: {containers: [` + container + `], initContainers: [` + container + `]}}`
)

func TestValuesAreHashedWhereverTheyOccur(t *testing.T) {
	var documents []string
	for i, object := range []string{
		"apiVersion: v1, kind: ConfigMap, data: {a: canary}, binaryData: {b: Y2FuYXJ5}",
		"apiVersion: v1, kind: Secret, data: {a: Y2FuYXJ5}, stringData: {b: canary}",
		"apiVersion: v1, kind: Pod, spec: {ephemeralContainers: [" + container + "], volumes: [{name: v, csi: {volumeAttributes: {a: canary}}}]}, " +
			"status: {containerStatuses: [{lastState: {terminated: {message: canary}}, state: {waiting: {message: canary}}}]}",
		"apiVersion: v1, kind: PersistentVolume, spec: {mountOptions: [password=canary]}",
		"apiVersion: storage.k8s.io/v1, kind: StorageClass, mountOptions: [--account-key=canary]",
		"apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {annotations: {ingress.kubernetes.io/custom-request-headers: 'Authorization:Bearer canary'}}",
		"apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, parameters: {password: canary}",
		"apiVersion: apps/v1, kind: Deployment, status: {conditions: [{message: canary}]}",
		"apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, webhooks: [{clientConfig: {url: 'https://a/canary'}}]",
		"apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, spec: {validations: [{expression: canary, messageExpression: canary}], " +
			"variables: [{expression: canary}], auditAnnotations: [{valueExpression: canary}]}",
		"apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, spec: {mutations: [{applyConfiguration: {expression: canary}, jsonPatch: {expression: canary}}]}",
		"apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {annotations: {service.beta.kubernetes.io/api-key: canary, prometheus.io/param_a: canary, " +
			"prometheus.io/path: '/m?a=canary', cert-manager.io/secret: canary, nginx.ingress.kubernetes.io/permanent-redirect: 'https://a/canary'}}",
		"apiVersion: batch/v1, kind: CronJob, spec: {jobTemplate: {spec: {template: " + template + "}}}",
		"apiVersion: apps/v1, kind: ControllerRevision, data: {spec: {template: " + template + "}}",
		"apiVersion: argoproj.io/v1alpha1, kind: Rollout, spec: {template: " + template + "}",
		"apiVersion: keda.sh/v1alpha1, kind: ScaledObject, spec: {triggers: [{type: redis, metadata: {address: canary, listLength: '7'}}]}",
		"apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, spec: {rules: [{matches: [{headers: [{name: a, value: canary}]}]}]}",
		"apiVersion: example.com/v1, kind: Database, spec: {url: canary, tls: {key: canary}, values: {name: canary}, env: {name: canary}, password: 4711471147}",
	} {
		applied, err := yaml.YAMLToJSON([]byte("{" + object + "}"))
		check(t, err)
		object, _, _ = strings.Cut(object, ", metadata: {annotations") // Those stay in the applied configuration.
		documents = append(documents, fmt.Sprintf("{%s, metadata: {name: o%d, annotations: {%s: %[4]q, kapp.k14s.io/original: %[4]q, kubernetes.io/change-cause: canary}}}",
			object, i, corev1.LastAppliedConfigAnnotation, applied))
	}
	file := scrubbed(t, read(t, strings.Join(documents, "\n---\n")), false)
	requireNoCanary(t, strings.ReplaceAll(file, "4711471147", canary))
	for _, kept := range []string{`"sleep 15"]`, `"image":"web"`, `\"image\":\"web\"`, `"app":"web"`, `"hashed":true`} {
		if !strings.Contains(file, kept) {
			t.Errorf("%s is lost", kept)
		}
	}
}

func TestRevisionsStayEqualOrDifferent(t *testing.T) {
	for _, anonymize := range []bool{false, true} {
		var current corev1.PodTemplateSpec
		check(t, yaml.Unmarshal([]byte(template), &current))
		old := current.DeepCopy()
		old.Spec.Containers[0].Env[0].Value = "other"
		revision := func(name string, t *corev1.PodTemplateSpec) *appsv1.ControllerRevision {
			return &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: runtime.RawExtension{Raw: history.Patch(t)}}
		}
		d := &dump.Dump{Objects: []api.Object{&appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Template: current}}, revision("a", &current), revision("b", old)}}
		check(t, Scrub(t.Context(), d, anonymize))
		patch := history.Patch(api.PodTemplate(d.Objects[0]))
		if !history.Holds(d.Objects[1].(*appsv1.ControllerRevision), patch) || history.Holds(d.Objects[2].(*appsv1.ControllerRevision), patch) {
			t.Errorf("anonymize %v: the template is %s, the revisions are %v", anonymize, patch, d.Objects[1:])
		}
	}
}

func TestEachImportHasItsOwnKey(t *testing.T) {
	const text = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {a: b}}"
	if first, second := scrubbed(t, read(t, text), false), scrubbed(t, read(t, text), false); first == second {
		t.Error("a hash can be found by trying values")
	}
}

func TestDefinitionsKeepTheirScaleButNoSchema(t *testing.T) {
	file := scrubbed(t, read(t, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}, spec: {group: example.com, names: {kind: A},
  versions: [{name: v1, schema: {openAPIV3Schema: {items: {enum: [canary]}}}, subresources: {scale: {specReplicasPath: .spec.instances}}}]}}
---
{apiVersion: example.com/v1, kind: A, metadata: {name: a}, spec: {instances: 3, pin: 1234}}`), false)
	if !strings.Contains(file, `".spec.instances"`) || !strings.Contains(file, `"instances":3,"pin":"hash-`) || strings.Contains(file, "enum") {
		t.Error(file)
	}
}

func TestAddressesAndLongNumbersAreReplacedInAnyPlace(t *testing.T) {
	file := scrubbed(t, read(t, `
apiVersion: v1
kind: Node
metadata: {name: node-203-0-113-77, annotations: {alpha.kubernetes.io/provided-node-ip: "2001:db8:4242::77,203.0.113.77"}}
status: {addresses: [{address: "[2001:db8:4242::77]:80"}]}
---
{apiVersion: v1, kind: Pod, metadata: {name: db-15-4-2-0}, spec: {nodeName: node-203-0-113-77, hostname: static-198-51-100-7.example.com}}
---
{apiVersion: example.com/v1, kind: A, metadata: {name: a}, spec: {account: 123456789012, ratio: -0.25, replicas: 3}}`), true)
	for text, want := range map[string]bool{
		"db8:4242": false, "203.0.113.77": false, "203-0-113-77": false, "198-51-100-7.": false, "123456789012": false,
		"db-15-4-2-0": true, `"replicas":3`: true, ":-0.25": false,
	} {
		if strings.Contains(file, text) != want {
			t.Errorf("%s stays: want %v\n%s", text, want, file)
		}
	}
}

func TestAnonymizingKeepsTheKindsThatAreSimulated(t *testing.T) {
	d := &dump.Dump{Listed: simulatedKinds()}
	check(t, Scrub(t.Context(), d, true))
	if !reflect.DeepEqual(d.Listed, simulatedKinds()) {
		t.Errorf("they become %v", d.Listed)
	}
}
