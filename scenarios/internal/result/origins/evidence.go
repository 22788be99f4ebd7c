package origins

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// basis says how well the record alone supports a trail.
func (tr *trail) basis() reports.CauseBasis {
	if tr.refusal != nil {
		return reports.ByRefusal
	}
	return reports.OnlySeen
}

// headline returns the link that names the origin. If a refusal may have other sources, it is the refusal.
func (tr *trail) headline() link {
	switch told := tr.beginning().told; {
	case tr.refusal != nil && !tr.certain:
		return *tr.refusal
	case told != nil:
		return *told
	}
	return tr.links[0]
}

// stepIDs returns the steps that a trail names.
func (tr *trail) stepIDs() (all []string) {
	for _, l := range tr.links {
		if l.step != nil && !slices.Contains(all, l.step.ID) {
			all = append(all, l.step.ID)
		}
	}
	return all
}

// evidence returns the headline of a trail and its other links. A headline that had to be shortened also stays among these.
func (t *Tracer) evidence(tr *trail) *reports.Evidence {
	head, chain := tr.headline(), tr.shortened()
	summary, isWhole := t.summary(head, &tr.root)
	if isWhole {
		chain = slices.DeleteFunc(chain, head.says)
	} else if !slices.ContainsFunc(chain, head.says) {
		chain = slices.DeleteFunc(slices.Clone(tr.links), func(l link) bool { return !l.says(head) && !slices.Contains(chain, l) })
	}
	return &reports.Evidence{Summary: summary, Chain: t.sentences(chain)}
}

// summary returns the sentence of a link so that it fits on a line, and whether nothing is left out. It keeps the name of the obstacle.
func (t *Tracer) summary(l link, root *reports.RootCause) (summary string, isWhole bool) {
	sentence := t.sentences([]link{l})[0]
	if len(sentence) > longestSummary && l.about.Resource == api.Pods {
		if workload := t.workloadOf(l.about.Key); workload.Resource != nil && workload != l.about {
			_, name := api.SplitKey(workload.Key)
			sentence = t.short("a pod of " + name + " " + l.text)
		}
	}
	summary, isWhole = summarize(sentence)
	if isWhole {
		return summary, true
	}
	switch root.Kind {
	case reports.CauseImage:
		return naming(summary, t.short(root.Subject)), false
	case reports.CauseBudget:
		return naming(summary, refs.Title(root.Object)), false
	}
	return summary, false
}

// naming adds a name to a summary that lacks it.
func naming(summary, name string) string {
	if strings.Contains(summary, name) {
		return summary
	}
	return summary + " (" + name + ")"
}

// EvidenceOf returns the evidence of a cause that needs no trail. The sentences must be redacted.
func EvidenceOf(origin string, chain ...string) *reports.Evidence {
	summary, isWhole := summarize(origin)
	if !isWhole {
		chain = append([]string{origin}, chain...)
	}
	return &reports.Evidence{Summary: summary, Chain: chain}
}

// longestSummary is the length of a line of about 100 columns, with some room for a generated name.
const longestSummary = 125

// summarize returns the first clauses of a sentence that fit on a line, and whether these are all.
func summarize(sentence string) (summary string, isWhole bool) {
	sentence = strings.ReplaceAll(sentence, ";", ",")
	if len(sentence) <= longestSummary {
		return sentence, true
	}
	words := strings.Fields(sentence)
	words = words[:max(fitting(words, longestSummary), 1)]
	for n := len(words); n > 0; n-- {
		head := strings.Join(words[:n], " ")
		clause, ends := strings.CutSuffix(head, ":") // A comma may be inside a list of reasons, of which a part would mislead.
		if ends && isBalanced(clause) {
			return clause, false
		}
	}
	return strings.Join(words, " ") + " …", false
}

// fitting returns how many of the first words fit into a length.
func fitting(words []string, length int) int {
	for n, word := range words {
		length -= len(word) + 1
		if length < 0 {
			return n
		}
	}
	return len(words)
}

// isBalanced reports whether a clause closes its parentheses and quotes.
func isBalanced(clause string) bool {
	return strings.Count(clause, "(") == strings.Count(clause, ")") && strings.Count(clause, "\"")%2 == 0
}
