package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
)

// rolling is an application whose roll-out stops so many of its three replicas.
func rolling(maxUnavailable int) string {
	return fmt.Sprintf(`apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: rolling}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: node, count: 8}], images: {web: {readyAfter: 70s}}}
  expect:
  - {name: serves, from: ready, always: "list('Pod', 'default').exists(p, ready(p) && !has(p.metadata.deletionTimestamp))"}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}},
       strategy: {rollingUpdate: {maxUnavailable: %d}},
       template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web, readinessProbe: {tcpSocket: {port: 80}}}]}}}}
  - {name: ready, kubectl: rollout status deployment/web}
`, maxUnavailable)
}

func groundOf(t *testing.T, text string) *plans.Ground {
	t.Helper()
	g, report, err := plans.Survey(t.Context(), decoded(t, text), 1)
	if err != nil || !report.Held() {
		t.Fatal(err, report)
	}
	return g
}

func TestNamedKindsAreInEveryPlanOrExplained(t *testing.T) {
	h := New(groundOf(t, small+"  hunt: {faults: [drain, node pause, scale, new disk, nodes cut off]}\n"),
		Options{Seeds: seedsUpTo(search.BlockSize)})
	for _, trial := range h.searchWith(t, 1, lateWeakness) {
		if p := trial.Origin.Plan; trial.Origin.ID.Original() &&
			(!p.HasKind(timeline.Drain) || !p.HasKind("node pause") || !p.HasKind("scale")) {
			t.Errorf("seed %d has only %v", trial.Origin.ID.Seed, p.Items)
		}
	}
	notes := h.ground.NamedNotes(h.budget)
	if len(notes) != 2 || notes[0].Subject != "new disk" || !strings.Contains(notes[1].Message, "--budget") {
		t.Errorf("notes: %v", notes)
	}
}

func TestAHuntHitsWhatARollOutLeaves(t *testing.T) {
	// With the draws of v1.37, the first finding keeps earlier roll-outs, because they decide which pod is killed.
	const kinds = "  kubernetes: '1.36'\n  hunt: {faults: [roll-out, pod kill]}\n"
	out := mustRun(t, decoded(t, rolling(2)+kinds), Options{Seeds: seedsUpTo(20), FailFast: true, Stories: 1})
	if !out.Failed() || out.Findings[0].Object != "serves" || out.Findings[0].Shrunk.Faults() != 2 {
		t.Fatalf("want one finding with a pair: %v", out)
	}
	seeds := out.Findings[0].Seeds
	alone := mustRun(t, decoded(t, rolling(2)+kinds), Options{Seeds: seeds})
	if !alone.Failed() || !slices.Equal(alone.Findings[0].Seeds, seeds) {
		t.Errorf("the seeds %v alone: %v", seeds, alone)
	}
	if out = mustRun(t, decoded(t, rolling(0)+kinds), Options{Seeds: seedsUpTo(3)}); out.Failed() {
		t.Errorf("want no finding: %v", out)
	}
}
