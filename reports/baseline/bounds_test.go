package baseline

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// withBounds returns a run for each value of a measure. atLeast says which of them are lower bounds.
func withBounds(bound string, values []float64, atLeast []bool) []*reports.Report {
	return runs(len(values), func(r *reports.Report) {
		r.Timeline, r.Latencies = nil, nil
		bounded(bound, values[r.Seed-1])(r)
		r.Measures[0].AtLeast = atLeast != nil && atLeast[r.Seed-1]
	})
}

// trendHolds reports whether no figure of the later runs is worse, or may be.
func trendHolds(before, after []*reports.Report) bool {
	for _, c := range Join([][]*Curve{Curves(before), Curves(after)}) {
		if all, unknown := c.shifts(DefaultThreshold); unknown || len(all) > 0 && all[0].Worse {
			return false
		}
	}
	return true
}

func TestLowerBoundsDecideOnlyWhatTheyShow(t *testing.T) {
	for _, x := range []struct {
		before, after     float64
		wasBound, isBound bool
		want              sheet.Status
	}{
		{100, 50, false, true, sheet.Undecided}, {100, 105, false, true, sheet.Undecided}, {100, 200, false, true, sheet.Failed},
		{100, 50, true, false, sheet.Held}, {100, 105, true, false, sheet.Held}, {100, 200, true, false, sheet.Undecided},
		{172, 141, true, true, sheet.Undecided}, {100, 100, true, true, sheet.Held},
	} {
		side := func(value float64, atLeast bool) []*reports.Report {
			return runs(MinSeeds, func(r *reports.Report) {
				bounded("at most 1000", value)(r)
				r.Measures[0].AtLeast = atLeast
			})
		}
		before, after := side(x.before, x.wasBound), side(x.after, x.isBound)
		s := Compare(before, after, DefaultThreshold).Sheet()
		if s.Status != x.want || trendHolds(before, after) != (x.want == sheet.Held) {
			t.Errorf("%+v: %s; the trend holds: %t", x, s.Heading(), trendHolds(before, after))
		}
	}
}

func TestWhatHoldsWithLowerBoundsHoldsWithTheTrueValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seeds := rapid.SampledFrom([]int{1, 3, 8, 12}).Draw(t, "seeds")
		bound := rapid.SampledFrom([]string{"at most 1000", "at least 1"}).Draw(t, "bound")
		side := func(levels ...float64) (seen, truth []*reports.Report) {
			level, bounds := rapid.SampledFrom(levels).Draw(t, "level"), rapid.IntRange(0, seeds).Draw(t, "bounds")
			var values, whole []float64
			var atLeast []bool
			for i := range seeds {
				values, whole, atLeast = append(values, level), append(whole, level), append(atLeast, i < bounds)
				if i < bounds {
					whole[i] += rapid.SampledFrom([]float64{0, 3, 50, 5000}).Draw(t, "further wait")
				}
			}
			return withBounds(bound, values, atLeast), withBounds(bound, whole, nil)
		}
		before, trueBefore := side(100)
		after, trueAfter := side(50, 95, 105, 200) // Equal bounds count as unchanged.
		if !Compare(before, after, DefaultThreshold).Regressed() {
			if all := Compare(trueBefore, trueAfter, DefaultThreshold).Regressions(); len(all) > 0 {
				t.Fatalf("the comparison holds, but the true values give %q", all)
			}
		}
		if trendHolds(before, after) && !trendHolds(trueBefore, trueAfter) {
			t.Fatal("the trend holds, but not with the true values")
		}
	})
}

func TestAChangeWithAnUnknownEffectIsNotDecided(t *testing.T) {
	hook := reports.Note{Kind: reports.Assumed, Code: reports.CodeUnknownTime, Subject: "web", Message: "its hook takes an unknown time"}
	var (
		plain     = func(*reports.Report) {}
		hooked    = func(r *reports.Report) { r.AddNote(hook) }
		cutShort  = func(r *reports.Report) { r.Measures[0].AtLeast = true }
		undecided = func(r *reports.Report) {
			r.Add(reports.Finding{Code: reports.CodeUnknownInput, Object: "the run", Message: "a policy is left out", Undecided: true})
		}
	)
	for name, x := range map[string]struct {
		before, after func(*reports.Report)
		want          sheet.Status
	}{
		"a new hook": {plain, hooked, sheet.Undecided}, "a hook in both": {hooked, hooked, sheet.Held},
		"equal lower bounds": {cutShort, cutShort, sheet.Undecided}, "an undecided run": {plain, undecided, sheet.Undecided},
	} {
		side := func(inputs string, change func(*reports.Report)) []*reports.Report {
			return runs(MinSeeds, func(r *reports.Report) {
				bounded("at most 1000", 100)(r)
				r.Scenario.Inputs = inputs
				change(r)
			})
		}
		if s := Compare(side("old", x.before), side("new", x.after), DefaultThreshold).Sheet(); s.Status != x.want {
			t.Errorf("%s: %s", name, s.Heading())
		}
	}
}
