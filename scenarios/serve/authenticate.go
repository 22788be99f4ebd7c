package serve

import (
	"cmp"
	"crypto/subtle"
	"net/http"
	"strings"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// open are the paths that need no token: those that say whether the server is there.
func open(path string) bool {
	return path == "/healthz" || path == "/livez" || path == "/readyz" || path == "/version"
}

// credentials returns what a client has shown, or false if it may not talk to the cluster. The session checks whether the token of a
// service account is still valid.
func (s *Server) credentials(r *http.Request) (session.Credentials, bool) {
	c := session.Credentials{Key: session.TokenKey(s.Token)}
	token := cmp.Or(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), webSocketToken(r))
	switch {
	case r.TLS != nil && len(r.TLS.VerifiedChains) > 0 && r.TLS.PeerCertificates[0].Subject.CommonName != "":
		subject := r.TLS.PeerCertificates[0].Subject
		c.User, c.Groups = subject.CommonName, subject.Organization
	case subtle.ConstantTimeCompare([]byte(token), []byte(s.Token)) == 1:
	case c.Key.HasSigned(token):
		c.Token = token
	case open(r.URL.Path) && r.ContentLength == 0:
		c.User = user.Anonymous
	default:
		return c, false
	}
	return c, true
}
