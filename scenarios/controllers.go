package scenarios

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
)

// controllerBrokeDown ends the run unless the container can simply restart. Each further hang would take seconds on the host.
func (r *run) controllerBrokeDown(b containers.ControllerBreakdown) {
	name := r.controllers.Name(b.Controller)
	switch {
	case b.Failure == turns.Killed:
		r.partial, r.killed = fmt.Sprintf("the process of %s %s", name, b.Message), true
		r.end(expectations.Ending{Why: name + " was killed on the host", Broken: true})
	case b.Halts():
		r.halted = r.halted || !r.ended
		r.end(expectations.Ending{Why: name + " broke down", Broken: true})
	}
}

// breakdowns returns the findings about the code of real controllers, with advice if a panic names a missing file.
func (r *run) breakdowns() []reports.Finding {
	all := r.controllers.Breakdowns()
	for _, s := range r.cluster.Containers().ControllerStarts() {
		o, exists := r.cluster.Store().Get(api.Pods, s.Pod)
		if !exists || s.Exit == nil {
			continue
		}
		i := slices.IndexFunc(all, func(f reports.Finding) bool {
			return f.Subject == s.Controller && f.Message == s.Exit.Message //wording:allow It only adds advice.
		})
		if advice := judges.MissingFile(o.(*corev1.Pod), s.Container, s.Exit.Message); i >= 0 && advice != "" {
			all[i].Message += "; " + advice
		}
	}
	return all
}

// Breakdowns returns the findings about the code of real controllers so far, for callers that ask for no report.
func (e *Execution) Breakdowns() []reports.Finding {
	all := e.breakdowns()
	for i := range all {
		all[i].Message = e.Redactor()(all[i].Message)
		all[i].Details = slices.Clone(all[i].Details)
		for n, line := range all[i].Details {
			all[i].Details[n] = e.Redactor()(line)
		}
	}
	return all
}

// BreakdownError ends a command that has no result because a real controller broke down.
type BreakdownError struct{ Finding reports.Finding }

func (e *BreakdownError) Error() string {
	return strings.Join(append([]string{e.Finding.String()}, e.Finding.Details...), "\n  ")
}

// FollowEndState makes EndState work. It must be called before the run advances. The run must end like a reference, unless
// that is nil. It is for package hunt.
func (e *Execution) FollowEndState(reference *controllercheck.Reference) {
	e.writes.FollowEndState(reference)
}

// EndState returns the state of a run that has ended, and what spec.endState needs for each finding with the code
// reports.CodeEndStateDiffers, in their order. It is for package hunt.
func (e *Execution) EndState() (*controllercheck.State, []format.ObjectState) {
	return e.writes.EndState()
}
