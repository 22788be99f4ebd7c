package gate

import (
	"net/http"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// request is an open request of the guest. It is the rest.Answer that turns its answer into inputs.
type request struct {
	program *Program
	id      uint64
	stop    func()
	watches bool
	// direct says that it passes no API server, so that an outage does not affect it.
	direct bool
	// observed is nil if no API server is asked.
	observed *observed
	// head is what has arrived of an answer that is delivered as a whole.
	head turns.Input
}

// documentDelay is the time for an answer that needs no API server, such as discovery. Assumed: one round trip within a zone.
const documentDelay = time.Millisecond

func (g *Program) send(o *turns.Output) {
	r := &request{program: g, id: o.ID}
	g.requests[o.ID] = r
	if g.callPod(o, r) || g.answerEmpty(o, r) {
		return
	}
	call, reply := g.read(o)
	if reply != nil {
		timer := g.process.After(documentDelay, func() {
			r.Begin(reply.Status, reply.Header)
			r.Write(reply.Body)
			r.End(nil)
		})
		r.stop = func() { g.process.Cancel(timer) }
		return
	}
	r.watches = call.Watches()
	r.observed = g.observed(call, r)
	if g.Proxy != nil {
		r.stop = g.Proxy.Start(call, r.observed)
		return
	}
	r.stop = g.Front.Start(call, r.observed)
}

func (g *Program) cancel(id uint64) {
	if r := g.requests[id]; r != nil {
		delete(g.requests, id)
		if r.stop(); r.observed != nil {
			r.observed.close()
		}
	}
}

// Begin implements rest.Answer.
func (r *request) Begin(status int, header http.Header) {
	r.head = turns.Input{Status: status, Header: turns.HeaderOf(header)}
	if r.watches {
		r.flush()
	}
}

// Write implements rest.Answer. Each event of a watch is an input of its own.
func (r *request) Write(data []byte) {
	if r.head.Data == nil {
		r.head.Data = data[:len(data):len(data)]
	} else {
		r.head.Data = append(r.head.Data, data...)
	}
	if r.watches {
		r.flush()
	}
}

// End implements rest.Answer.
func (r *request) End(err error) {
	if r.head.End = true; err != nil {
		r.head.Error, r.head.Cause = err.Error(), causeOf(err)
	}
	r.flush()
	delete(r.program.requests, r.id)
}

func (r *request) flush() {
	r.head.Kind, r.head.ID = turns.Answer, r.id
	r.program.deliver(r.head)
	r.head = turns.Input{}
}
