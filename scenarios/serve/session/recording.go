package session

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/sim"
)

// Operation is something that a client did at an instant of virtual time. Where it is neither a request, the end of one, a step, nor an answer,
// it only says that the session came that far.
type Operation struct {
	// At is the virtual time since the simulation's start, and Step the number of the kernel's steps until then.
	At   time.Duration `json:"at"`
	Step uint64        `json:"step"`
	// Request numbers the request that the client made, and Cancel is the number of the one that it gave up.
	Request int `json:"request,omitempty"`
	Cancel  int `json:"cancel,omitempty"`

	Method string      `json:"method,omitempty"`
	URL    string      `json:"url,omitempty"` // path and query
	Header http.Header `json:"header,omitempty"`
	// Body may be any bytes.
	Body string `json:"-"`
	// Do is the YAML of a step that was started with Perform.
	Do string `json:"do,omitempty"`
	// Webhook is what a webhook outside of the simulation has answered.
	Webhook *Answer `json:"webhook,omitempty"`
}

// maxKeptBytes limits the operations that a session keeps in memory: about half a million small requests. A recording has no limit.
const maxKeptBytes = 384 << 20

// sizeBytes estimates the memory that an operation takes.
func (o *Operation) sizeBytes() int {
	size := 512 + len(o.URL) + len(o.Body) + len(o.Do) // The struct and the map of headers come first.
	if o.Webhook != nil {
		size += len(o.Webhook.Body) + len(o.Webhook.ContentType) + len(o.Webhook.Failure)
	}
	for name, values := range o.Header { //sim:unordered sums
		for _, value := range values {
			size += len(name) + len(value)
		}
	}
	return size
}

// CheckReplayable returns an error if Operations does not lead to a time since the steps began.
func (s *Session) CheckReplayable(since time.Duration) error {
	present := s.run.Now()
	if since > present {
		return fmt.Errorf("%v has not come yet: the cluster is at %v", since, present.Round(time.Millisecond))
	}
	if s.keptBytes < maxKeptBytes {
		return nil
	}
	if last := present - (s.Now().Duration() - s.operations[len(s.operations)-1].At); since >= last {
		return fmt.Errorf("moments after %v are not kept: clients had sent %d MiB by then", last.Truncate(time.Millisecond), maxKeptBytes>>20)
	}
	return nil
}

func (s *Session) record(o Operation) {
	x := s.run.Simulation()
	o.At, o.Step = x.Now().Duration(), x.Steps()
	if s.keptBytes < maxKeptBytes {
		s.operations = append(s.operations, o)
		s.keptBytes += o.sizeBytes()
	}
	if s.recorder != nil {
		s.recorder.add(&o)
	}
}

// Pause notes how far the session has come, so that it is repeated up to here.
func (s *Session) Pause() { s.record(Operation{}) }

// Operations returns what clients have done so far, in order, as far as it is kept. The slice grows; do not change it.
func (s *Session) Operations() []Operation { return s.operations }

// Replay does what clients of another session of the same run have done. Nobody listens to the answers. The error says where this
// run has turned out differently.
func (s *Session) Replay(ctx context.Context, operations []Operation) error {
	cancels := map[int]func(){}
	for i := range operations {
		o := &operations[i]
		if err := s.reach(ctx, sim.Time(o.At), o.Step); err != nil {
			return fmt.Errorf("operation %d: %w", i+1, err)
		}
		if err := s.apply(o, cancels); err != nil {
			return fmt.Errorf("operation %d: %w", i+1, err)
		}
	}
	return nil
}

// apply does an operation now. cancels has the function that cancels each earlier request.
func (s *Session) apply(o *Operation, cancels map[int]func()) error {
	switch {
	case o.Do != "":
		return s.Perform(o.Do, func(string, error) {})
	case o.Webhook != nil:
		return s.repeatAnswer(o.Webhook)
	case o.Cancel > 0:
		cancel := cancels[o.Cancel]
		if cancel == nil {
			return fmt.Errorf("it cancels request %d, which no operation before it makes", o.Cancel)
		}
		cancel()
	case o.Request != 0:
		call, err := s.repeat(o)
		if err != nil {
			return err
		}
		if s.writes != nil && call.Request().Verb.Writes() {
			s.writes[o.Request] = call.Request()
		}
		cancels[o.Request] = s.Start(call, deaf{})
	}
	return nil
}

// advanceTo runs the cluster up to a time, unless that has passed.
func (s *Session) advanceTo(ctx context.Context, at sim.Time) error {
	for s.Now() < at {
		if err := cmp.Or(s.Advance(at, nil), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// reach advances to an instant, and checks that as much has happened until then as in the session that is repeated.
func (s *Session) reach(ctx context.Context, at sim.Time, step uint64) error {
	x := s.run.Simulation()
	if x.Now() > at {
		return fmt.Errorf("it is at %v, and the run has come to %v already", at, x.Now())
	}
	for x.Now() < at || x.Steps() < step {
		before, steps := x.Now(), x.Steps()
		if err := cmp.Or(s.Advance(at, nil), ctx.Err()); err != nil {
			return err
		}
		if x.Now() == before && x.Steps() == steps {
			break
		}
	}
	if x.Steps() != step {
		return fmt.Errorf("at %v this run has taken %d steps, and the recorded one %d: they are not the same", at, x.Steps(), step)
	}
	return nil
}

// repeat makes a request of an operation.
func (s *Session) repeat(o *Operation) (*Call, error) {
	call, reply := s.read(*o)
	if reply != nil {
		return nil, fmt.Errorf("%s %s: this build answers it with status %d, without asking an API server", o.Method, o.URL, reply.Status) // The reply may quote a Secret.
	}
	return call, nil
}

// deaf is an Answer that nobody waits for.
type deaf struct{}

func (deaf) Begin(int, http.Header) {}
func (deaf) Write([]byte)           {}
func (deaf) End(error)              {}

var _ rest.Answer = deaf{}
