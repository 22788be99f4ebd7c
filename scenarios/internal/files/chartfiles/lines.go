package chartfiles

import (
	"strings"

	"github.com/pmezard/go-difflib/difflib"
)

// EditedLines returns the numbers of the new lines, without comments and empty ones. A line is new if the old text lacks it, or has it
// less often and never between the same neighbours.
func EditedLines(old, present string) map[int]bool {
	before, after := trimmedLines(old), trimmedLines(present)
	surplus, existed, surroundings := map[string]int{}, map[string]bool{}, map[[3]string]bool{}
	for i := 1; i < len(before)-1; i++ {
		surplus[before[i]]--
		existed[before[i]] = true
		surroundings[[3]string(before[i-1:])] = true
	}
	for _, line := range after {
		surplus[line]++
	}
	edited := map[int]bool{}
	for i := 1; i < len(after)-1; i++ {
		line := after[i]
		isNew := !existed[line] || surplus[line] > 0 && !surroundings[[3]string(after[i-1:])]
		edited[i] = isNew && hasContent(line)
	}
	return edited
}

// trimmedLines has each line at its number, and an empty one at each end.
func trimmedLines(text string) []string {
	lines := strings.Split("\n"+text+"\n", "\n")
	for i, line := range lines {
		lines[i] = strings.TrimSpace(line)
	}
	return lines
}

func hasContent(trimmed string) bool { return trimmed != "" && !strings.HasPrefix(trimmed, "#") }

// touchedLines is EditedLines, with the neighbours of lines that are removed without a replacement.
func touchedLines(old, present string) map[int]bool {
	touched, removed := EditedLines(old, present), EditedLines(present, old)
	lines := trimmedLines(present)
	var neighbours []int
	for _, op := range difflib.NewMatcherWithJunk(trimmedLines(old), lines, false, nil).GetOpCodes() {
		if op.Tag != 'e' && hasAny(removed, op.I1, op.I2) && !hasAny(touched, op.J1, op.J2) {
			neighbours = append(neighbours, nearestContent(lines, op.J1-1, -1), nearestContent(lines, op.J2, 1))
		}
	}
	for _, line := range neighbours {
		touched[line] = true
	}
	return touched
}

// hasAny looks at the lines from first to end, without end.
func hasAny(lines map[int]bool, first, end int) bool {
	for line := first; line < end; line++ {
		if lines[line] {
			return true
		}
	}
	return false
}

// nearestContent returns a number outside of the lines if there is none in that direction.
func nearestContent(lines []string, from, step int) int {
	for from >= 0 && from < len(lines) && !hasContent(lines[from]) {
		from += step
	}
	return from
}
