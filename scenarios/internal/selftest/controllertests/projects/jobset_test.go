//go:build long

package projects

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// JobSet's own Service selects Jobs that are complete and have lost their pods. The other Service selects nothing.
func TestOnlyAStrayServiceIsReportedBesideAJobSet(t *testing.T) {
	s, more := load(t, "jobset-restart.yaml"), steps.Kubectl{}
	more.Commands = []string{
		"wait --for=condition=Completed jobset/train --timeout=5m", "delete pods --all", "create service clusterip stray --tcp=80",
	}
	s.Spec.Steps = append(s.Spec.Steps, format.Step{Name: "more", Do: more})
	report := run(t, s, scenarios.Options{Seed: 1})
	if got := report.Findings(); len(got) != 1 || got[0].Object != "service default/stray" || strings.Contains(got[0].Message, "operator") {
		t.Errorf("got %v, want one finding about the stray Service, which blames no operator", got)
	}
}
