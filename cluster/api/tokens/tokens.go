// Package tokens writes and reads the tokens of service accounts.
//
// A token has the claims of a real one, and the same fixed text in place of a signature. It is no secret and no credential: nothing in the
// simulation sends one to authenticate. Package scenarios/serve/session signs the tokens that leave the simulation, and checks those that
// come in.
package tokens

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
)

const (
	// Issuer is kubeadm's --service-account-issuer, which is also the audience of the API server.
	Issuer = "https://kubernetes.default.svc.cluster.local"
	// legacyIssuer is the issuer of tokens in Secrets.
	legacyIssuer = "kubernetes/serviceaccount"

	// Prefix begins every token: the header {"alg":"RS256"}, and a dot.
	Prefix = "eyJhbGciOiJSUzI1NiJ9."
	// NoSignature ends every token: the word "simulated".
	NoSignature = "c2ltdWxhdGVk"
)

// Ref is an object that a token names.
type Ref struct {
	Name string    `json:"name"`
	UID  types.UID `json:"uid,omitempty"`
}

// Claims are those of a token from a TokenRequest (pkg/serviceaccount/claims.go). Times are seconds since 1970.
type Claims struct {
	Audiences []string `json:"aud"`
	Expires   int64    `json:"exp"`
	IssuedAt  int64    `json:"iat"`
	Issuer    string   `json:"iss"`
	ID        string   `json:"jti,omitempty"`
	Bound     Bound    `json:"kubernetes.io"`
	NotBefore int64    `json:"nbf"`
	Subject   string   `json:"sub"`
}

// Bound are the objects on which a token depends. The node of a pod is only for information.
type Bound struct {
	Namespace      string `json:"namespace"`
	Node           *Ref   `json:"node,omitempty"`
	Pod            *Ref   `json:"pod,omitempty"`
	Secret         *Ref   `json:"secret,omitempty"`
	ServiceAccount Ref    `json:"serviceaccount"`
	WarnAfter      int64  `json:"warnafter,omitempty"`
}

// Token returns the token with these claims.
func (c *Claims) Token() string { return encode(c) }

// legacyClaims are those of a token in a Secret (pkg/serviceaccount/legacy.go).
type legacyClaims struct {
	Issuer    string    `json:"iss"`
	Namespace string    `json:"kubernetes.io/serviceaccount/namespace"`
	Secret    string    `json:"kubernetes.io/serviceaccount/secret.name"`
	Account   string    `json:"kubernetes.io/serviceaccount/service-account.name"`
	UID       types.UID `json:"kubernetes.io/serviceaccount/service-account.uid"`
	Subject   string    `json:"sub"`
}

// ForSecret returns the token that belongs into a Secret, for the service account that its annotations name.
func ForSecret(s *corev1.Secret) string {
	account := s.Annotations[corev1.ServiceAccountNameKey]
	return encode(&legacyClaims{
		Issuer: legacyIssuer, Namespace: s.Namespace, Secret: s.Name, Account: account, UID: types.UID(s.Annotations[corev1.ServiceAccountUIDKey]),
		Subject: serviceaccount.MakeUsername(s.Namespace, account),
	})
}

func encode[T Claims | legacyClaims](claims *T) string {
	body, err := json.Marshal(claims)
	if err != nil {
		panic(fmt.Sprintf("tokens: the claims have no JSON: %v", err))
	}
	return Prefix + base64.RawURLEncoding.EncodeToString(body) + "." + NoSignature
}

// Split returns the signature of a token, and everything before it including the dot.
func Split(token string) (content, signature string) {
	dot := strings.LastIndexByte(token, '.')
	return token[:dot+1], token[dot+1:]
}
