package drill

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// refusedUpdate matches what the API server says about a field that cannot be updated. Its status has no reason of its own for that.
var refusedUpdate = regexp.MustCompile(`immutable|updates to|(may not|cannot|can not) (change|be changed|be less)|can be resized`)

// adviseOnChange gives better advice for the findings of a first run, from what only the drill of a change knows.
func (d *drill) adviseOnChange(report *reports.Report, before []api.Object) {
	for _, f := range report.Findings() {
		d.options.change.adviseOnMissing(f.Cause)
	}
	for _, f := range d.tally.Findings {
		d.options.change.adviseOnMissing(f.Cause)
		//wording:allow It only decides whether an entry is shown.
		if d.hasOldVersion() && f.Code == reports.CodeStepFailed && refusedUpdate.MatchString(f.Message) {
			d.suggestRecreating(f, before)
		}
	}
}

func (d *drill) suggestRecreating(f *reports.Tallied, before []api.Object) {
	for _, o := range before {
		if entry := (acceptance{Recreated: refs.Of(o).String()}); slices.Contains(f.Objects, refs.Of(o)) {
			d.result.toAccept = appendNew(d.result.toAccept, entry)
			f.Details = append(slices.Clip(f.Details), entryLabel+": "+entry.String())
		}
	}
}

// adviseOnMissing replaces the advice to add an object that the manifests have. The cause may be nil.
func (c *change) adviseOnMissing(cause *reports.RootCause) {
	if cause == nil || cause.Kind != reports.CauseMissing {
		return
	}
	if advice := c.adviceOnWritten(cause); advice != "" {
		origin := api.Deref(cause.Origin, reports.Origin{Kind: reports.OriginField, Object: cause.Object})
		origin.Advice = advice
		cause.Origin = &origin
	}
}

func (c *change) adviceOnWritten(cause *reports.RootCause) string {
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
