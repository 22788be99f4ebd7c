package hunt

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

const copying = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: copying}
spec:
  cluster:
    controlPlane: {apiservers: 2, etcd: 1}
    nodePools: [{name: worker, count: 2}]
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: copier}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
      subjects: [{kind: ServiceAccount, name: default, namespace: default}]
  - kubectl: create deployment copier --image=example.com/copier/%s:v1
  - at: 20s
    kubectl: apply -f -
    manifest: '{apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {copy: "yes"}}, data: {value: purge}}'
  - at: 40s
    kubectl: apply -f -
    manifest: '{apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {copy: "yes"}}, data: {value: keep}}'
  - at: 45s
    kubectl: create secret generic precious
`

// sourceGoes continues the steps of copying.
const sourceGoes = "  - {at: 50s, kubectl: delete configmap a}\n"

func copyingWith(t *testing.T, mistake, more string) *scenarios.Scenario {
	t.Helper()
	return decoded(t, copyingText(t, mistake)+more)
}

func ran(t *testing.T, s *scenarios.Scenario) *reports.Report {
	t.Helper()
	report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func hasNote(notes []reports.Note, code reports.Code) bool {
	return slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Code == code })
}

func TestAKillAfterAWriteChangesTheEndState(t *testing.T) {
	o, err := Run(t.Context(), copyingWith(t, "two-steps", ""), Options{Seeds: format.Seeds{1}, FailFast: true})
	if err != nil || len(o.Findings) != 1 || o.Findings[0].Code != reports.CodeEndStateDiffers || o.Findings[0].Object != "secret/default/a-*" {
		t.Errorf("%v, %v, with the notes %v", o, err, o.Notes)
	}
}

func TestAStoryTellsAKillAtItsTimeAndEachWriteOnce(t *testing.T) {
	trial := &trials.Trial{Seed: 1, Scenario: copyingText(t,
		"correct") + `  - {name: kill, at: 0s, chaos: {kind: ControllerChaos, spec: {action: kill-after-write}}}
  expect: [{name: uncopied, never: "exists('Secret', 'default/a-copy') && exists('Secret', 'default/precious')"}]
`}
	told, err := Tell(t.Context(), idle{}, trial, trial.Run(t.Context()).Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	creations := 0
	for _, e := range told.Causes {
		if e.Fault && e.At < 20*time.Second {
			t.Errorf("the kill is told at %v, before the first write", e.At)
		} else if !e.Fault && strings.Contains(e.Text, "creates secret/default/a-copy") {
			creations++
		}
	}
	if creations != 1 || !strings.Contains(told.Cause, "secret/default/a-copy” at 20") {
		t.Errorf("%s: %v", told.Cause, told.Causes)
	}
}

func TestAnApplicationsScenarioKeepsItsControllers(t *testing.T) {
	for n := range 10 {
		if text := shrink.Without("spec: {controllers: [copier], description: a}", n, 1, true); text != "" &&
			!strings.Contains(text, "[copier]") {
			t.Errorf("without entry %d: %s", n, text)
		}
	}
}

func TestADifferenceCanBeAccepted(t *testing.T) {
	s := copyingWith(t, "two-steps", "  hunt: {faults: [controller], acceptDifferences: [Secret]}\n")
	o, err := Run(t.Context(), s, Options{Seeds: format.Seeds{1}})
	if err != nil || o.Failed() || !hasNote(o.Notes, reports.CodeEndStateDiffers) {
		t.Errorf("%v, %v, with the notes %v", o, err, o.Notes)
	}
}

func TestAControllerAtRestStopsWriting(t *testing.T) {
	for _, c := range []struct {
		mistake, more string
		fails         bool
		note          reports.Code
	}{
		{mistake: "correct"},
		{mistake: "locks"},
		{mistake: "counts", fails: true},
		{mistake: "polls", fails: true},
		{mistake: "polls", more: "  acceptWrites: [ConfigMap.metadata.annotations.other]\n", fails: true},
		{mistake: "polls", more: "  acceptWrites: [ConfigMap.metadata.annotations.rounds]\n", note: reports.CodeKeepsWriting},
		{mistake: "heartbeat", note: "controller-heartbeat"},
	} {
		s := copyingWith(t, c.mistake, c.more)
		s.Spec.Steps = s.Spec.Steps[:3] // A loop is expensive while the steps go on.
		report := ran(t, s)
		found := report.Findings()
		if c.fails != (len(found) > 0) || c.fails && (found[0].Code != reports.CodeKeepsWriting || found[0].Subject != "configmap.metadata.annotations.rounds") {
			t.Errorf("%+v: %v", c, found)
		}
		if c.note != "" && !hasNote(report.AllNotes(), c.note) || hasNote(report.AllNotes(), "rest-unchecked") {
			t.Errorf("%+v: %v", c, report.AllNotes())
		}
	}
}

func TestAFaultOfControllersThatNeverStrikesSaysSo(t *testing.T) {
	idle := []string{
		"{action: kill-after-write, afterWrites: 50}", "{action: lose-answer, resources: [pods]}", "{action: kill}",
		"{action: refuse-write, afterWrites: 50}", "{action: refuse-write, resources: [pods]}",
		"{action: freeze-watch, resources: [widgets], duration: 1m}", "{action: stale-restart, resources: [pods], delay: 30s, duration: 40s}",
	}
	var steps string
	for _, spec := range append(idle, "{action: delay-watch, delay: 2s, duration: 1m}") {
		steps += "  - {at: 0s, chaos: {kind: ControllerChaos, spec: " + spec + "}}\n"
	}
	found := ran(t, copyingWith(t, "correct", steps)).Findings()
	if len(found) != len(idle) || slices.ContainsFunc(found, func(f reports.Finding) bool { return f.Code != reports.CodeFaultIdle }) {
		t.Errorf("want %d idle faults, got %v", len(idle), found)
	}
}

// The source is created at 20 s. The first fault ends at 25 s, and the second at 35 s. The third is hidden behind both.
func TestFaultsOfControllersAddUp(t *testing.T) {
	const (
		freeze, miss, delay = "action: freeze-watch", "action: miss-changes", "action: delay-watch, delay: 1m"
		refuse              = "action: refuse-write, percent: 100"
	)
	for _, specs := range [][2]string{{miss, freeze}, {miss, miss}, {miss, delay}, {freeze, miss}, {delay, freeze}, {refuse, refuse}} {
		report := ran(t, copyingWith(t, "correct", fmt.Sprintf(`  - {at: 15s, chaos: {kind: ControllerChaos, spec: {%s, duration: 10s}}}
  - {at: 18s, chaos: {kind: ControllerChaos, spec: {%s, duration: 17s}}}
  - {at: 19s, chaos: {kind: ControllerChaos, spec: {%[2]s, duration: 4s}}}
  expect: [{name: copied, within: 2m, eventually: "exists('Secret', 'default/a-copy')"}]
`, specs[0], specs[1])))
		if at := report.Expectations[0].At; !report.Held() || *at < 35 || *at >= 40 {
			t.Errorf("%q: want the copy after 35 s, got %v and %v", specs, api.Deref(at, 0), report.Findings())
		}
	}
}

func TestAStaleRestartDuringAnotherHasAnEffect(t *testing.T) {
	const stale = "  - {at: %ds, chaos: {kind: ControllerChaos, spec: {action: stale-restart, delay: 2s, duration: 1m}}}\n"
	report := ran(t, copyingWith(t, "correct", fmt.Sprintf(stale+stale, 10, 18)+
		`  expect: [{name: copied, within: 2m, eventually: "exists('Secret', 'default/a-copy')"}]`))
	if at := report.Expectations[0].At; !report.Held() || *at < 78 {
		t.Errorf("want the copy after 78 s, got %v and %v", api.Deref(at, 0), report.Findings())
	}
}

func TestFaultsOfControllersNeedOne(t *testing.T) {
	if _, err := Run(t.Context(), decoded(t, small+"  hunt: {faults: [controller]}\n"), Options{Seeds: format.Seeds{1}}); err == nil {
		t.Error("a hunt without a controller has accepted faults: [controller]")
	}
}

func TestALostAnswerCanFailLate(t *testing.T) {
	// The copier waits for the answer to its first write, at 20 s, before it looks at the change of 40 s.
	report := ran(t, copyingWith(t, "correct", `  - {at: 0s, chaos: {kind: ControllerChaos, spec: {action: lose-answer, delay: 1m}}}
  expect:
  - {name: copied, within: 2m, eventually: "get('Secret', 'default/a-copy').metadata.annotations.value == 'keep'"}
`))
	if at := report.Expectations[0].At; !report.Held() || *at < 80 || *at > 82 {
		t.Errorf("want the copy after 80 s, got %+v and %v", report.Expectations[0], report.Findings())
	}
}

// answersWith returns the copier's writes with their times and answers.
func answersWith(t *testing.T, mistake, more string) (answers []string) {
	t.Helper()
	run, err := scenarios.Start(copyingWith(t, mistake, more), scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	run.Cluster().Containers().OnControllerEvent(func(e *proxy.Event) {
		if e.What == proxy.Answered {
			answers = append(answers, fmt.Sprintf("%v %s: %d", run.Now().Truncate(time.Second), fault.DescribeWrite(e), e.Status))
		}
	})
	_, err = run.Finish(t.Context())
	if err := errors.Join(err, run.Close()); err != nil {
		t.Fatal(err)
	}
	return answers
}

func TestARefusedWriteIsOneThatWouldSucceed(t *testing.T) {
	for _, c := range []struct {
		mistake, at, fields string
		want                []string
	}{
		// The retry is the copier's own, a second later, and it finds no Secret.
		{mistake: "correct", at: "0s", want: []string{"20s creates secret/default/a-copy: 500", "21s creates secret/default/a-copy: 201"}},
		{mistake: "correct", at: "0s", fields: "afterWrites: 2", want: []string{
			"20s creates secret/default/a-copy: 201", "40s patches secret/default/a-copy: 500", "41s patches secret/default/a-copy: 200",
		}},
		{mistake: "upserts", at: "39s", fields: "resources: [configmaps]", want: []string{
			"40s creates configmap/default/scratch: 409", "40s patches configmap/default/scratch: 500",
		}},
		{mistake: "locks", at: "25s", want: []string{"patches configmap/default/lock: 200", "40s patches secret/default/a-copy: 500"}},
	} {
		step := fmt.Sprintf("  - {at: %s, chaos: {kind: ControllerChaos, spec: {action: refuse-write, %s}}}\n", c.at, c.fields)
		got := strings.Join(answersWith(t, c.mistake, step), "\n")
		if !strings.Contains(got, strings.Join(c.want, "\n")) || strings.Count(got, ": 500") != 1 {
			t.Errorf("%+v:\n%s", c, got)
		}
	}
}

func TestOnlyARefusedWriteShowsAnIgnoredError(t *testing.T) {
	for _, c := range []struct {
		mistake, kind string
		fails         bool
	}{
		{mistake: "shrugs", kind: plans.RefusedWrite, fails: true},
		{mistake: "shrugs", kind: plans.LostAnswer},
		{mistake: "cleans", kind: plans.RefusedWrite},
	} {
		h := surveyedCopier(t, c.mistake, sourceGoes+"  hunt: {faults: ["+c.kind+"]}\n")
		var found []string
		for n := range h.ground.Aimed {
			r := h.Plan(uint64(2*n + 1)).Run(t.Context())
			if r.Finding != nil {
				found = append(found, fmt.Sprint(r.Finding.Reported.Code, " ", r.Finding.Object))
			} else if r.Invalid+r.Uncompared != "" {
				t.Errorf("%+v: %+v", c, r)
			}
		}
		isLeft := slices.Contains(found, fmt.Sprint(reports.CodeEndStateDiffers, " secret/default/a-copy"))
		if c.fails && !isLeft || !c.fails && len(found) > 0 {
			t.Errorf("%+v: found %v", c, found)
		}
	}
}

func TestARefusalBeginsBeforeItsDeletionIsSent(t *testing.T) {
	const ms = time.Millisecond
	of := surveys.ControllerResource{Image: "operator", Resource: "secrets"}
	c := &surveys.Controllers{Writes: []surveys.ControllerWrite{
		{ControllerResource: of, Sent: minute, At: minute + 4*ms, Number: 1, Sort: surveys.SortOfWrite{Verb: api.VerbPatch}},
		{ControllerResource: of, Sent: minute + 4*ms, At: minute + 8*ms, Number: 2, Sort: surveys.SortOfWrite{Verb: api.VerbDelete}},
	}}
	all := (&plans.Ground{Facts: surveys.Facts{Scenario: decoded(t, small), Controllers: c}}).Aim()
	a := all[slices.IndexFunc(all, func(a plans.Aimed) bool { return a.Kind == plans.RefusedWrite })]
	if a.At >= minute+4*ms || a.Spec.AfterWrites != 2 {
		t.Errorf("write %d from %v on is refused, want the deletion that follows the patch at once", a.Spec.AfterWrites, a.At)
	}
}

func TestTheLikeliestFaultsAreAimedFirst(t *testing.T) {
	of := surveys.ControllerResource{Image: "operator", Resource: "jobs.batch"}
	at := func(minutes int) timeline.Span {
		return timeline.Span{From: time.Duration(minutes) * minute, To: time.Duration(minutes) * minute}
	}
	c := &surveys.Controllers{Watched: []*surveys.Watched{{
		ControllerResource: of, Bursts: []surveys.Burst{{Span: at(1)}, {Span: at(2)}, {Span: at(3), Deletes: true}, {Span: at(4)}},
	}}}
	for n, minutes := range []int{1, 2} {
		c.Writes = append(c.Writes, surveys.ControllerWrite{ControllerResource: of, At: at(minutes).To, Number: n + 1})
	}
	first := map[string]plans.Aimed{}
	for _, a := range slices.Backward((&plans.Ground{Facts: surveys.Facts{Scenario: decoded(t, small), Controllers: c}}).Aim()) {
		first[a.Kind] = a
	}
	if n := first[plans.KilledAfterWrite].Spec.AfterWrites; n != 2 {
		t.Errorf("the first kill follows write %d, want the last one", n)
	}
	if frozen, missed := first[plans.FrozenWatch].At+plans.BeforeChanges,
		first[plans.MissedChanges].At+plans.BeforeChanges; frozen != 2*minute || missed != 3*minute {
		t.Errorf("the first frozen watch is at %v and the first gap at %v, want the last write and the deletion", frozen, missed)
	}
}
