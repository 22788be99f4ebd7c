package hunt

import (
	"slices"
	"testing"
)

func TestASucceededPodNeedNotRemain(t *testing.T) {
	g := groundOf(t, `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: backfill}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
  steps:
  - kubectl: create job backfill --image=backfill:1
  expect:
  - {name: pod, eventually: "list('Pod', 'default').exists(p, p.status.phase == 'Succeeded')"}
  - {name: job, eventually: "get('Job', 'default/backfill').status.succeeded == 1"}
  - {name: both, eventually: "list('Pod', 'default').exists(p, p.status.phase == 'Succeeded') && exists('Job', 'default/backfill')"}
`)
	if got, want := g.Rechecks(), []string{"job after the faults", "both after the faults"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
