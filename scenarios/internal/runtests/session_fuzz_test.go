package runtests_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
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
	s := openSession(f, smallScenario(), scenarios.Options{})
	f.Fuzz(func(t *testing.T, method, url, kind, accept, body string) {
		checkAnswer(t, s, method, url, kind, accept, body)
	})
}

// The remaining targets vary one part of a valid request, so that more of their input gets past the first check.

func FuzzURL(f *testing.F) {
	parts := []string{"api/v1", "apis/apps/v1", "apis/metrics.k8s.io/v1beta1", "apis/custom.metrics.k8s.io/v1beta2", "apis/authorization.k8s.io/v1",
		"namespaces/default", "namespaces", "pods", "deployments", "nodes", "serviceaccounts", "selfsubjectaccessreviews", "web", "default", "node-0",
		"status", "scale", "eviction", "binding", "token", "finalize", "resize", "log", "*", "..", "%2F", "%00", ""}
	methods := []string{"GET", "POST", "PUT", "PATCH", "DELETE", "HEAD"}
	for _, path := range [][]byte{{0, 5, 7, 12, 17}, {1, 5, 8, 12, 16}, {0, 9, 14}, {2, 5, 7}, {4, 11}} {
		f.Add(uint8(0), path)
	}
	s := withWorkloads(f)
	f.Fuzz(func(t *testing.T, choice uint8, path []byte) {
		url := ""
		for _, i := range path[:min(len(path), 6)] {
			url += "/" + pick(parts, int(i))
		}
		checkAnswer(t, s, pick(methods, int(choice)), url+"?dryRun=All", merge, pick(encodings, int(choice)), `{"metadata":{"name":"web"}}`)
	})
}

func FuzzQuery(f *testing.F) {
	for _, query := range []string{
		"labelSelector=a+in+(b,c),!d,e>1&fieldSelector=metadata.name!%3Dx&limit=9223372036854775807",
		"limit=1&continue=eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MSwic3RhcnQiOiJhIn0",
		"watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&includeObject=Object",
		"watch=1&timeoutSeconds=9223372036854775807", "watch=1&timeoutSeconds=9223372036", "watch=1&timeoutSeconds=-1&resourceVersion=1",
		"resourceVersionMatch=Exact&resourceVersion=18446744073709551615&limit=-1", "gracePeriodSeconds=-1&orphanDependents=1",
	} {
		f.Add(uint8(0), query)
	}
	s := withWorkloads(f)
	f.Fuzz(func(t *testing.T, choice uint8, query string) {
		url := pick([]string{podsPath, deploymentsPath, podsPath + "/web", "/api/v1/events"}, int(choice)) + "?dryRun=All&" + query
		checkAnswer(t, s, pick([]string{"GET", "GET", "DELETE"}, int(choice)), url, "", pick(encodings, int(choice)), "")
	})
}

func FuzzPatch(f *testing.F) {
	kinds := []string{merge, "application/strategic-merge-patch+json", "application/json-patch+json", "application/apply-patch+yaml"}
	for i, patch := range []string{
		`{"metadata":{"labels":{"a":"b"}},"spec":{"replicas":2,"strategy":null}}`,
		`{"spec":{"strategy":{"$retainKeys":["type"],"type":"Recreate"},"template":{"spec":{"$setElementOrder/containers":[{"name":"c"}],` +
			`"containers":[{"name":"c","ports":[{"containerPort":80,"$patch":"delete"}]}]}}}}`,
		`[{"op":"copy","from":"/spec/selector/matchLabels","path":"/metadata/labels"},{"op":"test","path":"/spec/replicas","value":1}]`,
		deploymentJSON,
	} {
		f.Add(uint8(i), patch, []byte{})
	}
	s := withWorkloads(f)
	f.Fuzz(func(t *testing.T, choice uint8, patch string, edits []byte) {
		url := deploymentsPath + pick([]string{"/web", "/web/status", "/web/scale"}, int(choice/4)) + "?dryRun=All&fieldManager=fuzz"
		checkAnswer(t, s, "PATCH", url, pick(kinds, int(choice)), pick(encodings, int(choice)), edited(patch, edits))
	})
}

func FuzzBody(f *testing.F) {
	lines := []string{
		"POST " + deploymentsPath, "PUT " + podsPath + "/web/status", "POST " + podsPath, "POST " + podsPath + "/web/eviction",
		"DELETE " + podsPath + "/web", "PUT " + deploymentsPath + "/web/scale", "PUT " + deploymentsPath + "/web", "POST " + podsPath + "/web/binding",
		"POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
	}
	for i, body := range []string{
		strings.Replace(deploymentJSON, "web", "new", 1), pod,
		"k8s\x00\n\t\n\x02v1\x12\x03Pod\x12\x0f\n\x03\n\x01p\x12\x08\x12\x06\n\x01c\x12\x01i",
		`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"web"},"deleteOptions":{"gracePeriodSeconds":1}}`,
		`{"gracePeriodSeconds":1,"preconditions":{"uid":null}}`, "apiVersion: autoscaling/v1\nkind: Scale\nmetadata: {name: web}\nspec: {replicas: 2}",
	} {
		f.Add(uint8(i), body, []byte{})
	}
	s := withWorkloads(f)
	f.Fuzz(func(t *testing.T, choice uint8, body string, edits []byte) {
		method, url, _ := strings.Cut(pick(lines, int(choice)), " ")
		checkAnswer(t, s, method, url+"?dryRun=All", "", pick(encodings, int(choice)), edited(body, edits))
	})
}

const (
	podsPath        = "/api/v1/namespaces/default/pods"
	deploymentsPath = "/apis/apps/v1/namespaces/default/deployments"
	podContent      = `"metadata":{"name":"web","labels":{"a":"b"}},` +
		`"spec":{"containers":[{"name":"c","image":"i","ports":[{"containerPort":80}],"resources":{"limits":{"cpu":"1"}}}]}`
	pod            = `{"apiVersion":"v1","kind":"Pod",` + podContent + `}`
	deploymentJSON = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},` +
		`"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{` + podContent + `}}}`
)

var encodings = []string{
	"application/json", "application/yaml", "application/vnd.kubernetes.protobuf", "application/json;as=Table;v=v1;g=meta.k8s.io",
	"application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
}

func withWorkloads(f *testing.F) *session.Session {
	s := openSession(f, smallScenario(), scenarios.Options{})
	for _, o := range [][2]string{{deploymentsPath, deploymentJSON}, {podsPath, pod}} {
		if a, _ := send(f, s, "POST "+o[0], "application/json", o[1]); a.status != http.StatusCreated {
			f.Fatalf("%s: status %d", o[0], a.status)
		}
	}
	return s
}

func pick(from []string, i int) string { return from[i%len(from)] }

var valueStart = regexp.MustCompile(`":|\[`)

// edited replaces values in JSON and keeps it valid, which random bytes rarely do. Each pair of bytes says where, and with what.
func edited(text string, edits []byte) string {
	values := []string{`null`, `{}`, `[]`, `[null]`, `[{}]`, `[[]]`, `""`, `"/"`, `"\u007f"`, `-1`, `0.5`, `9223372036854775807`, `true`, `{"$patch":"replace"}`}
	for edits = edits[:min(len(edits), 6)]; len(edits) >= 2; edits = edits[2:] {
		starts := valueStart.FindAllStringIndex(text, -1)
		if len(starts) == 0 {
			break
		}
		at := starts[int(edits[0])%len(starts)][1]
		if d := json.NewDecoder(strings.NewReader(text[at:])); d.Decode(new(json.RawMessage)) == nil {
			text = text[:at] + pick(values, int(edits[1])) + text[at+int(d.InputOffset()):]
		}
	}
	return text
}

// wholeAnswer also keeps the body.
type wholeAnswer struct {
	answer
	body []byte
}

func (a *wholeAnswer) Write(data []byte) { a.body = append(a.body, data...) }

// checkAnswer sends a request, which must be answered once, and without a panic, even one that was recovered from.
func checkAnswer(t *testing.T, s *session.Session, method, url, kind, accept, body string) {
	r, err := http.NewRequest(method, "http://kubernetes"+url, nil)
	if err != nil {
		t.Skip() // No server would see it.
	}
	r.Header.Set("Content-Type", kind)
	r.Header.Set("Accept", accept)
	a := &wholeAnswer{}
	if call, reply := s.Read(r, []byte(body)); reply != nil {
		a.status, a.body = reply.Status, reply.Body
	} else {
		defer s.Start(call, a)()
		for wait := 10 * time.Millisecond; a.status == 0 && wait < time.Minute; wait *= 2 {
			pass(t, s, wait)
		}
		if a.ends != 1 && !call.Watches() {
			t.Errorf("%s %s: %d ends", method, url, a.ends)
		}
	}
	if http.StatusText(a.status) == "" || strings.Contains(string(a.body), "a bug of Fauxkube") {
		t.Errorf("%s %s %q: status %d: %s", method, url, body, a.status, a.body)
	}
}
