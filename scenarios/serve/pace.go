package serve

import (
	"fmt"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// Speed is how virtual time follows the time outside.
type Speed struct {
	// Rate is the number of virtual seconds in a second; with 0 the clock stands still between requests.
	Rate float64
	// Answers lets time jump ahead while somebody waits for an answer, and Busy while somebody watches a cluster that is busy.
	Answers, Busy bool
}

// maxRate is more than a small cluster reaches.
const maxRate = 100_000

// ParseSpeed reads a speed: a number, or max.
func ParseSpeed(text string) (Speed, error) {
	if text == "max" {
		return Speed{Rate: 1, Answers: true, Busy: true}, nil
	}
	rate, err := strconv.ParseFloat(text, 64)
	if err != nil || (Speed{Rate: rate}).check() != nil {
		return Speed{}, fmt.Errorf("want max, or a number from 0 to %d: with 60, a minute takes a second", maxRate)
	}
	return Speed{Rate: rate}, nil
}

func (s Speed) check() error {
	if s.Rate >= 0 && s.Rate <= maxRate {
		return nil
	}
	return fmt.Errorf("the rate of the clock is %v: want a number from 0 to %d", s.Rate, maxRate)
}

// String returns the speed in the format of ParseSpeed.
func (s Speed) String() string {
	if s.Busy {
		return "max"
	}
	return strconv.FormatFloat(s.Rate, 'g', -1, 64)
}

// pace relates the two clocks. Virtual time follows the schedule. If it has run ahead to answer requests, it goes on a little more
// slowly from there, until the schedule has caught up.
type pace struct {
	speed           Speed
	schedule, ahead reading
}

// reading is what both clocks showed at one moment.
type reading struct {
	virtual sim.Time
	host    time.Time
}

// at is the virtual time at another time of the host, if it goes on at a rate.
func (r reading) at(now time.Time, rate float64) sim.Time {
	return r.virtual.Add(time.Duration(float64(now.Sub(r.host)) * rate))
}

// aheadRate is the share of its speed at which a clock runs that is ahead. People don't notice a tenth.
const aheadRate = 0.9

// begin starts a new schedule.
func (p *pace) begin(virtual sim.Time, now time.Time) {
	p.schedule = reading{virtual, now}
	p.ahead = p.schedule
}

// ranAhead notes that virtual time is later than was due, and keeps the schedule.
func (p *pace) ranAhead(virtual sim.Time, now time.Time) { p.ahead = reading{virtual, now} }

// due is the virtual time that the host's time stands for.
func (p *pace) due(now time.Time) sim.Time {
	return max(p.schedule.at(now, p.speed.Rate), p.ahead.at(now, p.speed.Rate*aheadRate))
}

// until is how long it takes at least until a virtual time is due.
func (p *pace) until(at sim.Time, now time.Time) time.Duration {
	if p.speed.Rate == 0 {
		return farAway
	}
	virtual := at.Duration() - p.due(now).Duration()
	return time.Duration(min(float64(virtual)/p.speed.Rate, float64(farAway)))
}

const farAway = time.Hour
