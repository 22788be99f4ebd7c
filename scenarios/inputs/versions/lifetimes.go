package versions

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"
)

//go:embed lifetimes.txt
var lifetimesText string

// GateLifetime returns the versions that add and remove a feature gate. Each is 0 unless it is later than Modelled.
func GateLifetime(name string) (added, removed Minor) {
	for line := range strings.Lines(lifetimesText) {
		words := strings.Fields(line)
		if !slices.Contains(words, name) {
			continue
		}
		change, _ := strconv.Atoi(words[0])
		added, removed = max(added, Minor(change)), max(removed, Minor(-change))
	}
	return added, removed
}
