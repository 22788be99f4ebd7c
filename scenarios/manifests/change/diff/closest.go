package diff

import (
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// helm does not say which line has caused a field. This file looks for the edited line that has the field's key or values.

var (
	// wordIn leaves out single digits and letters, which lines have by chance.
	wordIn   = regexp.MustCompile(`\w[\w.-]*\w`)
	elements = regexp.MustCompile(`\[.*?\]`)
	lastKey  = regexp.MustCompile(`([\w.-]+)\]$|(\w+)$`)
)

// PlacesOfFields returns the changed fields of an object for which one edit has more of their words in a line than all others.
// It returns none for an object with many changed fields, such as a definition, because the search would be slow.
func PlacesOfFields(o *Object, edits []Edit) (all []refs.FieldPlace) {
	const mostSearched = 100
	if len(o.Fields) == 0 || len(o.Fields) > mostSearched || hasOnlyVersionLabels(o) {
		return nil
	}
	var lines []changedLine
	for _, e := range edits {
		lines = append(lines, changedLines(e)...)
	}
	for _, f := range o.Fields {
		key := wordIn.FindAllString(lastKey.FindString(f.Path), -1)
		values := wordIn.FindAllString(f.New, -1)
		place := closest(lines, slices.Concat(key, values, wordIn.FindAllString(f.Old, -1)))
		if place.File != "" && !isVersionLabel(f.Path) {
			all = append(all, refs.FieldPlace{Words: append(values, unusualKeys(f.Path)...), Place: place})
		}
	}
	return all
}

// unusualKeys leaves out the keys that most paths have.
func unusualKeys(path string) []string {
	isUsual := func(key string) bool {
		return slices.Contains([]string{"spec", "template", "metadata", "containers"}, key)
	}
	return slices.DeleteFunc(strings.Split(elements.ReplaceAllString(path, ""), "."), isUsual)
}

// closest returns the first line with most of the words. It returns the zero value if another file has as good a line.
func closest(lines []changedLine, words []string) (place reports.Place) {
	best, isShared := 0, false
	for _, line := range lines {
		score := len(slices.DeleteFunc(slices.Clone(line.words), func(word string) bool { return !slices.Contains(words, word) }))
		if score > best {
			place, best, isShared = line.place, score, false
		} else if score == best && line.place.File != place.File {
			isShared = true
		}
	}
	if isShared {
		return reports.Place{}
	}
	return place
}

// changedLine is a line that one text of an edit has more often than the other.
type changedLine struct {
	place reports.Place
	words []string
}

// changedLines returns the new lines before the removed ones, which are placed at the first difference.
func changedLines(e Edit) (all []changedLine) {
	old, present := strings.Split(string(e.Old), "\n"), strings.Split(string(e.Present), "\n")
	surplus := map[string]int{}
	for _, line := range old {
		surplus[line]--
	}
	for _, line := range present {
		surplus[line]++
	}
	add := func(text string, line int) {
		if e.Present != nil && !strings.HasPrefix(strings.TrimSpace(text), "#") {
			all = append(all, changedLine{place: reports.Place{File: e.Path, Line: line}, words: wordIn.FindAllString(text, -1)})
		}
	}
	first := Line(e)
	for i, line := range present {
		if surplus[line] > 0 && i+1 >= first {
			add(line, i+1)
		}
	}
	for _, line := range old {
		if surplus[line] < 0 {
			add(line, first)
		}
	}
	return all
}
