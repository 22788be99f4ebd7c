package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// script performs the steps with goTest. One task performs them all, and pauses after each, so that a Driver can add the next. The kernel
// therefore sees the same events whether the steps come from a test or from the file that the test has saved.
type script struct {
	// exists is true if the run has such steps, and open while more of them may follow.
	exists, open bool
	// driven is true if a Driver adds the steps.
	driven bool
}

func (r *run) beginScript() {
	r.script.exists = slices.ContainsFunc(r.steps, isScripted)
	r.script.open = r.script.exists
	if r.script.exists {
		r.operator().Go("steps of a Go test", r.performScript)
	}
}

func isScripted(s *step) bool { return s.GoTest != "" }

func (r *run) performScript(t *sim.Task) {
	for i := 0; slices.ContainsFunc(r.steps[i:], isScripted); i++ {
		s := r.steps[i]
		if !isScripted(s) {
			t.Wait(sim.Forever, &s.done)
			continue
		}
		r.restartTimeout(s)
		r.perform(t, s)
		t.Sleep(0)
	}
	r.script.open = false
	r.endIfDone()
}

// codeGoChecksMissing is the code of a saved scenario that may lack the check with which its test has failed.
const codeGoChecksMissing reports.Code = "go-checks-missing"

// findMissingCheck keeps a saved scenario from holding, unless it says that it has the check that failed. Earlier releases did not say so.
func (r *run) findMissingCheck(found *judges.Found) {
	check := r.plan.Scenario.Spec.FailedCheck
	if r.script.driven || check.InGo == "" && (check.Saved || !r.script.exists) {
		return
	}
	const lacks = "a test has saved this scenario, which lacks its checks in Go"
	if o := &r.options; o.AsPart || o.OnlyFailures || o.experiment != nil { // These do not ask whether the test still fails.
		found.AddNote(reports.Note{Kind: reports.Skipped, Code: codeGoChecksMissing, Message: lacks})
		return
	}
	why := "and does not say which check failed; if that check is in the scenario,"
	if check.InGo != "" {
		why = fmt.Sprintf("of which %q failed; run the test, or add the check to spec.expect and", check.InGo)
	}
	found.Add(reports.Finding{
		Code: codeGoChecksMissing, Object: "the run", Undecided: true,
		Message: fmt.Sprintf("%s, %s set spec.failedCheck to {saved: true}", lacks, why),
	})
}

// restartTimeout lets the scenario's timeout count from the end of a step's pause and faults.
func (r *run) restartTimeout(s *step) {
	needed := s.After.Pause.Duration() + cmp.Or(r.plan.Scenario.Spec.Timeout.Duration(), steps.DefaultTimeout)
	faults, _ := s.Operation.(steps.Injections)
	for _, f := range faults {
		needed += f.Duration
	}
	r.limit = max(r.limit, r.simulation.Now().Add(needed))
	r.closing.latest = max(r.closing.latest, r.limit)
}

// awaitRecovery waits until the faults have ended, and the cluster is in its desired state. It fails if the cluster stops making progress.
func (r *run) awaitRecovery(t *sim.Task) error {
	for r.lifts > 0 {
		t.Sleep(time.Second)
	}
	t.Sleep(r.quiet()) // Until then, the objects may not show the harm.
	for wait := r.endRule.Wait(0); wait.GoesOn() && !wait.Expired(); t.Sleep(time.Second) {
		if _, settled := r.desired.Since(); settled && r.controllers.AtRest() {
			return nil
		}
	}
	// Without a finding, the objects are ready or accepted. A controller may poll for ever; the judge of writes decides about that.
	var problems []error
	for _, f := range diagnosis.Diagnose(r.desired, judges.NewTolerated(r.cluster.Store(), r.plan.Tolerated), false) {
		problems = append(problems, fmt.Errorf("the cluster did not settle: %v", f))
	}
	return errors.Join(problems...)
}
