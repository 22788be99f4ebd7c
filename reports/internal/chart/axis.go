package chart

import (
	"fmt"
	"math"
	"strconv"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Axis maps values to positions.
type Axis struct {
	From, To float64
	// Log makes the axis logarithmic. From must then be above zero.
	Log   bool
	Title string
	// Ticks are in ascending order. If there are none, round values are chosen. Labels that would overlap are left out.
	Ticks []Tick
	// Format writes the label of a round value. The default is Number.
	Format func(float64) string
	// Infinite, if not empty, is the label of the upper end, where infinite values are drawn. See WithInfinite.
	Infinite string
}

// Tick is a value with its label.
type Tick struct {
	At    float64
	Label string
}

// air is the share of an axis that is left free beyond the values.
const air = .06

// Around returns a linear axis that includes low and high with a margin.
func Around(low, high float64, title string) Axis {
	margin := (high - low) * air
	if margin == 0 {
		margin = math.Max(math.Abs(high)*.01, .5)
	}
	return Axis{From: low - margin, To: high + margin, Title: title}
}

// LogAround returns a logarithmic axis that includes low and high with a margin. Both must be above zero.
func LogAround(low, high float64, title string) Axis {
	a := Around(math.Log10(low), math.Log10(high), title)
	return Axis{From: math.Pow(10, a.From), To: math.Pow(10, a.To), Log: true, Title: title}
}

// FromZero returns a linear axis that begins at zero and includes high.
func FromZero(high float64, title string) Axis {
	if high <= 0 {
		high = 1
	}
	return Axis{To: high * (1 + air), Title: title}
}

// finiteShare is the percentage of an axis with an infinite end that is left for finite values.
const finiteShare = 80

// WithInfinite returns the axis with room for infinite values above the others.
func (a Axis) WithInfinite(label string) Axis {
	if a.Infinite = label; a.Log {
		a.To = a.From * math.Pow(a.To/a.From, 100.0/finiteShare)
	} else {
		a.To = a.From + (a.To-a.From)*100/finiteShare
	}
	return a
}

// Percent returns the position of a value from 0 to 100. Values beyond the axis are at its ends.
func (a *Axis) Percent(value float64) float64 {
	from, to := a.From, a.To
	if from == to || math.IsNaN(value) || math.IsInf(100*(to-from), 0) {
		return 50
	}
	if value = max(from, min(to, value)); a.Log {
		from, to, value = math.Log(from), math.Log(to), math.Log(value)
	}
	return 100 * (value - from) / (to - from)
}

// wantedTicks is the largest number of steps between round values.
const wantedTicks = 6

func (a *Axis) ticks() (ticks []Tick) {
	if a.Ticks != nil {
		return a.Ticks
	}
	format := a.Format
	if format == nil {
		format = Number
	}
	for _, value := range a.roundValues() {
		if a.Infinite == "" || a.Percent(value) <= finiteShare {
			ticks = append(ticks, Tick{value, format(value)})
		}
	}
	if a.Infinite != "" {
		ticks = append(ticks, Tick{a.To, a.Infinite})
	}
	return ticks
}

// roundValues returns powers of ten if a logarithmic axis has several, and otherwise multiples of 1, 2 or 5 times a power of ten.
func (a *Axis) roundValues() (values []float64) {
	if span := a.To - a.From; !(span > 0) || math.IsInf(span, 0) {
		return nil
	}
	if first, last := math.Ceil(math.Log10(a.From)), math.Floor(math.Log10(a.To)); a.Log && a.From > 0 && last > first {
		for power := first; power <= last; power++ {
			values = append(values, math.Pow(10, power))
		}
		return values
	}
	step := decimalStep((a.To - a.From) / wantedTicks)
	first := math.Ceil(a.From / step)
	for i := range wantedTicks + 1 {
		if value := (first + float64(i)) * step; value <= a.To+step*1e-9 {
			values = append(values, value)
		}
	}
	return values
}

// Number formats a round value without the errors of its computation.
func Number(x float64) string {
	rounded, _ := strconv.ParseFloat(fmt.Sprintf("%.9g", x), 64)
	if size := math.Abs(rounded); size >= 1e7 || size != 0 && size < 1e-5 {
		return fmt.Sprintf("%.4g", rounded)
	}
	return strconv.FormatFloat(rounded+0, 'f', -1, 64) // Adding 0 makes 0 of -0.
}

// Sizes in pixels, by which overlapping labels are foreseen.
const (
	letterWidth = 7.5 // a generous average for the labels' font
	labelGap    = 8
	narrowPlot  = 240 // the least width of a plot on a telephone
	widePlot    = 380 // and on a screen for which Style shows all labels
)

// label is a tick's label on a horizontal axis.
type label struct {
	text    string
	percent float64
	// shift is the share of the text that is left of its position. It is one half, unless the text would leave the plot.
	shift float64
	// wideOnly hides the label on a telephone.
	wideOnly bool
}

// extent returns where a label begins and ends in a plot of some width.
func (l *label) extent(plot float64) (left, right float64) {
	width := letterWidth * float64(layout.Width(l.text))
	left = l.percent/100*plot - l.shift*width
	return left, left + width
}

// labels returns those labels of a horizontal axis that do not overlap.
func (a *Axis) labels() (all []label) {
	wide, narrow := math.Inf(-1), math.Inf(-1)
	for _, t := range a.ticks() {
		l := label{text: t.Label, percent: a.Percent(t.At), shift: .5}
		if width := letterWidth * float64(layout.Width(l.text)); width > 0 {
			at := l.percent / 100 * narrowPlot
			l.shift = max(min(.5, at/width), 1-(narrowPlot-at)/width)
		}
		left, right := l.extent(widePlot)
		if left < wide+labelGap {
			continue
		}
		wide = right
		if left, right = l.extent(narrowPlot); left < narrow+labelGap {
			l.wideOnly = true
		} else {
			narrow = right
		}
		all = append(all, l)
	}
	return all
}
