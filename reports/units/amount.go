package units

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"
)

// Number writes a value with three significant digits, or with all digits before the point. It adds digits until the result is on the
// same side of each bound as the value, so that a miss never looks like a hit.
func Number(value float64, bounds ...float64) string {
	if value == 0 || math.IsInf(value, 0) || math.IsNaN(value) {
		return strconv.FormatFloat(value, 'f', -1, 64)
	}
	const mostDecimals = 17
	for decimals := max(2-int(math.Floor(math.Log10(math.Abs(value)))), 0); decimals < mostDecimals; decimals++ {
		rounded := parse(strconv.FormatFloat(value, 'f', decimals, 64))
		if !slices.ContainsFunc(bounds, func(b float64) bool { return cmp.Compare(rounded, b) != cmp.Compare(value, b) }) {
			return strconv.FormatFloat(rounded, 'f', -1, 64)
		}
	}
	return strconv.FormatFloat(value, 'g', -1, 64)
}

// parse reads what strconv.FormatFloat has written.
func parse(text string) float64 {
	value, _ := strconv.ParseFloat(text, 64)
	return value
}

// scaled multiplies without the rounding error that makes 0.999 times 100 differ from 99.9.
func scaled(factor float64, values ...float64) (all []float64) {
	for _, v := range values {
		all = append(all, parse(strconv.FormatFloat(v*factor, 'g', 14, 64)))
	}
	return all
}

// Percent writes a share like Number: 91.3 %. Only the whole is 100 %.
func Percent(share float64, bounds ...float64) string {
	return Number(scaled(100, share)[0], append(scaled(100, bounds...), 100)...) + " %"
}

// RoundedPercent writes a share in whole percent, for a sentence: 18 %. A share below one percent has one digit: 0.3 %.
func RoundedPercent(share float64) string {
	if math.Abs(share) < .01 {
		return strconv.FormatFloat(parse(strconv.FormatFloat(100*share, 'g', 1, 64)), 'f', -1, 64) + " %"
	}
	return strconv.FormatFloat(100*share, 'f', 0, 64) + " %"
}

// SignedPercent is RoundedPercent for a change: +18 %, -0.3 %.
func SignedPercent(share float64) string {
	if math.Signbit(share) {
		return RoundedPercent(share)
	}
	return "+" + RoundedPercent(share)
}

// Seconds writes a duration like Number: 412 ms, 7.78 s, 5m6s.
func Seconds(seconds float64, bounds ...float64) string {
	const long = 120
	switch size := math.Abs(seconds); {
	case size > 0 && size < 1:
		return Number(scaled(1000, seconds)[0], scaled(1000, bounds...)...) + " ms"
	case size < long, size > math.MaxInt32:
		return Number(seconds, bounds...) + " s"
	}
	return ShortClock(time.Duration(math.Round(parse(Number(seconds, bounds...))*1e6)) * time.Microsecond)
}

// Grouped writes a number with commas between thousands.
func Grouped(n int64) string {
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Moment writes a time of a run for a sentence: 52s, 1m50s. Times below ten seconds have a decimal.
func Moment(seconds float64) string {
	d := time.Duration(seconds * float64(time.Second))
	switch {
	case d.Abs() < time.Second:
		return d.Round(time.Millisecond).String()
	case d.Abs() < 10*time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return ShortClock(d.Round(time.Second))
}
