package serve

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"
)

// Clients of a watch get its headers before there is any event: without them, kubectl wait does not end.
func TestQuietWatchesBegin(t *testing.T) {
	e := newExchange(true, new(atomic.Int64), func() {})
	e.Begin(http.StatusOK, nil)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if p, err := e.next(ctx); err != nil || p.status != http.StatusOK || p.ended || len(p.data) > 0 {
		t.Errorf("the connection gets %+v, %v", p, err)
	}
}

// The watches of a connection share one limit, and get it back when they end.
func TestWatchesShareTheirBacklog(t *testing.T) {
	backlog, half := new(atomic.Int64), make([]byte, maxUnread/2+1)
	first, second := newExchange(true, backlog, func() {}), newExchange(true, backlog, func() {})
	first.Write(half)
	second.Write(half)
	if first.err != nil || second.err != errUnread {
		t.Errorf("errors %v and %v", first.err, second.err)
	}
	first.discard()
	first.Write(half)
	if left := backlog.Load(); left != 0 {
		t.Errorf("%d bytes are still counted", left)
	}
}
