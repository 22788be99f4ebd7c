package edit

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// Word replaces a word in all values except the seeds, and returns the paths of these values.
func Word(spec *yaml.Node, word, text string) (paths []string, err error) {
	if word == "" {
		return nil, errors.New("want LABEL:TEXT, where TEXT stands in the scenario, such as replicas:150")
	}
	var walk func(n *yaml.Node, path string)
	walk = func(n *yaml.Node, path string) {
		if replaced, found := replaceWord(n.Value, word, text); found && path != "spec.seeds" {
			n.Value, paths = replaced, append(paths, path)
			if n.Tag != "!!str" { // A whole number may become a fraction.
				n.Tag = ""
			}
		}
		for i, part := range n.Content {
			if n.Kind == yaml.SequenceNode {
				walk(part, fmt.Sprintf("%s[%d]", path, i))
			} else if i%2 == 1 {
				walk(part, path+"."+n.Content[i-1].Value)
			}
		}
	}
	if walk(spec, "spec"); len(paths) == 0 {
		return nil, fmt.Errorf("no value of the scenario has the word %q; the files that it reads are not searched", word)
	}
	return paths, nil
}

// replaceWord leaves a word alone where it is part of a longer name or number, as 5 is in 50, 5s, 0.5 and node-5.
func replaceWord(in, word, text string) (out string, found bool) {
	var b strings.Builder
	for at := 0; at < len(in); {
		if strings.HasPrefix(in[at:], word) && !continuesBefore(in[:at]) && !continuesAfter(in[at+len(word):]) {
			b.WriteString(text)
			at, found = at+len(word), true
			continue
		}
		b.WriteByte(in[at])
		at++
	}
	return b.String(), found
}

func isLetter(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }

func continuesBefore(before string) bool {
	r, size := utf8.DecodeLastRuneInString(before)
	if r == '.' || r == '-' {
		r, _ = utf8.DecodeLastRuneInString(before[:len(before)-size])
	}
	return isLetter(r)
}

func continuesAfter(after string) bool {
	r, size := utf8.DecodeRuneInString(after)
	if r == '.' || r == '-' {
		r, _ = utf8.DecodeRuneInString(after[size:])
	}
	return isLetter(r)
}
