//go:build long

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// runBug runs a scenario of examples/bugs. Without faults, it leaves out the steps whose names begin with "fault".
func runBug(t *testing.T, file string, faults bool) *reports.Report {
	t.Helper()
	found, err := scenarios.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	s := found[0]
	if !faults {
		s.Spec.Steps = slices.DeleteFunc(s.Spec.Steps, func(step format.Step) bool { return strings.HasPrefix(step.Name, "fault") })
	}
	report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// A comment "# Fails: TEXT" in each scenario names the expectation that its bug breaks, or the code of its finding.
func TestBugsShowOnlyWithTheirFaults(t *testing.T) {
	const tries = 5 // The controllers do not repeat exactly.
	files, _ := filepath.Glob("examples/bugs/*.yaml")
	if len(files) == 0 {
		t.Fatal("there are no scenarios")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			want := regexp.MustCompile(`(?m)^# Fails: (.+)$`).FindStringSubmatch(string(text))
			if want == nil {
				t.Fatalf("no comment says what fails: %v", err)
			}
			isWanted := func(f reports.Finding) bool {
				return !f.Undecided && (f.Object == want[1] || string(f.Code) == want[1])
			}
			var got []reports.Finding
			for try := 0; try < tries && !slices.ContainsFunc(got, isWanted); try++ {
				got = runBug(t, file, true).Findings()
			}
			if !slices.ContainsFunc(got, isWanted) {
				t.Errorf("got %v, want a failure of %q", got, want[1])
			}
			if report := runBug(t, file, false); !report.Held() {
				t.Errorf("without faults: %v", report.Findings())
			}
		})
	}
}

func TestAJobThatIsPreemptedAfterItsSuccessCompletes(t *testing.T) {
	if report := run(t, "examples/kueue-late-preemption.yaml"); !report.Held() {
		t.Error(report.Findings())
	}
}
