package pod

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestListenersHaveAddresses(t *testing.T) {
	all := &listeners{ip: net.ParseIP("10.244.0.5")}
	for _, c := range []struct {
		address      string
		listen, dial error
	}{
		{"localhost:80", nil, nil}, {":80", syscall.EADDRINUSE, nil}, {":81", nil, nil}, {"10.244.0.5:81", syscall.EADDRINUSE, nil},
		{"10.244.0.6:82", syscall.EADDRNOTAVAIL, syscall.EADDRNOTAVAIL}, {":0", nil, syscall.ECONNREFUSED},
	} {
		if _, err := all.listen("tcp", c.address); !errors.Is(err, c.listen) {
			t.Errorf("listen at %s: %v, want %v", c.address, err, c.listen)
		}
		if _, err := all.dial(t.Context(), "tcp", c.address); !errors.Is(err, c.dial) {
			t.Errorf("dial %s: %v, want %v", c.address, err, c.dial)
		}
	}
	if _, err := all.dial(t.Context(), "tcp", "10.244.0.5:80"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("the pod's address leads to a listener on loopback: %v", err)
	}
	if got := string(all.publicPorts()); got != "32772 81" { // Four connections have drawn ports before.
		t.Errorf("the public ports are %s", got)
	}
	l := all.open[1]
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) || string(all.publicPorts()) != "32772" {
		t.Errorf("after Close: %v, ports %s", err, all.publicPorts())
	}
}

func TestASocketHasABufferAndDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := socketPair(&net.TCPAddr{Port: 1}, &net.TCPAddr{Port: 2})
		_, err := client.Write(make([]byte, socketBytes))
		if err := errors.Join(err, client.SetReadDeadline(time.Now().Add(time.Second)), client.SetWriteDeadline(time.Now().Add(time.Minute))); err != nil {
			t.Fatal(err)
		}
		for _, wait := range []func([]byte) (int, error){client.Read, client.Write} {
			if _, err := wait([]byte{0}); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("got %v, want a time-out", err)
			}
		}
		time.AfterFunc(time.Second, func() { _ = client.Close() })
		if n, err := io.Copy(io.Discard, server); n != socketBytes || err != nil {
			t.Errorf("read %d bytes: %v", n, err)
		}
	})
}
