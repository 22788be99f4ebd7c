package baseline

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

// noisyCurve has a point of the convergence after a step for each level. Each run differs from its level by up to 20 %.
func noisyCurve(levels []float64, seeds int, freshSeeds bool) *Curve {
	r := rand.New(rand.NewPCG(1, 2))
	var groups [][]*Curve
	for i, level := range levels {
		var runs []*reports.Report
		for seed := range seeds {
			if freshSeeds {
				seed += i * seeds
			}
			seconds, start := level*(.8+.4*r.Float64()), 0.0
			step := reports.Step{ID: "grow", Started: &start, Convergence: &seconds}
			if math.IsInf(level, 0) {
				step.Convergence = nil
			}
			run := &reports.Report{Seed: uint64(seed), Timeline: []reports.Step{step}, StepTotals: &reports.StepTotals{Steps: []string{"grow"}}}
			if math.IsNaN(level) {
				run.Partial = "stopped"
			}
			runs = append(runs, run)
		}
		groups = append(groups, Curves(runs))
	}
	return Join(groups)[0]
}

func TestShifts(t *testing.T) {
	steady, drifting := make([]float64, 300), make([]float64, 30)
	for i := range steady {
		steady[i] = 100
	}
	for i := range drifting {
		drifting[i] = 100 + 2*float64(i)
	}
	for _, fresh := range []bool{false, true} {
		for want, levels := range map[string][]float64{
			"[2 worse than 0 4 better than 2]": {100, 100, 200, 200, 100, 100},
			"[3 worse than 1]":                 {math.NaN(), 100, math.NaN(), 200},
			"[1 worse than 0 3 better than 1]": {100, math.Inf(1), math.Inf(1), 100},
		} {
			told := []string{}
			for _, s := range noisyCurve(levels, 20, fresh).Shifts(DefaultThreshold) {
				told = append(told, fmt.Sprintf("%d %s than %d", s.At, map[bool]string{true: "worse", false: "better"}[s.Worse], s.Since))
			}
			if got := fmt.Sprint(told); got != want {
				t.Errorf("%v, fresh seeds %v: %s, want %s", levels, fresh, got, want)
			}
		}
		if shifts := noisyCurve(steady, 12, fresh).Shifts(DefaultThreshold); len(shifts) > len(steady)/100 {
			t.Errorf("noise alone, fresh seeds %v: %+v", fresh, shifts)
		}
		if shifts := noisyCurve(drifting, 20, fresh).Shifts(DefaultThreshold); len(shifts) == 0 || !shifts[0].Worse || shifts[0].At < 3 {
			t.Errorf("steps of 2 %%, fresh seeds %v: %+v", fresh, shifts)
		}
	}
}
