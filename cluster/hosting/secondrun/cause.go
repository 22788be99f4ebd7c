package secondrun

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode"
)

var timeOfDay = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\d\d:\d\d:\d\d([.,]\d+)?( [-+]\d{4} \w+ m=[-+][\d.]+)?`)
})

// Unix times have at least ten digits. Those of two processes that start together agree in their first seven.
const leastUnixTime, sameUnixTime = 1e9, 1e-7

// differInTime reports whether two unequal texts differ in a time of day, or first in a Unix time.
func differInTime(a, b string) bool {
	if timeOfDay().ReplaceAllString(a, "") == timeOfDay().ReplaceAllString(b, "") {
		return true
	}
	x, y := words(a), words(b)
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			first, errX := strconv.ParseUint(x[i], 10, 64)
			second, errY := strconv.ParseUint(y[i], 10, 64)
			return errX == nil && errY == nil && first > leastUnixTime && math.Abs(float64(second)/float64(first)-1) < sameUnixTime
		}
	}
	return false
}

func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
