package session

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"sync"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
)

// TokenKey is the secret that makes the tokens of service accounts credentials. The simulation and the recording don't know it, so a
// token has three forms, which differ only in their last 12 characters:
//
//	unsigned   what the simulation issues. Anybody can make one, so it proves nothing
//	signed     what a client gets in a TokenRequest or a token's Secret, and what authenticates it
//	masked     what the simulation and the recording get when a client writes a signed token into an object. Clients read it back signed
type TokenKey string

// Purposes of signatures.
const (
	signed = "signed"
	masked = "masked"
)

// sign replaces the signature of a token. It keeps the length, so that a token can be replaced within protobuf. The 72 bits can be
// guessed only by asking the server.
func (k TokenKey) sign(purpose, token string) string {
	content, _ := tokens.Split(token)
	mac := hmac.New(sha256.New, []byte(k))
	mac.Write([]byte(purpose + content))
	return content + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))[:len(tokens.NoSignature)]
}

func (k TokenKey) verifies(purpose, token string) bool {
	return hmac.Equal([]byte(token), []byte(k.sign(purpose, token)))
}

// HasSigned reports whether a token was given to a client with this key. It may have expired since.
func (k TokenKey) HasSigned(token string) bool { return k.verifies(signed, token) }

// unsigned returns the simulation's form of a signed token, and for any other text one that is no token.
func (k TokenKey) unsigned(token string) string {
	if k == "" {
		return token
	}
	if content, _ := tokens.Split(token); k.HasSigned(token) {
		return content + tokens.NoSignature
	}
	return "invalid"
}

// patterns find tokens in the body of a request or response.
type patterns struct {
	plain, encoded *regexp.Regexp
	// needles are parts of tokens.Prefix in base64, one for each offset at which it can begin.
	needles [3][]byte
}

var tokenPatterns = sync.OnceValue(func() *patterns {
	p := &patterns{plain: regexp.MustCompile(regexp.QuoteMeta(tokens.Prefix) + `[\w-]+\.[\w-]{12}`), encoded: regexp.MustCompile(`[A-Za-z0-9+/]{200,}=*`)}
	for i := range p.needles {
		p.needles[i] = []byte(base64.StdEncoding.EncodeToString([]byte(tokens.Prefix[i : i+18])))
	}
	return p
})

// convert changes the tokens in a body from one form to another, also within base64 as in Secrets. It does not modify the body.
func (k TokenKey) convert(body []byte, from, to string) []byte {
	if k == "" {
		return body
	}
	p := tokenPatterns()
	inPlain := func(text []byte) []byte {
		if !bytes.Contains(text, []byte(tokens.Prefix)) {
			return text
		}
		return p.plain.ReplaceAllFunc(text, func(token []byte) []byte {
			if !k.verifies(from, string(token)) {
				return token
			}
			return []byte(k.sign(to, string(token)))
		})
	}
	hasNeedle := func(text []byte) bool {
		return slices.ContainsFunc(p.needles[:], func(needle []byte) bool { return bytes.Contains(text, needle) })
	}
	if body = inPlain(body); !hasNeedle(body) {
		return body
	}
	return p.encoded.ReplaceAllFunc(body, func(encoded []byte) []byte {
		text, err := base64.StdEncoding.Strict().AppendDecode(nil, encoded)
		if err != nil || !hasNeedle(encoded) {
			return encoded
		}
		return base64.StdEncoding.AppendEncode(nil, inPlain(text))
	})
}

// present signs the token that the cluster has issued in an object. A Secret's is signed only if it is the one that belongs there.
func (k TokenKey) present(o api.Object) api.Object {
	switch o := o.(type) {
	case *authenticationv1.TokenRequest:
		shown := api.Shallow(o)
		shown.Status.Token = k.sign(signed, o.Status.Token)
		return shown
	case *corev1.Secret:
		if token := o.Data[corev1.ServiceAccountTokenKey]; o.Type == corev1.SecretTypeServiceAccountToken && string(token) == tokens.ForSecret(o) {
			shown := api.Shallow(o)
			shown.Data = maps.Clone(o.Data)
			shown.Data[corev1.ServiceAccountTokenKey] = []byte(k.sign(signed, string(token)))
			return shown
		}
	}
	return o
}

// reviewOf returns the body of a TokenReview for the simulation, whose token is valid only if the one that the client has sent is signed.
// The review was read from a body in which tokens were masked.
func (k TokenKey) reviewOf(sent *authenticationv1.TokenReview) []byte {
	review := api.Shallow(sent)
	if token := sent.Spec.Token; token != "" {
		review.Spec.Token = k.unsigned(string(k.convert([]byte(token), masked, signed)))
	}
	body, _ := json.Marshal(review) // It has been decoded from JSON, or checked.
	return body
}

// unmasking passes on an answer with its masked tokens signed.
type unmasking struct {
	rest.Answer
	key TokenKey
}

func (u unmasking) Write(data []byte) { u.Answer.Write(u.key.convert(data, masked, signed)) }
