// Package hunks divides the change of a file into parts that can be undone separately, and names the fields in them.
//
// A hunk is a range of lines, so that it can be undone in any text: a scenario, a manifest inside of one, a patch, or a chart's template.
package hunks

import (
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
	Hunks        []Hunk
	old, present []string
}

// Compare returns the hunks of a file. A line that has kept its key is a hunk of its own.
func Compare(old, present []byte) *File {
	f := &File{old: slices.Collect(strings.Lines(string(old))), present: slices.Collect(strings.Lines(string(present)))}
	for _, op := range difflib.NewMatcher(f.old, f.present).GetOpCodes() {
		if op.Tag != 'e' {
			f.divide(op)
		}
	}
	before, after := leavesOf(old), leavesOf(present)
	for i := range f.Hunks {
		f.Hunks[i].describe(before, after)
		f.Hunks[i].Line = max(1, min(f.Hunks[i].Line, len(f.present)))
	}
	return f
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
		if op.Tag != 'e' {
			add(op.I1, op.I2, op.J1, op.J2)
			continue
		}
		for n := range op.I2 - op.I1 {
			add(op.I1+n, op.I1+n+1, op.J1+n, op.J1+n+1)
		}
	}
}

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
	next := 0
	for i, h := range f.Hunks {
		if isUndone(i) {
			lines = append(append(lines, f.present[next:h.lines.J1]...), f.old[h.lines.I1:h.lines.I2]...)
			next = h.lines.J2
		}
	}
	return []byte(strings.Join(append(lines, f.present[next:]...), ""))
}
