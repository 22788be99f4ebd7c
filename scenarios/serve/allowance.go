package serve

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
)

// maxInFlight is how many requests of one connection are served at a time, not counting open watches. The others wait, so that a flood
// queues behind itself and not in front of other clients.
const maxInFlight = 32

// allowance is what one connection uses of its limits.
type allowance struct {
	inFlight chan struct{}
	backlog  atomic.Int64  // see maxUnread
	large    *largeAnswers // of all connections
}

// largeAnswers are those that are being written. If they take too much memory, the clients that have had most time to read are cut off.
type largeAnswers struct {
	mutex sync.Mutex
	all   []*largeAnswer // the oldest first
	bytes int
}

type largeAnswer struct {
	bytes int
	abort func()
}

const (
	largeAnswerBytes = 256 << 10
	// maxLargeBytes may be exceeded by a single answer.
	maxLargeBytes = 256 << 20
)

// add counts an answer until done is called. abort is not called after that.
func (l *largeAnswers) add(data [][]byte, abort func()) (done func()) {
	a := &largeAnswer{abort: abort}
	for _, piece := range data {
		a.bytes += len(piece)
	}
	if a.bytes < largeAnswerBytes {
		return func() {}
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.all, l.bytes = append(l.all, a), l.bytes+a.bytes
	for l.bytes > maxLargeBytes && len(l.all) > 1 {
		l.all[0].abort()
		l.remove(l.all[0])
	}
	return func() {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		l.remove(a)
	}
}

func (l *largeAnswers) remove(a *largeAnswer) {
	if i := slices.Index(l.all, a); i >= 0 {
		l.all, l.bytes = slices.Delete(l.all, i, i+1), l.bytes-a.bytes
	}
}

type allowanceKey struct{}

// withAllowance is the context of a new connection.
func (l *largeAnswers) withAllowance(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, allowanceKey{}, &allowance{inFlight: make(chan struct{}, maxInFlight), large: l})
}

func allowanceOf(r *http.Request) *allowance { return r.Context().Value(allowanceKey{}).(*allowance) }

// admit waits for a request's turn. It returns false if the client has gone. release may be called more than once.
func admit(r *http.Request) (release func(), ok bool) {
	inFlight := allowanceOf(r).inFlight
	select {
	case inFlight <- struct{}{}:
		return sync.OnceFunc(func() { <-inFlight }), true
	case <-r.Context().Done():
		return nil, false
	}
}
