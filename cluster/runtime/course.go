package runtime

import (
	"math"
	"math/bits"
	"slices"
	"sort"
	"time"
)

// Course is an amount that changes with the time since a container's start. The points are sorted by time, and the first
// is at 0. After the last point, the amount stays the same.
type Course []Point

// Point is the amount at a time since the start.
type Point struct {
	After  time.Duration
	Amount int64
}

// Constant returns a course that never changes.
func Constant(amount int64) Course { return Course{{Amount: amount}} }

// Settles returns the time after which the amount no longer changes.
func (c Course) Settles() time.Duration {
	if len(c) == 0 {
		return 0
	}
	return c[len(c)-1].After
}

// last returns the index of the last point that has been reached.
func (c Course) last(at time.Duration) int {
	return sort.Search(len(c)-1, func(i int) bool { return c[i+1].After > at })
}

// Step returns the amount of the last point that has been reached, without interpolation. CPU use changes in this way.
func (c Course) Step(at time.Duration) int64 { return c[c.last(at)].Amount }

// At returns the amount at a time. Between two points, it changes evenly. Memory and disk use change in this way.
func (c Course) At(at time.Duration) int64 {
	i := c.last(at)
	if i == len(c)-1 {
		return c[i].Amount
	}
	from, to := c[i], c[i+1]
	change := portion(distance(from.Amount, to.Amount), at-from.After, to.After-from.After)
	if to.Amount < from.Amount {
		return from.Amount - change
	}
	return from.Amount + change
}

// Reaches returns the first time at which At returns an amount of at least the given one, and false if there is none.
func (c Course) Reaches(amount int64) (time.Duration, bool) {
	for i, p := range c {
		if p.Amount < amount {
			continue
		}
		if i == 0 {
			return p.After, true
		}
		from := c[i-1]
		late := portion(p.Amount-amount, p.After-from.After, time.Duration(p.Amount-from.Amount))
		return p.After - time.Duration(late), true
	}
	return 0, false
}

// AtMost returns the course with a limit that it never exceeds.
func (c Course) AtMost(limit int64) Course {
	if !slices.ContainsFunc(c, func(p Point) bool { return p.Amount > limit }) {
		return c
	}
	var out Course
	for i, p := range c {
		if i > 0 && (c[i-1].Amount > limit) != (p.Amount > limit) { // It crosses the limit in between.
			from := c[i-1]
			after := portion(distance(from.Amount, limit), p.After-from.After, time.Duration(distance(from.Amount, p.Amount)))
			out = append(out, Point{from.After + time.Duration(after), limit})
		}
		out = append(out, Point{p.After, min(p.Amount, limit)})
	}
	return out
}

// cpuTime returns the CPU time in nanoseconds that thousandths of a core amount to until a time.
func (c Course) cpuTime(at time.Duration) (sum int64) {
	for i, p := range c {
		until := at
		if i+1 < len(c) {
			until = min(at, c[i+1].After)
		}
		sum += CPUTime(p.Amount, max(until-p.After, 0))
	}
	return sum
}

// CPUTime returns the CPU time in nanoseconds that thousandths of a core amount to.
func CPUTime(milli int64, d time.Duration) int64 {
	high, low := bits.Mul64(uint64(milli), uint64(d))
	if high >= 1000 {
		return math.MaxInt64
	}
	quotient, _ := bits.Div64(high, low, 1000)
	return int64(min(quotient, math.MaxInt64))
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// portion returns amount*part/whole for 0 <= part <= whole, rounded down. The product may exceed 64 bits.
func portion(amount int64, part, whole time.Duration) int64 {
	high, low := bits.Mul64(uint64(amount), uint64(part))
	quotient, _ := bits.Div64(high, low, uint64(whole))
	return int64(quotient)
}
