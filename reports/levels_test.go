package reports

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestWhatWasNotJudgedIsAWarning(t *testing.T) {
	for _, c := range append(slices.Concat(topics...), "a-new-code", codeExitsAssumed, codeKindsSkipped, CodeHashedUnchanged, CodeFaultIdle) {
		if c.Level() != Warning {
			t.Errorf("%s is of the level %s", c, c.Level())
		}
	}
}

// With UPDATE_SCRIPTS=1, this test writes the rows.
func TestManualListsTheLevels(t *testing.T) {
	const page = "../cmd/fauxkube/docs/codes.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, level := range []Level{Advice, Detail} {
		var codes []string
		for _, c := range slices.Sorted(slices.Values(levels[level])) {
			codes = append(codes, "`"+string(c)+"`")
		}
		row := "| " + string(level) + " | " + strings.Join(codes, ", ") + " |"
		if os.Getenv("UPDATE_SCRIPTS") != "" {
			text = regexp.MustCompile(`(?m)^\| `+string(level)+` \|.*`).ReplaceAllLiteral(text, []byte(row))
			if err := os.WriteFile(page, text, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if !strings.Contains(string(text), row) {
			t.Errorf("%s is out of date: run this test with UPDATE_SCRIPTS=1", page)
		}
	}
}
