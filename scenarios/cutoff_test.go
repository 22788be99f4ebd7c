package scenarios_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestARunThatIsCutOffFailsAThresholdOnlyAfterItsTime(t *testing.T) {
	const text = `
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: late}
spec:
  steps:
  - {name: grow, at: 30s, kubectl: create deployment web --image=web --replicas=2}
  - {name: shrink, at: 5m, kubectl: scale deployment web --replicas=1}
  measure:
  - {metric: convergence_seconds, fault: grow, max: 2s}
`
	for duration, want := range map[time.Duration]reports.Verdict{
		10 * time.Second: reports.NotSeen,
		31 * time.Second: reports.NotSeen,
		33 * time.Second: reports.Failed,
	} {
		s, err := scenarios.Decode("late.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		report, err := scenarios.Run(t.Context(), s[0], scenarios.Options{Seed: 1, Duration: duration})
		if err != nil {
			t.Fatal(err)
		}
		if got := report.Measures[0]; got.Verdict != want {
			t.Errorf("after %v: got %s (%s), want %s", duration, got.Verdict, got.Message, want)
		}
	}
}
