//sim:allow clock the clock is that of the bubble

package pod

import (
	"bytes"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// socketBytes is how much unread data makes a writer wait: the largest buffer of Linux's tcp_wmem.
const socketBytes = 4 << 20

// socket is one end of a connection. Unlike net.Pipe it has a buffer, so both ends can write at once, as TLS and HTTP/2 do.
type socket struct {
	// changed is shared with peer, and its lock guards both.
	changed *sync.Cond
	peer    *socket
	address net.Addr

	unread          bytes.Buffer
	closed          bool
	readBy, writeBy time.Time
}

func socketPair(from, to net.Addr) (client, server *socket) {
	client = &socket{changed: sync.NewCond(&sync.Mutex{}), address: from}
	client.peer = &socket{changed: client.changed, address: to, peer: client}
	return client, client.peer
}

// when waits until an operation is possible or the peer has closed its end, and then performs it.
func (s *socket) when(name string, deadline *time.Time, possible func() bool, perform func() (int, error)) (int, error) {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	for {
		switch {
		case s.closed:
			return 0, s.failure(name, net.ErrClosed)
		case !deadline.IsZero() && !time.Now().Before(*deadline):
			return 0, s.failure(name, os.ErrDeadlineExceeded)
		case s.peer.closed || possible():
			s.changed.Broadcast()
			return perform()
		case deadline.IsZero():
			s.changed.Wait()
		default:
			timer := time.AfterFunc(time.Until(*deadline), func() { _ = s.change(name, func() {}) }) // Close wakes all by itself.
			s.changed.Wait()
			timer.Stop()
		}
	}
}

// change modifies an open socket, and wakes those who wait.
func (s *socket) change(name string, modify func()) error {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	if s.closed {
		return s.failure(name, net.ErrClosed)
	}
	modify()
	s.changed.Broadcast()
	return nil
}

func (s *socket) failure(name string, err error) error {
	return &net.OpError{Op: name, Net: s.address.Network(), Source: s.address, Addr: s.peer.address, Err: err}
}

func (s *socket) Read(to []byte) (int, error) {
	return s.when("read", &s.readBy, func() bool { return s.unread.Len() > 0 || len(to) == 0 }, func() (int, error) { return s.unread.Read(to) })
}

// Write fails only the second time after the peer has closed its end, because TCP learns of that from the answer to the first.
func (s *socket) Write(data []byte) (int, error) {
	return s.when("write", &s.writeBy, func() bool { return s.peer.unread.Len() < socketBytes }, func() (int, error) {
		if s.peer.closed && s.peer.unread.Len() > 0 {
			return 0, s.failure("write", os.NewSyscallError("write", syscall.EPIPE))
		}
		return s.peer.unread.Write(data)
	})
}

func (s *socket) Close() error         { return s.change("close", func() { s.closed = true }) }
func (s *socket) LocalAddr() net.Addr  { return s.address }
func (s *socket) RemoteAddr() net.Addr { return s.peer.address }

func (s *socket) SetDeadline(t time.Time) error {
	return s.change("set", func() { s.readBy, s.writeBy = t, t })
}
func (s *socket) SetReadDeadline(t time.Time) error { return s.change("set", func() { s.readBy = t }) }
func (s *socket) SetWriteDeadline(t time.Time) error {
	return s.change("set", func() { s.writeBy = t })
}
