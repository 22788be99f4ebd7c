//go:build long

package projects

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// A comment "# Fails: TEXT" in each scenario names the expectation that its bug breaks, or the code of its finding. The names of its
// faults begin with "fault".
func TestBugsShowOnlyWithTheirFaults(t *testing.T) {
	forEach(t, "bugs/*.yaml", func(t *testing.T, file string) {
		text, err := os.ReadFile(file)
		want := regexp.MustCompile(`(?m)^# Fails: (.+)$`).FindStringSubmatch(string(text))
		if want == nil {
			t.Fatalf("no comment says what fails: %v", err)
		}
		isWanted := func(f reports.Finding) bool {
			return !f.Undecided && (f.Object == want[1] || string(f.Code) == want[1])
		}
		if got := run(t, load(t, file), scenarios.Options{Seed: 1}).Findings(); !slices.ContainsFunc(got, isWanted) {
			t.Errorf("got %v, want a failure of %q", got, want[1])
		}
		s := load(t, file)
		s.Spec.Steps = slices.DeleteFunc(s.Spec.Steps, func(step format.Step) bool { return strings.HasPrefix(step.Name, "fault") })
		if report := run(t, s, scenarios.Options{Seed: 1}); !report.Held() {
			t.Errorf("without faults: %v", report.Findings())
		}
	})
}
