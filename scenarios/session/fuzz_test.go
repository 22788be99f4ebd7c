package session_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
)

// Whatever a client sends is answered once, with a status that HTTP knows, and never with a panic. The seeds reach each decoder: of URLs,
// queries, bodies, patches and options.
func FuzzRequests(f *testing.F) {
	const pods = "/api/v1/namespaces/default/pods"
	for _, seed := range []struct{ method, url, kind, accept, body string }{
		{"GET", pods + "?labelSelector=a+in+(b,c)&fieldSelector=spec.nodeName%3Dx&limit=3&continue=x", "", "application/json;as=Table;v=v1;g=meta.k8s.io", ""},
		{"GET", pods + "?watch=1&resourceVersion=0&allowWatchBookmarks=1&timeoutSeconds=1", "", "application/vnd.kubernetes.protobuf", ""},
		{"GET", "/apis/apps/v1/deployments?resourceVersionMatch=Exact&resourceVersion=1", "", "application/yaml", ""},
		{"GET", "/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/pods/*/x", "", "", ""},
		{"GET", "/openapi/v3/apis//v1", "", "", ""},
		{"POST", pods + "?dryRun=All&fieldValidation=Strict", "application/json", "", `{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}`},
		{"POST", pods, "application/yaml", "", "metadata: {name: p}\nspec: {containers: [{name: c, image: i}]}"},
		{"POST", pods, "application/vnd.kubernetes.protobuf", "", "k8s\x00\n\t\n\x02v1\x12\x03Pod\x12\x04\n\x02\x0a\x00"},
		{"POST", pods + "/p/eviction", "application/json", "", `{"metadata":{"name":"p"},"deleteOptions":{}}`},
		{"PUT", "/api/v1/namespaces/default/status", "application/json", "", `{"metadata":{"name":"default"}}`},
		{"PATCH", "/api/v1/namespaces/default", "application/merge-patch+json", "", `{"metadata":{"labels":{"a":"b"}}}`},
		{"PATCH", "/api/v1/namespaces/default", "application/strategic-merge-patch+json", "", `{"spec":{"$patch":"replace"}}`},
		{"PATCH", "/api/v1/namespaces/default", "application/json-patch+json", "", `[{"op":"add","path":"/metadata/labels/x","value":"y"}]`},
		{"PATCH", "/api/v1/namespaces/default?fieldManager=a", "application/apply-patch+yaml", "", `{apiVersion: v1, kind: Namespace, metadata: {labels: {a: b}}}`},
		{"DELETE", pods + "?propagationPolicy=Orphan&gracePeriodSeconds=1", "application/json", "", `{"preconditions":{"uid":"x"}}`},
	} {
		f.Add(seed.method, seed.url, seed.kind, seed.accept, seed.body)
	}
	s := open(f, small(), scenarios.Options{})
	f.Fuzz(func(t *testing.T, method, url, kind, accept, body string) {
		r, err := http.NewRequest(method, "http://kubernetes"+url, nil)
		if err != nil {
			t.Skip() // No server would see it.
		}
		r.Header.Set("Content-Type", kind)
		r.Header.Set("Accept", accept)
		call, reply := s.Read(r, []byte(body))
		if reply != nil {
			if http.StatusText(reply.Status) == "" {
				t.Errorf("status %d", reply.Status)
			}
			return
		}
		a := &answer{}
		cancel := s.Start(call, a)
		pass(t, s, 3*time.Second)
		if a.ends != 1 && !call.Watches() || http.StatusText(a.status) == "" {
			t.Errorf("status %d, %d ends", a.status, a.ends)
		}
		cancel()
	})
}
