package serve

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// maxInFlight is how many requests of one connection are served at a time, not counting open watches. The others wait, so that a flood
// queues behind itself and not in front of other clients.
const maxInFlight = 32

// allowance is what one connection uses of its limits.
type allowance struct {
	inFlight chan struct{}
	backlog  atomic.Int64 // see maxUnread
}

type allowanceKey struct{}

// withAllowance is the context of a new connection.
func withAllowance(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, allowanceKey{}, &allowance{inFlight: make(chan struct{}, maxInFlight)})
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
