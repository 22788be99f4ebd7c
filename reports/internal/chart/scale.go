package chart

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Scale says which values of a quantity are round, and how they are written.
type Scale struct {
	// Step returns the smallest round distance between ticks that is at least the given one.
	Step   func(least float64) float64
	Format func(float64) string
}

// Scales of common quantities. Durations are in seconds, and Rates per second.
var (
	Numbers   = Scale{decimalStep, Number}
	Counts    = Scale{func(least float64) float64 { return decimalStep(max(least, 1)) }, abbreviated}
	Rates     = Scale{decimalStep, func(x float64) string { return abbreviated(x) + "/s" }}
	Shares    = Scale{decimalStep, func(x float64) string { return Number(100*x) + " %" }}
	Durations = Scale{clockStep, func(x float64) string { return units.Seconds(x) }}
)

// decimalStep returns 1, 2 or 5 times a power of ten.
func decimalStep(least float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(least)))
	for _, factor := range []float64{1, 2, 5} {
		if factor*power >= least {
			return factor * power
		}
	}
	return 10 * power
}

const minute, hour, day = 60, 60 * 60, 24 * 60 * 60

func clockStep(least float64) float64 {
	if least <= 10 {
		return decimalStep(least)
	}
	for _, step := range []float64{
		15, 30, minute, 2 * minute, 5 * minute, 10 * minute, 15 * minute, 30 * minute, hour, 2 * hour, 3 * hour, 6 * hour, 12 * hour, day,
	} {
		if step >= least {
			return step
		}
	}
	return day * decimalStep(least/day)
}

func abbreviated(x float64) string {
	switch {
	case x >= 1e6:
		return Number(x/1e6) + "M"
	case x >= 1e3:
		return Number(x/1e3) + "k"
	}
	return Number(x)
}

// Axis returns a linear axis that includes low and high, and whose ends are ticks. The values take at most so many steps.
func (s Scale) Axis(low, high float64, steps int) Axis {
	if high <= low {
		high = low + math.Max(math.Abs(low), 1)
	}
	step := s.Step((high - low) / float64(steps))
	const slack = 1e-9 // 0.3 is three steps of 0.1.
	first, last := math.Floor(low/step+slack), math.Ceil(high/step-slack)
	a := Axis{From: first * step, To: last * step, Format: s.Format}
	for i := 0; i <= steps+1 && first+float64(i) <= last; i++ {
		at := (first + float64(i)) * step
		a.Ticks = append(a.Ticks, Tick{at, s.Format(at)})
	}
	return a
}

// roundDurations are the ticks of logarithmic axes, in seconds.
var roundDurations = []float64{1e-5, 1e-4, .001, .01, .1, 1, 10, minute, 10 * minute, hour, 10 * hour, 100 * hour, 1000 * hour}

// AroundDurations returns a logarithmic axis in seconds that includes low and high with a margin, however far apart they are. Both must be
// above zero.
func AroundDurations(low, high float64) Axis {
	a := LogAround(low, high, "")
	a.Format = Durations.Format
	for _, at := range roundDurations {
		if a.From <= at && at <= a.To {
			a.Ticks = append(a.Ticks, Tick{at, a.Format(at)})
		}
	}
	if len(a.Ticks) < 2 {
		a.Ticks = nil
	}
	return a
}

// LogDurations returns a logarithmic axis in seconds that includes low and high, and whose ends are ticks. Of more than five ticks, the
// lowest are left out.
func LogDurations(low, high float64) Axis {
	const most = 5
	values := roundDurations
	last, _ := slices.BinarySearch(values[:len(values)-1], max(high, values[1]))
	first := max(last-most+1, 0)
	for first+1 < last && values[first+1] <= low {
		first++
	}
	a := Axis{From: values[first], To: values[last], Log: true}
	for _, at := range values[first : last+1] {
		a.Ticks = append(a.Ticks, Tick{at, Durations.Format(at)})
	}
	return a
}
