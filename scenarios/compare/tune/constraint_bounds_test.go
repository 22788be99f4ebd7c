package tune

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
)

func TestALowerBoundKeepsNoUpperLimit(t *testing.T) {
	run := func(value float64, atLeast bool) []comparison.Run {
		return []comparison.Run{{Measures: []catalogue.Measure{{Metric: "wait", Value: value, AtLeast: atLeast}}}}
	}
	c := constraint{metric: comparison.Metric{Name: "wait"}, factor: 1, everySeed: true}
	for _, atLeast := range []bool{false, true} {
		if got := c.check(run(141, atLeast), run(172, true)); got.Held == atLeast {
			t.Errorf("a lower bound: %t; got %+v", atLeast, got)
		}
	}
}
