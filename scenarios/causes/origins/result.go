package origins

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// Result is the answer to a question. A nil result says that nothing is known.
type Result struct {
	Cause reports.RootCause
	// Story has all links, with their times.
	Story []reports.Cause
	// Workload is the one that the last links are about, if there is one.
	Workload reports.Ref
	// Candidates are what may have had a part in the failure, the most suspect first.
	Candidates []Candidate
	// Steps has the IDs of the steps that the chain names.
	Steps []string
}

// result puts a chain into the form of reports.
func (t *Tracer) result(c *chain) *Result {
	if c == nil || len(c.Links) == 0 || c.Root.Kind == "" && !c.hasSource() {
		return nil
	}
	r := &Result{Cause: c.Root, Candidates: t.candidates(c), Steps: c.stepIDs()}
	r.Cause.Basis, r.Cause.Evidence = c.basis(), t.evidence(c)
	links := t.texts(c.shortened())
	r.Cause.Text = strings.Join(links, "; ")
	for _, l := range c.Links {
		r.Story = append(r.Story, reports.Cause{At: l.At.Sub(t.Began).Seconds(), Text: t.texts([]link{l})[0]})
		if o := t.LastKnown(l.About, t.Now); o != nil && past.IsWorkload(t.Top(o, t.Now)) {
			r.Workload = refs.Of(t.Top(o, t.Now))
		}
	}
	if step := t.stepOfOrigin(c); step != nil {
		r.Cause.Step, r.Cause.Fault = step.ID, step.Fault
	}
	if c.hasSource() {
		r.Cause.Origin = c.origin(links)
	}
	if r.Cause.Kind == "" {
		r.Cause.Kind, r.Cause.Object = reports.CauseKind(r.Cause.Origin.Kind), r.Cause.Origin.Object
	}
	return r
}

// stepOfOrigin returns the step with which a chain begins, or nil. If a step has run into a limit, it returns the step that set the limit.
// The scenario's first step is an exception, because it only sets things up.
func (t *Tracer) stepOfOrigin(c *chain) *past.Step {
	if s := c.beginning(); s.Kind == reports.OriginLimit && s.Step != nil && s.Step != t.Steps[0] {
		return s.Step
	}
	return c.Source.Step
}

// texts returns the texts of links. One that is about the same object as the one before calls it "it".
func (t *Tracer) texts(links []link) (all []string) {
	for i, l := range links {
		text := l.Text
		switch {
		case l.About == (decision.Object{}):
		case i > 0 && links[i-1].About == l.About:
			text = "it " + text
		default:
			text = l.About.String() + " " + text
		}
		all = append(all, t.redactAndShorten(text))
	}
	return all
}

func (t *Tracer) redactAndShorten(text string) string {
	return sentences.Shorten(layout.OneLine(t.Redact(text)))
}

const reasonNotReady reports.Reason = "NotReady"

// rootOf classifies a decision.
func (t *Tracer) rootOf(d *decision.Recorded) reports.RootCause {
	if d.Class == decision.State {
		root := t.stateOf(d.About, reports.Reason(d.Reason), d.At)
		root.Field = d.Field
		return root
	}
	return reports.RootCause{
		Kind: reports.CauseKind(d.Class), Reason: reports.Reason(d.Reason), Object: past.RefOf(d.By), Subject: d.Subject, Field: d.Field,
		Witness: past.RefOf(d.About),
	}
}

// stateOf puts the root at the workload of an object. A generated name differs between seeds, so its prefix stands for it. The reason
// is that of the finding about the object, if there is one.
func (t *Tracer) stateOf(name decision.Object, reason reports.Reason, at sim.Time) reports.RootCause {
	root := reports.RootCause{Kind: reports.CauseState, Reason: reason, Object: past.RefOf(name), Witness: past.RefOf(name)}
	if f := t.findingOf[root.Witness]; f != nil && f.Reason != reasonNotReady {
		root.Reason = f.Reason
	}
	o := t.LastKnown(name, at)
	if o == nil {
		return root
	}
	top := t.Top(o, at)
	root.Object = refs.Of(top)
	if ref := health.ManagerOf(top); ref != nil && name.Resource == api.Pods && top == o {
		root.Object = reports.Ref{Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name}
	} else if top.GetGenerateName() != "" {
		root.Object.Name = top.GetGenerateName() + "*"
	}
	return root
}
