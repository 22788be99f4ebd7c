package traces

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// maxSeconds is the longest duration, ten years, and maxInstant the latest time, the year 2100.
	maxSeconds = 10 * 365 * 86400
	maxInstant = 4102444800
)

// seconds rounds to microseconds, which a float64 holds exactly for every date.
func seconds(s float64) time.Duration { return time.Duration(math.Round(s*1e6)) * time.Microsecond }

// isMissing reports whether a cell says that it has no value.
func isMissing(text string) bool {
	if text != "" && text[0] >= '0' && text[0] <= '9' {
		return false
	}
	switch strings.ToLower(text) {
	case "", "-", "-1", "na", "n/a", "#n/a", "nan", "nat", "null", "none", "unknown", "unlimited", "partition_limit", "invalid":
		return true
	}
	return false
}

func isNumber(text string) bool { return strings.Trim(text, "0123456789.eE+") == "" }

// withUnit reads a number that may end with one of the units. Without one, it has the given unit.
func withUnit(text string, all unitSizes, unit float64) (float64, bool) {
	number := strings.TrimRightFunc(text, func(r rune) bool { return (r < '0' || r > '9') && r != '.' })
	if suffix := text[len(number):]; suffix != "" {
		unit = all[strings.ToLower(strings.TrimSpace(suffix))]
	}
	v, err := strconv.ParseFloat(number, 64)
	return v * unit, err == nil && unit != 0
}

// span reads 1h30m or [DAYS-]HOURS:MINUTES:SECONDS as seconds. Two parts are minutes and seconds for Slurm, but hours and minutes for a
// spreadsheet, so they are only accepted from Slurm.
func span(text string, slurm bool) (float64, bool) {
	colons := strings.Count(text, ":")
	if colons != 2 && (colons != 1 || !slurm) {
		d, err := time.ParseDuration(text)
		return d.Seconds(), err == nil
	}
	days, clock, found := strings.Cut(text, "-")
	if !found {
		days, clock = "0", text
	}
	var sum float64
	for part := range strings.SplitSeq(clock, ":") {
		v, ok := withUnit(part, nil, 1)
		if !ok || v < 0 {
			return 0, false
		}
		sum = float64(sum*60) + v
	}
	v, ok := withUnit(days, nil, 86400)
	return float64(v) + sum, ok
}

// looksLikeDate tells dates from numbers and durations: they have at least two separators.
func looksLikeDate(text string) bool {
	return strings.Count(text, "-") > 1 || strings.Count(text, "/") > 1 || strings.Count(text, ".") > 1 || strings.Count(text, " ") > 1
}

// isCompactDate reports whether a number reads as a day or an hour from 1990 to 2099.
func isCompactDate(text string) bool {
	const hour = "2006010215"
	if len(text) != len(hour) {
		text += "00"
	}
	at, err := time.Parse(hour, text)
	return err == nil && len(text) == len(hour) && at.Year() >= 1990 && at.Year() < 2100
}

// dateOrder says how to read 01/02/2024.
type dateOrder string

const (
	dayFirst   dateOrder = "day-first"
	monthFirst dateOrder = "month-first"
)

type dateLayout struct {
	text  string
	order dateOrder
}

var dateLayouts = sync.OnceValue(func() (all []dateLayout) {
	for _, date := range []dateLayout{
		{"2006-1-2", ""}, {"2006/1/2", ""}, {"2.1.2006", ""}, {"2.1.06", ""}, {"2 Jan 2006", ""}, {"2-Jan-2006", ""}, {"2-Jan-06", ""},
		{"2 January 2006", ""}, {"Jan 2, 2006", ""}, {"January 2, 2006", ""}, {"2/1/2006", dayFirst}, {"1/2/2006", monthFirst},
		{"2/1/06", dayFirst}, {"1/2/06", monthFirst}, {"2-1-2006", dayFirst}, {"1-2-2006", monthFirst},
	} {
		for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " UTC"} {
			for _, clock := range []string{" 15:04:05", "T15:04:05", " 15:04", "T15:04", " 3:04:05 PM", " 3:04 PM", ""} {
				all = append(all, dateLayout{date.text + clock + zone, date.order})
			}
		}
	}
	return all
})

// calendar reads the dates of one file. Those without a zone are in UTC.
type calendar struct {
	// order is given, or learnt from a date that allows only one.
	order dateOrder
	// last is the layout of the previous date.
	last string
}

func (c *calendar) parse(text string) (time.Duration, error) {
	at, err := time.Parse(c.last, text)
	if err != nil {
		if at, err = c.search(text); err != nil {
			return 0, err
		}
	}
	if at.Unix() < 0 || at.Unix() > maxInstant {
		return 0, fmt.Errorf("want a date from 1970 to 2099, got %q", text)
	}
	return time.Duration(at.UnixNano()), nil
}

var (
	errTwoReadings = errors.New("may begin with the day or the month")
	errOtherOrder  = errors.New("has its day and month in another order than expected")
)

func (c *calendar) search(text string) (at time.Time, err error) {
	var found dateLayout
	hasOtherOrder := false
	for _, l := range dateLayouts() {
		t, err := time.Parse(l.text, text)
		switch {
		case err != nil:
			continue
		case l.order != "" && c.order != "" && l.order != c.order:
			hasOtherOrder = true
			continue
		case found.text != "" && found.order != l.order && t.Equal(at): // 05/05/2024 says nothing about the order.
			return at, nil
		case found.text != "" && found.order != l.order:
			return at, fmt.Errorf("%q %w: write the year first, or give --columns a file with `dates: %s` or `dates: %s`",
				text, errTwoReadings, dayFirst, monthFirst)
		}
		if found, at = l, t; l.order == "" {
			break
		}
	}
	if found.text == "" && hasOtherOrder {
		return at, fmt.Errorf("%q %w: want all dates %s", text, errOtherOrder, c.order)
	}
	if found.text == "" {
		return at, fmt.Errorf("want seconds, or a date such as 2024-03-31 14:05:00, got %q", text)
	}
	c.last, c.order = found.text, cmp.Or(found.order, c.order)
	return at, nil
}
