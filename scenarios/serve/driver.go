package serve

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/sim"
)

// driver owns a session, and with it the simulation: only its goroutine touches them.
type driver struct {
	session *session.Session
	pace    pace
	// label names the run in the report of a bug.
	label batch.Label
	// inbox has what the other goroutines want done.
	inbox chan func()
	// calls and watches count what clients wait for, and answered is set with each piece of an answer.
	calls, watches int
	answered       bool
	// opening counts the watches whose answer has not begun.
	opening int
	leaps   []*leap
	// rushes are in the order in which they began.
	rushes []rush
	// caller answers the calls that leave the simulation.
	caller  *caller
	waiting waiting
	// done is closed when the driver has ended, with err.
	done chan struct{}
	err  error
}

// inboxSize is how many requests may wait for the driver; more of them wait in their own goroutines.
const inboxSize = 256

func newDriver(s *session.Session, speed Speed, c *caller) *driver {
	s.CallWebhooks(c.checkURL)
	d := &driver{session: s, caller: c, inbox: make(chan func(), inboxSize), done: make(chan struct{})}
	d.pace.speed = speed
	return d
}

// run lets time go on until ctx ends, or until a bug ends the simulation.
func (d *driver) run(ctx context.Context) {
	defer close(d.done)
	_, d.err = batch.Guard(d.label, func(watch func(*sim.Simulation)) (struct{}, error) {
		watch(d.session.Run().Simulation())
		d.loop(ctx)
		return struct{}{}, d.err
	})
}

func (d *driver) loop(ctx context.Context) {
	d.pace.begin(d.session.Now(), time.Now())
	timer := time.NewTimer(0)
	for ctx.Err() == nil && d.err == nil {
		d.takeAll()
		d.callWebhooks(ctx)
		if d.waiting.calls == 0 && d.hurries() {
			d.jump()
			continue
		}
		if until, ok := d.nextRush(); ok && d.waiting.calls == 0 {
			d.runAhead(until)
			continue
		}
		d.catchUp()
		d.endLeaps()
		wait := farAway
		if next, ok := d.session.Next(); ok {
			wait = d.current().until(next, time.Now())
		}
		if wait <= 0 || d.session.HasCalls() {
			continue
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
		case <-timer.C:
		case f := <-d.inbox:
			d.catchUp()
			f()
		}
	}
}

// stopError returns why the driver has ended. done must be closed.
func (d *driver) stopError() error { return cmp.Or(d.err, errStopped) }

// takeAll does what has been asked for.
func (d *driver) takeAll() {
	for range inboxSize {
		select {
		case f := <-d.inbox:
			d.catchUp()
			f()
		default:
			return
		}
	}
}

// catchUp takes the cluster to the present, in which a request then happens. A cluster that is too large for its speed lags behind.
func (d *driver) catchUp() {
	if due := d.current().due(time.Now()); due > d.session.Now() && d.err == nil && !d.session.HasCalls() {
		d.err = d.session.Advance(due, d.session.HasCalls)
	}
}

// hurries reports whether time is to jump ahead. Where the clock stands still, it must go on for requests.
func (d *driver) hurries() bool {
	s := d.pace.speed
	return len(d.leaps) > 0 || d.calls > 0 && s.Answers || d.calls+d.opening > 0 && s.Rate == 0 || d.watches > 0 && s.Busy && d.session.Busy()
}

// jump advances until somebody gets an answer or wants something new, and lets time go on from there.
func (d *driver) jump() {
	d.answered = false
	to := d.session.Now().Add(longestJump)
	for _, l := range d.leaps {
		to = min(to, l.to)
	}
	d.err = d.session.Advance(to, d.hasNews)
	d.endLeaps()
	if now := time.Now(); d.session.Now() > d.pace.due(now) {
		d.pace.begin(d.session.Now(), now)
	}
}

// longestJump bounds a jump in which nobody gets an answer. The next one follows at once if there is still a reason.
const longestJump = time.Second

// hasNews reports whether somebody has got an answer or wants something new, or a webhook is to be called.
func (d *driver) hasNews() bool { return d.answered || len(d.inbox) > 0 || d.session.HasCalls() }

// ask has the driver do something, and waits until it has.
func (d *driver) ask(ctx context.Context, f func()) error {
	did := make(chan struct{})
	select {
	case d.inbox <- func() { f(); close(did) }:
	case <-ctx.Done():
		return ctx.Err()
	case <-d.done:
		return d.stopError()
	}
	select {
	case <-did:
		return nil
	case <-d.done:
		return d.stopError()
	}
}

// conversation is a request with its answer on the way.
type conversation struct {
	*exchange
	reply  *rest.Reply // in place of the exchange
	cancel func()
	// timeout, if not 0, ends a watch by the host's clock.
	timeout time.Duration
}

// send starts a request.
func (d *driver) send(ctx context.Context, r *http.Request, body []byte) (*conversation, error) {
	c := &conversation{}
	err := d.ask(ctx, func() {
		var call *session.Call
		if call, c.reply = d.session.Read(r, body); c.reply == nil {
			c.exchange = newExchange(call.Watches(), &allowanceOf(r).backlog, func() { d.answered = true })
			d.start(call, c)
		}
	})
	return c, err
}

// start sends a call, and counts it until it is over.
func (d *driver) start(call *session.Call, c *conversation) {
	open, count := true, &d.calls
	if call.Watches() {
		count = &d.opening
	} else {
		d.rush(longestRush, &open)
	}
	*count++
	c.onEnd = func() {
		if !open {
			return
		}
		open = false
		*count--
		if d.pace.speed.Rate == 0 && d.watches > 0 && call.Request().Verb.Writes() {
			d.rush(longestRush, nil) // The answer to a write can overtake its event.
		}
	}
	c.onOpen = func() {
		d.opening--
		d.watches++
		count, d.answered = &d.watches, true
		if d.pace.speed.Rate == 0 {
			d.rushInitialEvents(c.exchange, &open)
		}
	}
	cancel := d.session.Start(call, c.exchange)
	c.cancel = func() {
		if open {
			c.onEnd()
			cancel()
		}
	}
}

// giveUp cancels a request whose client has gone. It does nothing if the answer is complete.
func (d *driver) giveUp(c *conversation) {
	select {
	case d.inbox <- c.cancel:
	case <-d.done:
	}
}
