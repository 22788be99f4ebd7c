package scenarios

import (
	"cmp"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// stepError is the error of an operation, with the data for the step's finding.
type stepError struct {
	error
	reason  reports.Reason
	objects []reports.Ref
	value   *reports.Value
}

func (e *stepError) Unwrap() error { return e.error }

// problemAtEnd returns a problem at the current time and revision. The row of a failed step is made when it fails.
func (r *run) problemAtEnd(code reports.Code) *reports.Problem {
	return &reports.Problem{Code: code, Revision: r.cluster.Store().Revision(), At: r.seconds(r.simulation.Now())}
}

// failed describes the error with which a step has ended.
func (s *step) failed(p *reports.Problem) *reports.Problem {
	var typed *stepError
	if errors.As(s.err, &typed) {
		p.Reason, p.Objects, p.Value = typed.reason, refs.Distinct(typed.objects), typed.value
		return p
	}
	p.Reason, p.Objects = cmp.Or(reports.Reason(apierrors.ReasonForError(s.err)), reports.ReasonUnknown), refs.Distinct(s.touched)
	return p
}

// unfinished describes what a step is waiting for.
func (s *step) unfinished(p *reports.Problem) *reports.Problem {
	p.Reason, p.Objects = reports.ReasonTimedOut, s.touched
	if s.waiting != nil {
		p.Objects, p.Value = s.waiting.Problem()
	} else if _, isKubectl := s.operation.(commands); isKubectl {
		p.Reason, p.Objects = s.progress.Problem(nil)
	}
	p.Objects = refs.Distinct(p.Objects)
	return p
}
