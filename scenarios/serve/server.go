package serve

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// Server is a simulated cluster that answers clients of Kubernetes on the loopback interface. Its methods may be called concurrently.
type Server struct {
	// Token is the bearer token that clients must send.
	Token string
	// Authority is the PEM certificate with which clients verify the server. It is nil if Options.Certificate was set.
	Authority []byte

	driver   *driver
	places   *places
	listener net.Listener
	http     *http.Server
	origin   *origin
	// stop ends run, and stopped is closed when it has returned.
	stop    context.CancelFunc
	stopped chan struct{}
	closing *closing
}

// errStopped is for requests that come when the server ends.
var errStopped = errors.New("the simulation has ended")

// Limits on what a client may send, and how slowly. The first is that of kube-apiserver for bodies.
const (
	maxBodyBytes   = 3 << 20
	maxHeaderBytes = 64 << 10
	headerPatience = 10 * time.Second
	bodyPatience   = 30 * time.Second
	writePatience  = 30 * time.Second
	idlePatience   = 3 * time.Minute
)

// address is where to listen. There is no way to other machines.
func (o *Options) address() (string, error) {
	host := cmp.Or(o.Address, "127.0.0.1")
	return net.JoinHostPort(host, strconv.Itoa(o.Port)), CheckLoopback(host)
}

// CheckLoopback returns an error if other machines could reach a server that listens at a host name or address.
func CheckLoopback(host string) error {
	if ip := net.ParseIP(host); host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		return fmt.Errorf("%s is not an address of the loopback interface, and this server is for this machine only", host)
	}
	return nil
}

// listen opens the socket. run then serves.
func listen(s *session.Session, again rerun, o Options) (*Server, error) {
	address, err := o.address()
	if err != nil {
		return nil, err
	}
	var authority []byte
	if o.Certificate == nil {
		certificate, pem, err := selfSigned()
		if err != nil {
			return nil, err
		}
		o.Certificate, authority = &certificate, pem
	}
	security := &tls.Config{Certificates: []tls.Certificate{*o.Certificate}, MinVersion: tls.VersionTLS12}
	if o.Clients != nil {
		security.ClientCAs, security.ClientAuth = o.Clients, tls.VerifyClientCertIfGiven
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	server := &Server{driver: newDriver(s, o.Speed, &caller{handlers: o.Run.Webhooks, hosts: o.WebhookHosts}), listener: listener, Token: rand.Text(), Authority: authority}
	server.places = &places{again: again, live: server.driver, all: map[string]*place{}, making: make(chan struct{}, 1)}
	server.http = &http.Server{
		Handler: http.HandlerFunc(server.serveHTTP), TLSConfig: security, ConnContext: new(largeAnswers).withAllowance,
		ReadHeaderTimeout: headerPatience, IdleTimeout: idlePatience, MaxHeaderBytes: maxHeaderBytes,
		ErrorLog: log.New(io.Discard, "", 0), // Clients that break off a handshake are their own business.
	}
	return server, nil
}

// URL returns the address of the server.
func (s *Server) URL() string { return "https://" + s.listener.Addr().String() }

// run serves until ctx ends, and returns what has ended the simulation before, if anything did.
func (s *Server) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.places.ctx = ctx
	s.http.BaseContext = func(net.Listener) context.Context { return ctx } // Close does not end WebSockets.
	failed := make(chan error, 1)
	go func() { failed <- s.http.ServeTLS(s.listener, "", "") }()
	defer s.http.Close()
	defer s.driver.caller.close()
	go func() {
		select {
		case <-s.driver.done:
		case <-failed:
		}
		cancel()
	}()
	s.driver.run(ctx)
	return s.driver.err
}

// serveHTTP routes a request.
func (s *Server) serveHTTP(w http.ResponseWriter, r *http.Request) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(bodyPatience)) // Package http also reads the body of a request that is refused.
	credentials, known := s.credentials(r)
	if !known {
		refuse(w, http.StatusUnauthorized, metav1.StatusReasonUnauthorized, "Unauthorized")
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBodyBytes))
	if tooLarge := new(http.MaxBytesError); errors.As(err, &tooLarge) {
		refuse(w, http.StatusRequestEntityTooLarge, metav1.StatusReasonRequestEntityTooLarge, fmt.Sprintf("Request entity too large: limit is %d", maxBodyBytes))
		return
	} else if err != nil {
		refuse(w, http.StatusBadRequest, metav1.StatusReasonBadRequest, "the body did not arrive: "+err.Error())
		return
	}
	_ = control.SetReadDeadline(time.Time{})
	kind, moment, r := split(r.WithContext(session.WithCredentials(r.Context(), credentials)))
	switch {
	case credentials.Token != "" && (kind != "" || r.URL.Path == ClockPath):
		refuse(w, http.StatusForbidden, metav1.StatusReasonForbidden, "the token of a service account gives no access to the clock, the past and forks")
	case kind == "fork" && r.Method == http.MethodDelete && r.URL.Path == "/":
		if !s.places.endFork(moment) {
			refuse(w, http.StatusNotFound, metav1.StatusReasonNotFound, "there is no fork at "+moment)
		}
	case kind != "":
		found, err := s.places.find(r.Context(), kind, moment)
		if err != nil {
			refuseMoment(w, r, err)
			return
		}
		if d, ok := found.host.(*driver); ok && r.URL.Path == ClockPath {
			d.serveClock(w, r)
			return
		}
		converse(found, w, r, body)
	case r.URL.Path == ClockPath:
		s.driver.serveClock(w, r)
	default:
		converse(s.driver, w, r, body)
	}
}

// converse passes a request on, and its answer back.
func converse(h host, w http.ResponseWriter, r *http.Request, body []byte) {
	release, ok := admit(r)
	if !ok {
		return
	}
	defer release()
	c, err := h.send(r.Context(), r, body)
	if err != nil {
		refuse(w, http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, err.Error())
		return
	}
	if c.reply != nil {
		write(w, c.reply.Status, c.reply.Header, c.reply.Body)
		return
	}
	defer c.discard()
	if c.watch {
		release()
	}
	ctx := r.Context()
	if c.timeout > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	relay(ctx, h, c, w, r)
}

// relay writes the pieces of an answer, until it or ctx ends.
func relay(ctx context.Context, h host, c *conversation, w http.ResponseWriter, r *http.Request) {
	begun := false
	for {
		p, err := c.next(ctx)
		if err != nil {
			h.giveUp(c)
			return
		}
		if p.err != nil && !begun {
			refuse(w, http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, "no API server of the cluster answers: "+p.err.Error())
			return
		}
		if !c.watch {
			write(w, p.status, p.header)
			defer allowanceOf(r).large.add(p.data, func() { _ = http.NewResponseController(w).SetWriteDeadline(time.Unix(1, 0)) })()
			writeBody(w, p.data)
			return
		}
		if !begun && p.status == http.StatusOK && isWebSocket(r) {
			watchOverWebSocket(w, r.WithContext(ctx), c.exchange, p)
			h.giveUp(c)
			return
		}
		if !begun {
			begun = true
			write(w, p.status, p.header)
		}
		if !flush(w, p.data) {
			h.giveUp(c)
			return
		}
		if p.err != nil {
			h.giveUp(c)
			panic(http.ErrAbortHandler) // Only that tells a client that the answer is not complete.
		}
		if p.ended {
			return
		}
	}
}

// flush writes pieces of an answer to a client, which must read them in time.
func flush(w http.ResponseWriter, data [][]byte) bool {
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(writePatience))
	for _, piece := range data {
		if _, err := w.Write(piece); err != nil {
			return false
		}
	}
	if control.Flush() != nil {
		return false
	}
	_ = control.SetWriteDeadline(time.Time{}) // The next piece of a watch may be hours away.
	return true
}

func write(w http.ResponseWriter, status int, header http.Header, body ...[]byte) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writePatience))
	for name, values := range header {
		w.Header()[name] = values
	}
	w.WriteHeader(status)
	writeBody(w, body)
}

func writeBody(w http.ResponseWriter, body [][]byte) {
	for _, data := range body {
		_, _ = w.Write(data) // A client that has gone needs no answer.
	}
}

// refuse answers with a Status of this server's own.
func refuse(w http.ResponseWriter, code int, reason metav1.StatusReason, message string) {
	body, err := json.Marshal(&metav1.Status{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure,
		Code: int32(code), Reason: reason, Message: message,
	})
	if err != nil {
		panic(err)
	}
	write(w, code, http.Header{"Content-Type": {"application/json"}}, body)
}
