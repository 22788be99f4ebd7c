package accuracy

import (
	"math"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, set string) []Recording {
	t.Helper()
	recordings, err := Read("testdata/" + set + ".jsonl")
	check(t, err)
	return recordings
}

func uniform(x float64) Result { return Result{PerSecond: x, P50: x, P99: x} }

func TestEachErrorAloneExceedsTheLimit(t *testing.T) {
	real, limit := []float64{10, 14, 100, 1000, 10_000}, Errors{MedianPercent: 10}
	for name, c := range map[string]struct {
		simulated []float64
		want      Errors
		within    bool
	}{
		"close":           {[]float64{11, 13, 110, 900, 10_000}, limit, true},
		"all a bit off":   {[]float64{13, 18, 130, 1300, 13_000}, Errors{MedianPercent: 30}, false},
		"one far too low": {[]float64{10, 14, 100, 499, 10_000}, Errors{Far: 3}, false},
		"not a number":    {[]float64{10, 14, 100, math.NaN(), 10_000}, Errors{Far: 3}, false},
		"two swapped":     {[]float64{12, 11.9, 100, 1000, 10_000}, Errors{Swapped: 3}, false},
	} {
		var cases []Case
		for i := range real {
			cases = append(cases, Case{Real: []Result{uniform(real[i])}, Simulated: uniform(c.simulated[i])})
		}
		if got, _ := Judge(cases); got != c.want || got.Within(limit) != c.within {
			t.Errorf("%s: %v, within the limit: %t; want %v, %t", name, got, got.Within(limit), c.want, c.within)
		}
	}
}

// The errors of the three runs are 10 against 40, 20 against 35, and 60 against 15.
func TestARealRunIsJudgedAgainstTheOthers(t *testing.T) {
	runs := []Result{uniform(10), uniform(20), uniform(60)}
	got, err := MedianRealRun([]Case{{Real: runs}})
	check(t, err)
	if want := (Errors{MedianPercent: 75, Far: 3}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := MedianRealRun([]Case{{Real: runs}, {Real: runs[:1]}}); err == nil {
		t.Error("a single run is accepted")
	}
}

func TestSolveFindsCostsThatAreNotNegative(t *testing.T) {
	x := solve([]map[string]float64{{"a": .5}, {"a": .25, "b": .1}, {"a": 1, "c": 1}})
	if x["c"] != 0 || math.Abs(x["a"]-1.2) > 1e-6 || math.Abs(x["b"]-7) > 1e-6 {
		t.Errorf("got %v, want a 1.2, b 7 and c 0", x)
	}
}
