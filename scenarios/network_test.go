package scenarios_test

import (
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// Each file says what it checks.
func TestNetworkScenariosHold(t *testing.T) {
	files, err := filepath.Glob("testdata/network/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("no scenarios: ", err)
	}
	for _, file := range files {
		all, err := scenarios.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		if r := runScenario(t, all[0], scenarios.Options{Seed: 1}); !r.Held() {
			t.Errorf("%s: %q", file, messages(r))
		}
	}
}

func TestNetworkFeaturesThatAreNotSimulatedFail(t *testing.T) {
	r := run(t, `
  cluster: {ingress: {}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: ConfigMap, metadata: {name: coredns, namespace: kube-system}, data: {Corefile: ". {\nautopath @kubernetes\n}"}}
      ---
      {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {policyTypes: [egress]}}
      ---
      {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {ingressClassName: alb, rules: [{host: a.b}]}}
      ---
      {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: b, annotations: {nginx.ingress.kubernetes.io/limit-rps: "5"}}, spec: {rules: [{host: a.b}]}}
      ---
      {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: c}, spec: {rules: [{filters: [{type: RequestMirror, requestMirror: {}}]}]}}
  - {name: ask, lookup: {from: app.kubernetes.io/name, namespace: ingress-nginx, name: kubernetes.default, want: none}}
`, scenarios.Options{Seed: 1})
	for _, want := range []string{"line 2 of the Corefile", `the class "alb"`, "limit-rps", `policy type "egress"`, `unknown field "requestMirror"`, "got 10.96.0.1, want none"} {
		if !foundIn(messages(r), want) {
			t.Errorf("found %q, want %q", messages(r), want)
		}
	}
}
