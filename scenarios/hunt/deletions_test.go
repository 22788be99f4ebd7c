package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func surveyedCopier(t *testing.T, mistake, more string) *Hunt {
	t.Helper()
	g, report, err := Survey(t.Context(), copyingWith(t, mistake, more), 1)
	if err != nil || !report.Held() {
		t.Fatal(err, report)
	}
	return New(g, Options{})
}

func TestAStaleRestartMakesAControllerDeleteASuccessor(t *testing.T) {
	h := surveyedCopier(t, "replaces", "")
	trial := h.Plan(uint64(1 + 2*slices.IndexFunc(h.ground.controllers.aimed, func(a aimed) bool { return a.kind == staleRestart })))
	f := trial.Run(t.Context()).Finding
	if f == nil || f.Reported.Code != reports.CodeDeletedUnderFault || f.Object != "secret/default/a-copy" {
		t.Fatalf("found %v", f)
	}
	if again := trial.stating(f).Run(t.Context()).Finding; !again.Same(f) {
		t.Errorf("the saved scenario has %v", again)
	}
	if r := h.Plan(1).Run(t.Context()); r.Finding != nil {
		t.Errorf("a kill after the usual deletion: %v", r.Finding)
	}
	if check, _ := h.ground.endStateCheck(&plan{items: []item{{kind: staleRestart}, {kind: "node crash"}}}, nil); check.History != nil {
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
	trial := &Trial{Seed: 1, Scenario: fmt.Sprintf(copying, "tidies") + blind + twice}
	trial.EndState, _ = surveyedCopier(t, "tidies", "").ground.endStateCheck(&plan{}, []string{"blind"})
	if r := trial.Run(t.Context()); r.Finding != nil || r.Invalid+r.Uncompared != "" {
		t.Errorf("%v: %+v", r.Finding, r)
	}
}

func TestAnInjectedKillIsNoFindingHoweverLateItStrikes(t *testing.T) {
	h := surveyedCopier(t, "locks", `  - {name: up, wait: "true"}
  - {at: 8m, kubectl: [create configmap b, label configmap b copy=yes]}
  expect: [{name: available, from: up, always: "get('Deployment', 'default/copier').status.availableReplicas >= 1"}]
`)
	if writes := h.ground.controllers.writes; slices.ContainsFunc(writes, func(w controllerWrite) bool { return w.resource == "configmaps" }) {
		t.Errorf("faults aim at renewals of the lock: %v", writes)
	}
	if r := h.Plan(1).Run(t.Context()); r.Finding != nil || len(r.Failed) > 0 || r.Judged["available"] == 0 || r.Simulated < (8*minute+restartTime).Seconds() {
		t.Errorf("%v: %+v", r.Finding, r)
	}
}

func TestFaultsAimAtDeletionsAndAtStatesWithinBursts(t *testing.T) {
	const ms = time.Millisecond
	owners, sets := controllerResource{"operator", "widgets.example.com"}, controllerResource{"operator", "statefulsets.apps"}
	c := &controllers{listsAnyVersion: true, writes: []controllerWrite{
		{sets, second, second, 1, sortOfWrite{verb: api.VerbCreate}}, {sets, minute + 5*ms, minute + 9*ms, 2, sortOfWrite{verb: api.VerbDelete}},
	}, watched: []*watched{{
		controllerResource: owners, custom: true,
		bursts:  []burst{{span{minute, minute + 20*ms}, true}, {span: span{2 * minute, 2 * minute}}},
		changes: []change{{at: 10 * second, edits: true}, {at: 30 * second, edits: true}, {at: minute, deletes: true}, {at: minute + 20*ms, deletes: true}},
	}}}
	byKind := map[string][]aimed{}
	for _, a := range (&Ground{scenario: decoded(t, small), controllers: c}).aim() {
		byKind[a.kind] = append(byKind[a.kind], a)
	}
	if a := byKind[killedAfterWrite][0]; a.spec.AfterWrites != 1 || a.at <= second || a.at > minute {
		t.Errorf("the first kill follows write %d from %v on, want the deletion", a.spec.AfterWrites, a.at)
	}
	if a := byKind[staleRestart][0]; a.at != minute+5*ms || a.at+a.spec.Delay.Duration() < 2*minute {
		t.Errorf("the cache stops at %v for %v, want from the owner's deletion until it has a successor", a.at, a.spec.Delay)
	}
	if a := byKind[missedChanges][1]; a.at > 10*second || a.at+a.spec.Duration.Duration() < 30*second {
		t.Errorf("the gap at %v for %v does not cover both edits", a.at, a.spec.Duration)
	}
}
