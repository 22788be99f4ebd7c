package reports

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
)

// AcceptAll begins the note with the flag that accepts all inactive objects.
const AcceptAll = "to accept all: "

func at(s *float64) string {
	if s == nil {
		return "-"
	}
	return units.Seconds(*s)
}

// seconds formats a number of seconds.
func seconds(s float64) string {
	d := time.Duration(s * float64(time.Second))
	switch {
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(10 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}

func ms(v float64) string {
	if v < 10 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
