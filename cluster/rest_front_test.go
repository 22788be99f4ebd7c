package cluster_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// restWorld is a cluster with a front on its control-plane machine.
type restWorld struct {
	*testing.T
	s     *sim.Simulation
	p     *host.Process
	front *rest.Front
}

func bootREST(t *testing.T) *restWorld {
	return bootRESTWith(t, cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Headless: true})
}

func bootRESTWith(t *testing.T, plane cluster.ControlPlane) *restWorld {
	s := sim.New(sim.Config{Seed: 1})
	t.Cleanup(s.Close)
	c, err := cluster.New(s, cluster.Topology{ControlPlane: plane})
	if err != nil {
		t.Fatal(err)
	}
	c.SetMetric(load.Value{Namespace: "default", Object: "Service/web", Metric: "hits", Amount: runtime.Constant(1000)})
	c.SetMetric(load.Value{Namespace: "default", Labels: map[string]string{"queue": "a"}, Metric: "length", Amount: runtime.Constant(1500)})
	w := &restWorld{T: t, s: s}
	w.p = c.ControlPlane()[0].Spawn("front", func(p *host.Process) {
		w.front = rest.New(p, c.Network(), c.Kubectl().Config().Server)
		w.front.Metrics = true
	})
	w.run(20 * time.Second)
	return w
}

func (w *restWorld) run(d time.Duration) {
	w.Helper()
	if err := w.s.Run(w.s.Now().Add(d)); err != nil {
		w.Fatal(err)
	}
}

var admin = api.NewUser("kubernetes-admin", "system:masters")

// reply collects an answer.
type reply struct {
	status int
	header http.Header
	body   strings.Builder
	ended  int
	err    error
}

func (r *reply) Begin(status int, h http.Header) { r.status, r.header = status, h }
func (r *reply) Write(data []byte)               { r.body.Write(data) }
func (r *reply) End(err error)                   { r.ended, r.err = r.ended+1, err }

// send sends a request as "METHOD PATH" with a body, and returns the reply, to which the simulation adds, and what cancels it.
func (w *restWorld) send(line, body string, header ...string) (*reply, func()) {
	w.Helper()
	method, path, _ := strings.Cut(line, " ")
	r, err := http.NewRequest(method, "http://kubernetes"+path, nil)
	if err != nil {
		w.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	a, cancel := &reply{}, func() {}
	w.p.After(0, func() {
		cancel = w.front.Send(r, []byte(body), admin, a)
	})
	w.run(time.Second)
	return a, func() { w.p.After(0, cancel); w.run(time.Second) }
}

var volatile = regexp.MustCompile(`"(uid|resourceVersion|creationTimestamp)":"[^"]*",?`)

// Every verb, with the status and body that a real API server sends. Requests run in order, on one cluster.
func TestVerbs(t *testing.T) {
	const (
		maps    = "/api/v1/namespaces/default/configmaps"
		web     = "/apis/apps/v1/namespaces/default/deployments"
		pod     = `"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}`
		merge   = "application/merge-patch+json"
		another = `{"metadata":{"name":"x","labels":{"team":"blue"}},"data":{"k":"2"}}`
	)
	w := bootREST(t)
	for _, c := range []struct {
		line, body, kind string // kind is the Content-Type
		status           int
		want             string // part of the body
	}{
		{"POST " + maps, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"x"},"data":{"k":"1"}}`, "", 201,
			`{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x","namespace":"default"},"data":{"k":"1"}}`},
		{"POST " + maps, `{"metadata":{"name":"x"}}`, "", 409, `"reason":"AlreadyExists"`},
		{"POST " + maps, `{"metadata":{"name":"y"},"typo":1}`, "", 201, `"name":"y"`},
		{"POST " + maps + "?fieldValidation=Strict", `{"metadata":{"name":"z"},"typo":1}`, "", 400,
			`ConfigMap in version \"v1\" cannot be handled as a ConfigMap: strict decoding error: unknown field \"typo\"`},
		{"POST " + maps + "?fieldValidation=Maybe", `{"metadata":{"name":"z"}}`, "", 400, `fieldValidation`},
		{"POST " + maps + "?dryRun=All", `{"metadata":{"name":"z"}}`, "", 201, `"name":"z"`},
		{"POST " + maps + "?dryRun=Some", `{"metadata":{"name":"z"}}`, "", 400, `dryRun`},
		{"GET " + maps + "/z", "", "", 404, `"reason":"NotFound"`},
		{"POST " + maps, `{`, "", 400, `"reason":"BadRequest"`},
		{"GET " + maps + "/x", "", "", 200, `"data":{"k":"1"}`},
		{"GET " + maps + "/none", "", "", 404, `configmaps \"none\" not found`},
		{"PUT " + maps + "/x", another, "", 200, `"labels":{"team":"blue"}`},
		{"PATCH " + maps + "/x", `{"data":{"k":"3"}}`, merge, 200, `"data":{"k":"3"}`},
		{"GET " + maps + "?labelSelector=team%3Dblue", "", "", 200, `"items":[{"metadata":{"name":"x",`},
		{"GET " + maps + "?labelSelector=team%3Dred", "", "", 200, `"items":[]`},
		{"GET " + maps + "?labelSelector=%21%21", "", "", 400, `"reason":"BadRequest"`},
		{"DELETE " + maps + "/x", `{"preconditions":{"uid":"other"}}`, "", 409, `"reason":"Conflict"`},
		{"DELETE " + maps + "/x", "", "", 200, `"status":"Success"`},
		{"DELETE " + maps + "?fieldSelector=metadata.name%3Dy", "", "", 200, `"kind":"ConfigMapList"`},
		{"GET " + maps + "/y", "", "", 404, `"reason":"NotFound"`},
		{"POST " + web, `{"metadata":{"name":"w"},"spec":{"selector":{"matchLabels":{"a":"b"}},` + pod + `}}`, "", 201, `"kind":"Deployment"`},
		{"GET " + web + "/w/scale", "", "", 200, `"kind":"Scale"`},
		{"PUT " + web + "/w/scale", `{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"w"},"spec":{"replicas":3}}`, "", 200, `"spec":{"replicas":3}`},
		{"PATCH " + web + "/w/status", `{"status":{"collisionCount":7}}`, merge, 200, `"collisionCount":7`},
		{"GET /api/v1/namespaces/default", "", "", 200, `"kind":"Namespace"`},
		{"GET /api/v1/widgets", "", "", 404, `the server could not find the requested resource`},
		{"GET /api/v1/configmap", "", "", 404, `the server could not find the requested resource`},
		{"GET /api/v1/namespaces/default/pods/p/log", "", "", 501, `there is no log of pod p`},
		{"POST /api/v1/namespaces/default/pods/p/exec?command=date", "", "", 501, `nothing can be executed in pod p`},
		{"GET /api/v1/namespaces/default/pods/p/nonsense", "", "", 404, `the server could not find the requested resource`},
		{"GET /apis/batch/v1/jobs", "", "", 200, `"kind":"JobList"`},
		{"GET /apis/metrics.k8s.io/v1beta1/namespaces/default/pods", "", "", 200, `"kind":"PodMetricsList"`},
		{"GET /apis/metrics.k8s.io/v1/namespaces/default/pods", "", "", 200, `"kind":"PodMetricsList","apiVersion":"metrics.k8s.io/v1"`},
		{"GET /apis/custom.metrics.k8s.io/v1beta2/namespaces/default/services/web/hits", "", "", 200,
			`"kind":"MetricValueList","apiVersion":"custom.metrics.k8s.io/v1beta2","metadata":{},"items":[{"describedObject":{"kind":"Service","namespace":"default","name":"web"},"metric":{"name":"hits","selector":null},"timestamp":`},
		{"GET /apis/custom.metrics.k8s.io/v1beta2/namespaces/default/metrics/hits", "", "", 404, `could not find the metric hits`},
		{"GET /apis/external.metrics.k8s.io/v1beta1/namespaces/default/length?labelSelector=queue%3Da", "", "", 200, `"value":"1500m"}]`},
	} {
		a, _ := w.send(c.line, c.body, "Content-Type", c.kind)
		got := strings.ReplaceAll(volatile.ReplaceAllString(a.body.String(), ""), ",}", "}")
		if a.status != c.status || !strings.Contains(got, c.want) || a.ended != 1 || a.err != nil {
			t.Errorf("%s %s: %d, ended %d times, %v\n%s\nwant %d with %s", c.line, c.body, a.status, a.ended, a.err, got, c.status, c.want)
		}
	}
}

// A watch goes on until it is cancelled, and a client that wants a form that is not spoken is told so.
func TestWatch(t *testing.T) {
	w := bootREST(t)
	a, cancel := w.send("GET /api/v1/namespaces/default/configmaps?watch=1&fieldSelector=metadata.name%3Dx", "")
	w.send("POST /api/v1/namespaces/default/configmaps", `{"metadata":{"name":"x"}}`)
	w.send("DELETE /api/v1/namespaces/default/configmaps/x", "")
	var types []string
	for line := range strings.Lines(a.body.String()) {
		types = append(types, line[:len(`{"type":"ADDED`)])
	}
	if got := strings.Join(types, " "); a.status != 200 || a.ended != 0 || got != `{"type":"ADDED {"type":"DELET` {
		t.Errorf("status %d, ended %d times: %s", a.status, a.ended, a.body.String())
	}
	cancel()
	length := a.body.Len()
	w.send("POST /api/v1/namespaces/default/configmaps", `{"metadata":{"name":"x"}}`)
	if a.body.Len() != length || a.ended != 0 {
		t.Errorf("after its end the watch brought %s", a.body.String()[length:])
	}
	if a, _ := w.send("GET /api/v1/pods", "", "Accept", "application/cbor"); a.status != http.StatusNotAcceptable {
		t.Errorf("CBOR: %d %s", a.status, a.body.String())
	}
	if a, _ := w.send("GET /api/v1/pods?watch=1&resourceVersion=x", ""); a.status != http.StatusBadRequest {
		t.Errorf("a watch from a version that is no number: %d %s", a.status, a.body.String())
	}
}

// Metadata informers and the garbage collector ask for metadata only. A client that takes several forms gets the first that is spoken.
func TestMetadataOnly(t *testing.T) {
	const (
		maps = "/api/v1/namespaces/default/configmaps"
		as   = "application/cbor;as=PartialObjectMetadata%[1]s;g=meta.k8s.io;v=v1,application/json;as=PartialObjectMetadata%[1]s;g=meta.k8s.io;v=v1,application/json"
	)
	w := bootREST(t)
	one, many := strings.ReplaceAll(as, "%[1]s", ""), strings.ReplaceAll(as, "%[1]s", "List")
	watch, _ := w.send("GET "+maps+"?watch=1&fieldSelector=metadata.name%3Dx", "", "Accept", one)
	w.send("POST "+maps, `{"metadata":{"name":"x","labels":{"a":"b"}},"data":{"k":"1"}}`)
	get, _ := w.send("GET "+maps+"/x", "", "Accept", one)
	list, _ := w.send("GET "+maps, "", "Accept", many)
	for what, a := range map[string]*reply{"watch": watch, "get": get, "list": list} {
		if got := a.body.String(); !strings.Contains(got, `"kind":"PartialObjectMetadata"`) || !strings.Contains(got, `"labels":{"a":"b"}`) || strings.Contains(got, "data\":{\"k") {
			t.Errorf("%s: %d %s", what, a.status, got)
		}
	}
}
