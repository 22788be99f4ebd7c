package apiserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// hookWorld is a world whose webhooks answer with functions, by the first part of their names.
type hookWorld struct {
	*world
	metrics *metrics.Registry
	answers map[string]func(*webhook.Call) webhook.Response
	calls   []string
	reviews []admissionv1.AdmissionReview
}

func newHookWorld(t *testing.T) *hookWorld {
	h := &hookWorld{metrics: metrics.NewRegistry(), answers: map[string]func(*webhook.Call) webhook.Response{}}
	h.world = newWorld(t, func(c *Config) { c.Webhooks, c.Metrics = h, h.metrics })
	return h
}

func (h *hookWorld) Calls(*api.Resource) bool               { return len(h.answers) > 0 }
func (h *hookWorld) Observe(*webhook.Result, time.Duration) {}

func (h *hookWorld) Send(_ *Server, c *webhook.Call, reply func(webhook.Response)) {
	var review admissionv1.AdmissionReview
	if err := json.Unmarshal(c.Body, &review); err != nil {
		h.t.Fatal(err)
	}
	name, _, _ := strings.Cut(c.Name, ".")
	h.calls, h.reviews = append(h.calls, name), append(h.reviews, review)
	reply(h.answers[name](c))
}

// add configures a webhook for ConfigMaps, in a configuration of its name. fields is YAML.
func (h *hookWorld) add(kind webhook.Kind, name, fields string, answer func(*webhook.Call) webhook.Response) {
	h.t.Helper()
	hook := map[string]any{}
	usual := "{name: " + name + ".hook.test, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {url: 'https://hook.test/review'}, " +
		"rules: [{apiGroups: [''], apiVersions: [v1], operations: ['*'], resources: [configmaps]}]}"
	for _, text := range []string{usual, "{" + fields + "}"} {
		if err := yaml.Unmarshal([]byte(text), &hook); err != nil {
			h.t.Fatal(err)
		}
	}
	var configuration api.Object = &registrationv1.ValidatingWebhookConfiguration{}
	if kind == webhook.Mutating {
		configuration = &registrationv1.MutatingWebhookConfiguration{}
	}
	data, _ := json.Marshal(map[string]any{"metadata": map[string]string{"name": name}, "webhooks": []any{hook}})
	if err := json.Unmarshal(data, configuration); err != nil {
		h.t.Fatal(err)
	}
	h.answers[name] = answer
	h.must(0, create(configuration))
}

func deciding(delay time.Duration, decision admissionv1.AdmissionResponse) func(*webhook.Call) webhook.Response {
	return func(c *webhook.Call) webhook.Response {
		r := c.Answer(decision)
		r.Delay = delay
		return r
	}
}

func allowing(delay time.Duration) func(*webhook.Call) webhook.Response {
	return deciding(delay, admissionv1.AdmissionResponse{Allowed: true})
}

func denying(delay time.Duration, message string) func(*webhook.Call) webhook.Response {
	return deciding(delay, admissionv1.AdmissionResponse{Result: &metav1.Status{Message: message}})
}

func patching(patch string) func(*webhook.Call) webhook.Response {
	return deciding(0, admissionv1.AdmissionResponse{Allowed: true, Patch: []byte(patch), PatchType: new(admissionv1.PatchTypeJSONPatch)})
}

func setting(key string) func(*webhook.Call) webhook.Response {
	return patching(`[{"op": "add", "path": "/data/` + key + `", "value": "set"}]`)
}

func responding(code int, body string) func(*webhook.Call) webhook.Response {
	return func(*webhook.Call) webhook.Response { return webhook.Response{Code: code, Body: []byte(body)} }
}

// Each response is tried with both failure policies. ignored says that the policy Ignore lets the request through.
func TestResponsesOfWebhooks(t *testing.T) {
	const failed = `500 Internal error occurred: failed calling webhook "a.hook.test": `
	bomb := `[{"op": "add", "path": "/x", "value": ["` + strings.Repeat("x", 100_000) + `"]}` + strings.Repeat(`, {"op": "copy", "from": "/x", "path": "/x/-"}`, 40) + "]"
	for _, c := range []struct {
		name, fields string
		kind         webhook.Kind
		answer       func(*webhook.Call) webhook.Response
		want         string
		ignored      bool
	}{
		{"a denial", "", webhook.Validating, denying(0, "no"), `400 admission webhook "a.hook.test" denied the request: no`, false},
		{"a denial without a status", "", webhook.Mutating, deciding(0, admissionv1.AdmissionResponse{}), `400 admission webhook "a.hook.test" denied the request without explanation`, false},
		{"a denial with a code", "", webhook.Validating, deciding(0, admissionv1.AdmissionResponse{Result: &metav1.Status{Code: 409, Reason: "Conflict"}}), `409 admission webhook "a.hook.test" denied the request: Conflict`, false},
		{"too late", "timeoutSeconds: 2", webhook.Validating, allowing(3 * time.Second), failed + `failed to call webhook: Post "https://hook.test/review?timeout=2s": context deadline exceeded`, true},
		{"an HTTP error", "", webhook.Mutating, responding(500, "oops\n"), failed + `failed to call webhook: an error on the server ("oops") has prevented the request from succeeding`, true},
		{"an empty body", "", webhook.Mutating, responding(200, ""), failed + "failed to call webhook: 0-length response with status code: 200", true},
		{"no response", "", webhook.Mutating, responding(200, "{}"), failed + "received invalid webhook response: webhook response was absent", true},
		{"another UID", "", webhook.Validating, responding(200, `{"response": {"allowed": true}}`), failed + "received invalid webhook response: expected response.uid=", true},
		{"v1beta1 needs no UID", "admissionReviewVersions: [v2, v1beta1, v1]", webhook.Validating, responding(200, `{"response": {"allowed": true}}`), "", true},
		{"a patch of a validating webhook", "", webhook.Validating, setting("a"), failed + "received invalid webhook response: validating webhook may not return response.patch", true},
		{"no patch", "", webhook.Mutating, patching("{}"), failed + "received undecodable patch in webhook response", true},
		{"a patch that does not apply", "", webhook.Mutating, patching(`[{"op": "remove", "path": "/none/x"}]`), "500 Internal error occurred: remove operation does not apply", false},
		{"a patch that makes the object invalid", "", webhook.Mutating, setting("a b"), `422 ConfigMap "c" is invalid`, false},
		{"a patch that doubles the object again and again", "", webhook.Mutating, patching(bomb), "500 Internal error occurred: Unable to complete the copy", false},
		{"a condition that is false", "matchConditions: [{name: m, expression: \"object.metadata.name == 'other'\"}]", webhook.Validating, denying(0, "no"), "", true},
		{"a condition with an error", "matchConditions: [{name: m, expression: \"object.data.none == ''\"}]", webhook.Mutating, denying(0, "no"), `403 configmaps "c" is forbidden: expression 'object.data.none == ''' resulted in error: no such key: none`, true},
	} {
		for _, policy := range []string{"Fail", "Ignore"} {
			h := newHookWorld(t)
			h.add(c.kind, "a", "failurePolicy: "+policy+", "+c.fields, c.answer)
			got, want := "", c.want
			if _, err := h.do(0, create(configMap("c", "1"))); err != nil {
				got = fmt.Sprint(statusOf(err).ErrStatus.Code, " ", err)
			}
			if policy == "Ignore" && c.ignored {
				want = ""
			}
			if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
				t.Errorf("%s, %s: got %q, want %q", c.name, policy, got, want)
			}
		}
	}
}

func TestOrderAndReinvocationOfWebhooks(t *testing.T) {
	h := newHookWorld(t)
	h.add(webhook.Validating, "check", "", deciding(0, admissionv1.AdmissionResponse{Allowed: true, Warnings: []string{"careful"}, AuditAnnotations: map[string]string{"seen": "yes", "a/b": "invalid"}}))
	h.add(webhook.Mutating, "d", "reinvocationPolicy: IfNeeded", allowing(0)) // Nothing changes after it.
	h.add(webhook.Mutating, "c", "", setting("c"))
	h.add(webhook.Mutating, "b", "", setting("b"))
	h.add(webhook.Mutating, "a", "reinvocationPolicy: IfNeeded", setting("a"))
	generated := configMap("", "1")
	generated.GenerateName = "g-"
	r := h.must(0, create(generated))
	if want := []string{"a", "b", "c", "d", "a", "check"}; !slices.Equal(h.calls, want) {
		t.Fatalf("calls %q, want %q", h.calls, want)
	}
	var mutated, validated corev1.ConfigMap
	for i, into := range map[int]*corev1.ConfigMap{0: &mutated, 5: &validated} {
		if err := json.Unmarshal(h.reviews[i].Request.Object.Raw, into); err != nil {
			t.Fatal(err)
		}
	}
	stored := r.Object.(*corev1.ConfigMap)
	if mutated.Name != "" || mutated.UID != "" || validated.Name != stored.Name || validated.UID != stored.UID || len(validated.Data) != 4 || len(stored.Data) != 4 {
		t.Errorf("mutated %v, validated %v, stored %v", &mutated, &validated, stored)
	}
	if !slices.Equal(r.Warnings, []string{"careful"}) {
		t.Errorf("warnings %q", r.Warnings)
	}
	annotations := h.audit[len(h.audit)-1].Annotations
	for key, want := range map[string]string{
		"check.hook.test/seen": "yes", "check.hook.test/a/b": "",
		"mutation.webhook.admission.k8s.io/round_0_index_1": `{"configuration":"b","webhook":"b.hook.test","mutated":true}`,
		"mutation.webhook.admission.k8s.io/round_1_index_0": `{"configuration":"a","webhook":"a.hook.test","mutated":false}`,
		"patch.webhook.admission.k8s.io/round_0_index_2":    `{"configuration":"c","webhook":"c.hook.test","patch":[{"op":"add","path":"/data/c","value":"set"}],"patchType":"JSONPatch"}`,
	} {
		if annotations[key] != want {
			t.Errorf("annotation %s is %q, want %q", key, annotations[key], want)
		}
	}
}

func TestValidatingWebhooksAreCalledTogether(t *testing.T) {
	h := newHookWorld(t)
	h.add(webhook.Validating, "a", "", denying(3*time.Second, "late"))
	h.add(webhook.Validating, "b", "", denying(time.Second, "early"))
	h.add(webhook.Validating, "c", "failurePolicy: Ignore, timeoutSeconds: 4", allowing(time.Minute))
	_, err := h.do(0, create(configMap("c", "1")))
	record := h.audit[len(h.audit)-1]
	if err == nil || !strings.HasSuffix(err.Error(), "early") || record.Took.Round(time.Second) != 4*time.Second {
		t.Errorf("got %v after %v, want the early denial after 4s", err, record.Took)
	}
	if record.Annotations["failed-open.validating.webhook.admission.k8s.io/round_0_index_2"] != "c.hook.test" {
		t.Errorf("annotations %q", record.Annotations)
	}
	for name, want := range map[string]int64{"rejection_count": 2, "fail_open_count": 1, "request_total": 3} {
		if got := h.metrics.Sum("apiserver_admission_webhook_"+name, "type", "validating"); got != want {
			t.Errorf("%s is %d, want %d", name, got, want)
		}
	}
}

func TestWebhooksUseUpTheTimeOfARequest(t *testing.T) {
	t.Run("slow", func(t *testing.T) { checkTimeOfARequest(t, allowing(time.Minute)) })
	t.Run("unreachable", func(t *testing.T) {
		checkTimeOfARequest(t, func(c *webhook.Call) webhook.Response {
			return webhook.Response{Err: errors.New("i/o timeout"), Delay: c.Timeout - 1}
		})
	})
}

func checkTimeOfARequest(t *testing.T, answer func(*webhook.Call) webhook.Response) {
	h := newHookWorld(t)
	for _, name := range []string{"a", "b"} {
		h.add(webhook.Mutating, name, "failurePolicy: Ignore, timeoutSeconds: 30", answer)
	}
	var failure error
	h.send(0, create(configMap("c", "1")), func(_ *api.Response, err error) { failure = err })
	h.run(33 * time.Second)
	if inFlight := h.metrics.Sum("apiserver_current_inflight_requests", "request_kind", "mutating"); failure != nil || inFlight != 1 {
		t.Errorf("after 33s: error %v, %d requests in flight", failure, inFlight)
	}
	if h.run(2 * time.Second); failure == nil || statusOf(failure).ErrStatus.Code != 504 {
		t.Errorf("after 35s: got %v, want a time-out", failure)
	}
	if _, err := h.do(0, get(api.ConfigMaps, "default", "c")); err == nil {
		t.Error("the object was created")
	}
}

// An answer is about one state of the object. If somebody else changes it meanwhile, the webhook is asked again.
func TestWebhookIsCalledAgainAfterAConflict(t *testing.T) {
	h := newHookWorld(t)
	h.must(0, create(configMap("c", "1")))
	h.add(webhook.Validating, "a", "matchConditions: [{name: m, expression: \"request.operation == 'DELETE'\"}]", allowing(2*time.Second))
	h.send(0, remove(api.ConfigMaps, "default", "c"), func(*api.Response, error) {})
	h.run(time.Second)
	changed := h.must(1, update(configMap("c", "2"))).Object
	h.run(5 * time.Second)
	if len(h.reviews) != 2 || !strings.Contains(string(h.reviews[1].Request.OldObject.Raw), `"resourceVersion":"`+changed.GetResourceVersion()) {
		t.Errorf("reviews: %v", h.reviews)
	}
}

func TestRestartedServerWaitsForItsWebhooks(t *testing.T) {
	h := newHookWorld(t)
	h.add(webhook.Validating, "a", "rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [namespaces]}]", denying(0, "no"))
	h.hosts[0].Kill()
	h.hosts[0].Start()
	var failure error
	h.servers[0].do(create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "n"}}), func(_ api.Object, err error) { failure = err })
	if h.run(5 * time.Second); failure == nil || !strings.Contains(failure.Error(), "denied the request") {
		t.Errorf("got %v, want a denial", failure)
	}
}

func TestWarningsOfADenial(t *testing.T) {
	h := newHookWorld(t)
	long := strings.Repeat("x", 5000)
	h.add(webhook.Mutating, "a", "", deciding(0, admissionv1.AdmissionResponse{Warnings: []string{"short", "two\nlines", long}}))
	r := create(configMap("c", "1"))
	r.Bounded = true
	_, err := h.do(0, r)
	if warned, ok := errors.AsType[*warnedError](err); !ok || !slices.Equal(warned.Warnings(), []string{"short", long[:256]}) || statusOf(err).ErrStatus.Code != 400 {
		t.Errorf("got %#v", err)
	}
}

func TestWebhookCannotChangeTheIdentity(t *testing.T) {
	for _, name := range []string{"name", "uid"} {
		h := newHookWorld(t)
		h.must(0, create(configMap("c", "1")))
		h.add(webhook.Mutating, "a", "", patching(`[{"op": "add", "path": "/metadata/`+name+`", "value": "other"}]`))
		if _, err := h.do(0, update(configMap("c", "2"))); err == nil || statusOf(err).ErrStatus.Code != 422 || !strings.Contains(err.Error(), "metadata."+name) {
			t.Errorf("%s: got %v, want 422", name, err)
		}
	}
}

func TestWebhooksSeeBindingsAndTokenRequestsAsSent(t *testing.T) {
	h := newHookWorld(t)
	h.must(0, create(testPod("p", "")))
	rule := func(resources string) string {
		return "rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [" + resources + "]}]"
	}
	h.add(webhook.Mutating, "a", rule("bindings, serviceaccounts/token"), allowing(0))
	h.add(webhook.Validating, "b", rule("pods, pods/binding"), denying(0, "no"))
	binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "p"}, Target: corev1.ObjectReference{Kind: "Node", Name: "n"}}
	h.must(0, &api.Request{Verb: api.VerbCreate, Resource: api.Bindings, Namespace: "default", Object: binding})
	h.must(0, &api.Request{Verb: api.VerbCreate, Resource: api.ServiceAccounts, Subresource: "token", Namespace: "default", Name: "default", Object: &authenticationv1.TokenRequest{}})
	if len(h.reviews) != 2 || h.reviews[0].Request.Resource.Resource != "bindings" || !strings.Contains(string(h.reviews[1].Request.Object.Raw), `"expirationSeconds":3600`) {
		t.Errorf("reviews: %v", h.reviews)
	}
}

func TestEnormousQuantityInAPatchIsRefused(t *testing.T) {
	h := newHookWorld(t)
	h.add(webhook.Mutating, "a", "rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]",
		patching(`[{"op": "add", "path": "/spec/containers/0/resources", "value": {"requests": {"cpu": "1e999999999"}}}]`))
	if _, err := h.do(0, create(testPod("p", ""))); err == nil {
		t.Error("the pod was created")
	}
}

func TestObjectSelectorAlsoMatchesTheOldObject(t *testing.T) {
	h := newHookWorld(t)
	labelled := configMap("c", "1")
	labelled.Labels = map[string]string{"guarded": "always"}
	h.must(0, create(labelled))
	h.add(webhook.Validating, "a", "objectSelector: {matchLabels: {guarded: always}}", denying(0, "no"))
	h.must(0, create(configMap("other", "1")))
	for _, r := range []*api.Request{update(configMap("c", "2")), remove(api.ConfigMaps, "default", "c")} {
		if _, err := h.do(0, r); err == nil || !strings.Contains(err.Error(), "denied the request") {
			t.Errorf("%s: got %v, want a denial", r.Verb, err)
		}
	}
}
