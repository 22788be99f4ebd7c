package serve

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// open starts a session with a cluster of two nodes.
func openSession(t testing.TB) *session.Session {
	t.Helper()
	s := newSession(t)
	t.Cleanup(func() { _ = s.Run().Close() }) // It writes no trace, so there is no error.
	return s
}

// newSession is openSession for a caller that closes the run.
func newSession(t testing.TB) *session.Session {
	t.Helper()
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
	s.Metadata.Name = "serve"
	s.Spec.Cluster.NodePools = []format.NodePool{{Name: "node", Count: 2}}
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := run.RunUntil(t.Context(), scenarios.At(0)); err != nil {
		t.Fatal(err)
	}
	opened, err := session.Open(run)
	if err != nil {
		t.Fatal(err)
	}
	return opened
}

// again runs the cluster of openSession once more.
func again(t testing.TB) rerun {
	return func(ctx context.Context, moment string, operations []session.Operation) (*session.Session, error) {
		at, err := time.ParseDuration(moment)
		if err != nil {
			return nil, err
		}
		s := newSession(t) // The server closes it.
		return s, s.ReplayUntil(ctx, operations, at)
	}
}

// start serves a session until the function that it returns is called.
func start(t testing.TB, s *session.Session, speed Speed) (*Server, func()) {
	t.Helper()
	server, err := listen(s, again(t), Options{Speed: speed})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- server.run(ctx) }()
	stopped := false
	stop := func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(stop)
	return server, stop
}

func clientOf(t testing.TB, server *Server, version metav1.GroupVersionForDiscovery) *rest.RESTClient {
	t.Helper()
	group := appsv1.SchemeGroupVersion
	path := "/apis"
	if version.GroupVersion == "v1" {
		group, path = corev1.SchemeGroupVersion, "/api"
	}
	client, err := rest.RESTClientFor(&rest.Config{
		Host: server.URL(), BearerToken: server.Token, TLSClientConfig: rest.TLSClientConfig{CAData: server.Authority}, APIPath: path, QPS: -1,
		ContentConfig: rest.ContentConfig{
			GroupVersion: &group, NegotiatedSerializer: scheme.Codecs.WithoutConversion(),
			ContentType: "application/vnd.kubernetes.protobuf", AcceptContentTypes: "application/vnd.kubernetes.protobuf,application/json",
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// ask sends a request and returns the status and the body.
func ask(t testing.TB, s *Server, line, body string) (int, string) {
	t.Helper()
	method, path, _ := strings.Cut(line, " ")
	r, err := http.NewRequestWithContext(t.Context(), method, s.URL()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+s.Token)
	response, err := clientFor(s).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(data)
}

func clientFor(s *Server) *http.Client {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.Authority)
	return &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}}
}

// The past stays as it was, with what clients had done until then; a fork of it goes its own way; and the clock does as it is told.
func TestTimeTravel(t *testing.T) {
	s := openSession(t)
	server, _ := start(t, s, Speed{})
	const maps = "/api/v1/namespaces/default/configmaps"
	for _, c := range []struct {
		line, body string
		status     int
		want       string // part of the answer
	}{
		{"POST " + maps, `{"metadata":{"name":"early"}}`, 201, `"name":"early"`},
		{"POST /fauxkube/clock?for=1m", "", 200, `"speed":"0"`},
		{"POST " + maps, `{"metadata":{"name":"late"}}`, 201, `"name":"late"`},
		{"GET /at/30s" + maps + "/early", "", 200, `"name":"early"`},
		{"GET /at/30s" + maps + "/late", "", 404, `configmaps \"late\" not found`},
		{"GET /at/30s/apis/apps/v1/namespaces/default/deployments", "", 200, `"items":[]`},
		{"DELETE /at/30s" + maps + "/early", "", 403, `the past cannot be changed`},
		{"DELETE /fork/30s" + maps + "/early", "", 200, `"status":"Success"`},
		{"GET /fork/30s" + maps + "/early", "", 404, `"NotFound"`},
		{"GET /fork/30000ms%20" + maps + "/early", "", 404, `"NotFound"`},
		{"DELETE /fork/30s", "", 200, ""},
		{"DELETE /fork/30s", "", 404, "there is no fork"},
		{"GET /fork/30s" + maps + "/early", "", 200, `"name":"early"`},
		{"GET /at/30s" + maps + "?watch=1&timeoutSeconds=1", "", 200, `"name":"early"`},
		{"GET /at/2h/api", "", 403, `2h0m0s has not come yet`},
		{"GET /at/30s" + maps + "/early", "", 200, `"name":"early"`},
		{"GET " + maps + "/early", "", 200, `"name":"early"`},
		{"GET /at/2h" + maps + "/early", "", 400, `2h0m0s has not come yet`},
		{"GET /at/nonsense" + maps, "", 400, `nonsense`},
		{"POST /fauxkube/clock?until=settled", "", 200, `"settled":true`},
		{"POST /fauxkube/clock?speed=fast", "", 400, `speed: want max, or a number`},
		{"POST /fauxkube/clock?for=-1s", "", 400, `want a duration`},
		{"POST /fauxkube/clock?speed=60", "", 200, `"speed":"60"`},
	} {
		if status, got := ask(t, server, c.line, c.body); status != c.status || !strings.Contains(got, c.want) {
			t.Errorf("%s: %d %s\nwant %d with %s", c.line, status, got, c.status, c.want)
		}
	}
}

// client-go creates a Deployment and follows its pods with an informer, while the cluster's clock jumps ahead. The session then repeats
// without the client, to the same digest.
func TestClientGo(t *testing.T) {
	s := openSession(t)
	server, stop := start(t, s, Speed{Rate: 1, Answers: true, Busy: true})
	apps, core := clientOf(t, server, metav1.GroupVersionForDiscovery{}), clientOf(t, server, metav1.GroupVersionForDiscovery{GroupVersion: "v1"})
	labels := map[string]string{"app": "web"}
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "nginx:1.25"}}},
		},
	}}
	if err := apps.Post().Namespace("default").Resource("deployments").Body(web).Do(t.Context()).Into(web); err != nil {
		t.Fatal(err)
	}
	ready := make(chan string, 100)
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(core, "pods", "default", fields.Everything()), ObjectType: &corev1.Pod{},
		Handler: cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, o any) {
			if pod := o.(*corev1.Pod); api.IsPodReady(pod) {
				ready <- pod.Name
			}
		}},
	})
	following := make(chan struct{})
	over := make(chan struct{})
	go func() { informer.Run(following); close(over) }()
	seen := map[string]bool{}
	for deadline := time.After(20 * time.Second); len(seen) < 3; {
		select {
		case name := <-ready:
			seen[name] = true
		case <-deadline:
			t.Fatalf("%d of 3 pods are ready", len(seen))
		}
	}
	close(following)
	<-over
	stop()
	s.Pause()
	again := openSession(t)
	if err := again.Replay(t.Context(), s.Operations()); err != nil {
		t.Fatal(err)
	}
	if got, want := again.Digest(), s.Digest(); got != want {
		t.Errorf("the repetition's digest is %016x, not %016x", got, want)
	}
}

func TestClockRunsUntilATime(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{})
	for _, c := range [][2]string{{"until=20s", `"since":"20s"`}, {"for=5s", `"since":"25s"`}, {"until=1s", `"since":"25s"`}, {"until=x", "want settled"}} {
		if _, body := ask(t, server, "POST "+ClockPath+"?"+c[0], ""); !strings.Contains(body, c[1]) {
			t.Errorf("%s: %s, want %s", c[0], body, c[1])
		}
	}
}

func TestClockWaitsForASlowStart(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{})
	ask(t, server, "POST /api/v1/namespaces/default/pods", `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "slow"}, "spec": {"containers": [
		{"name": "c", "image": "app", "readinessProbe": {"exec": {"command": ["ok"]}, "initialDelaySeconds": 240}}]}}`)
	if _, body := ask(t, server, "POST "+ClockPath+"?until=settled", ""); !strings.Contains(body, `"settled":true`) || !strings.Contains(body, `"since":"4m`) {
		t.Errorf("want it to settle after four minutes: %s", body)
	}
}
