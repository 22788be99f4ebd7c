package hunt

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
)

// fourReplicas is an application of four replicas, each of which answers ten requests a second. Tests append to its steps.
const fourReplicas = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: served}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: node, count: 5}]
    applications: [{image: web, serviceTime: 200ms, concurrency: 2, queue: 5, readyAfter: 30s}]
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
       strategy: {rollingUpdate: {maxUnavailable: 2, maxSurge: 0}}, template: {metadata: {labels: {app: web}}, spec: {containers:
       [{name: web, image: web, ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}},
       lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},
       spec: {minAvailable: 3, selector: {matchLabels: {app: web}}}}
  - {name: ready, kubectl: rollout status deployment/web}
`

func TestARollOutIsTriedAtThePeakOfRequests(t *testing.T) {
	out := mustRun(t, decoded(t, fourReplicas+`  - name: users
    after: ready+20s
    requests: {url: "http://web.default/", rate: {0s: 2, 2m: 2, 121s: 30, 3m: 30, 181s: 2}, for: 4m}
  expect: [{name: most succeed, finally: "requests('users').successRate > 0.95"}]
  hunt: {faults: [roll-out]}
`), Options{Seeds: seedsUpTo(3), FailFast: true})
	if !out.Failed() || out.Findings[0].Object != "most succeed" {
		t.Errorf("want the loss of requests: %v", out)
	}
}

// The budget blocks drains only while the application has three replicas.
func TestABlockedDrainIsRepeatedInTheStateThatBlockedIt(t *testing.T) {
	g := groundOf(t, fourReplicas+`  - {name: few, kubectl: scale deployment/web --replicas=3}
  - {after: few+25m, kubectl: scale deployment/web --replicas=5}
`)
	nodes := nodesOfFirst(g, 2*minute)
	p := &plans.Plan{Luck: g.SurveyLuck(), Window: g.Window()}
	p.PlaceOperation(plans.NewLedger(g, plans.DefaultBudget), plans.OperationNamed(timeline.Drain),
		&plans.DrawnOperation{Ground: g, Node: nodes[0]}, 2*minute, second)
	s, err := g.Apply(g.Alone(p, plans.InPlace, plans.DefaultBudget, g.Record), 1)
	if err != nil {
		t.Fatal(err)
	}
	if f := ran(t, s).Lead(); f == nil || f.Subject != p.Items[0].Step || f.Reason != reports.ReasonDisruptionBudget {
		t.Errorf("want the blocked drain, got %v", f)
	}
}

// The drained node has lost its pod when the scenario is at rest, and a drain of any other would hang.
func TestABlockedDrainIsRepeatedWhereItsWorkloadHasGone(t *testing.T) {
	g := groundOf(t, fourReplicas+"  - {after: ready+3m, kubectl: scale deployment/web --replicas=1}\n")
	before, after := nodesOfFirst(g, 2*minute), nodesOfFirst(g, g.Window())
	emptied := before[slices.IndexFunc(before, func(node string) bool { return node != after[0] })]
	p := &plans.Plan{Window: g.Window()}
	p.PlaceOperation(plans.NewLedger(g, plans.DefaultBudget), plans.OperationNamed(timeline.Drain),
		&plans.DrawnOperation{Ground: g, Node: emptied}, 2*minute, second)
	s, err := g.Apply(g.Alone(p, 0, plans.DefaultBudget, g.Record), 1)
	if err != nil {
		t.Fatal(err)
	}
	if f := ran(t, s).Lead(); f == nil || f.Reason != reports.ReasonDisruptionBudget {
		t.Errorf("want the blocked drain, got %v", f)
	}
}

func TestALongBlindnessOfTheControlPlaneIsBeyondTheBudget(t *testing.T) {
	for lasts, isBeyond := range map[format.Duration]bool{format.Duration(30 * second): false, format.Duration(12 * minute): true} {
		g, p := &plans.Ground{Facts: surveys.Facts{Scenario: decoded(t, fourReplicas)}}, &plans.Plan{}
		frozen := &fault.WatchChaos{
			Action: "freeze", Component: "controller-manager", Resources: []string{"endpointslices"}, Duration: lasts,
		}
		p.Inject(p.Add(g, "frozen watch", plans.Entry{}), 0, frozen)
		if how := g.ExceedsInEffect(p, p.Items, plans.DefaultBudget); (how != "") != isBeyond {
			t.Errorf("a freeze of %v exceeds the budget by %q", lasts, how)
		}
	}
}

func TestShrinkingKeepsWaitsAndTheCause(t *testing.T) {
	trial := &trials.Trial{Origin: trials.Origin{Added: []string{"first"}}, Seed: 1,
		Scenario: string(format.Encode(decoded(t, fourReplicas+`  - {name: calm, wait: "true"}
  - {name: first, at: 13s, kubectl: cordon node-0}
`)))}
	small, err := shrink.Shrink(t.Context(), &needs{words: []string{"cordon node-0"}, class: findings.Expectation}, trial,
		&findings.Finding{Class: findings.Expectation, What: "it breaks"})
	if err != nil || !strings.Contains(small.Scenario, "name: calm") {
		t.Errorf("the wait is gone (%v):\n%s", err, small.Scenario)
	}
	causedBy := func(kind reports.CauseKind) *findings.Finding {
		return &findings.Finding{Class: findings.Expectation,
			Reported: &reports.Finding{Subject: "e", Cause: &reports.RootCause{Kind: kind}}}
	}
	s := &shrink.Shrinker{Scenario: decoded(t, fourReplicas), Want: causedBy(reports.CauseNode)}
	if !s.IsWanted(causedBy(reports.CauseNode)) || s.IsWanted(causedBy(reports.CauseScheduling)) {
		t.Error("only the finding with the same cause must count")
	}
}

func TestOnlyWebhooksThatNoRunHasCalledGetAWarning(t *testing.T) {
	notes := []reports.Note{{Code: webhooks.CodeIdle, Subject: "a, b"}}
	var e exploration
	for _, c := range []struct {
		uncalled []string
		want     string
	}{{uncalled: nil, want: "a, b"}, {uncalled: []string{"b"}, want: "b"}, {uncalled: []string{"a"}, want: ""}} {
		e.add(&trials.Trial{}, &trials.Result{Uncalled: c.uncalled})
		if left := append(e.correct(notes), reports.Note{}); left[0].Subject != c.want {
			t.Errorf("after a run that has not called %q, the notes are %v", c.uncalled, left)
		}
	}
}

func TestAHuntSaysWhetherItStillReachesNewStates(t *testing.T) {
	g := groundOf(t, fourReplicas)
	for lastNew, want := range map[uint64]string{5: "5 states; the last 35 seeds reached no new one",
		38: "seed 38 still reached a new one"} {
		h := New(g, Options{Random: true})
		for _, seed := range slices.Backward(seedsUpTo(40)) {
			h.exploration.add(&trials.Trial{Origin: trials.Origin{ID: trials.ID{Seed: seed}}},
				&trials.Result{States: []trials.State{trials.State(min(seed, lastNew))}})
		}
		if got := h.explored(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	calm, hit := &trials.Trial{Seed: 1, Scenario: fourReplicas},
		&trials.Trial{Seed: 1, Scenario: fourReplicas + "  - {kubectl: delete pods --all}\n"}
	if before, after := calm.Run(t.Context()).States, hit.Run(t.Context()).States; len(after) <= len(before) {
		t.Errorf("the loss of all pods gives %d states, and a calm run %d", len(after), len(before))
	}
}

// nodesOfFirst returns the nodes of the first workload at a time of the survey.
func nodesOfFirst(g *plans.Ground, at time.Duration) []string {
	return search.Aim{Record: g.Record, Workload: &g.Workloads[0], At: at}.Nodes(g)
}

func TestRequestsThatAreExpectedToFailAreNoFindingWithoutTheirExpectation(t *testing.T) {
	h := New(groundOf(t, small+`  - {name: lost, after: up+20s, requests: {url: "http://nowhere.default/", count: 2}}
  expect: [{name: all fail, finally: "requests('lost').failed > 0"}]
  hunt: {ignore: [all fail]}
`), Options{})
	if r := h.trialWith().Run(t.Context()); r.Finding != nil || r.Invalid != "" {
		t.Errorf("%v %s", r.Finding, r.Invalid)
	}
}

func TestBlockedDrainsAreOneFindingWhereverTheyAreInAPlan(t *testing.T) {
	failed := func(step string) *findings.Finding {
		return findings.Of(&reports.Finding{Source: reports.SourceStep, Code: reports.CodeStepFailed, Subject: step})
	}
	if !failed("drain-5").Same(failed("drain-8")) || failed("deploy-1").Same(failed("deploy-2")) {
		t.Error("only the numbers of added drains must make no difference")
	}
}
