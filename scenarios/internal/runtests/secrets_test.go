package runtests_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

func TestValuesOfSecretsAreInNoReportOrLog(t *testing.T) {
	all, err := scenarios.Decode("secrets.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: secrets}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: first-VALUE-1}}
  - kubectl: create secret generic api --from-literal=token=second-VALUE-2
  - kubectl: get secret db api -o yaml
  - kubectl: "patch secret db -p '{\"stringData\": {\"password\": \"third-VALUE-3\"}}'"
  expect:
  - finally: get('Secret', 'default/db').data.password == b'first-VALUE-1'
`))
	if err != nil {
		t.Fatal(err)
	}
	var log runlog.Recorder
	run, err := scenarios.Start(all[0], scenarios.Options{Seed: 1, Configure: log.Configure})
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Follow(t.Context(), run, scenarios.End()); err != nil {
		t.Fatal(err)
	}
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var logged bytes.Buffer
	if err := log.WriteText(&logged, &runlog.Selection{All: true}, 0); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"report": string(report.JSON()), "log": logged.String()} {
		if !strings.Contains(text, "token=(redacted)") {
			t.Errorf("the %s does not show the command that created the Secret", name)
		}
		for line := range strings.Lines(text) {
			for _, value := range []string{"VALUE", "Zmlyc3Qt", "c2Vjb25k", "dGhpcmQt", "86 65 76"} {
				if strings.Contains(line, value) {
					t.Errorf("the %s has %s", name, line)
				}
			}
		}
	}
}

func TestValuesOfSecretsAreInNoError(t *testing.T) {
	all, err := scenarios.Decode("secrets.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: secrets}
spec:
  steps:
  - kubectl: create secret generic a --from-literal=token=first-VALUE-1 --typo
  - kubectl: create secret generic b --from-literal='token=second-VALUE-2
`))
	if err == nil {
		err = planning.Check(all[0])
	}
	if err == nil || strings.Contains(err.Error(), "VALUE") || strings.Count(err.Error(), "(redacted)") < 2 {
		t.Errorf("the error is %v", err)
	}
}

const withPasswords = `
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}], images: {web: {readyAfter: 24h}}}
  timeout: 1m
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: ConfigMap, metadata: {name: conf, annotations: {a: VALUE-1}}, data: {url: VALUE-2, mode: fast}}
      ---
      {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {suspend: true, template: {spec: {restartPolicy: Never,
        containers: [{name: a, image: "a:1", args: [VALUE-3]}]}}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: "web:1",
        env: [{name: TOKEN, value: VALUE-4}], readinessProbe: {httpGet: {port: 80, path: "/ready?t=VALUE-5"}}}]}}
  - kubectl: [get pod web -o yaml, get configmaps -o json, describe pod web]
`

func TestFreeTextOfObjectsIsInNoReport(t *testing.T) {
	for _, c := range []struct{ name, rest, kept string }{
		{name: "a pod that is never ready", kept: "/ready?(redacted)"},
		{name: "a wait", rest: `  - {wait: "get('Pod', 'default/web').spec.containers[0] == null", within: 1s}`, kept: "TOKEN"},
		{
			name: "expectations",
			rest: `  expect:
  - finally: get('ConfigMap', 'default/conf').data == {}
  - finally: get('ConfigMap', 'default/conf').data.mode == 'slow'
  - finally: get('Job', 'default/j') != null
  - finally: get('Pod', 'default/web').spec.containers[7].name == ''`,
			kept: "data.mode is fast",
		},
		{
			name: "a refusal",
			rest: `  - kubectl: "patch job j -p '{spec: {template: {spec: {restartPolicy: OnFailure}}}}'"`,
			kept: "field is immutable",
		},
		{
			name: "a value in the name of a variable",
			rest: `  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {containers: [{name: b, image: b, env: [{name: PASSWORD=VALUE-6}]}]}}`,
			kept: "PASSWORD=(redacted)",
		},
		{
			name: "a refused value",
			rest: `  - kubectl: annotate pod web controller.kubernetes.io/pod-deletion-cost=VALUE-7`,
			kept: "Invalid value",
		},
	} {
		report := string(run(t, withPasswords+c.rest, scenarios.Options{}).JSON())
		if at := strings.Index(report, "VALUE-"); at >= 0 {
			t.Errorf("%s: the report has %s", c.name, report[max(at-300, 0):at+7])
		}
		if !strings.Contains(report, c.kept) {
			t.Errorf("%s: the report lacks %q", c.name, c.kept)
		}
	}
}

func TestValuesOfCommandsAreInNoReport(t *testing.T) {
	report := string(run(t, `
  steps:
  - kubectl: [create deployment web --image=a, create configmap a --from-literal=url=VALUE-1]
  - kubectl: set env deploy/web TOKEN=VALUE-2
  - {forEach: node-0, steps: [{kubectl: annotate node $node note=VALUE-8}]}
  - kubectl: set env deploy/missing TOKEN=VALUE-3
`, scenarios.Options{}).JSON())
	if strings.Contains(report, "VALUE-") || !strings.Contains(report, "set env deploy/missing TOKEN=(redacted)") {
		t.Errorf("the report is %s", report)
	}
}
