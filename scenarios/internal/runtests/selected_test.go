package runtests_test

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// Expectations are evaluated only after changes of objects that their selectors match, before or after the change.
func TestListsNoticeObjectsThatEnterAndLeaveTheirSelectors(t *testing.T) {
	all, err := scenarios.Decode("selected.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: selected}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}]}
  steps:
  - kubectl: create configmap a
  - {name: enters, kubectl: label configmap a team=x}
  - {name: seen, wait: "list('ConfigMap', 'default', 'team=x').size() == 1"}
  - kubectl: [label configmap a team=y --overwrite, label configmap a team=x --overwrite]
  expect:
  - {name: stays, always: "list('ConfigMap', 'default', 'team=x').size() == 1", from: seen}
  - {name: none enters, never: "list('ConfigMap', 'default', 'team=y').size() == 1"}
`))
	if err != nil {
		t.Fatal(err)
	}
	report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1, NoExperiments: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range report.Expectations {
		if e.Problem == nil || e.Problem.Code != reports.CodeExpectationViolated {
			t.Errorf("%s: %s %s", e.ID, e.Verdict, e.Message)
		}
	}
}

// One pod of web is away for a minute before its labels change, and two for a minute afterwards.
func TestUnavailabilityCountsForTheLabelsOfItsTime(t *testing.T) {
	const fail = "chaos: {kind: PodChaos, spec: {action: pod-failure, mode: fixed, value: '%d', duration: 1m}}"
	spec := small + fmt.Sprintf(`  steps:
  - kubectl: [create deployment web --image=web:1 --replicas=3]
  - {at: 1m, `+fail+`}
  - {at: 4m, kubectl: 'patch deployment web -p "{spec: {template: {metadata: {labels: {track: next}}}}}"'}
  - {at: 6m, `+fail+`}
  measure:
  - {metric: unavailability_seconds, selector: '!track'}
  - {metric: unavailability_seconds, selector: track=next}
  - {metric: unavailability_seconds, selector: app=web}
`, 1, 2)
	r, err := scenarios.Run(t.Context(), decode(t, spec), scenarios.Options{Seed: 1, NoExperiments: true})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []float64{60, 120, 180} {
		if m := r.Measures[i]; m.Value == nil || *m.Value < want*.95 || *m.Value > want*1.3 {
			t.Errorf("%s is %v, want about %v", m.Metric, api.Deref(m.Value, -1), want)
		}
	}
}
