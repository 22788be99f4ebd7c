package units

import (
	"strconv"
	"strings"
)

// Dollars writes an amount with its cents, unless it is large or needs more digits. The limits are as in Number.
func Dollars(x float64, limits ...float64) string {
	if x < 0 {
		return "-" + Dollars(-x)
	}
	text := Number(x, limits...)
	if _, decimals, _ := strings.Cut(text, "."); x < 100 && len(decimals) < 2 {
		text = strconv.FormatFloat(x, 'f', 2, 64)
	}
	return "$" + text
}
