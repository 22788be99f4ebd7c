package cluster_test

import (
	"encoding/binary"
	"encoding/json"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	maps          = "/api/v1/namespaces/default/configmaps"
	tableAccepted = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"
	protobuf      = "application/vnd.kubernetes.protobuf"
)

// kubectl get asks for tables, of lists, single objects and watches; in these, only the first table says what its columns are.
func TestTables(t *testing.T) {
	w := bootREST(t)
	watch, _ := w.send("GET "+maps+"?watch=1&fieldSelector=metadata.name%3Dx", "", "Accept", tableAccepted)
	w.send("POST "+maps, `{"metadata":{"name":"x"},"data":{"a":"1","b":"2"}}`)
	w.send("PATCH "+maps+"/x", `{"data":{"c":"3"}}`, "Content-Type", "application/merge-patch+json")
	one, _ := w.send("GET "+maps+"/x", "", "Accept", tableAccepted)
	bare, _ := w.send("GET "+maps+"/x?includeObject=None", "", "Accept", tableAccepted)
	many, _ := w.send("GET "+maps+"?fieldSelector=metadata.name%3Dx", "", "Accept", tableAccepted)
	const cells = `"cells":["x",3,"1s"]`
	const columns = `"columnDefinitions":[{"name":"Name","type":"string","format":"name","description":"","priority":0},{"name":"Data","type":"string",`
	for what, a := range map[string]*reply{"one": one, "many": many, "bare": bare} {
		if got := a.body.String(); !strings.Contains(got, columns) || !strings.Contains(got, `"rows":[{"cells":["x",3,"`) {
			t.Errorf("%s: %d %s\nwant %s", what, a.status, got, cells)
		}
	}
	if got := bare.body.String(); !strings.Contains(got, `"object":null`) {
		t.Errorf("with includeObject=None: %s", got)
	}
	if got := many.body.String(); !strings.Contains(got, `"object":{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":{"name":"x"`) {
		t.Errorf("without includeObject: %s", got)
	}
	lines := strings.Split(strings.TrimSpace(watch.body.String()), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], columns) || !strings.Contains(lines[1], `"type":"MODIFIED","object":{"kind":"Table"`) || !strings.Contains(lines[1], `"columnDefinitions":null`) {
		t.Errorf("watch: %s", watch.body.String())
	}
}

func TestReviewsHaveNoTable(t *testing.T) {
	w := bootREST(t)
	const table = "application/json;as=Table;v=v1;g=meta.k8s.io"
	for accept, want := range map[string]int{table: 406, table + ",application/json": 201} {
		if a, _ := w.send("POST /apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", "Accept", accept); a.status != want {
			t.Errorf("%s: %d %s", accept, a.status, a.body.String())
		}
	}
}

// What is written in protobuf and YAML is what JSON says.
func TestEncodings(t *testing.T) {
	w := bootREST(t)
	made := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "x"}, Data: map[string]string{"k": "1"}}
	body := encodeProtobuf(t, made)
	if a, _ := w.send("POST "+maps, string(body), "Content-Type", protobuf); a.status != 201 {
		t.Fatalf("a body in protobuf: %d %s", a.status, a.body.String())
	}
	var want corev1.ConfigMap
	asJSON, _ := w.send("GET "+maps+"/x", "")
	if err := json.Unmarshal([]byte(asJSON.body.String()), &want); err != nil {
		t.Fatal(err)
	}
	binary, _ := w.send("GET "+maps+"/x", "", "Accept", protobuf+",application/json")
	list, _ := w.send("GET "+maps+"?fieldSelector=metadata.name%3Dx", "", "Accept", protobuf)
	text, _ := w.send("GET "+maps+"/x", "", "Accept", "application/yaml")
	watch, _ := w.send("GET "+maps+"?watch=1&fieldSelector=metadata.name%3Dx", "", "Accept", protobuf)
	var fromYAML corev1.ConfigMap
	if err := yaml.Unmarshal([]byte(text.body.String()), &fromYAML); err != nil {
		t.Fatal(err)
	}
	for what, got := range map[string]runtime.Object{
		"protobuf": decode(t, binary.body.String()), "YAML": &fromYAML, "watch": watched(t, watch.body.String()),
		"list": &decode(t, list.body.String()).(*corev1.ConfigMapList).Items[0],
	} {
		m := got.(*corev1.ConfigMap)
		m.TypeMeta = want.TypeMeta
		api.NormaliseTimes(m)
		api.NormaliseTimes(&want)
		if !api.Equal(m, &want) {
			t.Errorf("%s: %+v\nwant %+v", what, m, &want)
		}
	}
	if binary.header.Get("Content-Type") != protobuf || watch.header.Get("Content-Type") != protobuf+";stream=watch" {
		t.Errorf("Content-Type %s and %s", binary.header.Get("Content-Type"), watch.header.Get("Content-Type"))
	}
}

func encodeProtobuf(t *testing.T, o runtime.Object) []byte {
	t.Helper()
	info, _ := runtime.SerializerInfoForMediaType(api.Codecs.SupportedMediaTypes(), protobuf)
	data, err := runtime.Encode(api.Codecs.EncoderForVersion(info.Serializer, schema.GroupVersions{corev1.SchemeGroupVersion, coordinationv1.SchemeGroupVersion}), o)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func decode(t *testing.T, data string) runtime.Object {
	t.Helper()
	o, _, err := api.Codecs.UniversalDeserializer().Decode([]byte(data), nil, nil)
	if err != nil {
		t.Fatalf("%v: %q", err, data)
	}
	return o
}

// watched is the object in the first frame of a watch.
func watched(t *testing.T, data string) runtime.Object {
	t.Helper()
	length := binary.BigEndian.Uint32([]byte(data))
	var e metav1.WatchEvent
	if err := e.Unmarshal([]byte(data[4 : 4+length])); err != nil {
		t.Fatal(err)
	}
	return decode(t, string(e.Object.Raw))
}

// A typo in a manifest is an error, a warning or nothing, as the client asks.
func TestWarnings(t *testing.T) {
	w := bootREST(t)
	for validation, want := range map[string]string{"": `299 - "unknown field \"typo\""`, "Warn": `299 - "unknown field \"typo\""`, "Ignore": ""} {
		a, _ := w.send("POST "+maps+"?dryRun=All&fieldValidation="+validation, `{"metadata":{"name":"y"},"typo":1}`)
		if got := a.header.Get("Warning"); a.status != 201 || got != want {
			t.Errorf("fieldValidation=%s: %d, warning %s, want %s", validation, a.status, got, want)
		}
	}
}

// What client-go asks before anything else.
func TestDiscovery(t *testing.T) {
	const all = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json"
	w := bootREST(t)
	for _, c := range []struct{ path, accept, want string }{
		{"/version", "", `"gitVersion":"` + api.KubernetesVersion},
		{"/readyz", "", "ok"},
		{"/api", "", `"versions":["v1"]`},
		{"/api", all, `{"resource":"nodes","responseKind":{"group":"","version":"v1","kind":"Node"},"scope":"Cluster","singularResource":"node",` +
			`"verbs":["create","delete","deletecollection","get","list","patch","update","watch"],"shortNames":["no"],"subresources":[{"subresource":"proxy",`},
		{"/apis", "", `{"name":"apps","versions":[{"groupVersion":"apps/v1","version":"v1"}],"preferredVersion":{"groupVersion":"apps/v1","version":"v1"}}`},
		{"/apis", all, `{"metadata":{"name":"metrics.k8s.io"},"versions":[{"version":"v1","resources":[{"resource":"nodes",`},
		{"/apis/apps", "", `{"kind":"APIGroup","apiVersion":"v1","name":"apps"`},
		{"/api/v1", "", `{"name":"pods/eviction","singularName":"","namespaced":true,"group":"policy","version":"v1","kind":"Eviction","verbs":["create"]}`},
		{"/apis/apps/v1", "", `{"name":"deployments/scale"`},
		{"/openapi/v3", "", `"apis/apps/v1":{"serverRelativeURL":"/openapi/v3/apis/apps/v1?hash=`},
		{"/openapi/v3/api/v1", "", `"description":"List of containers belonging to the pod.`},
		{"/openapi/v3/api/v1", "", `"x-kubernetes-patch-merge-key":"name","x-kubernetes-patch-strategy":"merge"`},
		{"/openapi/v3/apis/apps/v1", "", `"/apis/apps/v1/namespaces/{namespace}/deployments/{name}":{"delete":{`},
		{"/openapi/v3/apis/none/v1", "", `"code":404`},
		{"/openapi/v3/apis/apps/v1", "", `"application/strategic-merge-patch+json":`},
		{"/openapi/v2", "", `"$ref":"#/definitions/io.k8s.api.core.v1.PodSpec"`},
		{"/apis/none", "", `"code":404`},
		{"/apis/none/v1", "", `"code":404`},
	} {
		a, _ := w.send("GET "+c.path, "", "Accept", c.accept)
		if !strings.Contains(a.body.String(), c.want) {
			t.Errorf("%s: %d %s\nwant %s", c.path, a.status, a.body.String(), c.want)
		}
	}
}

// Requests that client-go would not make. They run in order, on one cluster.
func TestUnusualRequests(t *testing.T) {
	w := bootREST(t)
	w.send("POST "+definitions, restWidgets)
	w.run(10 * time.Second)
	raw := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
		Name: "raw", ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: &metav1.FieldsV1{Raw: []byte("{")}}},
	}}
	for _, c := range []struct{ line, header, value, body, want string }{
		{"POST " + maps, "Accept", "application/yaml", `{"metadata":{"name":"x"},"data":{"a":"\u007f"}}`, `a: "\x7F"`},
		{"POST " + maps, "Content-Type", protobuf, string(encodeProtobuf(t, raw)), `"code":400`},
		{"POST /apis/coordination.k8s.io/v1/namespaces/default/leases", "Content-Type", protobuf,
			string(encodeProtobuf(t, &coordinationv1.Lease{ObjectMeta: raw.ObjectMeta})), "error calling MarshalJSON"},
		{"POST " + maps, "Content-Type", "application/cbor", "\xa0", `"code":415`},
		{"POST /apis/example.com/v1/widgets", "Content-Type", "application/yaml", "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}", `"uid"`},
		{"GET " + maps + "?watch=True", "Accept", "", "", `{"type":"ADDED"`},
		{"GET " + maps + "?watch=False", "Accept", "", "", `"ConfigMapList"`},
		{"GET /apis/apps/v1/deployments?watch=1&sendInitialEvents=1&allowWatchBookmarks=1&resourceVersionMatch=NotOlderThan",
			"Accept", tableAccepted, "", metav1.InitialEventsAnnotationKey},
		{"DELETE /api/v1/configmaps", "Accept", "", "", `"code":405`},
		{"DELETE /api/v1/namespaces/default/status", "Accept", "", "", `"code":405`},
		{"PUT " + maps, "Accept", "", "{}", `"code":405`},
	} {
		if a, _ := w.send(c.line, c.body, c.header, c.value); !strings.Contains(a.body.String(), c.want) {
			t.Errorf("%s: %d %s\nwant %s", c.line, a.status, a.body.String(), c.want)
		}
	}
}
