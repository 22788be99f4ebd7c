package steps

import (
	"cmp"
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/sim"
)

// Planned is a step that is ready to run.
type Planned struct {
	*format.Step
	Operation
	// Previous is the step at whose end it begins, nil if it has a time of its own.
	Previous *Planned
	// Unserved are the documents that its commands leave out because their kind is not served.
	Unserved []map[string]any
}

// Step is a planned step with what became of it in a run.
type Step struct {
	*Planned
	Began, Ended       sim.Time
	HasBegan, HasEnded bool
	// Touched are the objects that the step has acted on or waited for.
	Touched []reports.Ref
	// ChangedNothing is true if everything already was in the state that the step leads to.
	ChangedNothing bool
	// Notes are about kubectl commands that had nothing to do or found nothing.
	Notes []reports.Note
	// Failure is the text of the error with which the step failed. Err is that error, unless it occurred after the step had ended.
	Failure string
	Err     error
	// Injected are the faults of the step.
	Injected []*fault.Injected
	// Progress is that of the kubectl command that the step runs.
	Progress kubectl.Progress
	// Waiting is set while the step waits for an expression.
	Waiting *expectations.Wait
	// NeverFound is what the expression of a wait has looked for in vain.
	NeverFound string
	// Added is true for a step of Execution.Perform. Its faults repeat for as long as the simulation goes on.
	Added bool
}

// Title is how messages name the step: by what it does if it has no name.
func (s *Step) Title() string {
	if s.Name == "" {
		return s.Operation.String()
	}
	return s.Name
}

// stepError is the error of an operation, with the data for the step's finding.
type stepError struct {
	error
	reason  reports.Reason
	objects []reports.Ref
	value   *reports.Value
}

func (e *stepError) Unwrap() error { return e.error }

// Failed describes the error with which a step has ended.
func (s *Step) Failed(p *reports.Problem) *reports.Problem {
	var typed *stepError
	if errors.As(s.Err, &typed) {
		p.Reason, p.Objects, p.Value = typed.reason, refs.Distinct(typed.objects), typed.value
		return p
	}
	p.Reason, p.Objects = cmp.Or(reports.Reason(apierrors.ReasonForError(s.Err)), reports.ReasonUnknown), refs.Distinct(s.Touched)
	return p
}

// Unfinished describes what a step is waiting for.
func (s *Step) Unfinished(p *reports.Problem) *reports.Problem {
	p.Reason, p.Objects = reports.ReasonTimedOut, s.Touched
	if s.Waiting != nil {
		p.Objects, p.Value = s.Waiting.Problem()
	} else if _, isKubectl := s.Operation.(Commands); isKubectl {
		p.Reason, p.Objects = s.Progress.Problem(nil)
	}
	p.Objects = refs.Distinct(p.Objects)
	return p
}

// Reading says what a step that has failed was waiting for. It is nil if the step's error says more.
func (s *Step) Reading(in *cluster.Cluster, row *reports.Step) (reading *reports.Reading) {
	switch {
	case s.Waiting != nil:
		reading = s.Waiting.Reading()
	case row.Problem.Reason == reports.ReasonDisruptionBudget:
		reading = undrained(row.Problem.Objects)
	case s.AwaitsRollOut() && slices.Contains([]reports.Reason{reports.ReasonTimedOut, "ProgressDeadlineExceeded"}, row.Problem.Reason):
		for _, ref := range row.Problem.Objects {
			if _, o, exists := refs.Get(in.Store(), ref); exists && reading == nil {
				reading = expressions.Unready(o)
			}
		}
	}
	if reading != nil {
		reading.When = "after a wait of " + units.Moment(in.Simulation().Now().Sub(s.Began).Seconds())
	}
	return reading
}

// AwaitsRollOut reports whether a step runs kubectl rollout status.
func (s *Planned) AwaitsRollOut() bool {
	all, _ := s.Operation.(Commands)
	return slices.ContainsFunc(all, func(c *kubectl.Command) bool { return kubectl.Scan(c.Line).Verb == "rollout status" })
}

// undrained counts the pods that a drain has left on its node. It returns nil unless the objects are a node and its pods.
func undrained(objects []reports.Ref) *reports.Reading {
	pods := slices.DeleteFunc(slices.Clone(objects), func(o reports.Ref) bool { return o.Kind != api.Pods.Kind })
	if len(pods) == 0 || objects[0].Kind != api.Nodes.Kind {
		return nil
	}
	node := "node " + objects[0].Name
	return &reports.Reading{Subject: node, Seen: units.Count(len(pods), "pod") + " remained on " + node, Wanted: "none was wanted"}
}

// CodeChangedNothing is the code of a note about a step that found everything as it wanted it.
const CodeChangedNothing reports.Code = "changed-nothing"
