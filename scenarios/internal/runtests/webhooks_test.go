package runtests_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

const hookService = "{apiVersion: v1, kind: Service, metadata: {name: hook, namespace: default}, spec: {selector: {app: hook}, ports: [{port: 443, targetPort: 9443}]}}"

// hookFor configures the webhook of the Service hook for the creation of a resource.
func hookFor(kind, resource, fields string) string {
	return fmt.Sprintf("{apiVersion: admissionregistration.k8s.io/v1, kind: %sWebhookConfiguration, metadata: {name: hook}, webhooks: [{name: hook.example.com, sideEffects: None, "+
		"admissionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: hook}}, timeoutSeconds: 3, "+
		"rules: [{apiGroups: ['*'], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [%s]}], %s}]}", kind, resource, fields)
}

func applied(name string, objects ...string) string {
	return fmt.Sprintf("  - {name: %s, kubectl: apply -f -, manifest: %q}\n", name, strings.Join(objects, "\n---\n"))
}

// withHook begins a scenario in which a webhook runs on node n-0, and is configured when the step hook has ended.
func withHook(plane, cluster, configuration string) string {
	return "  cluster: {controlPlane: {apiservers: 1, etcd: 1" + plane + "}, nodePools: [{name: n, count: 2}], " + cluster + "}\n  steps:\n" +
		applied("up", setOf("hook", 1, "nodeName: n-0, containers: [{name: c, image: 'hook:1', ports: [{containerPort: 9443}]}]"), hookService) +
		"  - {name: ready, kubectl: rollout status deployment/hook}\n" + applied("configure", configuration) + "  - {name: hook, after: configure+3s, wait: 'true'}\n"
}

const createProbe = "  - {name: probe, after: trouble+3s, kubectl: create configmap probe}\n"

func TestCallsOfWebhooksTravel(t *testing.T) {
	const external, nothing, unserve = ", external: true", "  - {name: trouble, wait: 'true'}\n", "  - {name: trouble, kubectl: scale deployment/hook --replicas=0}\n"
	for _, c := range []struct{ name, plane, cluster, trouble, seen, cause string }{
		{"all is well", "", "", nothing, "", ""},
		{"from a managed control plane", external, "", nothing, "", ""},
		{"no Service", "", "", "  - {name: trouble, kubectl: delete service hook}\n", `service "hook" not found`, `service "hook" not found`},
		{"no endpoints behind kube-proxy", "", "", unserve, ":443: connect: connection refused", "the Service default/hook has no ready endpoint"},
		{"no endpoints without kube-proxy", external, "", unserve, `no endpoints available for service "hook"`, "no endpoints"},
		{"a dead node", "", "", "  - {name: trouble, nodes: {crash: [n-0]}}\n", `Post "https://hook.default.svc:443/?timeout=3s": context deadline exceeded`, "node n-0, which is down"},
		{"a policy", "", "", applied("trouble", policyFor("hook", "{from: [{podSelector: {}}]}")), "context deadline exceeded", "NetworkPolicy default/hook does not allow"},
		{"a policy that opens the port", "", "", applied("trouble", policyFor("hook", "{ports: [{port: 9443}]}")), "", ""},
		{"a slow answer", "", "webhooks: [{name: hook.example.com, delay: 4s}]", nothing, "context deadline exceeded", "has not answered yet"},
		{"a slow application", "", "applications: [{image: hook, serviceTime: 4s}]", nothing, "context deadline exceeded", "has not answered yet"},
		{"a failing application", "", "applications: [{image: hook, errorRate: 1}]", nothing, "an error on the server", "Internal Server Error"},
	} {
		r := run(t, withHook(c.plane, c.cluster, hookFor("Validating", "configmaps", ""))+c.trouble+createProbe, scenarios.Options{Seed: 1})
		failed, _ := noteOf(r, "webhook-failed")
		_, assumed := noteOf(r, "webhook-assumed")
		if got := stepOf(t, r, "probe").Error; !strings.Contains(got, c.seen) || !strings.Contains(failed.Message, c.cause) || r.Held() != (c.seen == "") || assumed != r.Held() {
			t.Errorf("%s: error %q, note %q, assumed %v, findings %q", c.name, got, failed.Message, assumed, messages(r))
		}
	}
}

// The pod loses its label, and so its endpoint, but keeps answering on the connection that the first call has opened.
func TestAnOpenConnectionToAWebhookOutlastsItsEndpointBeforeV137(t *testing.T) {
	const trouble = `  - {name: first, kubectl: create configmap first}
  - name: trouble
    kubectl: patch service hook -p '{"spec":{"selector":{"app":"other"}}}'
`
	for version, want := range map[string]string{"1.36": "", "1.37": `no endpoints available for service "hook"`} {
		spec := withHook(", external: true", "", hookFor("Validating", "configmaps", "")) + trouble + createProbe
		r := run(t, "  kubernetes: '"+version+"'\n"+spec, scenarios.Options{Seed: 1})
		if got := stepOf(t, r, "probe").Error; !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("v%s: error %q, want %q", version, got, want)
		}
	}
}

func TestAStepThatRetriesInVainNamesTheWebhook(t *testing.T) {
	r := run(t, withHook("", "", hookFor("Validating", "configmaps", ""))+`
  - {name: trouble, kubectl: scale deployment/hook --replicas=0}
  - {name: probe, after: trouble+3s, retry: true, within: 25s, kubectl: create configmap probe}`, scenarios.Options{Seed: 1})
	if got := stepOf(t, r, "probe").Error; !strings.Contains(got, "not done within 25s") || !strings.Contains(got, `failed calling webhook "hook.example.com"`) {
		t.Errorf("error %q", got)
	}
}

func TestDescribedAnswersOfWebhooks(t *testing.T) {
	const answers = `webhooks: [{name: hook.example.com, when: "object.metadata.name == 'bad'", deny: not this one},
    {name: hook.example.com, when: "request.name == 'probe'", patch: [{op: add, path: /data, value: {added: "1"}}]}, {name: hook.example.com, when: "false", delay: 1s}]`
	r := run(t, withHook("", answers, hookFor("Mutating", "configmaps", ""))+`
  - {name: good, kubectl: [create configmap probe, create configmap plain]}
  - {name: bad, kubectl: create configmap bad, mayFail: true}
  expect:
  - finally: get('ConfigMap', 'default/probe').data.added == '1' && !has(get('ConfigMap', 'default/plain').data) && !exists('ConfigMap', 'default/bad')
  - finally: "metric('apiserver_admission_webhook_rejection_count', 'error_type=no_error,rejection_code=403') == 1.0"`, scenarios.Options{Seed: 1})
	_, assumed := noteOf(r, "webhook-assumed")
	unused, _ := noteOf(r, "description-unused")
	if !r.Held() || assumed || !foundIn(r.Notes, `admission webhook "hook.example.com" denied the request: not this one`) || unused.Subject != "spec.cluster.webhooks[2] (hook.example.com)" {
		t.Errorf("findings %q, notes %q", messages(r), r.Notes)
	}
}

func TestWebhooksThatAreNotAskedAreReported(t *testing.T) {
	const denies, probe = "webhooks: [{name: hook.example.com, deny: never}]", "  - {name: trouble, wait: 'true'}\n" + createProbe
	ignored := hookFor("Validating", "configmaps", "failurePolicy: Ignore")
	for _, c := range []struct {
		name, spec    string
		note, finding reports.Code
	}{
		{"accepted as inactive", "  acceptInactive: [ValidatingWebhookConfiguration]\n" + withHook("", denies, ignored) + probe, reports.CodeInactive, ""},
		{"failing open", withHook("", denies, ignored) + "  - {name: trouble, kubectl: scale deployment/hook --replicas=0}\n" + createProbe, "webhook-failed", ""},
		{"a URL", withHook("", "", strings.Replace(ignored, "service: {namespace: default, name: hook}", "url: 'https://hook.example.com'", 1)) + probe, "webhook-without-pods", ""},
		{"a broken condition", withHook("", "webhooks: [{name: hook.example.com, when: object.data.x == 'y', deny: never}]", ignored) + probe, "webhook-failed", reports.CodeWebhookCondition},
		{"no pods, and no call", withHook("", "", hookFor("Validating", "services", "")) + "  - {kubectl: scale deployment/hook --replicas=0}\n", "", reports.CodeIneffective},
		{"a wrong port, and no call", strings.Replace(withHook("", "", hookFor("Validating", "services", "")), "targetPort: 9443", "targetPort: 8443", 1), "", reports.CodeIneffective},
		{"a policy, and no call", "  assumeAddOns: true\n" + withHook("", "", hookFor("Validating", "services", "")) + applied("deny", policyFor("hook", "")), "", reports.CodeIneffective},
		{"a wrong Service, and no call", withHook("", "", strings.Replace(hookFor("Validating", "services", ""), "name: hook}}", "name: typo}}", 1)), "webhooks-not-called", reports.CodeIneffective},
	} {
		r := run(t, c.spec, scenarios.Options{Seed: 1})
		var finding reports.Code
		if all := r.Findings(); len(all) > 0 {
			finding = all[0].Code
		}
		if _, noted := noteOf(r, c.note); !noted && c.note != "" || finding != c.finding {
			t.Errorf("%s: findings %q, notes %q", c.name, messages(r), r.Notes)
		}
	}
}

func TestWebhookIsNamedAsTheCause(t *testing.T) {
	const set = "{apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web}]}}}}"
	for _, c := range []struct{ kind, resource, want string }{
		{"Deployment", "pods", "cannot create pods: the webhook hook.example.com cannot be called"},
		{"StatefulSet", "pods", "cannot create pods: the webhook hook.example.com"},
		{"Deployment", "pods/binding", "cannot get its binding: the webhook hook.example.com"},
	} {
		spec := withHook("", "", hookFor("Validating", c.resource, "")) +
			"  - {name: stop, kubectl: scale deployment/hook --replicas=0}\n  - {after: stop+5s, wait: 'true'}\n" +
			applied("web", fmt.Sprintf(set, c.kind)) +
			fmt.Sprintf("  expect: [{eventually: \"ready(get('%s', 'default/web'))\", after: web, within: 20s}]", c.kind)
		r := run(t, spec, scenarios.Options{Seed: 1})
		scenarios.TraceCauses(t.Context(), decode(t, spec), scenarios.Options{Seed: 1}, r)
		if a := r.Answer(); !strings.HasPrefix(a.Cause, "step “stop” set replicas") || !strings.Contains(a.Cause, c.want) {
			t.Errorf("%s, %s: %+v", c.kind, c.resource, a)
		}
	}
}

// Renewals of Leases are left out while a cluster is idle, but not while they pass a webhook in a pod. A fault of a pod changes no object,
// and would not end a steady period.
func TestWebhookStopsHeartbeats(t *testing.T) {
	hook := hookFor("Validating", "leases", "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-node-lease}}")
	for _, stop := range []string{
		"kubectl: scale deployment/hook --replicas=0",
		"chaos: {kind: NetworkChaos, spec: {mode: all, duration: 2m, selector: {labelSelectors: {app: hook}}, action: delay, delay: {latency: 4s}}}",
	} {
		r := run(t, "  acceptUnready: ['node/*']\n"+withHook("", "", hook)+"  - {name: idle, after: hook+1m, wait: 'true'}\n  - {"+stop+"}\n"+
			"  expect: [{eventually: \"!ready(get('Node', 'n-1'))\", after: idle, within: 2m}]",
			scenarios.Options{Seed: 1, Duration: 4 * time.Minute})
		if r.Expectations[0].Verdict != reports.Held || r.Store.SkippedRequests > 0 {
			t.Errorf("%s: findings %q, %d requests left out", stop, messages(r), r.Store.SkippedRequests)
		}
	}
}

// A steady period must not begin between two renewals either.
func TestRareRenewalsPassAWebhookInAPod(t *testing.T) {
	hook := hookFor("Validating", "leases", "objectSelector: {matchLabels: {rare: 'yes'}}")
	r := run(t, withHook("", "", hook)+applied("lease", "{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: a, labels: {rare: 'yes'}}}")+
		"  - {at: 5m, wait: 'true'}\n", scenarios.Options{Seed: 1})
	if r.Store.SteadySeconds > 60 { // The boot has a period.
		t.Errorf("heartbeats were left out for %v s", r.Store.SteadySeconds)
	}
}

// The pods of an imported webhook answer from the start. If the twin has to create them first, that locks nothing out.
func TestWebhooksOfTwins(t *testing.T) {
	const lose = "  steps:\n  - {name: lose, at: 30s, kubectl: scale deployment/hook --replicas=0}\n  - {name: probe, after: lose+5s, kubectl: run probe --image=probe}\n"
	objects := twoNodesAnd(dumpedApp("hook", needing("100m"), "node-a"), hookService, hookFor("Mutating", "pods", ""), policyFor("hook", "{from: [{ipBlock: {cidr: 10.9.0.0/24}}]}"))
	for _, cluster := range []string{"", "placeAfresh: true"} {
		r := runScenario(t, onDump(t, cluster, strings.Replace(lose, "  steps:\n", "  steps:\n  - {name: first, at: 20s, kubectl: run first --image=probe}\n", 1), objects...), scenarios.Options{Seed: 1})
		if stepOf(t, r, "first").Verdict != reports.Held || !strings.Contains(stepOf(t, r, "probe").Error, "no endpoints available") {
			t.Errorf("%q: %q", cluster, messages(r))
		}
	}
	r := runScenario(t, onDump(t, "", "  steps: [{kubectl: run probe --image=probe}]", twoNodesAnd(hookFor("Mutating", "pods", ""))...), scenarios.Options{Seed: 1})
	if _, noted := noteOf(r, "webhook-without-pods"); !r.Held() || !noted {
		t.Errorf("without its Service: findings %q, notes %q", messages(r), r.Notes)
	}
}

func TestMistakesInDescriptionsOfWebhooks(t *testing.T) {
	for entry, want := range map[string]string{
		"{name: hook.example.org}": `test.yaml:5: spec.cluster.webhooks[0].name: there is no webhook "hook.example.org": the scenario has hook.example.com`,
		"{deny: x}":                "name: is missing",
		"{name: hook.example.com, when: request.verb == 'x'}":              "when: compilation failed",
		"{name: hook.example.com, patch: [{op: add, path: /a, value: 1}]}": "hook.example.com is a validating webhook",
		"{name: hook.example.com, patch: [{op: add, path: a, value: 1}]}":  `patch[0].path: "a" is not a JSON pointer`,
		"{name: hook.example.com, patch: [{op: add, path: /a}]}":           "patch[0].value: is missing",
	} {
		err := planning.Check(decode(t, withHook("", "webhooks: ["+entry+"]", hookFor("Validating", "pods", ""))))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", entry, err, want)
		}
	}
}

func denyingPolicy(operation, group, resource string) string {
	return fmt.Sprintf(`{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p}, spec: {validations: [{expression: "false"}],
  matchConstraints: {resourceRules: [{apiGroups: [%q], apiVersions: ["*"], operations: [%s], resources: [%s]}]}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: p}, spec: {policyName: p, validationActions: [Deny]}}`, group, operation, resource)
}

func TestPolicyThatHindersComponentsBreaksNoGuarantee(t *testing.T) {
	r := run(t, small+"  steps:\n"+applied("up", setOf("web", 1, needing("100m")), denyingPolicy("DELETE", "", "pods"))+
		"  - {name: evict, after: up+30s, kubectl: drain n-0 n-1 --ignore-daemonsets --timeout=10m, mayFail: true}\n", scenarios.Options{Seed: 1})
	if _, denied := noteOf(r, "policy-denied"); !denied || strings.Contains(reportText(t, r), string(reports.CodeGuaranteeViolated)) {
		t.Errorf("findings %q, notes %q", messages(r), r.Notes)
	}
}

func TestObjectsBeforePoliciesAreNoted(t *testing.T) {
	r := runManifests(t, manifests.Options{CreateNamespaces: true},
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: shop}}", denyingPolicy("CREATE", "", "namespaces"))
	if n, _ := noteOf(r, "policies-not-applied"); n.Subject != "namespaces" {
		t.Errorf("notes %q", r.Notes)
	}
}
