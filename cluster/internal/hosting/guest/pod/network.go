//sim:allow environment the variables are the container's
//sim:allow clock the clock is that of the bubble, which the simulation moves

package pod

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/guest"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// clusterNetwork is the program's way to everything outside of its pod.
type clusterNetwork struct {
	exchange func(*http.Request) (*http.Response, error)
	// apiNames are the names and the address of the API.
	apiNames []string
	// authorization is the header of requests with the pod's token.
	authorization string
}

// useNetwork leads the program's connections and requests into the simulation.
func useNetwork(h *Hooks, b *guest.Bubble, own *listeners, s *turns.Start) {
	n := newClusterNetwork(b.Exchange, os.Getenv("KUBERNETES_SERVICE_HOST"), s)
	h.Route = func(_ *http.Transport, r *http.Request) http.RoundTripper {
		if r.URL == nil || r.URL.Scheme != "http" && r.URL.Scheme != "https" || own.isLocal(r.URL.Hostname()) {
			return nil
		}
		return n
	}
	h.Dial = func(ctx context.Context, d *net.Dialer, network, address string) (net.Conn, error) {
		switch host, port, _ := net.SplitHostPort(address); {
		case port == "53" && strings.HasPrefix(network, "udp"):
			return connectTo(n.serveDNS), nil
		case own.isLocal(host):
			return own.dial(ctx, network, address)
		case !strings.HasPrefix(network, "tcp"):
			return nil, b.Refuse(address + " over " + network)
		case n.isAPI(host):
			return connectTo(n.serveAPI), nil
		}
		return n.dial(ctx, d, address)
	}
}

func newClusterNetwork(exchange func(*http.Request) (*http.Response, error), api string, s *turns.Start) *clusterNetwork {
	n := &clusterNetwork{exchange: exchange, apiNames: []string{"kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"}}
	if api != "" {
		n.apiNames = append(n.apiNames, api)
	}
	if s.Namespace == "default" {
		n.apiNames = append(n.apiNames, "kubernetes")
	}
	for _, f := range s.Files {
		if f.Path == "/var/run/secrets/kubernetes.io/serviceaccount/token" {
			n.authorization = "Bearer " + string(f.Data)
		}
	}
	return n
}

func (n *clusterNetwork) isAPI(host string) bool {
	return host == turns.ServerName || slices.Contains(n.apiNames, strings.ToLower(strings.TrimSuffix(host, ".")))
}

// RoundTrip implements http.RoundTripper.
func (n *clusterNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	if !n.isAPI(r.URL.Hostname()) {
		return n.exchange(r)
	}
	r = r.Clone(r.Context())
	if r.URL.Host = turns.ServerName; r.Header == nil {
		r.Header = http.Header{}
	}
	switch r.Header.Get("Authorization") {
	case "":
		r.Header.Set("Authorization", turns.NoCredentials)
	case n.authorization:
		r.Header.Del("Authorization")
	}
	return n.exchange(r)
}

// ask sends a request with one of the schemes of package turns.
func (n *clusterNetwork) ask(ctx context.Context, scheme, host string) (status int, body []byte, err error) {
	r, err := n.exchange((&http.Request{Method: http.MethodGet, URL: &url.URL{Scheme: scheme, Host: host}}).WithContext(ctx))
	if err != nil {
		return 0, nil, err
	}
	body, err = io.ReadAll(r.Body)
	return r.StatusCode, body, errors.Join(err, r.Body.Close())
}

// dial succeeds if a container accepts the connection.
func (n *clusterNetwork) dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error) {
	var cancel func()
	if d.Timeout != 0 {
		ctx, cancel = context.WithTimeout(ctx, d.Timeout)
		defer cancel()
	}
	if !d.Deadline.IsZero() {
		ctx, cancel = context.WithDeadline(ctx, d.Deadline)
		defer cancel()
	}
	if _, _, err := n.ask(ctx, turns.SchemeDial, address); err != nil {
		return nil, err
	}
	near, _ := net.Pipe()
	return &opaqueConn{near, n, address}, nil
}

// opaqueConn is a connection whose protocol no scenario can describe. Each use fails, and is reported.
type opaqueConn struct {
	net.Conn
	network *clusterNetwork
	address string
}

func (c *opaqueConn) Read(data []byte) (int, error) { return c.Write(data) }

func (c *opaqueConn) Write([]byte) (int, error) {
	_, _, err := c.network.ask(context.Background(), turns.SchemeTalk, c.address)
	return 0, err
}
