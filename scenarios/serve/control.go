package serve

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// ClockPath is where clients look at the cluster's clock, with GET, and set it, with POST and these parameters:
//
//	speed=SPEED     how fast it runs from now on; 0 stops it
//	for=DURATION    lets it run ahead by as much at once
//	until=settled   lets it run ahead until everything is as it should be, or nothing changes any more
//	until=TIME      lets it run ahead to a time since the steps began, unless that has passed
const ClockPath = "/fauxkube/clock"

// Clock is a reading of the cluster's clock. ClockPath responds with it as JSON.
type Clock struct {
	// Time is the time of day in the cluster.
	Time time.Time `json:"time"`
	// Since is the time since the scenario's steps began, in the format of time.ParseDuration. Paths below /at and /fork take it.
	Since string `json:"since"`
	// Speed is in the format of ParseSpeed.
	Speed string `json:"speed"`
	// Settled reports whether all objects are in their desired state.
	Settled bool `json:"settled"`
	// Problems describes the first objects that are not.
	Problems []string `json:"problems,omitempty"`
}

// maxProblems is how many of them are told.
const maxProblems = 10

// leap is a time to which the clock runs ahead, whatever its speed.
type leap struct {
	to    sim.Time
	until func() bool // ends it earlier; may be nil
	done  chan struct{}
	// abandoned is set when the client has gone, which ends the leap.
	abandoned atomic.Bool
}

// over reports whether the leap has come to its end.
func (l *leap) over(d *driver) bool {
	return l.abandoned.Load() || d.session.Now() >= l.to || l.until != nil && l.until()
}

// longestLeap bounds what one request can ask for. It takes some seconds for a small cluster.
const longestLeap = 24 * time.Hour

// settleLeap is how far the clock runs ahead at most until everything is as it should be.
const settleLeap = time.Hour

// clockChange is a request to the clock. The zero value only reads it.
type clockChange struct {
	speed *Speed
	// The clock runs ahead by a duration, or until a time since the steps began. With settled, it stops earlier if the cluster is not busy.
	by, until time.Duration
	settled   bool
}

// Clock reads the clock.
func (s *Server) Clock(ctx context.Context) (Clock, error) {
	return s.driver.changeClock(ctx, clockChange{})
}

// SetSpeed changes how virtual time follows real time. The zero Speed stops the clock between requests.
func (s *Server) SetSpeed(ctx context.Context, speed Speed) (Clock, error) {
	if err := speed.check(); err != nil {
		return Clock{}, err
	}
	return s.driver.changeClock(ctx, clockChange{speed: &speed})
}

// Advance runs the cluster for a duration of virtual time, at most 24 hours, as fast as possible. Clients are served meanwhile.
func (s *Server) Advance(ctx context.Context, by time.Duration) (Clock, error) {
	if by < 0 || by > longestLeap {
		return Clock{}, fmt.Errorf("the clock cannot advance by %v: want a duration from 0 to %v", by, longestLeap)
	}
	return s.driver.changeClock(ctx, clockChange{by: by})
}

// Settle runs the cluster as fast as possible until all objects are in their desired state. It gives up when nothing has changed for
// 90 seconds of virtual time, or after an hour. That is not an error: see Clock.Settled.
func (s *Server) Settle(ctx context.Context) (Clock, error) {
	return s.driver.changeClock(ctx, clockChange{by: settleLeap, settled: true})
}

func (d *driver) serveClock(w http.ResponseWriter, r *http.Request) {
	var change clockChange
	if r.Method == http.MethodPost {
		var err error
		query := r.URL.Query()
		if change, err = parseClockChange(query.Get("speed"), query.Get("for"), query.Get("until")); err != nil {
			refuse(w, http.StatusBadRequest, metav1.StatusReasonBadRequest, err.Error())
			return
		}
	}
	now, err := d.changeClock(r.Context(), change)
	if err != nil {
		refuse(w, http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, err.Error())
		return
	}
	body, err := json.Marshal(now)
	if err != nil {
		panic(err)
	}
	write(w, http.StatusOK, http.Header{"Content-Type": {"application/json"}}, append(body, '\n'))
}

// parseClockChange reads the parameters of ClockPath.
func parseClockChange(speed, ahead, until string) (c clockChange, err error) {
	if speed != "" {
		s, err := ParseSpeed(speed)
		if err != nil {
			return c, fmt.Errorf("speed: %w", err)
		}
		c.speed = &s
	}
	switch {
	case ahead != "" && until != "":
		return c, fmt.Errorf("for and until: want one of them")
	case ahead != "":
		if c.by, err = time.ParseDuration(ahead); err != nil || c.by <= 0 || c.by > longestLeap {
			return c, fmt.Errorf("for: want a duration of at most %v, e.g. 30s", longestLeap)
		}
	case until == "settled":
		c.by, c.settled = settleLeap, true
	case until != "":
		if c.until, err = time.ParseDuration(until); err != nil || c.until <= 0 || c.until > longestLeap {
			return c, fmt.Errorf("until: want settled, or a time of at most %v since the steps began, e.g. 20m", longestLeap)
		}
	}
	return c, nil
}

// changeClock applies a change, waits until the clock has run ahead, and reads it.
func (d *driver) changeClock(ctx context.Context, c clockChange) (now Clock, err error) {
	var l *leap
	err = d.ask(ctx, func() {
		if c.speed != nil {
			d.pace.speed = *c.speed
			d.pace.begin(d.session.Now(), time.Now())
		}
		switch {
		case c.settled:
			run := d.session.Run()
			wait := run.Wait(0)
			l = d.leap(c.by, func() bool { return run.Settled() || !wait.GoesOn() })
		case c.by > 0:
			l = d.leap(c.by, nil)
		case c.until > 0:
			l = d.leap(c.until-d.session.Run().Now(), nil)
		}
	})
	if err == nil && l != nil {
		err = d.await(ctx, l)
	}
	if err == nil {
		err = d.ask(ctx, func() { now = d.clock() })
	}
	return now, err
}

// leap starts a leap. It must be called by the driver's goroutine.
func (d *driver) leap(by time.Duration, until func() bool) *leap {
	l := &leap{to: d.session.Now().Add(by), until: until, done: make(chan struct{})}
	d.leaps = append(d.leaps, l)
	return l
}

func (d *driver) await(ctx context.Context, l *leap) error {
	select {
	case <-l.done:
		return nil
	case <-ctx.Done():
		l.abandoned.Store(true)
		return ctx.Err()
	case <-d.done:
		return d.stopError()
	}
}

// endLeaps tells those who wait that the clock has come to where they wanted it.
func (d *driver) endLeaps() {
	kept := d.leaps[:0]
	for _, l := range d.leaps {
		if l.over(d) {
			close(l.done)
		} else {
			kept = append(kept, l)
		}
	}
	d.leaps = kept
}

func (d *driver) clock() Clock {
	run := d.session.Run()
	c := Clock{
		Time: d.session.Time(), Since: run.Now().Round(time.Millisecond).String(), Speed: d.pace.speed.String(), Settled: run.Settled(),
	}
	if c.Settled {
		return c
	}
	all, redact := run.Unsettled(), run.Redactor()
	for _, f := range all[:min(len(all), maxProblems)] {
		c.Problems = append(c.Problems, redact(f.String()))
	}
	if len(all) > maxProblems {
		c.Problems = append(c.Problems, fmt.Sprintf("and %d more", len(all)-maxProblems))
	}
	return c
}
