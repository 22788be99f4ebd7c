//sim:allow channel a listener waits in the bubble

package pod

import (
	"context"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/guest"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// Linux's defaults of ip_local_port_range and somaxconn.
const (
	firstFreePort, lastFreePort = 32768, 60999
	backlog                     = 4096
)

// listeners are the program's, in memory.
type listeners struct {
	// ip and hostname are the pod's.
	ip       net.IP
	hostname string

	mutex sync.Mutex
	open  []*listener
	// drawn counts the ports that were chosen, and changes how often open has changed.
	drawn   int
	changes uint64
}

func useListeners(h *Hooks, b *guest.Bubble, s *turns.Start) *listeners {
	all := &listeners{hostname: h.Hostname}
	for _, variable := range s.Env {
		if ip, found := strings.CutPrefix(variable, turns.AddressVariable+"="); found {
			all.ip = net.ParseIP(ip)
		}
	}
	h.Listen = all.listen
	var reported uint64
	whenIdle(b, func() bool {
		if reported != all.changes {
			reported = all.changes
			b.Send(turns.Output{Kind: turns.Ports, ID: reported, Body: all.publicPorts()})
		}
		return false
	})
	useCallers(b, all)
	return all
}

// whenIdle adds a function to Bubble.Wake.
func whenIdle(b *guest.Bubble, wake func() bool) {
	others := b.Wake
	b.Wake = func() bool { return wake() || others != nil && others() }
}

// publicPorts returns the body of turns.Ports.
func (all *listeners) publicPorts() []byte {
	var ports []string
	for _, l := range all.open {
		if a, isTCP := l.address.(*net.TCPAddr); isTCP && !a.IP.IsLoopback() {
			ports = append(ports, strconv.Itoa(a.Port))
		}
	}
	slices.Sort(ports)
	return []byte(strings.Join(ports, " "))
}

// isLocal reports whether a host is the program's own container.
func (all *listeners) isLocal(host string) bool { return all.localIP(host) != nil }

func (all *listeners) localIP(host string) net.IP {
	switch ip := net.ParseIP(host); {
	case host == "":
		return net.IPv6unspecified
	case host == "localhost":
		return net.IPv4(127, 0, 0, 1)
	case host == all.hostname:
		return all.ip
	case ip.IsLoopback(), ip.IsUnspecified(), ip.Equal(all.ip):
		return ip
	}
	return nil
}

func (all *listeners) resolve(network, address string) (net.Addr, error) {
	switch network {
	case "unix":
		return &net.UnixAddr{Net: network, Name: address}, nil
	case "tcp", "tcp4", "tcp6":
	default:
		return nil, net.UnknownNetworkError(network)
	}
	host, service, err := net.SplitHostPort(address)
	if err != nil && address != "" {
		return nil, err
	}
	if !all.isLocal(host) {
		return nil, os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	port, err := net.DefaultResolver.LookupPort(context.Background(), network, service)
	return &net.TCPAddr{IP: all.localIP(host), Port: port}, err
}

// find returns the listener whose address overlaps with another, or nil.
func (all *listeners) find(address net.Addr) *listener {
	a, _ := address.(*net.TCPAddr)
	for _, l := range all.open {
		b, _ := l.address.(*net.TCPAddr)
		if a != nil && b != nil && a.Port == b.Port && (a.IP.IsUnspecified() || b.IP.IsUnspecified()) || l.address.String() == address.String() {
			return l
		}
	}
	return nil
}

// freeAddress chooses a port. It returns one that is in use only if all are.
func (all *listeners) freeAddress(ip net.IP) *net.TCPAddr {
	const count = lastFreePort - firstFreePort + 1
	for tries := 1; ; tries++ {
		a := &net.TCPAddr{IP: ip, Port: firstFreePort + all.drawn%count}
		if all.drawn++; all.find(a) == nil || tries == count {
			return a
		}
	}
}

func (all *listeners) listen(network, address string) (net.Listener, error) {
	at, err := all.resolve(network, address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	all.mutex.Lock()
	defer all.mutex.Unlock()
	if a, isTCP := at.(*net.TCPAddr); isTCP && a.Port == 0 {
		at = all.freeAddress(a.IP)
	}
	if all.find(at) != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Addr: at, Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	l := &listener{all: all, address: at, queue: make(chan net.Conn, backlog)}
	all.open, all.changes = append(all.open, l), all.changes+1
	return l, nil
}

// dial connects to one of the program's own listeners.
func (all *listeners) dial(ctx context.Context, network, address string) (net.Conn, error) {
	to, err := all.resolve(network, address)
	if err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	all.mutex.Lock()
	defer all.mutex.Unlock()
	from := to
	if a, isTCP := to.(*net.TCPAddr); isTCP {
		if a.IP.IsUnspecified() {
			a.IP = all.localIP("localhost")
		}
		from = all.freeAddress(a.IP)
	}
	l := all.find(to)
	if l == nil || len(l.queue) == backlog {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: to, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	client, server := socketPair(from, to)
	l.queue <- server
	return client, nil
}

type listener struct {
	all     *listeners
	address net.Addr
	queue   chan net.Conn
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) Accept() (net.Conn, error) {
	if c, open := <-l.queue; open {
		return c, nil
	}
	return nil, &net.OpError{Op: "accept", Net: l.address.Network(), Addr: l.address, Err: net.ErrClosed}
}

func (l *listener) Close() error {
	all := l.all
	all.mutex.Lock()
	defer all.mutex.Unlock()
	i := slices.Index(all.open, l)
	if i < 0 {
		return &net.OpError{Op: "close", Net: l.address.Network(), Addr: l.address, Err: net.ErrClosed}
	}
	all.open, all.changes = slices.Delete(all.open, i, i+1), all.changes+1
	close(l.queue)
	for c := range l.queue {
		_ = c.Close() // Nobody else has it.
	}
	return nil
}
