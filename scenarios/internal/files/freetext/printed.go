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
		for line := range strings.Lines(value) {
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

// hideCutLines masks the lines that are the beginning of a quote and end in three dots. kubectl describe cuts long annotations so.
func (q *Quotes) hideCutLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		start, isCut := strings.CutSuffix(strings.TrimSpace(line), "...")
		begins := func(quote string) bool { return strings.HasPrefix(quote, start) }
		if isCut && start != "" && slices.ContainsFunc(q.texts, begins) {
			lines[i] = strings.Replace(line, start+"...", Mask, 1)
		}
	}
	return strings.Join(lines, "\n")
}
