//sim:allow channel a listener waits in the bubble

package pod

import (
	"context"
	"net"
	"sync"
	"syscall"

	"github.com/fauxkube/fauxkube/cluster/internal/guest"
	"github.com/fauxkube/fauxkube/cluster/internal/turns"
)

// listeners are the program's, in memory.
type listeners struct{}

func useListeners(h *Hooks, _ *guest.Bubble, _ *turns.Start) *listeners {
	h.Listen = func(string, string) (net.Listener, error) { return &listener{closed: make(chan struct{})}, nil }
	return &listeners{}
}

// isLocal reports whether a host is the program's own container.
func (*listeners) isLocal(host string) bool {
	return host == "" || host == "localhost" || net.ParseIP(host).IsLoopback()
}

// dial connects the program to one of its own listeners.
func (*listeners) dial(_ context.Context, network, _ string) (net.Conn, error) {
	return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
}

type listener struct {
	closed chan struct{}
	once   sync.Once
}

func (l *listener) Accept() (net.Conn, error) { <-l.closed; return nil, net.ErrClosed }
func (l *listener) Close() error              { l.once.Do(func() { close(l.closed) }); return nil }
func (l *listener) Addr() net.Addr            { return &net.TCPAddr{} }
