package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// CauseLines returns the sentence that names the origin, and the links that follow.
func CauseLines(c *reports.RootCause) (summary string, chain []string) {
	switch {
	case c.Evidence != nil && c.Evidence.Summary != "":
		return c.Evidence.Summary, c.Evidence.Chain
	case c.Origin != nil && len(c.Origin.Links) > 0:
		return c.Origin.Links[0], c.Origin.Links[1:]
	}
	return c.Text, nil
}

// CauseFacts returns what experiments have shown: the confirmations, a race, and the fixes. c may be nil.
func CauseFacts(c *reports.RootCause) (all []sheet.Fact) {
	e := c.EvidenceOrZero()
	var ways []string
	for _, confirmed := range e.Confirmed {
		ways = append(ways, confirmed.Text)
	}
	if len(ways) > 0 {
		all = append(all, sheet.Fact{Label: "confirmed", Text: "the failure is gone " + strings.Join(slices.Compact(ways), ", and also ")})
	}
	if len(e.Cleared) > 0 && !c.IsEstablished() {
		steps := e.ClearedTitles
		if steps == nil {
			steps = e.Cleared
		}
		text := "the failure remains without step " + strings.Join(steps, ", or without ")
		all = append(all, sheet.Fact{Label: "ruled out", Text: text})
	}
	if e.Race != nil && c.Basis != reports.ByRace { // Otherwise the summary says it.
		all = append(all, sheet.Fact{Label: "race", Text: e.Race.String()})
	}
	for _, fix := range e.Fixes {
		if e.Shared {
			fix.Effect += fmt.Sprintf(" (seed %d)", e.Seed)
		}
		all = append(all, sheet.Fact{Label: sheet.Try, Text: fix.String()})
	}
	return all
}

// UntriedAdvice returns what may help, or "" if experiments have found a fix or have refuted the advice. c may be nil.
func UntriedAdvice(c *reports.RootCause) string {
	switch e := c.EvidenceOrZero(); {
	case c == nil, len(e.Fixes) > 0, e.AdviceFailed:
		return ""
	case c.Origin != nil && c.Origin.Advice != "":
		return c.Origin.Advice
	case !c.IsEstablished(), c.Basis == reports.ByExperiment, c.Basis == reports.ByRace:
		return ""
	case c.Origin != nil && c.Origin.Kind != reports.OriginField && c.Kind != reports.CauseWebhook && c.Kind != reports.CauseMissing:
		return ""
	}
	return adviceForKind(c)
}

func adviceForKind(c *reports.RootCause) string {
	switch {
	case c.Kind == reports.CauseMissing && c.Object != reports.Ref{}:
		return fmt.Sprintf("add %s to the manifests, or correct its name in the pods' spec", c.Object)
	case c.Kind == reports.CauseImage:
		return fmt.Sprintf("check the name %s, and that the nodes can pull it", c.Subject)
	case c.Kind == reports.CauseScheduling && c.Field == "schedulerName":
		return "correct the pods' schedulerName, or add that scheduler to the cluster"
	case c.Kind == reports.CauseScheduling && c.Field != "" && c.Origin == nil:
		return fmt.Sprintf("check the pods' %s, or add nodes that suit them", c.Field)
	case c.Kind == reports.CauseQuota:
		return fmt.Sprintf("compare what the pods request with spec.hard of %s", c.Object)
	case c.Kind == reports.CauseBudget && c.Object == reports.Ref{}:
		return "have more ready replicas than the disruption budget requires"
	case c.Kind == reports.CauseBudget:
		return fmt.Sprintf("have more ready replicas than %s requires", c.Object)
	case c.Kind == reports.CauseWebhook:
		return fmt.Sprintf("check that the webhook %s has ready pods, and that it allows this object", c.Subject)
	}
	return ""
}
