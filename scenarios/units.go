package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// This file lets a run go on after the failure of a step that has a unit, and attributes what follows from that failure to it.

// failUnitStep records why a step has failed, and gives up what waits for it.
func (r *run) failUnitStep(s *step) {
	row := r.row(s)
	t := r.tracer(r.exhibits.AddUnready(s.ID, r.desired))
	if r.causes.firstFailed == nil {
		r.causes.firstFailed = s
		r.causes.ofSteps = map[*step]*origins.Result{}
		if r.limit > 0 { // The verdict is known, so the timeout is no longer extended.
			r.closing.latest = min(r.closing.latest, r.limit)
		}
	}
	r.causes.ofSteps[s] = r.traceStep(t, &reports.Finding{Subject: s.ID, Reason: row.Problem.Reason, Objects: row.Problem.Objects})
	s.failedRow = &row
	r.endDisturbance(s)
	r.holdBack(s)
	r.endIfDone()
}

// holdBack marks the steps that can no longer begin, and gives up their expectations. A step waits only for earlier ones.
func (r *run) holdBack(failed *step) {
	stopped := map[*step]bool{failed: true}
	isStopped := func(id string) bool { return stopped[r.byID[id]] }
	ids := []string{failed.ID, failed.EndsGroup}
	for _, s := range r.steps {
		if s.heldBy == nil && (s.Previous != nil && isStopped(s.Previous.ID) || slices.ContainsFunc(s.Needs, isStopped)) {
			s.heldBy = failed
			stopped[s] = true
			ids = append(ids, s.ID, s.EndsGroup)
		}
	}
	r.judge.GiveUp(ids, fmt.Sprintf("step %s failed", failed.Title()))
}

// blocker returns the failed step of a unit that is the step itself or holds it back, or nil.
func (s *step) blocker() *step {
	if s.failedRow != nil {
		return s
	}
	return s.heldBy
}

// lacking is what failed steps have kept from being created.
type lacking struct {
	// creators has a step for each such object, and definitions the definition of each such kind.
	creators    map[reports.Ref]*step
	definitions map[schema.GroupKind]reports.Ref
	// namespaces has a step for each namespace that lacks objects.
	namespaces map[string]*step
}

func (r *run) lacking() lacking {
	l := lacking{creators: map[reports.Ref]*step{}, definitions: map[schema.GroupKind]reports.Ref{}, namespaces: map[string]*step{}}
	used := &r.plan.AddOns
	add := func(ref reports.Ref, planned *steps.Planned) bool {
		s := r.byID[planned.ID]
		if s == nil || s.blocker() == nil || l.creators[ref] != nil {
			return false
		}
		if _, _, exists := refs.Get(r.cluster.Store(), ref); exists {
			return false
		}
		l.creators[ref] = s
		if ref.Namespace != "" && l.namespaces[ref.Namespace] == nil {
			l.namespaces[ref.Namespace] = s
		}
		return true
	}
	for _, m := range used.Manifests {
		ref := refs.Of(m.Object())
		added := add(ref, used.Steps[m.Object()])
		if d, is := m.Object().(*apiextensionsv1.CustomResourceDefinition); is && added {
			l.definitions[schema.GroupKind{Group: d.Spec.Group, Kind: d.Spec.Names.Kind}] = ref
		}
	}
	for _, secret := range r.plan.AddOnSecrets {
		add(reports.Ref{Kind: "Secret", Namespace: secret.Source.GetNamespace(), Name: secret.Name}, used.Steps[secret.Origin])
	}
	return l
}

// failedBefore returns a function that gives the ID of the failed step from which a finding follows, or "". It returns nil if no step of a
// unit has failed.
func (r *run) failedBefore() func(*reports.Finding, *reports.RootCause) string {
	if r.causes.firstFailed == nil {
		return nil
	}
	l := r.lacking()
	return func(f *reports.Finding, cause *reports.RootCause) string {
		s := r.stoppedStep(f, cause, l)
		if s == nil || s.blocker() == nil {
			return ""
		}
		return s.blocker().ID
	}
}

// stoppedStep returns the step without which there would be no finding, or nil.
func (r *run) stoppedStep(f *reports.Finding, cause *reports.RootCause, l lacking) *step {
	switch {
	case f.Code == reports.CodeStepNotStarted:
		return r.byID[f.Subject]
	case f.Code == reports.CodeExpectationUndecided:
		return r.stepOfExpectation(f.Subject)
	case cause.Kind == reports.CauseMissing && l.creators[cause.Object] != nil:
		return l.creators[cause.Object]
	case len(f.Objects) == 0:
		return nil
	case f.Code == reports.CodeIneffective,
		f.Source == reports.SourceExpectation && f.Objects[0].Kind == "Service" && cause.Witness.Kind != "Pod":
		return l.namespaces[f.Objects[0].Namespace] // What it selects or points to may be among the objects that are lacking.
	}
	return nil
}

// stepOfExpectation returns the step with whose end an expectation begins, or nil.
func (r *run) stepOfExpectation(id string) *step {
	all := r.plan.Scenario.Spec.Expect
	i := slices.IndexFunc(all, func(e format.Expectation) bool { return e.ID == id })
	if i < 0 {
		return nil
	}
	for _, bound := range []format.After{all[i].After, all[i].From, all[i].Until} {
		if s := r.byID[bound.Step]; s != nil && s.blocker() != nil {
			return s
		}
	}
	return nil
}

// causeOf returns the cause of a failed step. If the step has lacked an object that only a step behind it creates, it says so.
func (r *run) causeOf(s *step) *origins.Result {
	traced, l := r.causes.ofSteps[s], r.lacking()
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
		return cmp.Or(traced, r.invalidObject(s))
	}
	return createdTooLate(missing, creator, s)
}

// orLateWave returns the cause of a wait outside of all units. It says so if only a step that has not begun creates a missing object.
// traced may be nil.
func (r *run) orLateWave(s *step, traced *origins.Result) *origins.Result {
	if traced == nil || traced.Cause.Kind != reports.CauseMissing || s.Unit != "" {
		return traced
	}
	used := &r.plan.AddOns
	var planned *steps.Planned
	for _, m := range used.Manifests {
		if refs.Of(m.Object()) == traced.Cause.Object {
			planned = used.Steps[m.Object()]
		}
	}
	for _, secret := range r.plan.AddOnSecrets {
		if refs.To(api.Secrets, secret.Key()) == traced.Cause.Object {
			planned = used.Steps[secret.Origin]
		}
	}
	if planned == nil || r.byID[planned.ID] == nil || r.byID[planned.ID].HasBegan {
		return traced
	}
	return createdTooLate(traced.Cause.Object, r.byID[planned.ID], s)
}

func createdTooLate(missing reports.Ref, creator, s *step) *origins.Result {
	links := []string{
		fmt.Sprintf("%s needs %s", cmp.Or(s.Unit, "step "+s.Title()), refs.Title(missing)),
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
	for _, leaf := range steps.Leaves(s.Err) {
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
func (r *run) invalidObject(s *step) *origins.Result {
	for _, leaf := range steps.Leaves(s.Err) {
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
			what := r.redactor()(strings.Join(mistakes, "; "))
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
	all, _ := s.Operation.(steps.Commands)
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
		return "only the later step " + creator.Title() + " creates it"
	}
	return fmt.Sprintf("only %s creates it, which waits for %s", creator.Unit, failed.Unit)
}
