package freetext

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// AddPrinted adds what kubectl has printed about objects in a layout that is no manifest: a description, columns, or a template's output.
// A single value stays, because the command has asked for it.
func (q *Quotes) AddPrinted(text string, objects ...api.Object) {
	text = strings.TrimSpace(text) // The output of a step is trimmed.
	q.Add(text, func() string {
		values := freeLines(objects)
		if values.masked[text] != nil {
			return text
		}
		return values.Hide(values.hideCutLines(text))
	})
}

// shortestValue is the length from which a value is replaced in such a text. Shorter ones are parts of too many other words.
const shortestValue = 4

// freeLines returns the lines of the objects' free text, as they are and as JSON writes them.
func freeLines(objects []api.Object) *Quotes {
	values := &Quotes{}
	s := newScrubber()
	s.mask = func(value string) string {
		for line := range strings.FieldsFuncSeq(value, isBreak) {
			line = strings.TrimSpace(line)
			if len(line) < shortestValue {
				continue
			}
			encoded, _ := json.Marshal(line) // A string can always be encoded.
			values.Add(line, func() string { return Mask })
			values.Add(string(encoded[1:len(encoded)-1]), func() string { return Mask })
		}
		return Mask
	}
	for _, o := range objects {
		s.masked(o)
	}
	return values
}

// isBreak reports whether a character is not printed as it is. kubectl describe indents lines, and aligns tabs.
func isBreak(r rune) bool { return r == '\n' || r == '\t' }

// hideCutLines masks the beginning of a quote that three dots follow at the end of a line. kubectl describe cuts long values so.
func (q *Quotes) hideCutLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if kept, isCut := strings.CutSuffix(line, "..."); isCut {
			lines[i] = q.hideEnd(kept, line)
		}
	}
	return strings.Join(lines, "\n")
}

// hideEnd masks the longest end of a text with which a quote begins. It returns otherwise if there is none.
func (q *Quotes) hideEnd(text, otherwise string) string {
	const shortestCut = 16
	for i := range len(text) - shortestCut {
		begins := func(quote string) bool { return strings.HasPrefix(quote, text[i:]) }
		if slices.ContainsFunc(q.texts, begins) {
			return text[:i] + Mask
		}
	}
	return otherwise
}
