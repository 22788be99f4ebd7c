package gate

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// read is like rest.Front.Read for a request of the guest.
func (g *Program) read(o *turns.Output) (*rest.Call, *rest.Reply) {
	address, err := url.ParseRequestURI(o.URL)
	if err != nil {
		address = &url.URL{} // It leads nowhere.
	}
	r := &http.Request{Method: o.Method, URL: address, Header: o.Header.HTTP()}
	user, err := g.userOf(o.Header)
	if err != nil {
		return nil, rest.Refusal(err)
	}
	call, reply := g.Front.Read(r, o.Body, user)
	if call != nil {
		g.eventNames.separate(call.Request())
		if g.Jobs != nil {
			g.Jobs.Mark(call.Request())
		}
	}
	return call, reply
}

// userOf returns the guest's user, with the one that a request impersonates. API servers decide whether it may.
func (g *Program) userOf(fields turns.Header) (user *api.User, err error) {
	if i := slices.IndexFunc(fields, func(f turns.Field) bool { return f.Name == "Authorization" }); i >= 0 && g.Network != nil {
		user, err = g.Network.Identify(fields[i].Value)
	} else if user = g.User; g.Authenticate != nil {
		user, err = g.Authenticate()
	}
	if err != nil {
		return nil, apierrors.NewUnauthorized(err.Error())
	}
	if !slices.ContainsFunc(fields, func(f turns.Field) bool { return strings.HasPrefix(f.Name, "Impersonate-") }) {
		return user, nil
	}
	h := fields.HTTP()
	as := api.User{UID: h.Get(authenticationv1.ImpersonateUIDHeader), Groups: h.Values(authenticationv1.ImpersonateGroupHeader)}
	for _, name := range api.SortedKeys(h) {
		if key, isExtra := strings.CutPrefix(name, authenticationv1.ImpersonateUserExtraHeaderPrefix); isExtra {
			if as.Extra == nil {
				as.Extra = map[string][]string{}
			}
			if plain, err := url.PathUnescape(key); err == nil {
				key = plain
			}
			as.Extra[strings.ToLower(key)] = h[name]
		}
	}
	name := h.Get(authenticationv1.ImpersonateUserHeader)
	switch {
	case name != "":
		user = new(*user)
		user.As = api.NewUser(name, as.Groups...)
		user.As.UID, user.As.Extra, user.As.Restricted = as.UID, as.Extra, true
	case as.UID != "" || len(as.Groups)+len(as.Extra) > 0:
		return nil, apierrors.NewBadRequest("requested a UID, groups or extras without impersonating a user name")
	}
	return user, nil
}
