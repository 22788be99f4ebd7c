package tokens

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Objects finds the objects that tokens name.
type Objects interface {
	// Get returns an object, or nil.
	Get(r *api.Resource, namespace, name string) api.Object
}

// ErrUnknown is the error for a text that is no token of this cluster.
var ErrUnknown = errors.New("invalid bearer token")

// leeway is for how long a token stays valid after it has expired or its object was to be deleted (go-jose's jwt.DefaultLeeway).
const leeway = time.Minute

// Authenticate returns the user of a token, and those of the audiences for which it is valid. No audiences mean that of the API server.
func Authenticate(token string, audiences []string, now time.Time, objects Objects) (*api.User, []string, error) {
	return Parse(token).Authenticate(audiences, now, objects)
}

// Parsed is a token that has been read, so that it can be checked again and again.
type Parsed struct {
	content string
	claims  Claims
	legacy  legacyClaims
	ours    bool
}

// Parse reads any text. If that is no token, Authenticate says so.
func Parse(token string) *Parsed {
	content, signature := Split(token)
	encoded, ours := strings.CutPrefix(strings.TrimSuffix(content, "."), Prefix)
	body, err := base64.RawURLEncoding.DecodeString(encoded)
	p := &Parsed{content: content}
	p.ours = ours && signature == NoSignature && err == nil && json.Unmarshal(body, &p.claims) == nil && json.Unmarshal(body, &p.legacy) == nil
	return p
}

// Authenticate is the function of that name.
func (p *Parsed) Authenticate(audiences []string, now time.Time, objects Objects) (_ *api.User, _ []string, err error) {
	if !p.ours {
		return nil, nil, ErrUnknown
	}
	c := p.claims
	if len(audiences) == 0 {
		audiences = []string{Issuer}
	}
	if len(c.Audiences) == 0 {
		c.Audiences = []string{Issuer}
	}
	valid := slices.DeleteFunc(slices.Clone(c.Audiences), func(a string) bool { return !slices.Contains(audiences, a) })
	var info *serviceaccount.ServiceAccountInfo
	switch {
	case c.Issuer != Issuer && c.Issuer != legacyIssuer:
		err = ErrUnknown
	case len(valid) == 0:
		err = fmt.Errorf("token audiences %q is invalid for the target audiences %q", c.Audiences, audiences)
	case c.Issuer == legacyIssuer:
		info, err = p.legacy.validate(p.content, objects)
	default:
		info, err = c.validate(now, objects)
	}
	if err != nil {
		return nil, nil, err
	}
	who := info.UserInfo()
	u := api.NewUser(who.GetName(), append(who.GetGroups(), user.AllAuthenticated)...)
	u.UID, u.Extra, u.Restricted = who.GetUID(), who.GetExtra(), true
	return u, valid, nil
}

func (c *Claims) validate(now time.Time, objects Objects) (*serviceaccount.ServiceAccountInfo, error) {
	b := &c.Bound
	isGone := func(o api.Object) bool {
		return o == nil || o.GetDeletionTimestamp() != nil && o.GetDeletionTimestamp().Time.Before(now.Add(-leeway))
	}
	switch account := objects.Get(api.ServiceAccounts, b.Namespace, b.ServiceAccount.Name); {
	case now.Add(leeway).Before(time.Unix(c.NotBefore, 0)):
		return nil, errors.New("service account token is not valid yet")
	case now.Add(-leeway).After(time.Unix(c.Expires, 0)):
		return nil, errors.New("service account token has expired")
	case account == nil:
		return nil, apierrors.NewNotFound(api.ServiceAccounts.GroupResource(), b.ServiceAccount.Name)
	case account.GetUID() != b.ServiceAccount.UID:
		return nil, fmt.Errorf("service account UID (%s) does not match claim (%s)", account.GetUID(), b.ServiceAccount.UID)
	case isGone(account):
		return nil, fmt.Errorf("service account %s/%s has been deleted", b.Namespace, b.ServiceAccount.Name)
	}
	r, namespace, ref := api.Nodes, "", b.Node
	if b.Secret != nil {
		r, namespace, ref = api.Secrets, b.Namespace, b.Secret
	} else if b.Pod != nil {
		r, namespace, ref = api.Pods, b.Namespace, b.Pod
	}
	if ref != nil {
		if o := objects.Get(r, namespace, ref.Name); o != nil && o.GetUID() != ref.UID {
			return nil, fmt.Errorf("%s UID (%s) does not match service account %[1]s ref claim (%[3]s)", r.Singular, o.GetUID(), ref.UID)
		} else if isGone(o) {
			return nil, errors.New("service account token has been invalidated")
		}
	}
	pod, node := api.Deref(b.Pod, Ref{}), api.Deref(b.Node, Ref{})
	info := &serviceaccount.ServiceAccountInfo{
		Namespace: b.Namespace, Name: b.ServiceAccount.Name, UID: string(b.ServiceAccount.UID),
		PodName: pod.Name, PodUID: string(pod.UID), NodeName: node.Name, NodeUID: string(node.UID),
	}
	if c.ID != "" {
		info.CredentialID = "JTI=" + c.ID
	}
	return info, nil
}

//nolint:staticcheck // The messages are upstream's.
func (c *legacyClaims) validate(content string, objects Objects) (*serviceaccount.ServiceAccountInfo, error) {
	secret, ok := objects.Get(api.Secrets, c.Namespace, c.Secret).(*corev1.Secret)
	if !ok || secret.DeletionTimestamp != nil {
		return nil, errors.New("Token has been invalidated")
	}
	stored, _ := Split(string(secret.Data[corev1.ServiceAccountTokenKey])) // A client that writes the Secret back changes the signature.
	switch account := objects.Get(api.ServiceAccounts, c.Namespace, c.Account); {
	case stored != content:
		return nil, errors.New("Token does not match server's copy")
	case account == nil:
		return nil, apierrors.NewNotFound(api.ServiceAccounts.GroupResource(), c.Account)
	case account.GetDeletionTimestamp() != nil:
		return nil, fmt.Errorf("ServiceAccount %s/%s has been deleted", c.Namespace, c.Account)
	case account.GetUID() != c.UID:
		return nil, fmt.Errorf("ServiceAccount UID (%s) does not match claim (%s)", account.GetUID(), c.UID)
	}
	return &serviceaccount.ServiceAccountInfo{Namespace: c.Namespace, Name: c.Account, UID: string(c.UID)}, nil
}
