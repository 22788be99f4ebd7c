package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// evidence returns the headline of a chain and its other links. A headline that had to be shortened also stays among these.
func (t *Tracer) evidence(c *chain) *reports.Evidence {
	head, links := c.headline(), c.shortened()
	summary, isWhole := t.summary(head, &c.Root)
	if isWhole {
		links = slices.DeleteFunc(links, head.sameText)
	} else if !slices.ContainsFunc(links, head.sameText) {
		links = slices.DeleteFunc(slices.Clone(c.Links), func(l link) bool { return !l.sameText(head) && !slices.Contains(links, l) })
	}
	return &reports.Evidence{Summary: summary, Chain: t.texts(links)}
}

// summary returns the sentence of a link so that it fits on a line, and whether nothing is left out. It keeps the name of the obstacle.
func (t *Tracer) summary(l link, root *reports.RootCause) (summary string, isWhole bool) {
	sentence := t.texts([]link{l})[0]
	if len(sentence) > sentences.LongestSummary && l.About.Resource == api.Pods {
		if workload := t.WorkloadOf(l.About.Key); workload.Resource != nil && workload != l.About {
			_, name := api.SplitKey(workload.Key)
			sentence = t.redactAndShorten("a pod of " + name + " " + l.Text)
		}
	}
	summary, isWhole = sentences.Summarize(sentence)
	if isWhole {
		return summary, true
	}
	switch root.Kind {
	case reports.CauseImage:
		return sentences.Naming(summary, t.redactAndShorten(root.Subject)), false
	case reports.CauseWebhook:
		return sentences.Naming(summary, "webhook "+root.Subject), false
	case reports.CauseBudget, reports.CauseQuota:
		return sentences.Naming(summary, refs.Title(root.Object)), false
	}
	return summary, false
}

// EvidenceOf returns the evidence of a cause that needs no chain. The sentences must be redacted.
func EvidenceOf(origin string, links ...string) *reports.Evidence {
	summary, isWhole := sentences.Summarize(origin)
	if !isWhole {
		links = append([]string{origin}, links...)
	}
	return &reports.Evidence{Summary: summary, Chain: links}
}
