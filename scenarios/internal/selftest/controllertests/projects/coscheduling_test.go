//go:build long

package projects

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func TestASchedulerThatRejectsPodsIsNotCalledMissing(t *testing.T) {
	s, cordon := load(t, "coscheduling.yaml"), steps.Kubectl{}
	cordon.Commands = []string{"cordon node-2"}
	s.Spec.Steps[len(s.Spec.Steps)-1].Do = cordon
	findings := run(t, s, scenarios.Options{Seed: 1}).Findings()
	if len(findings) == 0 {
		t.Fatal("the gang has started on two nodes")
	}
	for _, f := range findings {
		if f.Cause != nil && f.Cause.Reason == "UnknownScheduler" {
			t.Errorf("%s has the cause %+v", f.Code, f.Cause)
		}
	}
}
