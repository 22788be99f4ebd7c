package runtests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// hookedRollOut has placeholders for the images, the preStop hook, the workload that is restarted, and the last wait.
const hookedRollOut = `  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}], images: {%[1]s}}
  steps:
  - kubectl: [apply -f -, expose deployment web --port=80 --type=LoadBalancer, rollout status deployment/web]
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
        metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web, lifecycle: {preStop: %[2]s}}]}}}}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: worker}, spec: {selector: {matchLabels: {app: worker}}, template: {
        metadata: {labels: {app: worker}}, spec: {containers: [{name: c, image: worker, lifecycle: {preStop: %[2]s}}]}}}}
  - {name: users, at: 1m, requests: {url: 'http://web.default/', rate: 10, for: 90s}}
  - {name: roll, at: 65s, kubectl: rollout restart deployment/%[3]s}
  - {name: late, at: 2m, wait: "true"}
  - {name: check, at: 3m, wait: %[4]q}
  measure: [{metric: lost_requests, max: 0}]
  expect:
  - {name: finally, finally: "requests('users').failed == 0"}
  - {name: always, from: users, always: "requests('users').failed == 0"}
  - {name: never, never: "requests('users').failed > 0"}
  - {name: latency, finally: "requests('users').p99 < duration('1s')"}
  - {name: sent, finally: "requests('users').sent > 100"}
  - {name: since, finally: "requests('users', 'late').failed == 0"}
  - {name: before, from: users, until: roll, always: "requests('users').failed == 0"}
  - {name: outside, finally: "requests('users').failed == 0", outsideFaults: {steps: [roll], recovery: 50s}}
`

func TestChecksOfUnknownLossesAreNotDecided(t *testing.T) {
	const (
		script    = `{exec: {command: [sh, -c, "if false; then sleep 10; fi"]}}`
		request   = "{httpGet: {port: 80}}"
		undecided = "finally always never latency lost_requests"
	)
	for _, c := range []struct{ images, hook, restarted, want string }{
		{hook: script, restarted: "web", want: undecided},
		{hook: request, restarted: "web", want: undecided},
		{hook: request, restarted: "web", images: "web: {preStop: {takes: 10s}}"},
		{hook: request, restarted: "worker"},
	} {
		r := run(t, fmt.Sprintf(hookedRollOut, c.images, c.hook, c.restarted, "true"), scenarios.Options{Seed: 1, NoExperiments: true})
		var names []string
		for _, f := range r.Findings() {
			if f.Code != reports.CodeUnknownInput || !f.Undecided || !strings.Contains(f.Message, "images.web.preStop.takes") {
				t.Errorf("%+v: found %s: %v", c, f.Code, f)
			}
			if f.Source == reports.SourceMeasure {
				f.Object = r.Measures[0].Metric
			}
			names = append(names, f.Object)
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%+v: not decided are %q", c, got)
		}
	}
}

func TestAWaitForUnknownLossesIsNotDecided(t *testing.T) {
	spec := fmt.Sprintf(hookedRollOut, "", "{httpGet: {port: 80}}", "web", "requests('users').failed == 0")
	r := run(t, spec, scenarios.Options{Seed: 1, NoExperiments: true})
	if s := stepOf(t, r, "check"); r.Verdict() != reports.NotSeen || s.Problem == nil || s.Problem.Code != reports.CodeUnknownInput {
		t.Errorf("the run is %s, and has found %q", r.Verdict(), messages(r))
	}
}
