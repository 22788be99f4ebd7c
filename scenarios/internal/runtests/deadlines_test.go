package runtests_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

// missDeadline runs a scenario, and returns its first failed step or expectation.
func missDeadline(t *testing.T, spec string, o scenarios.Options) (*reports.Report, *reports.Finding) {
	t.Helper()
	o.Seed, o.NoExperiments = 1, true
	r, err := scenarios.Run(t.Context(), decode(t, spec), o)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range r.Findings() {
		if !f.Undecided && (f.Source == reports.SourceStep || f.Source == reports.SourceExpectation) {
			return r, &f
		}
	}
	t.Fatalf("no deadline was missed: %v", r.Findings())
	return nil, nil
}

func TestAMissedDeadlineNamesItsWait(t *testing.T) {
	const slow = `
  cluster: {nodePools: [{name: n, count: 1}], images: {web: {startup: 100s}}}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, progressDeadlineSeconds: %d,
       selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web,
       readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}]}}}}
  - {name: up, at: 5s, kubectl: get pods}
%s`
	const isReady = `"ready(get('Deployment', 'default/web'))"`
	for _, c := range []struct {
		name, rest string
		progress   int
		seconds    float64
	}{
		{"eventually", "  expect: [{after: up, within: 40s, eventually: " + isReady + "}]", 600, 40},
		{"stable", "  expect: [{after: up, within: 40s, stable: 10s, eventually: " + isReady + "}]", 600, 40},
		{"wait", "  - {within: 40s, wait: " + isReady + "}", 600, 40},
		{"kubectl wait", "  - {kubectl: wait deployment/web --for=condition=Available --timeout=40s}", 600, 40},
		{"kubectl wait for several", "  - {kubectl: wait pod --all --for=condition=Ready --timeout=70s}", 600, 98},
		{"rollout status", "  - {kubectl: rollout status deployment/web --timeout=40s}", 600, 40},
		{"progress deadline", "  - {kubectl: rollout status deployment/web}", 45, 40},
		{"timeout of a wait", "  - {wait: " + isReady + "}\n  timeout: 45s", 600, 40},
		{"timeout of kubectl", "  - {kubectl: rollout status deployment/web}\n  timeout: 45s", 600, 40},
		{"timeout of an eventually", "  expect: [{after: up, eventually: " + isReady + "}]\n  timeout: 45s", 600, 40},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, f := missDeadline(t, fmt.Sprintf(slow, c.progress, c.rest), scenarios.Options{Trail: c.name != "wait"})
			if f.Cause.Kind != reports.CauseWait || f.Cause.Subject != "images.*.startup" {
				t.Errorf("got the cause %+v", f.Cause)
			}
			if s := r.SplitOfFinding(f); s == nil || math.Abs(s.Seconds-c.seconds) > 4 {
				t.Errorf("got the split %v, want one of %v s", s, c.seconds)
			}
		})
	}
}

func TestAnOldRejectionGivesWayToTheWait(t *testing.T) {
	_, f := missDeadline(t, `
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
       template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1'}], affinity: {podAffinity: {
       requiredDuringSchedulingIgnoredDuringExecution: [
         {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}}}}}
  - {wait: "ready(get('Deployment', 'default/web'))"}
  - {name: drain, kubectl: drain node-0 --ignore-daemonsets}
  expect: [{eventually: "serving(get('Deployment', 'default/web')) == 1", after: drain, within: 2m}]
`, scenarios.Options{Trail: true})
	if f.Cause.Kind != reports.CauseWait || f.Cause.Subject != "scheduler.pod-max-in-unschedulable-pods-duration" {
		t.Errorf("got the cause %+v", f.Cause)
	}
}

func TestARefusalThatHoldsAtTheDeadlineStaysTheCause(t *testing.T) {
	const quota = `
  cluster: {nodePools: [{name: n, count: 1}], images: {batch: {runFor: 2m}}}
  steps:
  - {kubectl: create quota few --hard=pods=1}
  - {at: 5s, kubectl: run first --image=%s}
  - {name: up, at: 10s, kubectl: create deployment web --image=web}
  - {at: 100s, kubectl: delete quota few}
  expect: [{after: up, within: 30s, eventually: "ready(get('Deployment', 'default/web'))"}]
`
	r, f := missDeadline(t, fmt.Sprintf(quota, "web"), scenarios.Options{Trail: true})
	if s := r.SplitOfFinding(f); f.Cause.Kind != reports.CauseQuota || s != nil {
		t.Errorf("only a later step ends the wait, but the cause is %+v, and the split %v", f.Cause, s)
	}
	r, f = missDeadline(t, fmt.Sprintf(quota, "batch --restart=Never"), scenarios.Options{Trail: true})
	if f.Cause.Kind != reports.CauseQuota || r.SplitOfFinding(f) == nil {
		t.Fatalf("want the quota and a split, got %+v", f.Cause)
	}
	if facts := fmt.Sprint(wording.SheetCause(r, f).Facts); !strings.Contains(facts, r.SplitOfFinding(f).String()) {
		t.Errorf("the split is not shown: %s", facts)
	}
}
