package serve

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
)

// maxUnread is how much of all watches of one connection may wait for a client that does not read. Other answers are limited by
// maxInFlight.
const maxUnread = 64 << 20

// errUnread ends a watch that nobody reads.
var errUnread = errors.New("more than 64 MiB of watch events wait for this client")

// exchange takes an answer from the driver to a connection. The driver never waits for the connection.
type exchange struct {
	mutex  sync.Mutex
	status int // 0 until the answer begins
	header http.Header
	data   [][]byte
	unread int64
	ended  bool
	err    error
	news   chan struct{} // has a place for one
	watch  bool
	quiet  bool // the answer to a watch has begun, and the connection does not know yet
	// backlog is the sum of unread over the watches of the connection.
	backlog *atomic.Int64
	// The driver calls onOpen when a watch begins, onReply with each piece, and onEnd at the end.
	onOpen, onReply, onEnd func()
}

func newExchange(watch bool, backlog *atomic.Int64, onReply func()) *exchange {
	return &exchange{news: make(chan struct{}, 1), watch: watch, backlog: backlog, onReply: onReply, onOpen: func() {}, onEnd: func() {}}
}

func (e *exchange) tell() {
	select {
	case e.news <- struct{}{}:
	default:
	}
}

// Begin implements rest.Answer.
func (e *exchange) Begin(status int, header http.Header) {
	e.mutex.Lock()
	e.status, e.header, e.quiet = status, header, e.watch
	e.mutex.Unlock()
	if e.watch { // Its first event may be hours away. Clients wait for the headers.
		e.tell()
		e.onOpen()
	}
}

// Write implements rest.Answer.
func (e *exchange) Write(data []byte) {
	e.mutex.Lock()
	if e.watch && !e.ended {
		e.unread += int64(len(data))
		if e.backlog.Add(int64(len(data))) > maxUnread {
			e.take()
			e.ended, e.err = true, errUnread
		}
	}
	if !e.ended {
		e.data = append(e.data, data)
	}
	e.mutex.Unlock()
	if e.watch { // Other answers are sent in one piece, when they end.
		e.tell()
	}
	e.onReply()
}

// End implements rest.Answer.
func (e *exchange) End(err error) {
	e.mutex.Lock()
	if !e.ended {
		e.ended, e.err = true, err
	}
	e.mutex.Unlock()
	e.tell()
	e.onReply()
	e.onEnd()
}

// take removes what is unread and returns it. The caller holds the mutex.
func (e *exchange) take() [][]byte {
	data := e.data
	e.backlog.Add(-e.unread)
	e.data, e.unread = nil, 0
	return data
}

// discard drops what is unread, and all that follows.
func (e *exchange) discard() {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.take()
	e.ended = true
}

// piece is what has arrived of an answer since the last one.
type piece struct {
	status int
	header http.Header
	data   [][]byte
	ended  bool
	err    error
}

// next waits for a piece. The error is that of the context.
func (e *exchange) next(ctx context.Context) (piece, error) {
	for {
		select {
		case <-ctx.Done():
			return piece{}, ctx.Err()
		case <-e.news:
		}
		e.mutex.Lock()
		p := piece{e.status, e.header, e.take(), e.ended, e.err}
		begins := e.quiet
		e.quiet = false
		e.mutex.Unlock()
		if len(p.data) > 0 || p.ended || begins {
			return p, nil
		}
	}
}
