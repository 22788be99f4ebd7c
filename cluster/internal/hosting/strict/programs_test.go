package strict

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

// A test of package built runs the checks.
func TestEachEditForProgramsHasACheck(t *testing.T) {
	const checks = "../built/testdata/program/edits.go"
	text, err := os.ReadFile(checks)
	if err != nil {
		t.Fatal(err)
	}
	for _, language := range ProgramLanguages() {
		needed := map[string]int{}
		for _, e := range programEdits[language] {
			place := strconv.Quote(e.file + " " + e.function)
			if needed[place]++; strings.Count(string(text), place) < needed[place] {
				t.Errorf("%s: %s lacks a row for %s", language, checks, place)
			}
		}
	}
}
