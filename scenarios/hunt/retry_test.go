package hunt

import (
	"fmt"
	"testing"
)

// The removal of a member resets the connection of its API server, which then answers a write with an internal error.
func TestStepsWithRetryOutlastTheReplacementOfAMember(t *testing.T) {
	const scenario = `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: r}, spec: {mode: hunt, steps: [
  {name: up, kubectl: create configmap a, retry: %t},
  {at: 0s, chaos: {kind: EtcdChaos, spec: {action: blackhole-until-snapshot, selector: {nodes: [cp-1]}, duration: 47s}}, mayFail: true},
  {at: 0s, chaos: {kind: EtcdChaos, spec: {action: member-replace, selector: {nodes: [cp-1]}}}}]}}`
	for _, retry := range []bool{false, true} {
		r := (&Trial{Seed: 30, Scenario: fmt.Sprintf(scenario, retry)}).Run(t.Context())
		if r.Invalid != "" || (r.Finding == nil) != retry {
			t.Errorf("with retry: %t, the finding is %v %s", retry, r.Finding, r.Invalid)
		}
	}
}
