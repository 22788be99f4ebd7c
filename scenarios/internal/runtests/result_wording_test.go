package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// facts are the parts of a result that must not depend on any wording.
type facts struct {
	lines    []string
	findings int
}

func (f *facts) add(values ...any) { f.lines = append(f.lines, fmt.Sprintln(values...)) }

func (f *facts) addTally(t *reports.Tally) {
	for _, found := range t.Findings {
		f.findings++
		f.add("finding", found.Key(), found.Objects, found.Seeds, found.Excuse)
	}
	for _, n := range t.Notes {
		f.add("note", n.Kind, n.Code, n.Subject, n.Objects)
	}
}

// compare collects the facts twice. The second time, each message is replaced by one that is unlike all others.
func compare(t *testing.T, collect func(*facts)) {
	t.Helper()
	var want, got facts
	collect(&want)
	var replaced atomic.Int64
	refs.SetReword(func(string) string { return fmt.Sprintf("%c", 0x4e00+replaced.Add(1)) })
	defer refs.SetReword(nil)
	collect(&got)
	if want.findings == 0 || replaced.Load() == 0 {
		t.Fatalf("nothing was tested: %d findings, %d messages replaced", want.findings, replaced.Load())
	}
	if !slices.Equal(got.lines, want.lines) {
		t.Errorf("with other messages:\n%s\nwant:\n%s", strings.Join(got.lines, ""), strings.Join(want.lines, ""))
	}
}

func scenarioOf(t *testing.T, spec string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Decode("test.yaml", []byte(`apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}]}`+spec))
	if err != nil {
		t.Fatal(err)
	}
	return s[0]
}

func TestRunsDoNotDependOnWording(t *testing.T) {
	const spec = `
  steps:
  - {name: again, kubectl: [cordon n-0, cordon n-1, cordon n-1]}
  - {name: allowed, kubectl: delete pod absent, mayFail: true}
  - {name: up, kubectl: create deployment web --image=shop/web:1}
  - {name: stuck, kubectl: rollout status deploy/web, within: 20s}
  expect:
  - {name: ready, eventually: "get('Deployment', 'default/web').status.availableReplicas == 1", after: up, within: 1m}
`
	compare(t, func(f *facts) {
		var tally reports.Tally
		for seed := range uint64(2) {
			r, err := scenarios.Run(t.Context(), scenarioOf(t, spec), scenarios.Options{Seed: seed, NoExperiments: true})
			if err != nil || len(r.Objects) == 0 || len(r.NoteValues) == 0 {
				t.Fatalf("want a report with objects and notes, got %+v, %v", r, err)
			}
			f.add(r.Verdict(), r.Digest, r.Objects)
			tally.AddRun(r)
		}
		f.addTally(&tally)
	})
}

func TestHuntsDoNotDependOnWording(t *testing.T) {
	const spec = `
  steps:
  - {name: up, kubectl: create deployment web --image=shop/web:1 --replicas=2}
  - {name: ready, kubectl: rollout status deploy/web}
  expect:
  - {name: whole, always: "get('Deployment', 'default/web').status.availableReplicas == 2", from: ready}
`
	compare(t, func(f *facts) {
		o, err := hunt.Run(t.Context(), scenarioOf(t, spec), hunt.Options{Seeds: format.Seeds{1, 2, 3, 4, 5, 6}})
		if err != nil {
			t.Fatal(err)
		}
		f.add(o.Failed())
		f.addTally(o.Tally())
	})
}

func TestDrillsDoNotDependOnWording(t *testing.T) {
	const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}
      containers: [{name: web, image: "web:1"}]
`
	compare(t, func(f *facts) {
		s, err := scenarios.FromManifests([]string{"app.yaml"},
			manifests.Options{Nodes: 2, Read: func(string) ([]byte, error) { return []byte(manifest), nil }})
		if err != nil {
			t.Fatal(err)
		}
		skip := func(k drill.TrialKind) bool { return k != drill.Drain && k != drill.RollOut }
		r, err := drill.Run(t.Context(), s, drill.Options{Seed: 1, Skip: skip})
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range r.Workloads {
			for _, o := range w.Outcomes {
				f.add(w.Name, o.Trial, o.Target, o.Lowest, o.Recovered, o.RecoverySeconds, o.Blocked)
			}
			for _, a := range w.Advice {
				f.add(w.Name, a.Field)
			}
		}
		f.addTally(&reports.Tally{Findings: r.Findings, Notes: r.Notes})
	})
}
