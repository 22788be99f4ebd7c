package story

import (
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteMarkdown writes the story for an issue or a pull request.
func (s *Story) WriteMarkdown(to io.Writer) error {
	w := &writer{to: to}
	events := func(all []Event) {
		w.line("| time | |\n|---:|---|")
		for i := range all {
			w.line("| %s | %s |", layout.Clock(all[i].At), layout.Markdown(all[i].text()))
		}
	}
	w.line("## %s\n", layout.Markdown(s.Title))
	for _, text := range s.Saturated {
		w.line("**%s**\n", layout.Markdown(text))
	}
	for _, bug := range s.Planted {
		w.line("**This bug was planted:** %s\n", layout.Markdown(bug))
	}
	if s.Answer != "" {
		w.line("**Result:** %s\n", layout.Markdown(s.Answer))
	}
	if s.Cause != "" {
		w.line("**Cause:** %s\n", layout.Markdown(s.Cause))
	}
	if s.Message != "" {
		w.line("%s\n", layout.Markdown(strings.TrimPrefix(s.Object+": ", ": ")+s.Message))
	}
	w.line("Repeat it with `%s`.\n\n### What happened\n", s.Repeat)
	events(s.Timeline)
	if len(s.Causes) > 0 {
		w.line("\n### What led to it\n")
		events(s.Causes)
	}
	for _, c := range s.Changes {
		w.line("\n### %s, from %s to %s\n\n```diff\n%s\n```", layout.Markdown(c.Object), layout.Clock(c.From), layout.Clock(s.At), strings.ReplaceAll(strings.Join(c.Lines, "\n"), "```", "'''"))
	}
	if text := s.inevitability(); text != "" {
		w.line("\n### When did it become inevitable?\n\n%s\n\n| from | failed | of |\n|---:|---:|---:|", text)
		for _, c := range s.Chances {
			w.line("| %s | %d | %d |", layout.Clock(c.At), c.Failed, c.Of)
		}
	}
	for _, note := range s.Notes {
		w.line("\n%s", layout.Markdown(note))
	}
	w.line("\n### The scenario\n\n```yaml\n%s```", strings.ReplaceAll(s.Scenario, "```", "'''"))
	return w.err
}
