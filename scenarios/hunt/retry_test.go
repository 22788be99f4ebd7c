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
	// Few seeds have the write in flight at that moment, and which ones changes with every shift in timing.
	for seed := uint64(1); seed <= 300; seed++ {
		if r := (&Trial{Seed: seed, Scenario: fmt.Sprintf(scenario, false)}).Run(t.Context()); r.Finding == nil {
			continue
		}
		if r := (&Trial{Seed: seed, Scenario: fmt.Sprintf(scenario, true)}).Run(t.Context()); r.Invalid != "" || r.Finding != nil {
			t.Errorf("with retry and seed %d, the finding is %v %s", seed, r.Finding, r.Invalid)
		}
		return
	}
	t.Error("the step never fails without retry")
}
