package spread

import (
	"math/rand/v2"
	"testing"
)

func TestFiguresAreMeansOverAllPairsOfRuns(t *testing.T) {
	got := Compare([]Run{{50, 140}, {44, 150}}, []Run{{47, 150}, {50, 150}, {53, 150}})
	if want := (Comparison{Bias: -4, Distance: 4.5, Spread: 2}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNothingIsCloseWithoutData(t *testing.T) {
	for name, c := range map[string]Comparison{
		"no model":     Compare(nil, []Run{{1}, {2}}),
		"one real run": Compare([]Run{{1}}, []Run{{1}}),
		"only zeros":   Compare([]Run{{0}}, []Run{{0}, {0}}),
	} {
		if c.Close() {
			t.Errorf("%s: %+v is close", name, c)
		}
	}
}

// The real figures have a standard deviation of 3 %, and so a spread of 3.4 %.
func TestWrongModelsAreToldFromChance(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	draw := func(count int, factors [2]float64, deviation float64) []Run {
		runs := make([]Run, count)
		for i := range runs {
			for scenario := range 40 {
				runs[i] = append(runs[i], float64(1+scenario%5)*(factors[scenario%2]+deviation*random.NormFloat64()))
			}
		}
		return runs
	}
	for _, c := range []struct {
		name      string
		factors   [2]float64 // of even and of odd scenarios
		deviation float64
		want      bool
	}{
		{"perfect", [2]float64{1, 1}, .03, true},
		{"1 % too low", [2]float64{.99, .99}, .03, true},
		{"6 % too low", [2]float64{.94, .94}, .03, false},
		{"6 % too high", [2]float64{1.06, 1.06}, .03, false},
		{"errors that cancel out", [2]float64{.9, 1.1}, .03, false},
		{"erratic", [2]float64{1, 1}, .15, false},
	} {
		for range 1000 {
			if got := Compare(draw(4, c.factors, c.deviation), draw(3, [2]float64{1, 1}, .03)); got.Close() != c.want {
				t.Fatalf("%s: %+v, want Close to be %t", c.name, got, c.want)
			}
		}
	}
}
