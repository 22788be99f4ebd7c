//sim:allow environment the variables are the container's

package pod

import (
	"context"
	"net"
	"net/http"
	"os"

	"github.com/fauxkube/fauxkube/cluster/internal/guest"
	"github.com/fauxkube/fauxkube/cluster/internal/turns"
)

// useNetwork leads the program's connections and requests into the simulation.
func useNetwork(h *Hooks, b *guest.Bubble, own *listeners, _ *turns.Start) {
	api := os.Getenv("KUBERNETES_SERVICE_HOST")
	h.Route = func(_ *http.Transport, r *http.Request) http.RoundTripper {
		if r.URL.Hostname() == api {
			return toAPI{b}
		}
		return nil
	}
	h.Dial = func(ctx context.Context, _ *net.Dialer, network, address string) (net.Conn, error) {
		if host, _, _ := net.SplitHostPort(address); own.isLocal(host) {
			return own.dial(ctx, network, address)
		}
		return nil, b.Refuse(address)
	}
}

// toAPI sends requests as the pod's service account.
type toAPI struct{ bubble *guest.Bubble }

func (t toAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Host = turns.ServerName
	r.Header.Del("Authorization")
	return t.bubble.RoundTrip(r)
}
