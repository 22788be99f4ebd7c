package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestCountsOfMeteredProgramsAreMetrics(t *testing.T) {
	r := &reports.Report{
		ControlPlane: []reports.Program{{Component: "kube-scheduler", Work: reports.Work{Instructions: 900, Allocations: 8, Bytes: 70}}},
		Controllers:  []reports.Controller{{Image: "unmetered"}, {Image: "operator", Work: reports.Work{Instructions: 500}}},
	}
	all := Metrics(r)
	for name, want := range map[string]float64{
		"instructions of kube-scheduler": 900, "allocations of kube-scheduler": 8, "allocated bytes of kube-scheduler": 70,
		"instructions of operator": 500,
	} {
		if !slices.ContainsFunc(all, func(m Metric) bool { return m.Name == name && m.Value == want && m.Better == Lower && !m.grows }) {
			t.Errorf("no metric %q with the value %g in %+v", name, want, all)
		}
	}
	if slices.ContainsFunc(all, func(m Metric) bool { return m.Name == "instructions of unmetered" }) {
		t.Error("a program without the meter has a count")
	}
}

func TestABaselineWithoutTheMeterIsNamed(t *testing.T) {
	with := func(instructions uint64) []*reports.Report {
		operator := reports.Controller{Image: "operator", Work: reports.Work{Instructions: instructions}}
		return []*reports.Report{{Scenario: reports.Scenario{Name: "web"}, Seed: 1, Controllers: []reports.Controller{operator}}}
	}
	for before, want := range map[uint64]bool{0: true, 500: false} {
		notes := Compare(with(before), with(500), DefaultThreshold).Tally().Notes
		if slices.ContainsFunc(notes, func(n reports.Note) bool { return strings.Contains(n.Message, "did not meter operator") }) != want {
			t.Errorf("with %d instructions in the baseline, the notes are %v", before, notes)
		}
	}
}
