package accuracy

import (
	"io"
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

func TestEachPartOfTheGoalCanBeMissed(t *testing.T) {
	real := []float64{10, 14, 100, 1000, 10_000}
	for name, c := range map[string]struct {
		simulated []float64
		missed    int
	}{
		"close":           {[]float64{11, 13, 110, 900, 10_000}, 0},
		"all a bit off":   {[]float64{13, 18, 130, 1300, 13_000}, 1},
		"one far too low": {[]float64{10, 14, 100, 499, 10_000}, 1},
		"two swapped":     {[]float64{12, 11.9, 100, 1000, 10_000}, 1},
	} {
		var cases []Case
		for i := range real {
			s := c.simulated[i]
			cases = append(cases, Case{
				Real: []Result{{PerSecond: real[i], P50: real[i], P99: real[i]}}, Simulated: Result{PerSecond: s, P50: s, P99: s},
			})
		}
		want := c.missed * len(figures)
		if name == "all a bit off" {
			want = 1 // There is one median.
		}
		if missed := Judge(io.Discard, cases); len(missed) != want {
			t.Errorf("%s: missed %q, want %d", name, missed, want)
		}
	}
}

func TestSolveFindsCostsThatAreNotNegative(t *testing.T) {
	x := solve([]map[string]float64{{"a": .5}, {"a": .25, "b": .1}, {"a": 1, "c": 1}})
	if x["c"] != 0 || math.Abs(x["a"]-1.2) > 1e-6 || math.Abs(x["b"]-7) > 1e-6 {
		t.Errorf("got %v, want a 1.2, b 7 and c 0", x)
	}
}
