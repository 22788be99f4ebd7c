package generated_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

const awaitedDeployment = `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: deadline}, spec: {
  timeout: 1h,
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: node, count: %d}], images: {web: {size: 10Mi}}},
  steps: [
    {name: up, at: 2m, kubectl: apply -f -, manifest: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %d,
      strategy: {type: Recreate}, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
      spec: {containers: [{name: c, image: web, readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}]}}}}"}REST}}`

// deadlines are the ways to wait for that Deployment for some seconds.
var deadlines = []string{
	`], expect: [{after: up, within: %.3fs, eventually: "ready(get('Deployment', 'default/web'))"}]`,
	`, {within: %.3fs, wait: "ready(get('Deployment', 'default/web'))"}]`,
	`, {kubectl: "wait deployment/web --for=condition=Available --timeout=%.3fs"}]`,
	`, {kubectl: "rollout status deployment/web --timeout=%.3fs"}]`,
}

func TestADeadlineAndAMeasureNameTheSameWait(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		source := fmt.Sprintf(awaitedDeployment, rapid.IntRange(1, 3).Draw(t, "nodes"), rapid.IntRange(8, 12).Draw(t, "replicas"))
		k := knobs[rapid.IntRange(0, len(knobs)-1).Filter(func(i int) bool { return !knobs[i].crash }).Draw(t, "knob")]
		sets, seed := k.sets(rapid.IntRange(16, 32).Draw(t, "factor")), rapid.Uint64Range(1, 8).Draw(t, "seed")
		fail := func(rest string) (*reports.Split, *reports.RootCause) {
			all, err := scenarios.Decode("deadline.yaml", []byte(strings.Replace(source, "REST", rest, 1)))
			if err != nil {
				t.Fatal(err)
			}
			for _, set := range sets {
				if err := compose.Set(all[0], set); err != nil {
					t.Fatal(err)
				}
			}
			r, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: seed, Trail: true, NoExperiments: true})
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range r.Findings() {
				if s := r.SplitOfFinding(&f); s != nil {
					return s, f.Cause
				}
			}
			t.Fatalf("no finding has a split with %v and %s: %v", sets, rest, r.Findings())
			return nil, nil
		}
		measured, want := fail(`], measure: [{metric: convergence_seconds, fault: up, max: 1ms}]`)
		// The deadline cuts off less than the lead of the largest part, so that this must stay the largest.
		lead := measured.Parts[0].Seconds
		if len(measured.Parts) > 1 {
			lead -= measured.Parts[1].Seconds
		}
		if lead < measured.Seconds/4 {
			t.Skip("no part is clearly the largest")
		}
		within := measured.Seconds - lead*rapid.Float64Range(.3, .6).Draw(t, "cut")
		split, got := fail(fmt.Sprintf(rapid.SampledFrom(deadlines).Draw(t, "deadline"), within))
		if split.Parts[0].Wait != measured.Parts[0].Wait || got.Kind != want.Kind || got.Subject != want.Subject {
			t.Fatalf("with %v, the measure says %q, and the deadline %q with the cause %+v", sets, measured, split, got)
		}
	})
}
