package verdict

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const largestBound = 5

func drawBounds(t *rapid.T) (m format.Measure) {
	least := rapid.IntRange(-1, largestBound).Draw(t, "min")
	if least >= 0 {
		m.Min = bound(float64(least))
	}
	if least < 0 || rapid.Bool().Draw(t, "hasMax") {
		m.Max = bound(float64(rapid.IntRange(max(least, 0), largestBound).Draw(t, "max")))
	}
	return m
}

// commonVerdict returns the verdict that all whole numbers from least to most have, or NotSeen.
func commonVerdict(m *format.Measure, least, most float64) reports.Verdict {
	held, failed := false, false
	for value := least; value <= min(most, largestBound+1); value++ {
		within := (!m.Min.Set || value >= m.Min.Value) && (!m.Max.Set || value <= m.Max.Value)
		held, failed = held || within, failed || !within
	}
	switch {
	case !failed:
		return reports.Held
	case !held:
		return reports.Failed
	}
	return reports.NotSeen
}

func TestALowerBoundHasTheVerdictOfAllItsValues(t *testing.T) {
	r := newResult(t)
	rapid.Check(t, func(t *rapid.T) {
		m, x := drawBounds(t), exactly(float64(rapid.IntRange(0, largestBound+1).Draw(t, "value")))
		x.most += rapid.SampledFrom([]float64{0, 1, 3, math.Inf(1)}).Draw(t, "more")
		r.TimedOut, r.EndedEarly = rapid.Bool().Draw(t, "timedOut"), rapid.Bool().Draw(t, "endedEarly")
		want := commonVerdict(&m, x.value, x.most)
		if !r.TimedOut && !r.EndedEarly && m.Max.Set && x.most > m.Max.Value {
			want = reports.Failed // The run has waited, and what counts never happens.
		}
		row := reports.Measure{Verdict: reports.Held}
		if r.judge(&row, &m, &x); row.Verdict != want {
			t.Fatalf("got %s, want %s: %s", row.Verdict, want, row.Message)
		}
	})
}

func TestUnknownLossesHaveTheVerdictOfAllCounts(t *testing.T) {
	r := newResult(t)
	r.UnknownLosses = "a hook takes an unknown time"
	rapid.Check(t, func(t *rapid.T) {
		m := drawBounds(t)
		m.Metric = catalogue.LostRequests
		r.Values = map[string]float64{m.Metric: float64(rapid.IntRange(0, largestBound+1).Draw(t, "simulated"))}
		if row, want := r.Measure(&m), commonVerdict(&m, 0, math.Inf(1)); row.Verdict != want || row.Value != nil {
			t.Fatalf("got %+v, want %s without a value", row, want)
		}
	})
}
