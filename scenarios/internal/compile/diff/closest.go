package diff

import (
	"regexp"
	"slices"
	"strings"
)

var (
	wordIn  = regexp.MustCompile(`[\w.-]+`)
	lastKey = regexp.MustCompile(`([\w.-]+)\]$|(\w+)$`)
)

// Closest returns the edit whose changed lines have the most keys and values of an object's changed fields.
// It returns none unless exactly one has the most.
func Closest(edits []Edit, o *Object) (closest []Edit) {
	words, best := wordsOfFields(o), 0
	for _, e := range edits {
		changed := changedWords(e)
		score := len(slices.DeleteFunc(slices.Clone(words), func(word string) bool { return !changed[word] }))
		if score > best {
			closest, best = []Edit{e}, score
		} else if score == best {
			closest = nil
		}
	}
	return closest
}

func wordsOfFields(o *Object) (words []string) {
	for _, f := range o.Fields {
		if isVersionLabel(f.Path) {
			continue
		}
		words = append(words, wordIn.FindAllString(lastKey.FindString(f.Path)+" "+f.Old+" "+f.New, -1)...)
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// changedWords returns those of the lines that one text has more often than the other.
func changedWords(e Edit) map[string]bool {
	surplus := map[string]int{}
	for line := range strings.Lines(string(e.Old)) {
		surplus[strings.TrimSpace(line)]--
	}
	for line := range strings.Lines(string(e.Present)) {
		surplus[strings.TrimSpace(line)]++
	}
	words := map[string]bool{}
	for line, count := range surplus {
		if count == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		for _, word := range wordIn.FindAllString(line, -1) {
			words[word] = true
		}
	}
	return words
}
