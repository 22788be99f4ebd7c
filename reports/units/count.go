package units

import (
	"fmt"
	"strings"
)

// Count writes a number with a noun: 1 seed, 2 seeds.
func Count(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// GroupedCount is Count with commas between thousands.
func GroupedCount(n int64, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return Grouped(n) + " " + thing
}

// shownNumbers is how many numbers a list names.
const shownNumbers = 8

// Numbers lists the first few numbers, and how many more there are.
func Numbers(all []uint64) string {
	text := strings.Trim(fmt.Sprint(all[:min(len(all), shownNumbers)]), "[]")
	if more := len(all) - shownNumbers; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
