package sentences

import (
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
)

// longestText is the length to which the text of a link is shortened. Only errors are long, and all their parts may say what to change:
// a refusal by the policy restricted of PodSecurity has about 800 bytes.
const longestText = 1000

// Shorten leaves out whole words in the middle of a long text. Its end stays, since errors have their reason there.
func Shorten(text string) string {
	if len(text) <= longestText {
		return text
	}
	words := strings.Fields(text)
	head := fitting(words, longestText*3/4)
	tail := slices.Clone(words[head:])
	slices.Reverse(tail)
	kept := fitting(tail, longestText/4)
	return strings.Join(slices.Concat(words[:head], []string{"…"}, words[len(words)-kept:]), " ")
}

// Duration returns a time in words.
func Duration(d time.Duration) string { return units.Moment(d.Round(time.Second).Seconds()) }

// Naming adds a name to a summary that lacks it.
func Naming(summary, name string) string {
	if strings.Contains(summary, name) {
		return summary
	}
	return summary + " (" + name + ")"
}

// LongestSummary is the length of a line of about 100 columns, with some room for a generated name.
const LongestSummary = 125

// Summarize returns the first clauses of a sentence that fit on a line, and whether these are all.
func Summarize(sentence string) (summary string, isWhole bool) {
	sentence = strings.ReplaceAll(sentence, ";", ",")
	if len(sentence) <= LongestSummary {
		return sentence, true
	}
	words := strings.Fields(sentence)
	words = words[:max(fitting(words, LongestSummary), 1)]
	for n := len(words); n > 0; n-- {
		head := strings.Join(words[:n], " ")
		clause, ends := strings.CutSuffix(head, ":")         // A comma may be inside a list of reasons, of which a part would mislead.
		isKey := n > 1 && strings.HasSuffix(words[n-2], ",") // As in ", used: 4".
		if ends && !isKey && isBalanced(clause) {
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
