package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// evidence returns the headline of a trail and its other links. A headline that had to be shortened also stays among these.
func (t *teller) evidence(tr *trails.Trail) *reports.Evidence {
	head, chain := tr.Headline(), tr.Shortened()
	summary, isWhole := t.summary(head, &tr.Root)
	if isWhole {
		chain = slices.DeleteFunc(chain, head.Says)
	} else if !slices.ContainsFunc(chain, head.Says) {
		chain = slices.DeleteFunc(slices.Clone(tr.Links), func(l trails.Link) bool { return !l.Says(head) && !slices.Contains(chain, l) })
	}
	return &reports.Evidence{Summary: summary, Chain: t.texts(chain)}
}

// summary returns the sentence of a link so that it fits on a line, and whether nothing is left out. It keeps the name of the obstacle.
func (t *teller) summary(l trails.Link, root *reports.RootCause) (summary string, isWhole bool) {
	sentence := t.texts([]trails.Link{l})[0]
	if len(sentence) > sentences.LongestSummary && l.About.Resource == api.Pods {
		if workload := t.WorkloadOf(l.About.Key); workload.Resource != nil && workload != l.About {
			_, name := api.SplitKey(workload.Key)
			sentence = t.short("a pod of " + name + " " + l.Text)
		}
	}
	summary, isWhole = sentences.Summarize(sentence)
	if isWhole {
		return summary, true
	}
	switch root.Kind {
	case reports.CauseImage:
		return sentences.Naming(summary, t.short(root.Subject)), false
	case reports.CauseWebhook:
		return sentences.Naming(summary, "webhook "+root.Subject), false
	case reports.CauseBudget, reports.CauseQuota:
		return sentences.Naming(summary, refs.Title(root.Object)), false
	}
	return summary, false
}

// EvidenceOf returns the evidence of a cause that needs no trail. The sentences must be redacted.
func EvidenceOf(origin string, chain ...string) *reports.Evidence {
	summary, isWhole := sentences.Summarize(origin)
	if !isWhole {
		chain = append([]string{origin}, chain...)
	}
	return &reports.Evidence{Summary: summary, Chain: chain}
}
