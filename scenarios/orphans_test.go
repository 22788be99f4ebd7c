package scenarios_test

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// Such a run never comes to rest, so it ends amid the work of its controllers.
func TestTheGarbageCollectorGetsTimeAtTheEndOfAHunt(t *testing.T) {
	const spec = small + `
  steps:
  - kubectl: create -f -
    manifest: |
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: often}
      spec:
        schedule: "* * * * *"
        jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, command: ["true"]}]}}}}
`
	for seed := range uint64(4) {
		findings := runHeartbeats(t, spec, scenarios.Options{Seed: seed, Mode: sim.Hunt}).Findings()
		if slices.ContainsFunc(findings, func(f reports.Finding) bool { return f.Code == reports.CodeOrphaned }) {
			t.Errorf("seed %d: %v", seed, findings)
		}
	}
}
