package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// Whatever a run measures is listed, with its labels: a scenario is checked against the list.
func TestEveryMetricIsListed(t *testing.T) {
	for _, name := range []string{"quickstart", "store-chaos"} {
		s, err := library.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		r, err := scenarios.Start(s, scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := r.Finish(t.Context()); err != nil {
			t.Fatal(err)
		}
		r.Cluster().Metrics().Each(func(m *metrics.Series) {
			var labels []string
			for _, l := range m.Labels {
				labels = append(labels, l.Name)
			}
			if _, err := measures.FindMetric(m.Name, labels, format.Nearest); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestAMeasureNeedsNoBound(t *testing.T) {
	r := run(t, small+`
  steps:
  - {name: up, kubectl: create deployment web --image=a --replicas=2}
  - {name: quick, at: 1m, kubectl: create configmap c}
  measure:
  - {metric: convergence_seconds}
  - {metric: lost_requests}
  - {metric: pod_startup, percentile: 50, max: 1m}
`, scenarios.Options{})
	if m := r.Measures[0]; m.Step != "up" || *m.Value != *stepOf(t, r, "up").Convergence || m.Bound != reports.LowerIsBetter {
		t.Errorf("the longest convergence is %+v", m)
	}
	var text strings.Builder
	if err := wording.RunSheet(r).WriteMarkdown(&text); err != nil {
		t.Fatal(err)
	}
	if !r.Held() || !strings.Contains(text.String(), "the run met its threshold\n\n- 1 measurement could not be made") {
		t.Errorf("got %s", text.String())
	}
}

func TestAScenarioBoundsWhatComparisonsRankBy(t *testing.T) {
	r := run(t, small+`
  steps:
  - kubectl: [create deployment web --image=a --replicas=2, create job once --image=a -- sleep 20]
  measure:
  - {metric: node_concentration, max: 40}
  - {metric: pending_seconds_mean, min: 1ms, max: 1s}
  - {metric: nodes_used, min: 1.5, max: 2}
  - {metric: makespan_seconds, min: 20s, max: 40s}
`, scenarios.Options{})
	if m := r.Measures[0]; m.Verdict != reports.Failed || m.Reading().Value != "50 %" {
		t.Errorf("%+v", m)
	}
	for _, m := range r.Measures[1:] {
		if m.Verdict != reports.Held {
			t.Errorf("%+v", m)
		}
	}
}

func TestABoundOnPodsDoesNotHoldWithoutPods(t *testing.T) {
	r := run(t, small+`
  steps: [{kubectl: create configmap c}]
  measure: [{metric: zone_concentration, max: 50}, {metric: pending_seconds_p99, max: 1s}, {metric: waiting_seconds_mean, max: 1s}]
`, scenarios.Options{})
	for _, m := range r.Measures {
		if m.Verdict != reports.Failed || m.Problem.Code != reports.CodeMeasureMissing {
			t.Errorf("%+v", m)
		}
	}
}

// One of two replicas is away from when its node dies until it has been replaced.
func TestUnavailability(t *testing.T) {
	r := run(t, small+`
  steps:
  - {name: up, kubectl: create deployment web --image=a --replicas=2}
  - {name: ready, wait: "get('Deployment', 'default/web').status.availableReplicas == 2", within: 2m}
  - {name: crash, nodes: {crash: [n-0]}}
  - {name: noticed, wait: "get('Deployment', 'default/web').status.availableReplicas == 1", within: 2m}
  - {name: back, wait: "list('Pod', 'default').filter(p, ready(p)).size() == 2 && metric('unavailability_seconds', 'workload=web') > 200.0", within: 10m}
  measure:
  - {metric: unavailability_seconds, labels: {workload: web}, min: 0}
  - {metric: unavailability_seconds, labels: {workload: other}, max: 0}
`, scenarios.Options{})
	away := *stepOf(t, r, "back").Ended - *stepOf(t, r, "crash").Ended
	if m := r.Measures[0]; m.Verdict != reports.Held || *m.Value < away-.01 || *m.Value > away+.01 {
		t.Errorf("%+v, want %v", *m.Value, away)
	}
	if m := r.Measures[1]; m.Verdict != reports.Failed || m.Message != "unavailability_seconds: no workload matches (workload=other)" {
		t.Errorf("%+v", m)
	}
}

// The API never shows so short a pause.
func TestTheTimelineShowsAnOutageThatTheAPIMisses(t *testing.T) {
	r := run(t, small+`
  steps:
  - kubectl: create deployment web --image=a
  - {at: 1m, chaos: {kind: NodeChaos, spec: {action: pause, mode: all, duration: 20s}}}
`, scenarios.Options{})
	available := func(at float64) float64 {
		return float64(r.History.Line(reports.LineAvailable).High[int((at-r.History.From)/r.History.Width)])
	}
	if available(50) != 1 || available(70) != 0 || available(90) != 1 {
		t.Errorf("%v replicas before, %v during and %v after the pause", available(50), available(70), available(90))
	}
}
