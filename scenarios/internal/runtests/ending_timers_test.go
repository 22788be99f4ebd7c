package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestARunWaitsForTheTimersOfComponents(t *testing.T) {
	const (
		autoscaled = oneNode + `  steps:
  - {name: up, kubectl: [create deployment web --image=web:1 --replicas=4, set resources deployment web --requests=cpu=100m,
      rollout status deployment/web, autoscale deployment web --min=1 --max=4 --cpu=80%]}
  expect: [{always: "serving(get('Deployment', 'default/web')) >= 3", from: up}]
`
		job = oneNode + `  steps:
  - name: up
    kubectl: apply -f -
    manifest: '{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {ttlSecondsAfterFinished: TTL,
      template: {spec: {restartPolicy: Never, containers: [{name: j, image: j, command: ["true"]}]}}}}'
  expect: [{always: "exists('Job', 'default/j')", from: up}]
`
		window = "controllerManager.horizontal-pod-autoscaler-downscale-stabilization="
		period = "controllerManager.horizontal-pod-autoscaler-sync-period="
	)
	cooldown := withScaledObject("cooldownPeriod: 3600,") + `  - {name: up, at: 0s, load: {metrics: {s0-redis-l: {0s: 5, 1m: 0}}}}
  expect: [{always: "get('Deployment', 'default/w').spec.replicas > 0", from: up}]`
	busy := `  cluster: {autoscaler: karpenter, nodePools: [{name: n, count: 1, autoscaling: {max: 2}}]}
  steps:
  - kubectl: apply -f -
    manifest: '{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: "*/2 * * * *",
      jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: c, command: ["true"]}]}}}}}}'
  expect: [{always: "exists('Namespace', 'default')"}]`
	crash := small + `  steps:
  - kubectl: [create deployment web --image=web:1, rollout status deployment/web]
  - chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}`
	day := strings.Replace(job, "TTL", "86400", 1)
	for _, c := range []struct {
		name, spec, set string
		want            reports.Verdict
		minutes         float64 // the longest that the run may take
	}{
		{"a longer window", autoscaled, window + "10m", reports.Failed, 12},
		{"a window beyond the default timeout", autoscaled, window + "1h", reports.Failed, 62},
		{"a window beyond the timeout", autoscaled + "  timeout: 8m\n", window + "10m", reports.NotSeen, 9},
		{"a window of days", autoscaled, window + "48h", reports.NotSeen, 31},
		{"a window that holds nothing back", strings.Replace(autoscaled, "min=1", "min=4", 1), window + "48h", reports.Held, 31},
		{"a longer period", autoscaled, period + "40m", reports.Failed, 85},
		{"a period of days", autoscaled, period + "48h", reports.NotSeen, 11},
		{"a longer period of the node monitor", crash, "controllerManager.node-monitor-period=20m", reports.Held, 50},
		{"a grace period of days", crash, "controllerManager.node-monitor-grace-period=48h", reports.NotSeen, 11},
		{"a cooldown beyond the default timeout", cooldown, "", reports.Failed, 63},
		{"a TTL beyond the default timeout", strings.Replace(job, "TTL", "3600", 1), "", reports.Failed, 62},
		{"a timer that a CronJob restarts", busy, "karpenter.disruption.consolidateAfter=5m", reports.Held, 31},
		{"a TTL of a day", day, "", reports.NotSeen, 2},
		{"a TTL that no expectation sees", strings.Replace(day, "'Job', 'default/j'", "'Namespace', 'default'", 1), "", reports.Held, 2},
	} {
		s := decode(t, c.spec)
		if c.set != "" {
			if err := s.Set(c.set); err != nil {
				t.Fatal(err)
			}
		}
		r := runScenario(t, s, scenarios.Options{Seed: 1, NoExperiments: true})
		isRight := r.Verdict() == c.want && (c.want != reports.Failed || r.Findings()[0].Code == reports.CodeExpectationViolated)
		if !isRight || r.SimulatedSeconds > 60*c.minutes {
			t.Errorf("%s: %s after %.0f s, want %s: %s", c.name, r.Verdict(), r.SimulatedSeconds, c.want, messages(r))
		}
	}
}
