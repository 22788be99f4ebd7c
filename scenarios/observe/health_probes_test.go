package observe_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

// The application begins to answer shortly before the run has waited for ten minutes, and the probe notices that afterwards.
func TestRunWaitsUntilProbesNoticeAStart(t *testing.T) {
	for _, c := range []struct {
		name, probe string
		before      time.Duration
	}{
		{"a readiness probe", "readinessProbe: {httpGet: {port: 80}, periodSeconds: 45}", 10 * time.Second},
		{"a startup probe", "startupProbe: {httpGet: {port: 80}, periodSeconds: 60, failureThreshold: 30}", 10 * time.Second},
		{"a probe that must pass often", "readinessProbe: {httpGet: {port: 80}, periodSeconds: 30, successThreshold: 5}", 90 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := trial{
				cluster: fmt.Sprintf("images: {app: {readyAfter: %v}}", desired.Patience-c.before),
				object:  workload("ReplicaSet", 1, c.probe),
				seed:    2,
			}.run(t)
			if !r.Held() {
				t.Errorf("the run ended after %.0f simulated seconds with %v", r.SimulatedSeconds, r.Findings())
			}
		})
	}
}

func TestRunEndsIfAFaultKeepsAProbeFailing(t *testing.T) {
	const loss = "{at: 1m, chaos: {kind: NetworkChaos, spec: {action: loss, mode: all, " +
		"selector: {namespaces: [default]}, loss: {loss: '100'}}}}"
	r := trial{
		cluster: "images: {app: {readyAfter: 5m}}",
		object:  workload("ReplicaSet", 1, "readinessProbe: {httpGet: {port: 80}}"),
		steps:   []string{loss},
		timeout: 5 * time.Hour,
	}.run(t)
	if r.Held() || r.SimulatedSeconds > 20*60 {
		t.Errorf("the run ended after %.0f simulated seconds with %v", r.SimulatedSeconds, r.Findings())
	}
}
