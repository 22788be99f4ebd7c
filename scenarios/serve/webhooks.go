package serve

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios/steps/handlers"
)

// caller calls real webhooks, for the live cluster and for its forks.
type caller struct {
	handlers map[string]http.Handler
	// hosts may be dialled although they are not on the loopback interface.
	hosts []string

	mutex sync.Mutex
	// transports keep connections open, by caBundle. They use no proxy, and follow no redirect.
	transports map[string]*http.Transport
}

// maxTransports limits the certificate authorities with open connections.
const maxTransports = 32

// CheckWebhookHost returns an error unless text is a host name or an address, for Options.WebhookHosts.
func CheckWebhookHost(text string) error {
	if _, err := netip.ParseAddr(text); err != nil && len(validation.IsDNS1123Subdomain(strings.ToLower(text))) > 0 {
		return fmt.Errorf("%q is neither a host name nor an address: leave out the scheme and the port", text)
	}
	return nil
}

// call returns the response of a webhook. It returns within the call's timeout of real time, even if a handler does not.
func (c *caller) call(ctx context.Context, call *webhook.Call) webhook.Response {
	ctx, cancel := context.WithTimeout(ctx, call.Timeout)
	defer cancel()
	h := c.handlers[call.Name]
	if h == nil {
		response, err := c.post(ctx, call)
		response.Err = err
		return response
	}
	served := make(chan webhook.Response, 1)
	go func() { served <- handlers.Serve(ctx, h, call) }()
	select {
	case response := <-served:
		return response
	case <-ctx.Done():
		return webhook.Response{Err: ctx.Err()}
	}
}

func (c *caller) post(ctx context.Context, call *webhook.Call) (webhook.Response, error) {
	request, err := handlers.Request(ctx, call)
	if err != nil {
		return webhook.Response{}, err
	}
	if err := c.checkURL(request.URL); err != nil {
		return webhook.Response{}, err
	}
	transport, err := c.transport(call.Client.CABundle)
	if err != nil {
		return webhook.Response{}, err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return webhook.Response{}, err
	}
	defer func() { _ = response.Body.Close() }() // It is only read.
	body, err := io.ReadAll(io.LimitReader(response.Body, handlers.MaxResponseBytes+1))
	if len(body) > handlers.MaxResponseBytes {
		err = handlers.ErrTooLarge
	}
	if err != nil {
		return webhook.Response{}, err
	}
	return webhook.Response{Code: response.StatusCode, ContentType: response.Header.Get("Content-Type"), Body: body}, nil
}

func (c *caller) allows(host string) bool {
	return slices.ContainsFunc(c.hosts, func(allowed string) bool { return strings.EqualFold(allowed, host) })
}

// checkURL refuses a host by its name, so that no name server is asked for it.
func (c *caller) checkURL(u *url.URL) error {
	switch host := u.Hostname(); {
	case u.Scheme != "https": // The objects of a dump have not been validated.
		return errors.New("the URL of a webhook must begin with https")
	case !c.allows(host) && CheckLoopback(strings.ToLower(host)) != nil:
		return fmt.Errorf("%s is not on the loopback interface: Fauxkube calls it only with --webhook-host %[1]s", host)
	}
	return nil
}

// dial connects to a host that checkURL has accepted.
func (c *caller) dial(ctx context.Context, network, address string) (net.Conn, error) {
	var d net.Dialer
	if host, _, err := net.SplitHostPort(address); err != nil || !c.allows(host) {
		d.Control = onlyLoopback
	}
	return d.DialContext(ctx, network, address)
}

// onlyLoopback checks the address to which a name has led: the machine's resolver decides what localhost means.
func onlyLoopback(_, address string, _ syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !to.Addr().IsLoopback() {
		return fmt.Errorf("%s is not an address of the loopback interface", address)
	}
	return nil
}

// transport returns the one that trusts a caBundle. As upstream, an empty one stands for the authorities of this machine.
func (c *caller) transport(bundle []byte) (*http.Transport, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if t := c.transports[string(bundle)]; t != nil {
		return t, nil
	}
	security := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(bundle) > 0 {
		if security.RootCAs = x509.NewCertPool(); !security.RootCAs.AppendCertsFromPEM(bundle) {
			return nil, errors.New("unable to load root certificates: unable to parse bytes as PEM block")
		}
	}
	if c.transports == nil || len(c.transports) >= maxTransports {
		c.dropTransports()
	}
	t := &http.Transport{
		DialContext: c.dial, TLSClientConfig: security, TLSHandshakeTimeout: headerPatience, IdleConnTimeout: idlePatience,
		MaxResponseHeaderBytes: maxHeaderBytes, MaxIdleConnsPerHost: 25, // client-go's number
	}
	c.transports[string(bundle)] = t
	return t, nil
}

// dropTransports closes the connections that are not in use. The caller holds the mutex.
func (c *caller) dropTransports() {
	for _, t := range c.transports {
		t.CloseIdleConnections()
	}
	c.transports = map[string]*http.Transport{}
}

func (c *caller) close() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.dropTransports()
}
