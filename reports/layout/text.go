package layout

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/mattn/go-runewidth"
)

// columns measures text. Characters of ambiguous width count as one column, regardless of the user's locale.
var columns = &runewidth.Condition{StrictEmojiNeutral: true}

// Width returns the number of columns that a line takes.
func Width(line string) int { return columns.StringWidth(line) }

// Printable replaces control characters by a visible representation, because they could affect the terminal or make XML
// invalid. It keeps line breaks.
func Printable(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case r == '\n':
			b.WriteRune(r)
		case r == '\t':
			b.WriteRune(' ')
		case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r), r == '\uFFFE', r == '\uFFFF':
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// OneLine returns printable text in a single line, with single spaces between words.
func OneLine(text string) string { return strings.Join(strings.Fields(Printable(text)), " ") }

// Cut truncates a line to a width and marks this with an ellipsis.
func Cut(line string, width int) string {
	if Width(line) <= width {
		return line
	}
	return columns.Truncate(line, max(width, 1), "…")
}

// Wrap breaks text into lines with a maximum width. first is the indentation of the first line, others that of all
// others. Words that are longer than a line are broken.
func Wrap(text, first, others string, width int) []string {
	var lines []string
	line, used, empty := first, Width(first), true
	end := func() {
		lines = append(lines, line)
		line, used, empty = others, Width(others), true
	}
	for _, word := range wordsOf(text) {
		needed := Width(word)
		if !empty && used+1+needed > width {
			end()
		}
		if isAfterLabel := empty && strings.HasSuffix(line, ": "); isAfterLabel && used+needed > width && Width(others)+needed <= width {
			line = strings.TrimSuffix(line, " ")
			end()
		}
		if !empty {
			line, used = line+" ", used+1
		}
		for ; used+needed > width; needed = Width(word) {
			head := columns.Truncate(word, max(width-used, 2), "")
			if head == "" || head == word {
				break // There is not enough room for a single character.
			}
			line += head
			word = word[len(head):]
			end()
		}
		line, used, empty = line+word, used+needed, false
	}
	return append(lines, line)
}

// wordsOf splits a text at its spaces, except for those before a percent sign or the unit of a duration.
func wordsOf(text string) (words []string) {
	for word := range strings.FieldsSeq(Printable(text)) {
		unit := strings.TrimRight(word, ".,;:)")
		if last := len(words) - 1; last >= 0 && (unit == "%" || unit == "s" || unit == "ms") {
			words[last] += " " + word
		} else {
			words = append(words, word)
		}
	}
	return words
}

// Limit returns the first n lines. An ellipsis indicates that there were more.
func Limit(lines []string, n, width int) []string {
	if len(lines) <= n {
		return lines
	}
	kept := append([]string(nil), lines[:n]...)
	last := kept[n-1] + " …"
	if Width(last) > width {
		last = Cut(last+" ", width)
	}
	kept[n-1] = last
	return kept
}

// Abridge is like Wrap, but returns at most n lines; n must be 2 or more. It leaves out the middle of the text, because notes often end
// with what they are about.
func Abridge(text, first, others string, width, n int) []string {
	lines := Wrap(text, first, others, width)
	if len(lines) <= n {
		return lines
	}
	words, indent := strings.Fields(Printable(text)), others+"… "
	end := words[len(words)-1]
	for i := len(words) - 2; i >= 0 && Width(indent+words[i]+" "+end) <= width; i-- {
		end = words[i] + " " + end
	}
	if over := Width(indent+end) - width; over > 0 {
		end = columns.TruncateLeft(end, over, "")
	}
	return append(lines[:n-1], indent+end)
}

// Shorten truncates a name in the middle, because names often differ only in their last characters.
func Shorten(name string, width int) string {
	if Width(name) <= width {
		return name
	}
	return columns.Truncate(name, width/2, "") + "…" + columns.TruncateLeft(name, Width(name)-(width-width/2-1), "")
}
