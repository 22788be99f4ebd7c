package tune

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
)

func TestFalseGainsAreNotFeasible(t *testing.T) {
	measured := func(rate, minutes, undone float64) *candidate {
		r := comparison.Run{
			Measures: []catalogue.Measure{
				{Metric: "rate", Value: rate}, {Metric: "length", Value: minutes}, {Metric: "undone", Value: undone},
			},
		}
		return &candidate{runs: []comparison.Run{r, r, r}}
	}
	s := &search{goal: comparison.Metric{Name: "rate", Better: catalogue.Lower, Over: "length", Guard: "undone"}, today: measured(8, 10, 0)}
	for c, want := range map[*candidate]bool{measured(3, 10, 0): true, measured(3, 20, 0): true, measured(3, 60, 0): false, measured(3, 10, 1): false} {
		if s.judge(c); c.feasible() != want {
			t.Errorf("%v: feasible is %v", c.runs[0].Measures, !want)
		}
	}
}
