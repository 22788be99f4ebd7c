package session

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

// Credentials are what a client has shown. Without a user and a token, the client is the administrator.
type Credentials struct {
	// User and Groups are those of a client certificate.
	User   string
	Groups []string
	// Token is the token of a service account.
	Token string
	// Key signs the tokens that the client gets, and verifies those that it sends. Without one, tokens are passed on as they are.
	Key TokenKey
}

type credentialsKey struct{}

// WithCredentials returns the context for a request that Session.Read is to read as that of a client.
func WithCredentials(ctx context.Context, c Credentials) context.Context {
	return context.WithValue(ctx, credentialsKey{}, c)
}

// An operation has its authenticated user in the headers that an authenticating proxy would set. Those of clients are dropped.
const (
	remoteUser  = "X-Remote-User"
	remoteUID   = "X-Remote-Uid"
	remoteGroup = "X-Remote-Group"
	remoteExtra = "X-Remote-Extra-"
)

// admin is the user of clients that show no other.
var admin = cluster.Administrator()

// authenticate returns the user that credentials prove now.
func (s *Session) authenticate(c Credentials) (*api.User, error) {
	switch {
	case c.User == user.Anonymous:
		return api.NewUser(c.User, user.AllUnauthenticated), nil
	case c.User != "" && slices.Contains(c.Groups, user.AllAuthenticated):
		return api.NewUser(c.User, c.Groups...), nil
	case c.User != "":
		return api.NewUser(c.User, append(slices.Clone(c.Groups), user.AllAuthenticated)...), nil
	case c.Token == "":
		return admin, nil
	}
	_, objects := s.run.Cluster().Permissions()
	u, _, err := tokens.Authenticate(c.Key.unsigned(c.Token), nil, s.Time(), objects)
	if err != nil {
		return nil, apierrors.NewUnauthorized("Unauthorized")
	}
	return u, nil
}

// recordUser writes who makes a request into the headers of its operation. The administrator is named only if it impersonates somebody.
func recordUser(h http.Header, u *api.User) {
	if u == admin && impersonatedIn(h) == nil {
		return
	}
	add := func(name string, values ...string) {
		for _, value := range values {
			h.Add(name, strings.ToValidUTF8(value, "\uFFFD"))
		}
	}
	add(remoteUser, u.Name)
	add(remoteGroup, u.Groups...)
	if u.UID != "" {
		add(remoteUID, u.UID)
	}
	for _, key := range api.SortedKeys(u.Extra) {
		add(remoteExtra+url.PathEscape(key), u.Extra[key]...)
	}
}

// userIn reads a user from headers of four names. It returns nil if they have none.
func userIn(h http.Header, name, uid, group, extraPrefix string) *api.User {
	u := api.NewUser(h.Get(name), slices.Clone(h.Values(group))...)
	u.UID, u.Restricted = h.Get(uid), true
	for _, header := range api.SortedKeys(h) {
		key, ok := strings.CutPrefix(header, extraPrefix)
		if !ok {
			continue
		}
		if key = strings.ToLower(key); u.Extra == nil {
			u.Extra = map[string][]string{}
		}
		if plain, err := url.PathUnescape(key); err == nil {
			key = plain
		}
		u.Extra[key] = append(u.Extra[key], h[header]...)
	}
	if u.Name == "" && u.UID == "" && len(u.Groups)+len(u.Extra) == 0 {
		return nil
	}
	return u
}

func impersonatedIn(h http.Header) *api.User {
	return userIn(h, authenticationv1.ImpersonateUserHeader, authenticationv1.ImpersonateUIDHeader, authenticationv1.ImpersonateGroupHeader,
		authenticationv1.ImpersonateUserExtraHeaderPrefix)
}

// userOf returns the user of an operation, with the one that it impersonates.
func userOf(h http.Header) (*api.User, error) {
	u, as := userIn(h, remoteUser, remoteUID, remoteGroup, remoteExtra), impersonatedIn(h)
	switch {
	case u == nil && (as == nil || as.Name == ""):
		return admin, nil
	case u == nil: // The recording is of a release that allowed everybody everything.
		return api.NewUser(as.Name, append(as.Groups, user.AllAuthenticated)...), nil
	case as != nil && as.Name == "":
		return nil, errNoUser(as)
	}
	u.As = as
	return u, nil
}

func errNoUser(as *api.User) error {
	return apierrors.NewBadRequest(fmt.Sprintf("requested %#v without impersonating a user name", &user.DefaultInfo{UID: as.UID, Groups: as.Groups, Extra: as.Extra}))
}

// urls reads what a URL asks for, as kube-apiserver does before it knows whether it serves it.
var urls = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")} //nolint:staticcheck // its type

// authorizeURL authorizes a request that no API server sees: discovery, and what is not served or makes no sense.
func (s *Session) authorizeURL(r *http.Request, u *api.User) error {
	i, err := urls.NewRequestInfo(r)
	if err != nil {
		return nil //nolint:nilerr // It leads nowhere, and the reply says so.
	}
	q := authorization.Question{User: u, Verb: i.Verb, IsPath: true, Path: i.Path}
	if i.IsResourceRequest {
		q = authorization.Question{User: u, Verb: i.Verb, Group: i.APIGroup, Resource: i.Resource, Subresource: i.Subresource, Namespace: i.Namespace, Name: i.Name}
	}
	_, err = s.authorize(q)
	return err
}

// authorize decides a question by what the store holds, and returns the effective user.
func (s *Session) authorize(q authorization.Question) (u *api.User, err error) {
	authorizer, _ := s.run.Cluster().Permissions()
	if q.User, err = authorizer.Impersonate(q); err != nil {
		return nil, err
	}
	return q.User, authorizer.Require(q)
}

// actingUser returns the flags with which kubectl makes a request as the same user, or nothing if that user may do everything.
func actingUser(u *api.User) (flags []string) {
	if u != nil && u.As != nil {
		u = u.As
	}
	if u == nil || u == admin || !u.Restricted || slices.Contains(u.Groups, user.SystemPrivilegedGroup) {
		return nil
	}
	flags = append(flags, "--as="+u.Name)
	for _, group := range u.Groups {
		flags = append(flags, "--as-group="+group)
	}
	return flags
}
