// Package hunks divides the change of a file into parts that can be undone separately, and names the fields in them.
//
// A hunk is a range of lines, so that it can be undone in any text: a scenario, a manifest inside of one, a patch, or a chart's template.
// Plain YAML is first rewritten with one scalar on each line, so that its layout neither adds hunks nor joins them.
package hunks

import (
	"bytes"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"
)

// Hunk is some lines that differ between two versions of a file.
type Hunk struct {
	// Line is that of the first field in the present version, or the line in whose place something was removed.
	Line int
	// Field names the fields that differ, and Change says what has happened to them, such as "changed from 1s to 2s".
	Field, Change string

	lines difflib.OpCode
}

// File is two versions of a text.
type File struct {
	Hunks []Hunk
	// written are the versions as they were given. old and present are their lines after inOneLayout.
	written      Versions
	old, present []string
}

// Compare returns the hunks of a file. A line that has kept its key is a hunk of its own.
func Compare(old, present []byte) *File {
	f := &File{written: Versions{old, present}}
	old, present = inOneLayout(old, present)
	f.old, f.present = linesOf(old), linesOf(present)
	for _, op := range difflib.NewMatcher(f.old, f.present).GetOpCodes() {
		if op.Tag != 'e' {
			f.divide(op)
		}
	}
	before, after := leavesOf(old), leavesOf(present)
	written, isRewritten := leavesOf(f.written.Present), !bytes.Equal(present, f.written.Present)
	for i := range f.Hunks {
		h := &f.Hunks[i]
		h.describe(before, after, f.nameOfLines(h.lines))
		if isRewritten && len(after) > 0 {
			h.Line = written[firstFrom(after, h.Line)].line
		}
		h.Line = max(1, min(h.Line, len(linesOf(f.written.Present))))
	}
	return f
}

// nameOfLines names a hunk in a text that cannot be parsed, such as a template, by the key on its first line.
func (f *File) nameOfLines(op difflib.OpCode) string {
	if key := indentedKey.FindStringSubmatch(slices.Concat(f.present[op.J1:op.J2], f.old[op.I1:op.I2])[0]); key != nil {
		return key[2]
	}
	return "the text"
}

func linesOf(text []byte) []string { return slices.Collect(strings.Lines(string(text))) }

// firstFrom returns the index of the first scalar on or after a line, or else of the last one.
func firstFrom(all []leaf, line int) int {
	if i := slices.IndexFunc(all, func(l leaf) bool { return l.line >= line }); i >= 0 {
		return i
	}
	return len(all) - 1
}

// divide adds the hunks of a range of lines that differ.
func (f *File) divide(whole difflib.OpCode) {
	add := func(i1, i2, j1, j2 int) {
		op := difflib.OpCode{I1: whole.I1 + i1, I2: whole.I1 + i2, J1: whole.J1 + j1, J2: whole.J1 + j2}
		if !slices.Equal(f.old[op.I1:op.I2], f.present[op.J1:op.J2]) {
			f.Hunks = append(f.Hunks, Hunk{lines: op})
		}
	}
	for _, op := range difflib.NewMatcher(keysOf(f.old[whole.I1:whole.I2]), keysOf(f.present[whole.J1:whole.J2])).GetOpCodes() {
		if op.Tag == 'e' {
			for n := range op.I2 - op.I1 {
				add(op.I1+n, op.I1+n+1, op.J1+n, op.J1+n+1)
			}
			continue
		}
		// Old and present fields are divided only if there are none of the other kind, because one may replace the other.
		switch {
		case op.I1 == op.I2:
			for from, to := range fieldsIn(f.present[whole.J1+op.J1 : whole.J1+op.J2]) {
				add(op.I1, op.I1, op.J1+from, op.J1+to)
			}
		case op.J1 == op.J2:
			for from, to := range fieldsIn(f.old[whole.I1+op.I1 : whole.I1+op.I2]) {
				add(op.I1+from, op.I1+to, op.J1, op.J1)
			}
		default:
			add(op.I1, op.I2, op.J1, op.J2)
		}
	}
}

// indentedKey matches the indentation and the key of a field that is not at the top of a document.
var indentedKey = regexp.MustCompile(`^( +)(?:- +)?([\w./-]+):\s`)

// fieldsIn yields the range of lines of each outermost field among some lines. Lines that begin in another way are one range.
func fieldsIn(lines []string) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		from := 0
		for i := 1; i < len(lines); i++ {
			first, next := indentedKey.FindStringSubmatch(lines[from]), indentedKey.FindStringSubmatch(lines[i])
			if first == nil || next == nil || len(next[1]) > len(first[1]) || isItem(lines[i]) && !isItem(lines[from]) {
				continue
			}
			if !yield(from, i) {
				return
			}
			from = i
		}
		yield(from, len(lines))
	}
}

func isItem(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "- ") }

func keysOf(lines []string) (keys []string) {
	for _, line := range lines {
		key, _, _ := strings.Cut(line, ":")
		keys = append(keys, key)
	}
	return keys
}

// Without returns the present text with some of its hunks undone.
func (f *File) Without(isUndone func(hunk int) bool) []byte {
	var lines []string
	next, undone := 0, 0
	for i, h := range f.Hunks {
		if isUndone(i) {
			lines = append(append(lines, f.present[next:h.lines.J1]...), f.old[h.lines.I1:h.lines.I2]...)
			next, undone = h.lines.J2, undone+1
		}
	}
	switch undone {
	case 0:
		return f.written.Present
	case len(f.Hunks):
		return f.written.Old
	}
	return []byte(strings.Join(append(lines, f.present[next:]...), ""))
}
