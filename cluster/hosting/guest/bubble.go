//sim:allow goroutine a real controller has goroutines, and synctest waits for them
//sim:allow clock the clock is that of the bubble, which the simulation moves

package guest

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"testing/synctest"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// Bubble is a turns.Guest for the synctest bubble in which it was made. Only goroutines of that bubble may use it.
type Bubble struct {
	// Webhooks answers the calls that reach a guest from New.
	Webhooks *http.ServeMux
	// Receivers take the inputs other than answers and SIGTERM. They must not block.
	Receivers map[turns.InputKind]func(*turns.Input)
	// Wake, if not nil, is called when all goroutines are blocked. It reports whether it has woken one.
	Wake func() bool
	// BeforeTurn has functions that see each turn of a built program before any of its goroutines runs in it.
	BeforeTurn []func(*turns.Turn)
	// BeforeEnd has functions that send what they have held back, when a built program ends in a turn. They must not block.
	BeforeEnd []func()
	// Panicked reports a panic, from the deferred function that recovers from it. Only a built program has it.
	Panicked func(value any)

	seed      uint64
	began     time.Time
	timers    *timers
	ctx       context.Context
	terminate context.CancelFunc
	// exchanges are the open requests, and requests counts all. Only Step uses them.
	exchanges map[uint64]*exchange
	requests  uint64
	// reply is that of the turn in progress, or nil.
	reply *turns.Reply
	// reported counts the addresses in outside that a reply has had.
	reported int

	mutex   sync.Mutex
	sent    []sent
	exit    *turns.Exit // nil until Close
	outside []string    // see Refuse
}

// sent is an output that the simulation does not have yet.
type sent struct {
	turns.Output
	at time.Time
	// exchange is that of a request or a cancellation.
	exchange *exchange
	rank     uint64
}

// newBubble moves the bubble's clock forward to a time of day, which is then the guest's start.
func newBubble(seed uint64, start time.Time) *Bubble {
	time.Sleep(time.Until(start))
	b := &Bubble{seed: seed, began: time.Now(), timers: findTimers(), exchanges: map[uint64]*exchange{}}
	b.Receivers = map[turns.InputKind]func(*turns.Input){}
	b.ctx, b.terminate = context.WithCancel(context.Background())
	return b
}

// Step implements turns.Guest.
func (b *Bubble) Step(t *turns.Turn) (*turns.Reply, error) {
	r := &turns.Reply{}
	b.reply = r
	b.timers.sleepUntil(b.began.Add(t.At))
	b.collect(r)
	for i := 0; i < len(t.Inputs) && r.Exit == nil; i++ {
		b.deliver(&t.Inputs[i])
		b.collect(r)
	}
	r.Next = b.timers.next(b.began)
	b.report(r)
	b.reply = nil
	return r, nil
}

// interrupt returns the reply with what has been sent so far. It returns nil between turns, and after a panic under the bubble's mutex.
func (b *Bubble) interrupt() *turns.Reply {
	r := b.reply
	if r == nil || !b.mutex.TryLock() {
		return nil
	}
	b.mutex.Unlock()
	b.reply = nil
	for _, flush := range b.BeforeEnd {
		flush()
	}
	b.takeSent(r)
	b.report(r)
	return r
}

// Close implements turns.Guest. Open requests fail, and so do all later ones.
func (b *Bubble) Close() {
	b.terminate()
	b.timers.close()
	b.mutex.Lock()
	unsent := b.sent
	b.sent, b.exit = nil, &turns.Exit{}
	b.mutex.Unlock()
	closed := &turns.Input{End: true, Error: errClosed.Error()}
	for _, s := range unsent {
		if s.Kind == turns.Request {
			s.exchange.receive(closed)
		}
	}
	for _, e := range b.exchanges { //sim:unordered the run is over
		e.receive(closed)
	}
	clear(b.exchanges)
}

func (b *Bubble) deliver(in *turns.Input) {
	switch in.Kind {
	case turns.Answer:
		if e := b.exchanges[in.ID]; e != nil {
			if e.receive(in); in.End {
				delete(b.exchanges, in.ID)
			}
		}
	case turns.Terminate:
		b.terminate()
	default:
		if receive := b.Receivers[in.Kind]; receive != nil {
			receive(in)
		}
	}
}

// Send passes an output that is no request to the simulation. Any goroutine may call it.
func (b *Bubble) Send(o turns.Output) { b.send(o, nil) }

// send passes an output to the simulation, and reports whether the guest still runs. Any goroutine may call it.
func (b *Bubble) send(o turns.Output, e *exchange) bool {
	if o.Kind == turns.Response {
		o.Body = orderPatch(o.Body)
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.exit == nil {
		b.sent = append(b.sent, sent{Output: o, at: time.Now(), exchange: e})
	}
	return b.exit == nil
}

// collect waits until all goroutines are blocked, and adds what they have sent to a reply.
func (b *Bubble) collect(r *turns.Reply) {
	for synctest.Wait(); b.Wake != nil && b.Wake(); {
		synctest.Wait()
	}
	b.takeSent(r)
}

func (b *Bubble) takeSent(r *turns.Reply) {
	b.mutex.Lock()
	all := b.sent
	b.sent, r.Exit = nil, b.exit
	b.mutex.Unlock()
	b.order(all)
	for _, s := range all {
		switch s.Kind {
		case turns.Request:
			b.requests++
			s.ID, s.exchange.id, b.exchanges[b.requests] = b.requests, b.requests, s.exchange
		case turns.Cancel:
			if s.ID = s.exchange.id; b.exchanges[s.ID] == nil {
				continue
			}
			delete(b.exchanges, s.ID)
		case turns.Response, turns.Ports, turns.ToNetwork, turns.ToDisk, turns.FromProcess:
		}
		r.Outputs = append(r.Outputs, s.Output)
	}
}

// order sorts the outputs of each instant by a hash of seed, time and content, so that the order of the goroutines makes no difference.
// Requests come before cancellations.
func (b *Bubble) order(all []sent) {
	if len(all) < 2 {
		return
	}
	for i := range all {
		s := &all[i]
		if s.Kind.IsOrdered() {
			continue
		}
		content := &s.Output
		if s.Kind == turns.Cancel {
			content, s.ID = &s.exchange.output, s.exchange.id
		}
		s.rank = b.hash(s.at, content)
	}
	slices.SortStableFunc(all, func(x, y sent) int {
		if x.Kind.IsOrdered() && y.Kind.IsOrdered() {
			return x.at.Compare(y.at)
		}
		return cmp.Or(x.at.Compare(y.at), cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.rank, y.rank), cmp.Compare(x.ID, y.ID))
	})
}
