package kubectl

import (
	"fmt"
	"slices"
	"strings"
)

// Split breaks a line into the words that ParseWords takes, as a shell does: white space separates, quotes hold together.
func Split(line string) ([]string, error) {
	words, err := splitParts(line)
	return valuesOf(words), err
}

func valuesOf(words []Part) (values []string) {
	for _, word := range words {
		values = append(values, word.Value)
	}
	return values
}

// splitParts is like split, and also says where the words are.
func splitParts(line string) ([]Part, error) {
	var words []Part
	start := 0
	var word strings.Builder
	inWord := false
	var quote rune
	escaped := false
	for i, r := range line {
		if !inWord {
			start = i
		}
		switch {
		case escaped:
			word.WriteRune(r)
			escaped = false
		case quote == 0 && inWord && line[i-1] == '\'' && strings.HasPrefix(line[i:], `\''`):
			escaped = true // '\'' is a quote within quotes. Every other backslash is a plain character.
		case quote != 0:
			if r == quote {
				quote = 0
			} else {
				word.WriteRune(r)
			}
		case r == '\'' || r == '"':
			quote, inWord = r, true
		case r == ' ' || r == '\t' || r == '\n':
			if inWord {
				words = append(words, Part{Value: word.String(), Start: start, End: i})
				word.Reset()
				inWord = false
			}
		default:
			word.WriteRune(r)
			inWord = true
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("kubectl %s: a quote %c is not closed", line, quote)
	}
	if inWord {
		words = append(words, Part{Value: word.String(), Start: start, End: len(line)})
	}
	return words, nil
}

// verbFirst moves the flags that stand before the verb behind it.
func verbFirst(words []string) []string {
	n := leadingFlags(words)
	return slices.Concat(words[n:], words[:n])
}

// leadingFlags counts the words before the verb.
func leadingFlags(words []string) (n int) {
	for n < len(words) && strings.HasPrefix(words[n], "-") {
		if slices.Contains([]string{"-n", "--namespace", "--as", "--as-group"}, words[n]) {
			n++
		}
		n++
	}
	return min(n, len(words))
}
