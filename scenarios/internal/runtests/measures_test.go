package runtests_test

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
)

func TestPhases(t *testing.T) {
	phases := measures.NewPhases()
	pending := commits.Pod("a", func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending })
	running := commits.Pod("a", commits.Ready)
	phases.Commit(commits.Change(0, nil, pending))
	phases.Commit(commits.Change(0, nil, commits.Pod("b", commits.Ready)))
	if got := phases.Counts(); !slices.Equal(got, []measures.PhaseCount{{Phase: "Pending", Count: 1}, {Phase: "Running", Count: 1}}) {
		t.Errorf("%v", got)
	}
	phases.Commit(commits.Change(0, pending, running))
	phases.Commit(commits.Change(0, running, nil))
	if got := phases.Counts(); !slices.Equal(got, []measures.PhaseCount{{Phase: "Running", Count: 1}}) || phases.Total() != 1 {
		t.Errorf("%v, in all %d", got, phases.Total())
	}
}
