package servetest_test

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	registration "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/scenarios/servetest"
)

// labeller is a mutating webhook that adds a label with the value that it is given.
func labeller(value func() string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			panic(err)
		}
		review.Response = &admissionv1.AdmissionResponse{
			UID: review.Request.UID, Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch),
			Patch: fmt.Appendf(nil, `[{"op":"add","path":"/metadata/labels/seen","value":%q}]`, value()),
		}
		review.Request = nil
		respond(w, review)
	}
}

func respond(w http.ResponseWriter, review any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(review) // The API server reports what is missing.
}

// listen serves a webhook on the loopback interface, and returns its caBundle.
func listen(t *testing.T, h http.Handler) (*httptest.Server, []byte) {
	server := httptest.NewUnstartedServer(h)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
}

// register adds a mutating webhook for the new ConfigMaps with the label hook=NAME.
func register(t *testing.T, client kubernetes.Interface, name, url string, bundle []byte, seconds int32) {
	t.Helper()
	_, err := client.AdmissionregistrationV1().MutatingWebhookConfigurations().Create(t.Context(), &registration.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Webhooks: []registration.MutatingWebhook{{
			Name: name + ".example.com", ClientConfig: registration.WebhookClientConfig{URL: &url, CABundle: bundle}, TimeoutSeconds: &seconds,
			SideEffects: new(registration.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
			ObjectSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"hook": name}},
			Rules: []registration.RuleWithOperations{{
				Operations: []registration.OperationType{registration.Create},
				Rule:       registration.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
			}},
		}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
}

func createMap(t *testing.T, client kubernetes.Interface, name, hook string) (*corev1.ConfigMap, error) {
	m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"hook": hook}}}
	return client.CoreV1().ConfigMaps("default").Create(t.Context(), m, metav1.CreateOptions{})
}

func expectSeen(t *testing.T, config *rest.Config, path, name, want string) {
	t.Helper()
	config = rest.CopyConfig(config)
	config.Host += path
	m, err := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("default").Get(t.Context(), name, metav1.GetOptions{})
	if err != nil || m.Labels["seen"] != want {
		t.Errorf("%s: ConfigMap %s has the labels %v, want seen=%s; error: %v", path, name, m.Labels, want, err)
	}
}

func since(t *testing.T, cluster *servetest.Cluster) string {
	t.Helper()
	cluster.Advance(time.Second)
	now, err := cluster.Server.Clock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cluster.Advance(time.Second)
	return now.Since
}

// expectReplay replays a recording as this build does, and as another one with other UIDs would.
func expectReplay(t *testing.T, recorded []byte, live *reports.Report) {
	t.Helper()
	for _, otherBuild := range []bool{false, true} {
		recording, err := session.ReadRecording(bytes.NewReader(recorded))
		if err != nil {
			t.Fatal(err)
		}
		if otherBuild {
			recording.Build, recording.Seed = "other", recording.Seed+1
		}
		replayed, err := serve.Replay(t.Context(), recording, "")
		if err != nil {
			t.Fatal(err)
		}
		if !otherBuild && replayed.Report.Digest != live.Digest {
			t.Errorf("the digest is %s, and was %s", replayed.Report.Digest, live.Digest)
		}
		if found := replayed.Report.Findings(); len(found) > 0 {
			t.Errorf("other build %v: %v", otherBuild, found)
		}
		if _, leftOut := replayed.Scenario(); len(leftOut) != 1 {
			t.Errorf("the exported scenario leaves out %q, want the webhook's answers", leftOut)
		}
	}
}

func scenarioOf(t *testing.T, spec string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("test", []byte("apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec:\n"+
		"  cluster: {nodePools: [{name: node, count: 1}]}\n"+spec))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// At this speed the webhook's timeout would pass in 30 ms. The webhook takes longer, and reads from the API meanwhile.
func TestRealWebhookIsCalledAndRecorded(t *testing.T) {
	var recorded bytes.Buffer
	s := scenarioOf(t, "  expect:\n  - finally: get('ConfigMap', 'default/first').metadata.labels.seen == 'Active'\n")
	cluster := servetest.StartWith(t, s, serve.Options{Record: &recorded, KeepJudging: true})
	client := kubernetes.NewForConfigOrDie(cluster.Config)
	hook, bundle := listen(t, labeller(func() string {
		time.Sleep(100 * time.Millisecond)
		ns, err := client.CoreV1().Namespaces().Get(t.Context(), "default", metav1.GetOptions{})
		if err != nil {
			t.Error(err)
		}
		return string(ns.Status.Phase)
	}))
	register(t, client, "real", hook.URL, bundle, 30)
	cluster.Advance(time.Second)
	if _, err := cluster.Server.SetSpeed(t.Context(), serve.Speed{Rate: 1000, Answers: true}); err != nil {
		t.Fatal(err)
	}
	if _, err := createMap(t, client, "first", "real"); err != nil {
		t.Fatal(err)
	}
	cluster.Pause()
	moment := since(t, cluster)

	fork := rest.CopyConfig(cluster.Config)
	fork.Host += "/fork/" + moment
	if m, err := createMap(t, kubernetes.NewForConfigOrDie(fork), "second", "real"); err != nil || m.Labels["seen"] != "Active" {
		t.Errorf("in a fork, the labels are %v: %v", m.Labels, err)
	}
	hook.Close()
	expectSeen(t, cluster.Config, "/at/"+moment, "first", "Active")
	expectSeen(t, cluster.Config, "/fork/"+since(t, cluster), "first", "Active")
	report := cluster.Report()
	expectReplay(t, recorded.Bytes(), report)
}

func TestFailuresOfRealWebhooks(t *testing.T) {
	cluster := servetest.StartWith(t, nil, serve.Options{})
	client := kubernetes.NewForConfigOrDie(cluster.Config)
	mux := http.NewServeMux()
	mux.Handle("/good", labeller(func() string { return "yes" }))
	mux.Handle("/moved", http.RedirectHandler("/good", http.StatusTemporaryRedirect))
	mux.HandleFunc("/large", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, 6<<20)) })
	mux.HandleFunc("/silent", func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // Only then does the server notice the end of the connection.
		<-r.Context().Done()
	})
	hook, bundle := listen(t, mux)
	cases := []struct {
		name, path string
		bundle     []byte
		seconds    int32
		want       string
	}{
		{"stranger", "/good", cluster.Server.Authority, 30, "certificate signed by unknown authority"},
		{"garbled", "/good", []byte("no PEM"), 30, "unable to load root certificates"},
		{"moved", "/moved", bundle, 30, "status code 307"},
		{"large", "/large", bundle, 30, "larger than 5 MiB"},
		{"silent", "/silent", bundle, 1, "context deadline exceeded"},
	}
	for _, c := range cases {
		register(t, client, c.name, hook.URL+c.path, c.bundle, c.seconds)
		cluster.Advance(time.Second)
		if _, err := createMap(t, client, c.name, c.name); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
	if notes := cluster.Report().AllNotes(); !slices.ContainsFunc(notes, func(n reports.Note) bool {
		return n.Code == "webhook-failed" && n.Subject == "mutating large.example.com"
	}) {
		t.Errorf("the notes are %v", notes)
	}
}

const hookedSteps = `  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: memory}
      webhooks:
      - name: memory.example.com
        clientConfig: {url: "https://127.0.0.1:9/unused"}
        sideEffects: None
        admissionReviewVersions: [v1]
        objectSelector: {matchLabels: {hook: memory}}
        rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]
  - at: 5s
    kubectl: create -f -
    manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: early, labels: {hook: memory}}}"
  expect:
  - finally: get('ConfigMap', 'default/early').metadata.labels.seen == '1'
`

// Each answer differs, so a repetition that asked the handler again would show.
func TestHandlerAnswersOnce(t *testing.T) {
	var calls atomic.Int64
	run := scenarios.Options{Webhooks: map[string]http.Handler{"memory.example.com": labeller(func() string { return fmt.Sprint(calls.Add(1)) })}}
	if report, err := scenarios.Run(t.Context(), scenarioOf(t, hookedSteps), run); err != nil || len(report.Findings()) > 0 {
		t.Fatalf("without a server: %v, %v", report.Findings(), err)
	}
	calls.Store(0)
	var recorded bytes.Buffer
	cluster := servetest.StartWith(t, scenarioOf(t, hookedSteps), serve.Options{Run: run, Record: &recorded, KeepJudging: true})
	if _, err := createMap(t, kubernetes.NewForConfigOrDie(cluster.Config), "late", "memory"); err != nil {
		t.Fatal(err)
	}
	expectSeen(t, cluster.Config, "/at/10s", "early", "1")
	expectSeen(t, cluster.Config, "/at/"+since(t, cluster), "late", "2")
	report := cluster.Report()
	expectReplay(t, recorded.Bytes(), report)
	if calls.Load() != 2 {
		t.Errorf("the handler was called %d times", calls.Load())
	}
}
