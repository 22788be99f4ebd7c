package layout

import (
	"fmt"
	"slices"
	"strings"
)

// FitColumn shortens the texts of a column to a width. Texts that differ still differ afterwards.
func FitColumn(texts []string, width int) []string {
	short := map[string]string{}
	for _, text := range texts {
		short[text] = fitText(text, width)
	}
	for _, group := range equalAfter(texts, short) {
		for _, text := range group {
			short[text] = aroundDifference(text, group, width)
		}
	}
	number := 0
	for _, group := range equalAfter(texts, short) { // They differ in more places than there is room for.
		for _, text := range group {
			if Width(text) > width {
				number++
				mark := fmt.Sprintf(" (%d)", number)
				short[text] = Cut(short[text], width-len(mark)) + mark
			}
		}
	}
	fitted := make([]string, len(texts))
	for i, text := range texts {
		fitted[i] = short[text]
	}
	return fitted
}

// fitText cuts the end of a sentence. Of a name such as kind/namespace/name, it keeps the last part.
func fitText(text string, width int) string {
	first, _, isPath := strings.Cut(text, "/")
	if Width(text) <= width || !isPath || strings.Contains(text, " ") {
		return Cut(text, width)
	}
	name := text[strings.LastIndex(text, "/"):]
	if room := width - Width(name); room > 0 {
		return Cut(first+"/…", room) + name
	}
	return Shorten("…"+name, width)
}

// equalAfter returns the groups of different texts that have the same short form.
func equalAfter(texts []string, short map[string]string) (groups [][]string) {
	index, seen := map[string]int{}, map[string]bool{}
	for _, text := range texts {
		if seen[text] {
			continue
		}
		i, known := index[short[text]]
		if !known {
			i, index[short[text]], groups = len(groups), len(groups), append(groups, nil)
		}
		seen[text], groups[i] = true, append(groups[i], text)
	}
	return slices.DeleteFunc(groups, func(group []string) bool { return len(group) < 2 })
}

// aroundDifference shortens a text so that it keeps the place at which it differs from the most similar text of a group.
func aroundDifference(text string, group []string, width int) string {
	if Width(text) <= width {
		return text
	}
	letters, differs := []rune(text), 0
	for _, other := range group {
		if other != text {
			differs = max(differs, commonStart(letters, []rune(other)))
		}
	}
	from := differs
	for from > 0 && Width(string(letters[from-1:differs])) <= width/3 && !strings.ContainsRune("/ ", letters[from-1]) {
		from--
	}
	if from == 0 {
		return Cut(text, width)
	}
	rest := Cut(string(letters[from:]), width-1)
	return columns.Truncate(string(letters[:from]), width-1-Width(rest), "") + "…" + rest
}

func commonStart(a, b []rune) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}
