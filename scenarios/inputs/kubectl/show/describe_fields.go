package show

import (
	"slices"
	"strings"
	"unicode"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// describeFields describes an object of a kind without a form of its own: its names, and then all that it contains.
func describeFields(d *description, o api.Object) {
	m := api.Meta(o)
	d.head(m)
	d.pairs("Labels", m.Labels)
	d.annotations("Annotations", m.Annotations)
	data, err := api.ToMap(o)
	if err != nil {
		d.problem = err
		return
	}
	metadata, _ := data["metadata"].(map[string]any)
	for _, written := range []string{"name", "namespace", "labels", "annotations", "managedFields"} {
		delete(metadata, written)
	}
	d.fields(0, data)
}

func (d *description) fields(level int, m map[string]any) {
	for _, key := range api.SortedKeys(m) {
		switch value := m[key].(type) {
		case map[string]any:
			d.line(level, "%s:", heading(key))
			d.fields(level+1, value)
		case []any:
			d.line(level, "%s:", heading(key))
			for _, item := range value {
				if fields, ok := item.(map[string]any); ok {
					d.fields(level+1, fields)
				} else {
					d.line(level+1, "%v", item)
				}
			}
		default:
			d.line(level, "%s:\t%v", heading(key), value)
		}
	}
}

var acronyms = []string{"API", "URL", "UID", "GUID"}

// heading writes a field's name in words: creationTimestamp is Creation Timestamp. Names with digits or signs stay.
func heading(field string) string {
	if strings.ContainsFunc(field, func(r rune) bool { return !unicode.IsLetter(r) && r != '-' }) {
		return field
	}
	words := splitWords(field)
	for i, word := range words {
		switch {
		case slices.Contains(acronyms, strings.ToUpper(word)):
			words[i] = strings.ToUpper(word)
		case strings.ToLower(word) == word:
			words[i] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(words, " ")
}

// splitWords splits before each capital letter that follows a small one, or precedes one. Like kubectl it keeps an
// abbreviation and the word after it together.
func splitWords(name string) []string {
	var words []string
	letters := []rune(name)
	from := 0
	for i := 1; i < len(letters); i++ {
		upper, before := unicode.IsUpper(letters[i]), unicode.IsUpper(letters[i-1])
		next := i+1 < len(letters) && unicode.IsLower(letters[i+1])
		if upper && (!before || next) || letters[i] == '-' || letters[i-1] == '-' {
			words = append(words, string(letters[from:i]))
			from = i
		}
	}
	words = append(words, string(letters[from:]))
	for i := 0; i+1 < len(words); i++ {
		if len(words[i]) > 1 && strings.ToUpper(words[i]) == words[i] && unicode.IsUpper(rune(words[i+1][0])) {
			words[i] += words[i+1]
			words = slices.Delete(words, i+1, i+2)
		}
	}
	return words
}
