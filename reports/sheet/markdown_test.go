package sheet

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// crowded returns a sheet in which every list has n entries with the same text.
func crowded(n int, text string) *Sheet {
	texts := slices.Repeat([]string{text}, n)
	facts := append(slices.Repeat([]Fact{{Label: Hint, Text: text}}, n), Repeat("fauxkube run a.yaml"))
	s := &Sheet{Status: Failed, Reason: "the worst " + text, Question: text, Extent: text, Next: facts}
	for i := range n {
		own := fmt.Sprint(i, text)
		s.Also = append(s.Also, own)
		s.Findings = append(s.Findings, Finding{Text: own, Chain: texts, Affects: texts, Facts: facts, Details: texts})
		s.Sections = append(s.Sections, Section{
			Title: own, Shown: []Shown{Everywhere, Folded}[i%2], Lines: Lines(texts...), Code: strings.Join(texts, "\n"),
			Table: Table([]string{"a", "b"}, slices.Repeat([][]string{{text, text}}, n)),
		})
		s.Notes = append(s.Notes, Note{Text: own}, Note{Code: own, Text: own, Warning: true},
			Note{Text: own, Warning: true, Role: Defect}, Note{Text: own, Warning: true, Role: Assumed})
	}
	return s
}

func TestMarkdownFitsACommentAndClosesEveryBlock(t *testing.T) {
	for name, s := range map[string]*Sheet{
		"long lists":    crowded(60, "a few words"),
		"long texts":    crowded(2, strings.Repeat("word ", 4000)),
		"escaped texts": crowded(2, strings.Repeat("\x01&\u200b", 1000)),
	} {
		got := render(t, s.WriteMarkdown)
		if len(got) > MostMarkdown || !strings.HasPrefix(got, "## failed: the worst") || !strings.Contains(got, "### 1. ") ||
			!strings.Contains(got, "`fauxkube run a.yaml`") || !strings.Contains(got, "This summary is shortened") ||
			strings.Count(got, "```\n")%2 != 0 || strings.Count(got, "<details>") != strings.Count(got, "</details>") {
			t.Errorf("%s: %d bytes:\n%s", name, len(got), got)
		}
	}
}

func TestMarkdownOnOneScreenCountsWhatItLeavesOut(t *testing.T) {
	s := crowded(50, "a few words")
	s.OneScreen = true
	got := render(t, s.WriteMarkdown)
	shown := 0
	for part := range strings.SplitSeq(got, "</details>\n\n") {
		open, _, _ := strings.Cut(part, "</summary>")
		shown += strings.Count(open, "\n")
	}
	if shown > Height || len(got) > mostOnOneScreen || strings.Contains(got, "|---") {
		t.Errorf("%d lines and %d bytes:\n%s", shown, len(got), got)
	}
	for _, want := range []string{"### 1. ", "and 49 more findings", "more warnings", "more defects", "leaves out 50 tables"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

func TestMarkdownNeverHasAPartOfACommand(t *testing.T) {
	s := &Sheet{Status: Failed, Reason: "it failed", Next: []Fact{Repeat("fauxkube run" + strings.Repeat(" a.yaml", 10_000))}}
	if got := render(t, s.WriteMarkdown); strings.Contains(got, "a.yaml") || !strings.Contains(got, "too long") {
		t.Errorf("got\n%s", got)
	}
}
