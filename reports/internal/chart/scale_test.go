package chart

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestScalesHaveRoundTicksWithUnits(t *testing.T) {
	for want, a := range map[string]Axis{
		"0, 1":                            Counts.Axis(0, 0, 3),
		"0, 2, 4, 6, 8":                   Counts.Axis(0, 7, 5),
		"0/s, 500/s, 1k/s, 1.5k/s":        Rates.Axis(0, 1203, 3),
		"0/s, 0.1/s, 0.2/s, 0.3/s":        Rates.Axis(0, .3, 4),
		"99.8 %, 99.9 %, 100 %":           Shares.Axis(.9983, 1, 2),
		"0 s, 200 ms, 400 ms, 600 ms":     Durations.Axis(0, .412, 3),
		"0 s, 2m, 4m, 6m":                 Durations.Axis(0, 306, 4),
		"0 s, 48h, 96h, 144h":             Durations.Axis(0, 130*hour, 3),
		"10 ms, 100 ms, 1 s, 10 s":        LogDurations(.012, 5),
		"1 s, 10 s, 60 s, 10m, 1h":        LogDurations(0, 1000),
		"0.01 ms, 0.1 ms, 1 ms, 10 ms":    LogDurations(1e-9, .01),
		"100 ms, 1 s":                     LogDurations(1, 1),
		"120000, 120001, 120002, 120003":  Numbers.Axis(120000.2, 120002.6, 3),
		"0, 500k, 1M":                     Counts.Axis(0, 9e5, 2),
		"0 s, 15 s, 30 s, 45 s":           Durations.Axis(0, 44, 3),
		"0 s, 30m, 1h, 1h30m, 2h":         Durations.Axis(0, 6000, 4),
		"-0.2, -0.1, 0, 0.1":              Numbers.Axis(-.15, .05, 3),
		"0 %, 50 %, 100 %":                Shares.Axis(0, 1, 2),
		"0 s, 0.05 ms, 0.1 ms, 0.15 ms":   Durations.Axis(0, .00012, 3),
		"0 s, 3h, 6h, 9h":                 Durations.Axis(0, 8*hour, 3),
		"0, 1, 2, 3":                      Counts.Axis(0, 3, 5),
		"0/s, 20k/s, 40k/s, 60k/s, 80k/s": Rates.Axis(0, 61e3, 4),
	} {
		var labels []string
		for _, tick := range a.Ticks {
			labels = append(labels, tick.Label)
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAnAxisOfAScaleIncludesItsValuesAndEndsAtTicks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		low, span := rapid.Float64Range(0, 1e4).Draw(t, "low"), rapid.Float64Range(1e-3, 1e8).Draw(t, "span")
		scale := rapid.SampledFrom([]Scale{Numbers, Counts, Durations}).Draw(t, "scale")
		a := scale.Axis(low, low+span, rapid.IntRange(2, 6).Draw(t, "steps"))
		slack := 1e-6 * (a.To - a.From)
		if a.From > low+slack || a.To < low+span-slack || a.Ticks[0].At != a.From || a.Ticks[len(a.Ticks)-1].At != a.To {
			t.Fatalf("%+v", a)
		}
	})
}
