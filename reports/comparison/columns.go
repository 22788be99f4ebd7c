package comparison

import (
	"math"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
)

// longTime is the number of seconds from which a comparison writes minutes. Shorter times are easier to compare in seconds.
const longTime = 600

// inSeconds converts an amount. It returns false if the unit is not one of time.
func inSeconds(x float64, unit string) (seconds float64, isTime bool) {
	if unit == "ms" {
		return x / 1000, true
	}
	return x, unit == catalogue.Seconds
}

// cells writes the values of one metric in a table.
type cells struct {
	metric Metric
	// scale is what values are divided by for the unit of metric.
	scale float64
	// long is true for times of which some take minutes. Each cell then has its own unit.
	long bool
}

// cellsOf chooses the unit by the medians of some scenarios.
func (d *Document) cellsOf(m *Metric, scenarios ...string) cells {
	largest := 0.0
	for _, scenario := range scenarios {
		for _, name := range d.Schedulers {
			if x := d.Summary(scenario, name, m.Name, m.JudgedAt); x != nil {
				largest = max(largest, math.Abs(x.Median))
			}
		}
	}
	c := cells{metric: *m, scale: 1}
	seconds, isTime := inSeconds(largest, m.Unit)
	if m.Unit == "ms" && seconds >= 1 {
		c.metric.Unit, c.metric.Digits, c.scale = catalogue.Seconds, m.Digits+3, 1000
	}
	c.long = isTime && seconds >= longTime
	return c
}

func (c *cells) title() string {
	if c.long {
		return c.metric.Title + c.metric.point()
	}
	return c.metric.rowTitle()
}

func (c *cells) value(x float64) string {
	if c.long {
		return units.Seconds(c.metric.shown(x / c.scale))
	}
	return c.metric.Figure(x / c.scale)
}

func (c *cells) signed(x float64) string {
	text := c.value(x)
	if x > 0 && strings.ContainsAny(text, "123456789") {
		return "+" + text
	}
	return text
}
