package freetext

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func requireMasked(t *testing.T, got string, kept ...string) {
	t.Helper()
	if strings.Contains(got, "canary") || strings.Contains(got, "hash-") || !strings.Contains(got, Mask) {
		t.Errorf("want masks in place of all free text:\n%s", got)
	}
	for _, want := range kept {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

const podWithPasswords = `
apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: {app: shop}
  annotations: {note: canary, kubectl.kubernetes.io/last-applied-configuration: '{"a": "canary"}'}
spec:
  nodeSelector: {disk: ssd}
  containers:
  - name: web
    image: web:1
    command: [sh, -c, "echo canary; exit 1"]
    args: [--password=canary]
    env: [{name: TOKEN, value: canary}, {name: KEY, valueFrom: {secretKeyRef: {name: db, key: admin}}}]
    resources: {requests: {memory: 1Gi}}
    readinessProbe: {httpGet: {path: "/ready?t=canary", port: 80, httpHeaders: [{name: Authorization, value: canary}]}}
    lifecycle: {postStart: {exec: {command: [login, canary]}}}
status:
  conditions: [{type: Ready, status: "False", message: "Get /ready?t=canary: refused"}]
  containerStatuses:
  - name: web
    state: {waiting: {reason: PostStartHookError, message: "hook ([login canary]): command 'login canary' exited"}}
    lastState: {terminated: {exitCode: 1, message: canary}}
`

func TestReportsKeepKeysAndCausesButNoFreeText(t *testing.T) {
	var pod corev1.Pod
	if err := yaml.Unmarshal([]byte(podWithPasswords), &pod); err != nil {
		t.Fatal(err)
	}
	text, err := yaml.Marshal(Masked(&pod))
	if err != nil {
		t.Fatal(err)
	}
	requireMasked(t, string(text), "note:", "app: shop", "disk: ssd", "web:1", "TOKEN", "name: db", "key: admin", "1Gi", "Authorization",
		"PostStartHookError", "refused", "exited", "exitCode: 1")
	if pod.Spec.Containers[0].Env[0].Value != "canary" {
		t.Error("the pod itself was changed")
	}
}

func TestManifestsAreMaskedInEveryForm(t *testing.T) {
	const configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {url: canary}, binaryData: {key: canary00}}"
	for _, c := range []struct{ text, kept string }{
		{text: "# canary\n" + configMap + "\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: b}}", kept: "url: key: {name:"},
		{text: "{apiVersion: v1, kind: List, items: [" + configMap + "]}", kept: "items: url:"},
		{text: `{"apiVersion": "v1", "kind": "ConfigMap", "data": {"url": "canary"}}`, kept: `"url":`},
		{
			text: `{apiVersion: example.com/v1, kind: Db, metadata: {name: a}, status: {phase: Broken, uri: canary, members: 17},
  spec: {users: [{name: canary, password: canary}], replicas: 33, image: "db:1", authRef: {name: login, token: canary},
    resources: {limits: {memory: 2Gi}}, selector: {matchLabels: {app: shop}}}}`,
			kept: "password: Broken 17 33 db:1 login 2Gi shop",
		},
	} {
		requireMasked(t, MaskManifests(c.text), strings.Fields(c.kept)...)
	}
	if got := MaskManifests("{apiVersion: example.com/v1, kind: Db, spec: {pin: 4711}}"); strings.Contains(got, "4711") {
		t.Errorf("a password without quotes stays: %s", got)
	}
}

func TestScenariosLoseOnlyTheFreeTextOfManifests(t *testing.T) {
	const plain = "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nspec:\n  steps:\n  - kubectl:   apply -f -\n"
	if got := MaskScenario(plain); got != plain {
		t.Errorf("a scenario without manifests becomes\n%s", got)
	}
	manifest := "    manifest: |\n      {apiVersion: v1, kind: ConfigMap, data: {url: canary}}\n"
	requireMasked(t, MaskScenario(plain+manifest), "apply -f -", "url:")
}

func TestFreeFields(t *testing.T) {
	for _, c := range []struct {
		group, kind, path, value string
		free                     bool
	}{
		{kind: "Secret", path: "data.password", value: "hash 0a1b2c3d", free: true},
		{kind: "ConfigMap", path: "data[app.conf]", value: "a", free: true},
		{kind: "Pod", path: "spec.containers[].env[].value", value: "a", free: true},
		{kind: "Pod", path: "spec.containers[].image", value: "web:1"},
		{kind: "Pod", path: "metadata.labels[app.kubernetes.io/name]", value: "web"},
		{group: "apps", kind: "Deployment", path: "spec.replicas", value: "3"},
		{group: "example.com", kind: "Db", path: "spec.password", value: "4711", free: true},
		{group: "example.com", kind: "Db", path: "status.members", value: "3"},
	} {
		if got := IsFree(c.group, c.kind, c.path, c.value); got != c.free {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
