package origins

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// teller puts trails into the form of reports.
type teller struct {
	*inquiry
	leads *leadFinder
}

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
func (t *teller) result(tr *trails.Trail) *Result {
	if tr == nil || len(tr.Links) == 0 || tr.Root.Kind == "" && !tr.Known() {
		return nil
	}
	r := &Result{Cause: tr.Root, Leads: t.leads.of(tr), Steps: tr.StepIDs()}
	r.Cause.Basis, r.Cause.Evidence = tr.Basis(), t.evidence(tr)
	links := t.texts(tr.Shortened())
	r.Cause.Text = strings.Join(links, "; ")
	for _, l := range tr.Links {
		r.Story = append(r.Story, reports.Cause{At: l.At.Sub(t.Began).Seconds(), Text: t.texts([]trails.Link{l})[0]})
		if o := t.LastKnown(l.About, t.Now); o != nil && past.IsWorkload(t.Top(o, t.Now)) {
			r.Workload = refs.Of(t.Top(o, t.Now))
		}
	}
	if step := t.stepOfOrigin(tr); step != nil {
		r.Cause.Step, r.Cause.Fault = step.ID, step.Fault
	}
	if tr.Known() {
		r.Cause.Origin = tr.Origin(links)
	}
	if r.Cause.Kind == "" {
		r.Cause.Kind, r.Cause.Object = reports.CauseKind(r.Cause.Origin.Kind), r.Cause.Origin.Object
	}
	return r
}

// stepOfOrigin returns the step with which a trail begins, or nil. That which has set a limit comes before that which has run into it,
// unless it is the first one, which sets things up.
func (t *teller) stepOfOrigin(tr *trails.Trail) *past.Step {
	if s := tr.Beginning(); s.Kind == reports.OriginLimit && s.Step != nil && s.Step != t.Steps[0] {
		return s.Step
	}
	return tr.Source.Step
}

// texts returns the texts of links. One that is about the same object as the one before calls it "it".
func (t *teller) texts(links []trails.Link) (all []string) {
	for i, l := range links {
		text := l.Text
		switch {
		case l.About == (decision.Object{}):
		case i > 0 && links[i-1].About == l.About:
			text = "it " + text
		default:
			text = l.About.String() + " " + text
		}
		all = append(all, t.short(text))
	}
	return all
}
