//go:build long

package bothways

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// The scenario expects the harm of its bug.
func TestABugOfKubernetesShows(t *testing.T) {
	files := programs(t)
	all, err := scenarios.Load("../../../../cmd/kubernetes/bugs/stuck-claim.yaml")
	if err != nil {
		t.Fatal(err)
	}
	all[0].Spec.Kubernetes = *version
	report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1, ControlPlane: files})
	if err != nil {
		t.Fatal(err)
	}
	if !report.Held() {
		t.Error(report.Findings())
	}
}
