package kubectl

import (
	"cmp"
	"errors"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/eviction"
)

// Touched returns the objects that the last command has changed, tried to change or waited for.
func (p *Progress) Touched() []reports.Ref { return p.touched }

// Unmatched returns what the last command printed if it found no object and that was no error, and otherwise "".
func (p *Progress) Unmatched() string { return p.unmatched }

// Awaited is a state of an object that a command waits for.
type Awaited struct {
	Resource *api.Resource
	Key      string
	done     func(api.Object) (bool, error)
}

// IsMet reports whether an object has the state. nil stands for one that does not exist. It may add to the command's output.
func (a Awaited) IsMet(o api.Object) bool {
	met, err := a.done(o)
	return met && err == nil
}

// Unmet returns what the last command has waited for in vain, and then what it is waiting for.
func (p *Progress) Unmet() []Awaited { return p.unmet }

// Problem returns the reason why the last command returned err, and the objects concerned. If err is nil, the command is still running,
// and Problem says what it waits for.
func (p *Progress) Problem(err error) (reports.Reason, []reports.Ref) {
	if err == nil && p.pending != nil {
		err = p.pending()
	}
	var waited *waitError
	var refused refusedPods
	reason := reports.Reason(apierrors.ReasonForError(err))
	switch {
	case errors.As(err, &waited):
		return waited.reason, waited.objects
	case errors.As(err, &refused):
		reason = "UnevictablePods"
	case errors.Is(err, ErrProgressDeadline):
		reason = "ProgressDeadlineExceeded"
	case errors.Is(err, ErrDeleted):
		reason = "Deleted"
	case errors.Is(err, errNotAllowed):
		reason = "Forbidden"
	case errors.Is(err, errNoMatch):
		reason = "NoMatch"
	case apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause):
		reason = reports.ReasonDisruptionBudget
	case err == nil, errors.Is(err, ErrNoAnswer), client.IsConnectionRefused(err), client.IsConnectionReset(err):
		reason = "NoAnswer"
	}
	if len(p.failed) > 0 {
		return cmp.Or(reason, reports.ReasonUnknown), p.failed
	}
	return cmp.Or(reason, reports.ReasonUnknown), p.touched
}

var errNoMatch = errors.New("no matching resources found")

// ErrNoAnswer is the error of a command whose task ran out of time during a request.
var ErrNoAnswer = errors.New("the API server has not answered")

// waitError describes a wait that has not ended.
type waitError struct {
	reason  reports.Reason
	objects []reports.Ref
	text    string
}

func (e *waitError) Error() string { return e.text }

func (t target) ref() reports.Ref { return refs.To(t.resource, api.Key(t.namespace, t.name)) }

// touch records that the command acts on an object.
func (e *execution) touch(r *api.Resource, namespace, name string) {
	if !e.verb.looks && name != "" {
		e.touched = append(e.touched, refs.To(r, api.Key(namespace, name)))
	}
}

// printUnmatched says that there is no object. namespace is empty if the command did not look into a single one.
func (e *execution) printUnmatched(namespace string) {
	e.unmatched = NothingFound
	if namespace != "" {
		e.unmatched = fmt.Sprintf("%s in %s namespace.", NothingFound, namespace)
	}
	e.printf("%s", e.unmatched)
}

// undrained describes the pods that are left on a node.
func undrained(node string, pods []*eviction.Leaving) *waitError {
	e := &waitError{
		reason: "PodsRemain", objects: []reports.Ref{refs.To(api.Nodes, node)},
		text: fmt.Sprintf("node %s is not drained: %s", node, remaining(pods)),
	}
	for _, l := range pods {
		if l.Gone {
			continue
		}
		e.objects = append(e.objects, refs.Of(l.Pod))
		if !l.Evicted && apierrors.HasStatusCause(l.Refused, policyv1.DisruptionBudgetCause) {
			e.reason = reports.ReasonDisruptionBudget
		}
	}
	return e
}
