package runtests_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// whole keeps all of an answer.
type whole struct {
	status int
	header http.Header
	bytes.Buffer
}

func (w *whole) Begin(status int, h http.Header) { w.status, w.header = status, h }
func (w *whole) Write(data []byte)               { w.Buffer.Write(data) }
func (w *whole) End(error)                       {}

// exchange sends "METHOD PATH", and lets enough time pass for the first object of a new definition.
func exchange(t *testing.T, s *session.Session, line, kind, body string) *whole {
	t.Helper()
	method, path, _ := strings.Cut(line, " ")
	r, err := http.NewRequest(method, "http://kubernetes"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", kind)
	a := &whole{}
	if call, reply := s.Read(r, []byte(body)); reply != nil {
		a.Begin(reply.Status, reply.Header)
		a.Write(reply.Body)
	} else {
		s.Start(call, a)
		pass(t, s, 3*time.Second)
	}
	return a
}

// many joins n entries, each with its number.
func many(n int, entry string) string {
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprintf(entry, i)
	}
	return strings.Join(all, ",")
}

const (
	definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	things      = "/apis/ex.io/v1/things"
)

func definitionWith(properties string) string {
	return `{"metadata":{"name":"things.ex.io"},"spec":{"group":"ex.io","scope":"Cluster","names":{"plural":"things","kind":"Thing"},"versions":[` +
		`{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{` + properties + `}}}}]}}`
}

func thing(fields string) string {
	return `{"apiVersion":"ex.io/v1","kind":"Thing","metadata":{"generateName":"t"},` + fields + `}`
}

// podInProtobuf has a quantity and a label, which must both have 11 characters.
func podInProtobuf(t *testing.T, quantity, label string) string {
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{GenerateName: "p", Labels: map[string]string{"commit": label}},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "c", Image: "i", Resources: corev1.ResourceRequirements{Limits: api.Quantities("memory", "12345678901")},
		}}},
	}
	var b bytes.Buffer
	if err := protobuf.NewSerializer(api.Scheme, api.Scheme).Encode(pod, &b); err != nil {
		t.Fatal(err)
	}
	return strings.Replace(b.String(), "12345678901", quantity, 1)
}

// What would hold up all clients is refused with the reason, and what only resembles it is not.
func TestEnormousInput(t *testing.T) {
	const pods, sets = "/api/v1/namespaces/default/pods", "/apis/apps/v1/namespaces/default/statefulsets"
	pod := func(container string) string {
		return `{"metadata":{"generateName":"p"},"spec":{"containers":[{"name":"c","image":"i",` + container + `}]}}`
	}
	limit := func(q string) string { return pod(`"resources":{"limits":{"cpu":` + q + `}}`) }
	set := `{"metadata":{"name":"s"},"spec":{"replicas":%d,"selector":{"matchLabels":{"a":"b"}},` +
		`"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}`
	aliases := "metadata: {name: a}\nx: &a " + strings.Repeat("x", 100_000) + "\nz: [" + strings.Repeat("*a,", 40) + "]"
	schema := `"text":{"type":"string","pattern":"(a?){1000}b"},"size":{"type":"string","maxLength":20,"x-kubernetes-validations":[{"rule":"isQuantity(self)"}]},` +
		`"filled":{"type":"array","items":{"type":"object","properties":{"a":{"type":"array","items":{"type":"integer"},"default":[` + many(1000, "%d") + `]}}}},` +
		`"costly":{"type":"string","maxLength":100000,"x-kubernetes-validations":[` + many(4, `{"rule":"!self.matches('`+strings.Repeat("b", 300)+`%d')"}`) + `]}`
	s := openSession(t, smallScenario(), scenarios.Options{})
	for _, c := range []struct {
		line, kind, body string
		status           int
		want             string
	}{
		{"POST " + pods, "", limit(`"1e999999999"`), 413, "a quantity"},
		{"POST " + pods, "", limit(`1E-999999999`), 413, "a quantity"},
		{"POST " + pods, "", limit(`"0.` + strings.Repeat("1", 2000) + `"`), 413, "a quantity"},
		{"POST " + pods, "", "#\n" + limit(`"1\x65-999999999"`), 413, "a quantity"},
		{"DELETE " + pods, "", `{"apiVersion":"v1","kind":"Pod",` + limit(`"1e-999999999"`)[1:], 413, "a quantity"},
		{"POST " + pods, "", podInProtobuf(t, "1e-99999999", "a1234567890"), 413, "a quantity"},
		{"POST " + pods, "", podInProtobuf(t, "12345678901", "1e999999999"), 201, ""},
		{"POST " + pods, "", pod(`"args":["1e45678","\u1e1234"],"resources":{"limits":{"cpu":"1e3"}}`), 201, "1e45678"},
		{"POST " + pods, "", pod(`"resources":{"limits":{"cpu":1,"hugepages-1e-999999999":1}}`), 422, "hugepages"},
		{"POST " + pods, "", pod(`"env":[` + many(1500, `{"value":"%d"}`) + `]`), 422, "500 more errors"},
		{"POST " + pods, "", pod(`"args":[` + many(7000, `"%d"`) + `]`), 413, "fewer than 7000 entries"},
		{"POST " + pods, "", pod(`"x":[` + many(1000, "["+many(200, "%d")+",%d]") + `]`), 413, "150000 values"},
		{"POST " + sets, "", fmt.Sprintf(set, 1_000_000), 413, "10000 pods"},
		{"POST " + sets, "", fmt.Sprintf(set, 0), 201, ""},
		{"PATCH " + sets + "/s/scale", merge, `{"spec":{"replicas":1000000}}`, 413, "10000 pods"},
		{"PATCH " + sets + "/s", merge, `{"spec":{"template":` + limit(`"1e-999999999"`) + `}}`, 413, "a quantity"},
		{"PATCH " + sets + "/s", merge, strings.Repeat(`{"a":`, 300) + "1" + strings.Repeat("}", 300), 413, "200 deep"},
		{"PATCH " + sets + "/s", "application/strategic-merge-patch+json", `{"metadata":{"finalizers":[` + many(2000, `"a/%d"`) + `]}}`, 413, "2000 entries"},
		{"PATCH " + sets + "/s", merge, `{"metadata":{"annotations":{` + many(4000, `"a%d":""`) + `}}}`, 200, ""},
		{"PATCH " + sets + "/s", merge, `{"metadata":{"annotations":{` + many(4000, `"b%d":""`) + `}}}`, 413, "7000 entries"},
		{"POST " + mapsPath, "application/yaml", aliases, 413, "aliases"},
		{"PATCH " + mapsPath + "/a?fieldManager=m", applyType, aliases, 413, "aliases"},
		{"POST " + mapsPath, "application/yaml", "metadata: {name: &a b}\ndata: {name: *a}", 201, `"data":{"name":"b"}`},
		{"GET " + pods + "?labelSelector=" + many(101, "a%d"), "", "", 413, "100 terms"},
		{
			"POST " + definitions, "",
			definitionWith(`"a":{"type":"integer","x-kubernetes-validations":[` + many(2001, `{"rule":"self>%d"}`) + `]}`),
			413, "2000 validation rules",
		},
		{"POST " + definitions, "", definitionWith(schema), 201, ""},
		{"POST " + things, "", thing(`"text":"b","size":"1e3","filled":[{}],"costly":"a"`), 201, ""},
		{"POST " + things, "", thing(`"text":"` + strings.Repeat("a", 100_000) + `"`), 413, "would take too long"},
		{"POST " + things, "", thing(`"filled":[` + many(1000, `{"b":%d}`) + `]`), 413, "would take too long"},
		{"POST " + things, "", thing(`"size":"1e-999999999"`), 413, "enormous quantity"},
		{"POST " + things, "", thing(`"costly":"` + strings.Repeat("a", 100_000) + `"`), 422, "Fauxkube's cost budget"},
	} {
		if a := exchange(t, s, c.line, c.kind, c.body); a.status != c.status || !strings.Contains(a.String(), c.want) {
			t.Errorf("%.80s %.150q: %d %.300s\nwant %d with %s", c.line, c.body, a.status, a, c.status, c.want)
		}
	}
}

func TestClientsAreWarnedOfWhatIsNotSimulated(t *testing.T) {
	const containers = `"containers":[{"name":"c","image":"i"}]`
	s := openSession(t, smallScenario(), scenarios.Options{})
	for _, c := range [][3]string{
		{"/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", `"webhooks":[{"name":"a.example.com","sideEffects":"None",` +
			`"admissionReviewVersions":["v1"],"clientConfig":{"service":{"namespace":"a","name":"a"}}}]`, "a pod of webhook a.example.com"},
		{"/apis/batch/v1/namespaces/default/jobs", `"spec":{"template":{"spec":{"restartPolicy":"Never",` + containers + `}}}`, "runs no programs"},
		{"/api/v1/namespaces/default/pods", `"spec":{"restartPolicy":"Never",` + containers + `}`, "runs no programs"},
		{"/api/v1/namespaces/default/pods", `"spec":{` + containers + `}`, ""},
	} {
		a := exchange(t, s, "POST "+c[0], "", `{"metadata":{"generateName":"a"},`+c[1]+`}`)
		if got := a.header.Get("Warning"); a.status != 201 || !strings.Contains(got, c[2]) || c[2] == "" && got != "" {
			t.Errorf("%s: %d with the warning %q, want %q", c[0], a.status, got, c[2])
		}
	}
}
