package hunt

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

func TestAPeriodicControllerMustNotCreateAnObjectTwice(t *testing.T) {
	const rest = "  - {at: 4m, wait: 'true'}\n  acceptWrites: [ConfigMap]\n"
	const lost = "  - {name: lost, at: 50s, chaos: {kind: ControllerChaos, spec: {action: lose-answer, resources: [configmaps]}}}\n"
	h := surveyedCopier(t, "periodic", rest)
	if got := (&Outcome{Hunt: h}).String(); !strings.Contains(got, "not compared (configmap)") || !h.ground.Controllers.IsPeriodic() {
		t.Errorf("the verdict is %q", got)
	}
	trial := &trials.Trial{Seed: 1, Scenario: copyingText(t, "periodic") + lost + rest}
	trial.EndState, _ = h.ground.EndStateCheck(&plans.Plan{}, []string{"lost"})
	r := trial.Run(t.Context())
	if r.Finding == nil || r.Finding.Reported.Reason != "DuplicateObject" {
		t.Fatalf("%v: %+v", r.Finding, r)
	}
	if again := trials.Stating(trial, r.Finding).Run(t.Context()).Finding; !again.Same(r.Finding) {
		t.Errorf("the saved scenario has %v", again)
	}
}

func TestWritesThatStayInvalidFailARun(t *testing.T) {
	found := ran(t, copyingWith(t, "invalid", "")).Findings()
	if len(found) != 1 || found[0].Code != "controller-rejected" || !strings.Contains(found[0].Message, "RFC 1123") {
		t.Errorf("found %v", found)
	}
	for _, more := range []string{"  acceptDenied: [secrets]\n", "  - {at: 1m, kubectl: delete configmap a}\n"} {
		if r := ran(t, copyingWith(t, "invalid", more)); !r.Held() || !hasNote(r.AllNotes(), "controller-rejected") {
			t.Errorf("with %s: %v", more, r.Findings())
		}
	}
}
