package scenarios

import (
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/origins"
)

// units lets a run go on after the failure of a step that has a unit, and attributes what follows from that failure to it.
type units struct{ r *run }

// fail records why a step has failed, and gives up what waits for it.
func (u units) fail(s *step) {
	r := u.r
	row := r.row(s)
	q := questions{run: r, tracer: r.tracer(r.exhibits.AddUnready(s.ID, r.settling))}
	if r.causes.firstFailed == nil {
		r.causes.firstFailed = s
		r.causes.ofSteps = map[*step]*origins.Result{}
		if r.limit > 0 { // The verdict is known, so the timeout is no longer extended.
			r.closing.latest = min(r.closing.latest, r.limit)
		}
	}
	r.causes.ofSteps[s] = q.traceStep(&reports.Finding{Subject: s.ID, Reason: row.Problem.Reason, Objects: row.Problem.Objects})
	s.failedRow = &row
	r.endDisturbance(s)
	u.holdBack(s)
	r.endIfDone()
}

// holdBack marks the steps that can no longer begin, and gives up their expectations. A step waits only for earlier ones.
func (u units) holdBack(failed *step) {
	stopped := map[*step]bool{failed: true}
	isStopped := func(id string) bool { return stopped[u.r.byID[id]] }
	ids := []string{failed.ID, failed.EndsGroup}
	for _, s := range u.r.steps {
		if s.heldBy == nil && (s.previous != nil && isStopped(s.previous.ID) || slices.ContainsFunc(s.Needs, isStopped)) {
			s.heldBy = failed
			stopped[s] = true
			ids = append(ids, s.ID, s.EndsGroup)
		}
	}
	u.r.judge.GiveUp(ids, fmt.Sprintf("step %s failed", failed.title()))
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

func (u units) lacking() lacking {
	l := lacking{creators: map[reports.Ref]*step{}, definitions: map[schema.GroupKind]reports.Ref{}, namespaces: map[string]*step{}}
	used := &u.r.plan.addOns
	add := func(ref reports.Ref, planned *plannedStep) bool {
		s := u.r.byID[planned.ID]
		if s == nil || s.blocker() == nil || l.creators[ref] != nil {
			return false
		}
		if _, _, exists := refs.Get(u.r.cluster.Store(), ref); exists {
			return false
		}
		l.creators[ref] = s
		if ref.Namespace != "" && l.namespaces[ref.Namespace] == nil {
			l.namespaces[ref.Namespace] = s
		}
		return true
	}
	for _, m := range used.manifests {
		ref := refs.Of(m.Object())
		added := add(ref, used.steps[m.Object()])
		if d, is := m.Object().(*apiextensionsv1.CustomResourceDefinition); is && added {
			l.definitions[schema.GroupKind{Group: d.Spec.Group, Kind: d.Spec.Names.Kind}] = ref
		}
	}
	for _, secret := range used.secrets {
		add(reports.Ref{Kind: "Secret", Namespace: secret.Source.GetNamespace(), Name: secret.Name}, used.steps[secret.origin])
	}
	return l
}

// failedBefore returns a function that gives the ID of the failed step from which a finding follows, or "". It returns nil if no step of a
// unit has failed.
func (u units) failedBefore() func(*reports.Finding, *reports.RootCause) string {
	if u.r.causes.firstFailed == nil {
		return nil
	}
	l := u.lacking()
	return func(f *reports.Finding, cause *reports.RootCause) string {
		s := u.stoppedStep(f, cause, l)
		if s == nil || s.blocker() == nil {
			return ""
		}
		return s.blocker().ID
	}
}

// stoppedStep returns the step without which there would be no finding, or nil.
func (u units) stoppedStep(f *reports.Finding, cause *reports.RootCause, l lacking) *step {
	switch {
	case f.Code == reports.CodeStepNotStarted:
		return u.r.byID[f.Subject]
	case f.Code == reports.CodeExpectationUndecided:
		return u.stepOfExpectation(f.Subject)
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
func (u units) stepOfExpectation(id string) *step {
	all := u.r.plan.scenario.Spec.Expect
	i := slices.IndexFunc(all, func(e format.Expectation) bool { return e.ID == id })
	if i < 0 {
		return nil
	}
	for _, bound := range []format.After{all[i].After, all[i].From, all[i].Until} {
		if s := u.r.byID[bound.Step]; s != nil && s.blocker() != nil {
			return s
		}
	}
	return nil
}
