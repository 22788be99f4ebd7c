package baseline

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestOwnRequestsAreNoRegression(t *testing.T) {
	with := func(requests int64, cpu float64) []*reports.Report {
		return runs(8, func(r *reports.Report) {
			r.Requests[1].Count, r.Costs = requests, []reports.Cost{{Operation: "apiserver.decode", CPUSeconds: cpu}}
		})
	}
	if r := Compare(with(5, 1), with(1000, 2), DefaultThreshold); r.Regressed() {
		t.Error(r.Regressions())
	}
	if !Compare(with(5, 1), with(1000, 3), DefaultThreshold).Regressed() {
		t.Error("three times the CPU time for twice the requests is no regression")
	}
}

func TestRedefinedFiguresAreNamedAndNotCompared(t *testing.T) {
	of := func(edition int, factor float64) []*reports.Report {
		return runs(8, func(r *reports.Report) {
			r.Definitions, r.Scenario.Inputs = edition, "same"
			r.Requests[0].Count *= int64(factor)
		})
	}
	r := Compare(of(0, 1), of(1, 3), DefaultThreshold)
	if notes := strings.Join(r.Scenarios[0].Notes, "\n"); r.Regressed() || !strings.Contains(notes, "API requests") || !strings.Contains(r.headline(), "not compared") {
		t.Errorf("regressions %q, notes %q", r.Regressions(), notes)
	}
	for _, c := range Join([][]*Curve{Curves(of(0, 1)), Curves(of(1, 3))}) {
		if shifts := c.Shifts(DefaultThreshold); len(shifts) > 0 {
			t.Errorf("%s has the shifts %v", c.Name, shifts)
		}
	}
	if !Compare(of(1, 1), of(1, 3), DefaultThreshold).Regressed() {
		t.Error("no regression within one edition")
	}
}
