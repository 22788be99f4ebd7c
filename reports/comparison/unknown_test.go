package comparison

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// duel compares the schedulers a and b. Each has a measure for each seed.
func duel(better catalogue.Direction, a, b []catalogue.Measure) *Document {
	h := Header{Schedulers: []string{"a", "b"}, Scenarios: []Scenario{{Name: "shop"}}}
	var runs []Run
	for i := range a {
		h.Seeds = append(h.Seeds, uint64(i+1))
		for j, m := range []catalogue.Measure{a[i], b[i]} {
			m.Metric = "wait"
			runs = append(runs, Run{Scheduler: h.Schedulers[j], Scenario: "shop", Seed: h.Seeds[i], Measures: []catalogue.Measure{m}})
		}
	}
	return New(h, []Metric{{Name: "wait", Title: "waiting time", Better: better}}, runs)
}

func TestALowerBoundCanOnlyLose(t *testing.T) {
	six := func(value float64, atLeast bool) (all []catalogue.Measure) {
		for seed := range 6 {
			all = append(all, catalogue.Measure{Value: value + float64(seed), AtLeast: atLeast})
		}
		return all
	}
	for name, x := range map[string]struct {
		a, b   []catalogue.Measure
		winner string
	}{
		"both are bounds":     {six(141, true), six(172, true), ""},
		"equal bounds":        {six(141, true), six(141, true), ""},
		"the lower is bound":  {six(141, true), six(172, false), ""},
		"the higher is bound": {six(141, false), six(172, true), "a"},
	} {
		d := duel(catalogue.Lower, x.a, x.b)
		s, open := d.Sheet(), x.winner == ""
		if d.Winner("shop") != x.winner || (s.Status == sheet.Undecided) != open || strings.Contains(s.Reason, "lower bound") != open {
			t.Errorf("%s: the winner is %q; %s: %s", name, d.Winner("shop"), s.Status, s.Reason)
		}
	}
}

func TestAWinnerWithLowerBoundsWinsWithTheTrueValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seeds := rapid.IntRange(6, 10).Draw(t, "seeds")
		better := rapid.SampledFrom([]catalogue.Direction{catalogue.Lower, catalogue.Higher}).Draw(t, "better")
		side := func(offset float64) (seen, truth []catalogue.Measure) {
			level, bounds := rapid.SampledFrom([]int{100, 105, 200}).Draw(t, "level"), rapid.IntRange(0, seeds).Draw(t, "bounds")
			for i := range seeds {
				m := catalogue.Measure{Value: float64(level + 20*i + rapid.IntRange(0, 9).Draw(t, "noise")), AtLeast: i < bounds}
				m.Value += offset * float64(i+1) // Equal differences would share a rank.
				if seen = append(seen, m); m.AtLeast {
					m.Value += rapid.SampledFrom([]float64{0, 3, 50, 5000}).Draw(t, "further wait")
				}
				truth = append(truth, catalogue.Measure{Value: m.Value})
			}
			return seen, truth
		}
		a, trueA := side(0)
		b, trueB := side(.01)
		got, want := duel(better, a, b).Verdicts[0], duel(better, trueA, trueB).Verdicts[0]
		if got.Decision != Undecided && (got.Decision != want.Decision || got.A != want.A) {
			t.Fatalf("%s\nThe true values give: %s", got.Sentence, want.Sentence)
		}
	})
}
