package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/origins"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// causeOf returns the cause of a failed step. If the step has lacked an object that only a step behind it creates, it says so.
func (u units) causeOf(s *step) *origins.Result {
	traced, l := u.r.causes.ofSteps[s], u.lacking()
	var missing reports.Ref
	if traced != nil && traced.Cause.Kind == reports.CauseMissing {
		missing = traced.Cause.Object
	}
	for _, ref := range s.failedRow.Problem.Objects {
		if definition, is := l.definitions[schema.GroupKind{Group: ref.Group, Kind: ref.Kind}]; is {
			missing = definition
		}
	}
	for _, name := range s.lackedNamespaces() {
		if namespace := refs.To(api.Namespaces, name); l.creators[namespace] != nil {
			missing = namespace
		}
	}
	creator := l.creators[missing]
	if creator == nil || creator.heldBy != s {
		return cmp.Or(traced, u.invalidObject(s))
	}
	return createdTooLate(missing, creator, s)
}

// orLateWave returns the cause of a wait outside of all units. It says so if only a step that has not begun creates a missing object.
// traced may be nil.
func (u units) orLateWave(s *step, traced *origins.Result) *origins.Result {
	if traced == nil || traced.Cause.Kind != reports.CauseMissing || s.Unit != "" {
		return traced
	}
	used := &u.r.plan.addOns
	var planned *plannedStep
	for _, m := range used.manifests {
		if refs.Of(m.Object()) == traced.Cause.Object {
			planned = used.steps[m.Object()]
		}
	}
	for _, secret := range used.secrets {
		if refs.To(api.Secrets, secret.Key()) == traced.Cause.Object {
			planned = used.steps[secret.origin]
		}
	}
	if planned == nil || u.r.byID[planned.ID] == nil || u.r.byID[planned.ID].hasBegan {
		return traced
	}
	return createdTooLate(traced.Cause.Object, u.r.byID[planned.ID], s)
}

func createdTooLate(missing reports.Ref, creator, s *step) *origins.Result {
	links := []string{
		fmt.Sprintf("%s needs %s", cmp.Or(s.Unit, "step "+s.title()), refs.Title(missing)),
		lateCreation(creator, s),
	}
	return &origins.Result{Cause: reports.RootCause{
		Kind: reports.CauseMissing, Object: missing, Text: links[0] + "; " + links[1],
		Basis: reports.ByRefusal, Evidence: origins.EvidenceOf(links[0], links[1]),
		Origin: &reports.Origin{
			Kind: reports.OriginLimit, Object: missing, Links: links,
			Advice: "have it created first: by an earlier wave or hook, or by another part that this one depends on",
		},
	}}
}

// lackedNamespaces returns the namespaces that a step has not found.
func (s *step) lackedNamespaces() (names []string) {
	for _, leaf := range leaves(s.err) {
		var answer apierrors.APIStatus
		if !apierrors.IsNotFound(leaf) || !errors.As(leaf, &answer) {
			continue
		}
		if details := answer.Status().Details; details != nil && details.Kind == api.Namespaces.Name {
			names = append(names, details.Name)
		}
	}
	return names
}

// invalidObject returns the first object of a step that the API server has found invalid, or nil. Units that have the same mistake, as
// from a shared base, have the same cause.
func (u units) invalidObject(s *step) *origins.Result {
	for _, leaf := range leaves(s.err) {
		var answer apierrors.APIStatus
		if !apierrors.IsInvalid(leaf) || !errors.As(leaf, &answer) || answer.Status().Details == nil {
			continue
		}
		details := answer.Status().Details
		var mistakes []string
		for _, c := range details.Causes {
			mistakes = append(mistakes, c.Field+": "+c.Message)
		}
		if m, found := s.manifestOf(details); found && len(mistakes) > 0 {
			what := redactorOf(u.r)(strings.Join(mistakes, "; "))
			text := fmt.Sprintf("%s in %s is invalid: %s", refs.Title(refs.Of(m.Object())), m.Source(), what)
			return &origins.Result{Cause: reports.RootCause{
				Kind: reports.CauseField, Reason: "Invalid", Subject: details.Kind + " " + what, Witness: refs.Of(m.Object()),
				Text: text, Basis: reports.ByRefusal, Evidence: origins.EvidenceOf(refs.Title(refs.Of(m.Object()))+" is invalid", what),
			}}
		}
	}
	return nil
}

// manifestOf returns the object of a step that an answer is about.
func (s *step) manifestOf(details *metav1.StatusDetails) (kubectl.Manifest, bool) {
	all, _ := s.operation.(commands)
	for _, c := range all {
		for _, m := range c.Manifests() {
			ref := refs.Of(m.Object())
			hasFailed := ref.Namespace == "" || slices.Contains(s.failedRow.Problem.Objects, ref)
			if ref.Kind == details.Kind && ref.Name == details.Name && hasFailed {
				return m, true
			}
		}
	}
	return kubectl.Manifest{}, false
}

func lateCreation(creator, failed *step) string {
	if creator.Unit == "" || creator.Unit == failed.Unit {
		return "only the later step " + creator.title() + " creates it"
	}
	return fmt.Sprintf("only %s creates it, which waits for %s", creator.Unit, failed.Unit)
}
