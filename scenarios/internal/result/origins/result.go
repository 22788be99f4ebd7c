package origins

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Result is the answer to a question. A nil result says that nothing is known.
type Result struct {
	Cause reports.RootCause
	// Story has all links, with their times.
	Story []reports.Cause
	// Workload is the one that the last links are about, if there is one.
	Workload reports.Ref
	// Leads are what may have had a part in the failure, the most suspect first.
	Leads []Lead
	// Steps has the IDs of the steps that the trail names.
	Steps []string
}

// result puts a trail into the form of reports.
func (t *Tracer) result(tr *trail) *Result {
	if tr == nil || len(tr.links) == 0 || tr.root.Kind == "" && !tr.known() {
		return nil
	}
	r := &Result{Cause: tr.root, Leads: t.leads(tr), Steps: tr.stepIDs()}
	r.Cause.Basis, r.Cause.Evidence = tr.basis(), t.evidence(tr)
	links := t.sentences(tr.shortened())
	r.Cause.Text = strings.Join(links, "; ")
	for _, l := range tr.links {
		r.Story = append(r.Story, reports.Cause{At: l.at.Sub(t.Began).Seconds(), Text: t.sentences([]link{l})[0]})
		if o := t.lastKnown(l.about, t.Now); o != nil && isWorkload(t.top(o, t.Now)) {
			r.Workload = refs.Of(t.top(o, t.Now))
		}
	}
	if step := t.stepOfOrigin(tr); step != nil {
		r.Cause.Step, r.Cause.Fault = step.ID, step.Fault
	}
	if tr.known() {
		r.Cause.Origin = tr.origin(links)
	}
	if r.Cause.Kind == "" {
		r.Cause.Kind, r.Cause.Object = reports.CauseKind(r.Cause.Origin.Kind), r.Cause.Origin.Object
	}
	return r
}

// beginning returns the source that is the origin. A step that has only run into a lasting limit is not; a disturbance is.
func (tr *trail) beginning() source {
	isLimit := tr.limit.kind == reports.OriginField || tr.limit.kind == reports.OriginLimit
	if tr.lasts && isLimit && tr.source.kind != reports.OriginFault && !tr.source.disturbs {
		return tr.limit
	}
	return tr.source
}

// stepOfOrigin returns the step with which a trail begins, or nil. That which has set a limit comes before that which has run into it,
// unless it is the first one, which sets things up.
func (t *Tracer) stepOfOrigin(tr *trail) *Step {
	if s := tr.beginning(); s.kind == reports.OriginLimit && s.step != nil && s.step != t.Steps[0] {
		return s.step
	}
	return tr.source.step
}

func (tr *trail) origin(links []string) *reports.Origin {
	s := tr.beginning()
	o := &reports.Origin{Kind: s.kind, Field: s.field, Links: links, Advice: tr.advice}
	if s.object.Resource != api.Pods && s.kind != reports.OriginFault { // The seed chooses those.
		o.Object = refOf(s.object)
	}
	return o
}

// sentences returns the texts of links. One that is about the same object as the one before calls it "it".
func (t *Tracer) sentences(links []link) (all []string) {
	for i, l := range links {
		text := l.text
		switch {
		case l.about == (decision.Object{}):
		case i > 0 && links[i-1].about == l.about:
			text = "it " + text
		default:
			text = l.about.String() + " " + text
		}
		all = append(all, t.short(text))
	}
	return all
}

// rootOf classifies a decision.
func (t *Tracer) rootOf(d *decision.Recorded) reports.RootCause {
	if d.Class == decision.State {
		root := t.stateOf(d.About, reports.Reason(d.Reason), d.At)
		root.Field = d.Field
		return root
	}
	return reports.RootCause{
		Kind: reports.CauseKind(d.Class), Reason: reports.Reason(d.Reason), Object: refOf(d.By), Subject: d.Subject, Field: d.Field,
		Witness: refOf(d.About),
	}
}

// stateOf puts the root at the workload of an object. A generated name differs between seeds, so its prefix stands for it. The reason
// is that of the finding about the object, if there is one.
func (t *Tracer) stateOf(name decision.Object, reason reports.Reason, at sim.Time) reports.RootCause {
	root := reports.RootCause{Kind: reports.CauseState, Reason: reason, Object: refOf(name), Witness: refOf(name)}
	if f := t.findings[root.Witness]; f != nil && f.Reason != reasonNotReady {
		root.Reason = f.Reason
	}
	o := t.lastKnown(name, at)
	if o == nil {
		return root
	}
	top := t.top(o, at)
	root.Object = refs.Of(top)
	if ref := health.ManagerOf(top); ref != nil && name.Resource == api.Pods && top == o {
		root.Object = reports.Ref{Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name}
	} else if top.GetGenerateName() != "" {
		root.Object.Name = top.GetGenerateName() + "*"
	}
	return root
}

const reasonNotReady reports.Reason = "NotReady"
