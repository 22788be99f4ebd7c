package units

import (
	"fmt"
	"strings"
	"time"
)

// Clock writes a time to the millisecond, in a form that lines up: 5.000s, 2m05.000s.
func Clock(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	d = d.Round(time.Millisecond)
	if d < time.Minute {
		return fmt.Sprintf("%s%.3fs", sign, d.Seconds())
	}
	return fmt.Sprintf("%s%dm%06.3fs", sign, d/time.Minute, (d % time.Minute).Seconds())
}

// ShortClock writes a duration without the parts that are 0: 30s, 5m, 1m30s. It does not round, so time.ParseDuration reads the same
// value from it. Scenario files are written with it.
func ShortClock(d time.Duration) string {
	text := d.String()
	if short, ok := strings.CutSuffix(text, "m0s"); ok {
		text = short + "m"
	}
	if short, ok := strings.CutSuffix(text, "h0m"); ok {
		text = short + "h"
	}
	return text
}
