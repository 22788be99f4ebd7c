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

// clockPath is where clients look at the cluster's clock, with GET, and set it, with POST and these parameters:
//
//	speed=SPEED     how fast it runs from now on; 0 stops it
//	for=DURATION    lets it run ahead by as much at once
//	until=settled   lets it run ahead until everything is as it should be, or nothing changes any more
//	until=TIME      lets it run ahead to a time since the steps began, unless that has passed
const clockPath = "/fauxkube/clock"

// Clock is what clients are told about the cluster's time.
type Clock struct {
	Time    time.Time `json:"time"`
	Since   string    `json:"since"` // the beginning of the scenario's steps, or of the empty cluster
	Speed   string    `json:"speed"`
	Settled bool      `json:"settled"`
	// Problems says what is not as it should be.
	Problems []string `json:"problems,omitempty"`
}

// maxProblems is how many of them are told.
const maxProblems = 10

// leap is a time to which the clock runs ahead, whatever its speed.
type leap struct {
	to      sim.Time
	settled bool // ends it earlier
	done    chan struct{}
	// abandoned is set when the client has gone, which ends the leap.
	abandoned atomic.Bool
}

// over reports whether the leap has come to its end.
func (l *leap) over(d *driver) bool {
	return l.abandoned.Load() || d.session.Now() >= l.to || l.settled && !d.session.Busy()
}

// longestLeap bounds what one request can ask for. It takes some seconds for a small cluster.
const longestLeap = 24 * time.Hour

// settleLeap is how far the clock runs ahead at most until everything is as it should be.
const settleLeap = time.Hour

func (d *driver) serveClock(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	var change func()
	var l *leap
	if r.Method == http.MethodPost {
		var err error
		if change, l, err = d.changeOf(query.Get("speed"), query.Get("for"), query.Get("until")); err != nil {
			refuse(w, http.StatusBadRequest, metav1.StatusReasonBadRequest, err.Error())
			return
		}
	}
	err := d.ask(r.Context(), func() {
		if change != nil {
			change()
		}
	})
	if err == nil && l != nil {
		err = d.await(r.Context(), l)
	}
	var now Clock
	if err == nil {
		err = d.ask(r.Context(), func() { now = d.clock() })
	}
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

// changeOf reads what to do with the clock. The driver must do it.
func (d *driver) changeOf(speed, ahead, until string) (func(), *leap, error) {
	change := func() {}
	if speed != "" {
		s, err := ParseSpeed(speed)
		if err != nil {
			return nil, nil, fmt.Errorf("speed: %w", err)
		}
		change = func() {
			d.pace.speed = s
			d.pace.begin(d.session.Now(), time.Now())
		}
	}
	var by, since time.Duration
	switch {
	case ahead != "" && until != "":
		return nil, nil, fmt.Errorf("for and until: want one of them")
	case ahead != "":
		var err error
		if by, err = time.ParseDuration(ahead); err != nil || by <= 0 || by > longestLeap {
			return nil, nil, fmt.Errorf("for: want a duration of at most %v, e.g. 30s", longestLeap)
		}
	case until == "settled":
		by = settleLeap
	case until != "":
		var err error
		if since, err = time.ParseDuration(until); err != nil || since <= 0 || since > longestLeap {
			return nil, nil, fmt.Errorf("until: want settled, or a time of at most %v since the steps began, e.g. 20m", longestLeap)
		}
	default:
		return change, nil, nil
	}
	l := &leap{settled: until == "settled", done: make(chan struct{})}
	return func() {
		change()
		if since > 0 {
			by = since - d.session.Run().Now()
		}
		l.to = d.session.Now().Add(by)
		d.leaps = append(d.leaps, l)
	}, l, nil
}

func (d *driver) await(ctx context.Context, l *leap) error {
	select {
	case <-l.done:
		return nil
	case <-ctx.Done():
		l.abandoned.Store(true)
		return ctx.Err()
	case <-d.done:
		return errStopped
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
	all := run.Unsettled()
	for _, f := range all[:min(len(all), maxProblems)] {
		c.Problems = append(c.Problems, f.String())
	}
	if len(all) > maxProblems {
		c.Problems = append(c.Problems, fmt.Sprintf("and %d more", len(all)-maxProblems))
	}
	return c
}
