package drill

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// refusedUpdate matches what the API server says about a field that cannot be updated. Its status has no reason of its own for that.
var refusedUpdate = regexp.MustCompile(`immutable|updates to|(may not|cannot|can not) (change|be changed|be less)|can be resized`)

// adviseOnChange gives better advice for the findings of a first run, from what only the drill of a change knows.
func (d *drill) adviseOnChange(report *reports.Report, before []api.Object) {
	for _, f := range report.Findings() {
		d.options.change.adviseOnMissing(f.Cause)
		d.explainByRefusal(&f)
	}
	report.SetPlaces(func(f *reports.Finding) { d.options.change.placeAtRelabeled(f, before) }, func(*reports.Note) {})
	for _, f := range d.tally.Findings {
		d.options.change.placeAtRelabeled(&f.Finding, before)
		d.options.change.adviseOnMissing(f.Cause)
		d.explainByRefusal(&f.Finding)
		//wording:allow It only decides whether an entry is shown.
		if d.hasOldVersion() && f.Code == reports.CodeStepFailed && refusedUpdate.MatchString(f.Message) {
			d.suggestRecreating(f, before)
		}
	}
}

const reasonSelectsNothing = "SelectsNothing"

// placeAtRelabeled places the finding about a Service that selects nothing at the workload whose pods have lost the selected labels.
func (c *changeRun) placeAtRelabeled(f *reports.Finding, before []api.Object) {
	if c.versions == nil || f.Reason != reasonSelectsNothing || len(f.Objects) == 0 {
		return
	}
	service, written := f.Objects[0], c.Written()
	isIt := func(o api.Object) bool { return refs.Of(o) == service }
	present := slices.DeleteFunc(slices.Clone(written), func(o api.Object) bool { return !isIt(o) })
	wouldSelect := selectedBy(service, append(slices.DeleteFunc(slices.Clone(before), isIt), present...))
	for _, workload := range wouldSelect {
		if slices.Contains(c.Changed, workload) && !slices.Contains(selectedBy(service, written), workload) {
			f.Place = cmp.Or(c.Scenario.Places[workload], f.Place)
			return
		}
	}
}

// explainByRefusal gives the cause for a Service that selects nothing because the new version of its workload is refused.
func (d *drill) explainByRefusal(f *reports.Finding) {
	if !d.hasOldVersion() || f.Reason != reasonSelectsNothing || f.Cause == nil {
		return
	}
	for _, workload := range selectedBy(f.Cause.Object, d.options.change.Written()) {
		refuses := func(step *reports.Tallied) bool {
			return step.Code == reports.CodeStepFailed && step.Reason != reports.ReasonTimedOut && slices.Contains(step.Objects, workload)
		}
		if slices.ContainsFunc(d.tally.Findings, refuses) {
			const text = "%s has no endpoints, because it selects the new pods of %s, which is refused"
			c := f.Cause
			c.Kind, c.Code, c.Field, c.Basis = reports.CauseField, "", "spec.selector", reports.ByRefusal
			c.Text = fmt.Sprintf(text, nameOf(c.Object), nameOf(workload))
			c.Origin = &reports.Origin{Kind: reports.OriginField, Object: c.Object, Field: c.Field, Links: []string{c.Text}}
		}
	}
}

// selectedBy returns the workloads among some objects whose pods a Service among them selects.
func selectedBy(ref reports.Ref, objects []api.Object) (all []reports.Ref) {
	selector := labels.Nothing()
	for _, o := range objects {
		if service, isService := o.(*corev1.Service); isService && refs.Of(o) == ref {
			selector = labels.SelectorFromSet(service.Spec.Selector)
		}
	}
	for _, o := range objects {
		if t := api.PodTemplate(o); t != nil && o.GetNamespace() == ref.Namespace && selector.Matches(labels.Set(t.Labels)) {
			all = append(all, refs.Of(o))
		}
	}
	return all
}

func (d *drill) suggestRecreating(f *reports.Tallied, before []api.Object) {
	for _, o := range before {
		if entry := (acceptance{Recreated: refs.Of(o).String()}); slices.Contains(f.Objects, refs.Of(o)) {
			d.result.toAccept = appendNew(d.result.toAccept, entry)
			f.Details = append(slices.Clip(f.Details), entryLabel+": "+entry.String())
			d.result.Notes = append(d.result.Notes, d.options.Accept.spentNotes(refs.Of(o))...)
		}
	}
}

// adviseOnMissing replaces the advice to add an object that the manifests have. The cause may be nil.
func (c *changeRun) adviseOnMissing(cause *reports.RootCause) {
	if cause == nil || cause.Kind != reports.CauseMissing {
		return
	}
	if advice := c.adviceOnWritten(cause); advice != "" {
		origin := api.Deref(cause.Origin, reports.Origin{Kind: reports.OriginField, Object: cause.Object})
		origin.Advice = advice
		cause.Origin = &origin
	}
}

func (c *changeRun) adviceOnWritten(cause *reports.RootCause) string {
	const text = "the hook %s runs before %s is updated or created, so deploy that in an earlier change, or make it an earlier hook"
	for _, hook := range c.HooksNeeding(cause.Object) {
		if strings.HasPrefix(cause.Witness.Name, hook.Name) {
			return fmt.Sprintf(text, nameOf(hook), nameOf(cause.Object))
		}
	}
	hasKeys := cause.Object.Kind == api.Secrets.Kind || cause.Object.Kind == api.ConfigMaps.Kind
	if hasKeys && c.versions != nil && slices.ContainsFunc(c.Written(), func(o api.Object) bool { return refs.Of(o) == cause.Object }) {
		return fmt.Sprintf("give %s the keys that the pods name, and write it before they start", nameOf(cause.Object))
	}
	return ""
}
