package hunt

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

func surveyedCopier(t *testing.T, mistake, more string) *Hunt {
	t.Helper()
	g, report, err := plans.Survey(t.Context(), copyingWith(t, mistake, more), 1)
	if err != nil || !report.Held() {
		t.Fatal(err, report)
	}
	return New(g, Options{})
}

func TestAStaleRestartMakesAControllerDeleteASuccessor(t *testing.T) {
	h := surveyedCopier(t, "replaces", "")
	trial := h.Plan(uint64(1 + 2*slices.IndexFunc(h.ground.Aimed, func(a plans.Aimed) bool { return a.Kind == plans.StaleRestart })))
	f := trial.Run(t.Context()).Finding
	if f == nil || f.Reported.Code != reports.CodeDeletedUnderFault || f.Object != "secret/default/a-copy" {
		t.Fatalf("found %v", f)
	}
	if again := trials.Stating(trial, f).Run(t.Context()).Finding; !again.Same(f) {
		t.Errorf("the saved scenario has %v", again)
	}
	if r := h.Plan(1).Run(t.Context()); r.Finding != nil {
		t.Errorf("a kill after the usual deletion: %v", r.Finding)
	}
	if check, _ := h.ground.EndStateCheck(&plans.Plan{Items: []plans.Item{{Kind: plans.StaleRestart}, {Kind: "node crash"}}},
		nil); check.History != nil {
		t.Error("deletions are compared although a node crashes")
	}
}

func TestADeletionOfAnotherKindIsAWarning(t *testing.T) {
	o := mustRun(t, copyingWith(t, "resets", ""), Options{Seeds: []uint64{1}})
	notes := o.Sheet().Notes
	if o.Failed() || !slices.ContainsFunc(notes, func(n sheet.Note) bool {
		return n.Warning && n.Code == string(reports.CodeDeletedUnderFault) && strings.Contains(n.Text, "configmap/default/scratch")
	}) {
		t.Errorf("%v, with the notes %v", o, notes)
	}
}

func TestAControllerMayDeleteItsDuplicates(t *testing.T) {
	const blind = "  - {name: blind, at: 19s, chaos: {kind: ControllerChaos, spec: {action: freeze-watch, resources: [secrets], duration: 24s}}}\n"
	const twice = "  expect: [{name: twice, eventually: \"size(list('Secret', 'default')) > 1\", within: 42s}]\n"
	trial := &trials.Trial{Seed: 1, Scenario: copyingText(t, "tidies") + blind + twice}
	trial.EndState, _ = surveyedCopier(t, "tidies", "").ground.EndStateCheck(&plans.Plan{}, []string{"blind"})
	if r := trial.Run(t.Context()); r.Finding != nil || r.Invalid+r.Uncompared != "" {
		t.Errorf("%v: %+v", r.Finding, r)
	}
}

func TestAnInjectedKillIsNoFindingHoweverLateItStrikes(t *testing.T) {
	h := surveyedCopier(t, "locks", `  - {name: up, wait: "true"}
  - {at: 8m, kubectl: [create configmap b, label configmap b copy=yes]}
  expect: [{name: available, from: up, always: "get('Deployment', 'default/copier').status.availableReplicas >= 1"}]
`)
	if writes := h.ground.Controllers.Writes; slices.ContainsFunc(writes, func(w surveys.ControllerWrite) bool {
		return w.Resource == "configmaps"
	}) {
		t.Errorf("faults aim at renewals of the lock: %v", writes)
	}
	if r := h.Plan(1).Run(t.Context()); r.Finding != nil || len(r.Failed) > 0 || r.Judged["available"] == 0 ||
		r.Simulated < (8*minute+surveys.RestartTime).Seconds() {
		t.Errorf("%v: %+v", r.Finding, r)
	}
}

func TestFaultsAimAtDeletionsAndAtStatesWithinBursts(t *testing.T) {
	const ms = time.Millisecond
	owners, sets := surveys.ControllerResource{Image: "operator", Resource: "widgets.example.com"},
		surveys.ControllerResource{Image: "operator", Resource: "statefulsets.apps"}
	c := &surveys.Controllers{ListsAnyVersion: true, Writes: []surveys.ControllerWrite{
		{ControllerResource: sets, Sent: second, At: second, Number: 1, Sort: surveys.SortOfWrite{Verb: api.VerbCreate}},
		{ControllerResource: sets, Sent: minute + 5*ms, At: minute + 9*ms, Number: 2, Sort: surveys.SortOfWrite{Verb: api.VerbDelete}},
	}, Watched: []*surveys.Watched{{
		ControllerResource: owners, Custom: true,
		Bursts: []surveys.Burst{
			{Span: timeline.Span{From: minute, To: minute + 20*ms}, Deletes: true}, {Span: timeline.Span{From: 2 * minute, To: 2 * minute}},
		},
		Changes: []surveys.Change{
			{At: 10 * second, Edits: true}, {At: 30 * second, Edits: true}, {At: minute, Deletes: true},
			{At: minute + 20*ms, Deletes: true},
		},
	}}}
	byKind := map[string][]plans.Aimed{}
	for _, a := range (&plans.Ground{Facts: surveys.Facts{Scenario: decoded(t, small), Controllers: c}}).Aim() {
		byKind[a.Kind] = append(byKind[a.Kind], a)
	}
	if a := byKind[plans.KilledAfterWrite][0]; a.Spec.AfterWrites != 1 || a.At <= second || a.At > minute {
		t.Errorf("the first kill follows write %d from %v on, want the deletion", a.Spec.AfterWrites, a.At)
	}
	if a := byKind[plans.StaleRestart][0]; a.At != minute+5*ms || a.At+a.Spec.Delay.Duration() < 2*minute {
		t.Errorf("the cache stops at %v for %v, want from the owner's deletion until it has a successor", a.At, a.Spec.Delay)
	}
	if a := byKind[plans.MissedChanges][1]; a.At > 10*second || a.At+a.Spec.Duration.Duration() < 30*second {
		t.Errorf("the gap at %v for %v does not cover both edits", a.At, a.Spec.Duration)
	}
}
