package runtests_test

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// The CronJob is created in time only if the boot takes less than a minute.
func TestRareEventsDoNotDelayTheFirstStep(t *testing.T) {
	spec := small + `  mode: hunt
  rare: [apiserver/late-event, apiserver/lost-answer, apiserver/lost-write, kubelet/slow-status, scheduler/slow-binding]
  steps:
` + applied("up", `{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "1 * * * *", suspend: true,
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}}`) + `  expect:
  - {name: in time, finally: "string(get('CronJob', 'default/a').metadata.creationTimestamp).contains('T00:00:')"}
`
	for seed := range uint64(12) {
		if r := run(t, spec, scenarios.Options{Seed: seed + 1}); !r.Held() {
			t.Errorf("seed %d: %v", seed+1, r.Findings())
		}
	}
}
