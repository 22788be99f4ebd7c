package scenarios

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/expectations"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// controllerChecks is the state of the checks of package controllercheck in a run.
type controllerChecks struct {
	// images has the image of each registered controller that has sent a request, by the names of its users.
	images map[string]string
	// rest is nil until then. writes and endState are nil unless somebody asks for the end state.
	rest *controllercheck.Rest
	// early is like rest from the last step on, while expectations are open. It finds only fast loops, which take long on the host.
	early    *controllercheck.Rest
	writes   *controllercheck.Writes
	endState controllercheck.Judges
	// differentSince is when the run would have ended but for its end state, or 0.
	differentSince sim.Time
	differences    []controllercheck.Difference
}

const (
	// endStatePeriod is how often an end state that differs is compared again.
	endStatePeriod = time.Minute
	// mostDifferences is how many become findings.
	mostDifferences = 10
)

// checkControllerFields validates the fields of a scenario that belong to these checks.
func (p *plan) checkControllerFields() error {
	var problems []error
	spec := &p.scenario.Spec
	check := func(field string, texts []string) {
		for i, text := range texts {
			if err := controllercheck.CheckExemption(text); err != nil {
				problems = append(problems, p.problem(0, fmt.Sprintf("%s[%d]", field, i), err))
			}
		}
	}
	check("spec.acceptWrites", spec.AcceptWrites)
	check("spec.hunt.acceptDifferences", spec.Hunt.AcceptDifferences)
	for i, want := range spec.EndState {
		refuse := func(field, why string) {
			problems = append(problems, p.problem(want.Line, fmt.Sprintf("spec.endState[%d].%s", i, field), errors.New(why)))
		}
		switch slashes := strings.Count(want.Object, "/"); {
		case slashes < 1 || slashes > 2 || want.Object != strings.ToLower(want.Object[:1])+want.Object[1:]:
			refuse("object", "want kind/namespace/name or kind/name, with the kind in lower case, such as configmap/default/web-*")
		case want.Field == "" && len(want.Values) > 0:
			refuse("values", "only valid with field")
		case want.Field != "" && want.Count > 0:
			refuse("count", "not valid with field")
		}
	}
	return errors.Join(problems...)
}

// observeControllers sets the checks up. They cost nothing until a registered controller sends a request.
func (r *run) observeControllers() {
	c := &r.controllerChecks
	if stated := r.plan.scenario.Spec.EndState; len(stated) > 0 {
		c.writes, c.endState = controllercheck.NewWrites(r.cluster.Store()), controllercheck.Judges{controllercheck.Stated(stated)}
	}
	r.cluster.OnControllerEvent(func(e *cluster.ControllerEvent) {
		if c.rest == nil {
			c.rest, c.images = controllercheck.NewRest(r.plan.scenario.Spec.AcceptWrites), map[string]string{}
			r.cluster.Store().OnCommit(r.checkControllers)
		}
		switch {
		case e.What == cluster.RequestSent && e.Request.User != nil:
			c.images[e.Request.User.Name] = e.Image
			if as := e.Request.User.As; as != nil { // Commits name this one.
				c.images[as.Name] = e.Image
			}
		case e.What == cluster.WriteAnswered && r.closing.begun && !cluster.IsRoutine(e.Request.Resource):
			c.rest.Answered()
		}
	})
}

// checkControllers is called at each commit once a registered controller runs.
func (r *run) checkControllers(commit cluster.Commit) {
	c, image := &r.controllerChecks, ""
	if commit.Author != nil && commit.Author.User != nil {
		image = c.images[commit.Author.User.Name]
	}
	for i := range commit.Changes {
		change := &commit.Changes[i]
		if cluster.IsRoutine(change.Resource) {
			continue
		}
		if c.writes != nil {
			c.writes.Change(change, image != "")
		}
		isNodeReport := image == "" && change.Resource == api.Nodes && change.Old != nil && change.New != nil
		switch {
		case isNodeReport:
		case r.closing.begun:
			_, settled := r.settling.Since()
			c.rest.Change(change, image, commit.At, settled)
		case r.lifts == 0 && r.stepsDone():
			if c.early == nil || c.early.Endless() && !c.early.Spins() {
				c.early = controllercheck.NewRest(r.plan.scenario.Spec.AcceptWrites)
			}
			c.early.Change(change, image, commit.At, false)
		}
	}
	switch {
	case c.rest.Endless() && !r.judge.Undecided():
		r.end(r.ending)
	case c.early != nil && c.early.Spins():
		c.rest = c.early
		r.end(expectations.Ending{Why: "a controller writes in a loop", Broken: true})
	}
}

// awaitControllers returns the time before which a run must not end that otherwise could: a registered controller still writes, or
// has time left to reach the end state.
func (r *run) awaitControllers() sim.Time {
	c, now := &r.controllerChecks, r.simulation.Now()
	if c.rest != nil {
		if until := c.rest.WaitUntil(now); until > now {
			return until
		}
	}
	if c.endState == nil || len(c.endState.Differences(c.writes.State())) == 0 {
		return now
	}
	if c.differentSince == 0 {
		c.differentSince = now
	}
	return min(now.Add(endStatePeriod), max(c.differentSince, r.lastFault).Add(huntSettleLimit))
}

// findEndlessWrites reports whether a registered controller keeps writing. The run may then have ended before the cluster had settled.
func (r *run) findEndlessWrites(report *reports.Report) bool {
	rest := r.controllerChecks.rest
	if rest == nil {
		return false
	}
	if _, failed := r.judge.FirstFailure(); !r.closing.begun && !failed && !rest.Endless() {
		report.AddNote(controllercheck.NeverAtRest())
	}
	findings, notes := rest.Report(r.simulation.Now())
	for _, f := range findings {
		r.add(report, f)
	}
	for _, n := range notes {
		report.AddNote(n)
	}
	return rest.Endless()
}

// findOtherEndState adds the differences to the state in which the run was to end, unless something else has ended it early.
func (r *run) findOtherEndState(report *reports.Report) {
	c := &r.controllerChecks
	if _, failed := r.judge.FirstFailure(); c.endState == nil || failed || r.ending.Broken {
		return
	}
	c.differences = c.endState.Differences(c.writes.State())
	c.differences = c.differences[:min(len(c.differences), mostDifferences)]
	for _, d := range c.differences {
		r.add(report, d.Finding)
	}
}

// FollowEndState makes EndState work. It must be called before the run advances. The run must end like a reference, unless
// that is nil. It is for package hunt.
func (e *Execution) FollowEndState(reference *controllercheck.Reference) {
	c := &e.controllerChecks
	if c.writes == nil {
		c.writes = controllercheck.NewWrites(e.cluster.Store())
	}
	if reference != nil {
		c.endState = append(c.endState, reference)
	}
}

// EndState returns the state of a run that has ended, and what spec.endState needs for each finding with the code
// reports.CodeEndStateDiffers, in their order. It is for package hunt.
func (e *Execution) EndState() (*controllercheck.State, []format.ObjectState) {
	var stated []format.ObjectState
	for _, d := range e.controllerChecks.differences {
		stated = append(stated, d.Stated)
	}
	return e.controllerChecks.writes.State(), stated
}
