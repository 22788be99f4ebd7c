package serve

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

const judgedScenario = `
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: judged}
spec:
  steps:
  - {name: up, kubectl: create deployment web --image=web}
  - {name: ready, wait: "ready(get('Deployment', 'default/web'))"}
  - {name: down, kubectl: scale deployment/web --replicas=0}
  expect:
  - {name: holds, always: "list('Node').size() > 0"}
  - {name: in time, eventually: "list('Pod', 'default').size() == 1", within: 1m}
  - {name: broken, always: "get('Deployment', 'default/web').spec.replicas == 1", from: ready}
  - {name: at the end, finally: "!list('ConfigMap', 'default').exists(c, c.metadata.name == 'late')"}
`

// A server asks its run for a report before clients connect and again at the end. The second one has the verdicts of the first, repeats
// none of its findings or notes, and leaves it unchanged.
func TestSecondReportKeepsTheVerdictsOfTheFirst(t *testing.T) {
	all, err := scenarios.Decode("judged.yaml", []byte(judgedScenario))
	if err != nil {
		t.Fatal(err)
	}
	server, err := Start(t.Context(), all[0], Options{})
	if err != nil {
		t.Fatal(err)
	}
	opening := server.Opening()
	before := encoded(t, opening)
	ask(t, server, "POST /api/v1/namespaces/default/configmaps", `{"metadata":{"name":"late"}}`)
	if _, err := server.Advance(t.Context(), time.Minute); err != nil {
		t.Error(err)
	}
	closing, err := server.Stop()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, encoded(t, opening)); diff != "" {
		t.Errorf("the first report changed:\n%s", diff)
	}
	if len(opening.Findings()) != 1 || len(opening.AllNotes()) == 0 {
		t.Fatalf("want one finding and a note: %v, %v", opening.Findings(), opening.AllNotes())
	}
	// The first report ends before the cluster has converged after the last step.
	first, second := &opening.Timeline[len(opening.Timeline)-1], &closing.Timeline[len(closing.Timeline)-1]
	if first.ConvergenceAtLeast == nil || second.Convergence == nil || *second.Convergence < *first.ConvergenceAtLeast {
		t.Errorf("the last step is %s, and then %s", encoded(t, first), encoded(t, second))
	}
	first.ConvergenceAtLeast, first.LastEpisode, second.Convergence, second.LastEpisode = nil, nil, nil, nil
	verdicts := func(r *reports.Report) string {
		return encoded(t, r.Expectations) + encoded(t, r.Timeline) + encoded(t, r.Findings()) + encoded(t, r.AllNotes())
	}
	if diff := cmp.Diff(verdicts(opening), verdicts(closing)); diff != "" {
		t.Errorf("the second report differs from the first:\n%s", diff)
	}
}

func encoded[T any](t *testing.T, value T) string {
	t.Helper()
	data, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
