//sim:allow goroutine each call has one, as in a server

package guest

import (
	"net/http"
	"net/url"
	"time"

	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// New returns a guest for a bubble in the simulation's own process.
func New(seed uint64, start time.Time) *Bubble {
	b := newBubble(seed, start)
	replaceErrorPause()
	b.Webhooks = http.NewServeMux()
	b.Receivers[turns.Call] = func(in *turns.Input) { go b.answer(in) }
	return b
}

// Config returns the configuration of clients that lead into the simulation. It sets WrapTransport because client-go refuses a Transport
// beside TLS options.
func (b *Bubble) Config() *rest.Config {
	return &rest.Config{
		Host: turns.Server, WrapTransport: func(http.RoundTripper) http.RoundTripper { return b },
		Proxy: func(*http.Request) (*url.URL, error) { return nil, errNoNetwork }, // For clients that drop WrapTransport.
	}
}
