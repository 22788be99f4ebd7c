package authorization

import (
	"cmp"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Modes of impersonation (endpoints/filters/impersonation). All but the last are constrained: they need the verb impersonate:MODE for
// the user, and impersonate-on:MODE:VERB for the request.
const (
	associatedNode = "associated-node"
	arbitraryNode  = "arbitrary-node"
	account        = "serviceaccount"
	userInfo       = "user-info"
	unconstrained  = ""
)

// Impersonate returns the user for whom a request is made: q.User.As with the groups that the API server adds, or q.User if it
// impersonates nobody. The error is Forbidden.
func (a *Authorizer) Impersonate(q Question) (*api.User, error) {
	if q.User == nil || q.User.As == nil {
		return q.User, nil
	}
	var first error
	for _, mode := range modesFor(q.User) {
		u, err := a.impersonateIn(mode, q)
		if err == nil {
			return u, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

// modesFor returns the modes that can allow an impersonation, in the order in which they are tried.
func modesFor(u *api.User) []string {
	node, isNode := strings.CutPrefix(u.As.Name, nodePrefix)
	isNode = isNode && len(validation.IsDNS1123Subdomain(node)) == 0
	isAccount := func(name string) bool {
		_, _, err := serviceaccount.SplitUsername(name)
		return err == nil
	}
	switch {
	case !isNode && !isAccount(u.As.Name):
		return []string{userInfo, unconstrained}
	case u.As.UID != "" || len(u.As.Groups) > 0 || len(u.As.Extra) > 0:
		return []string{unconstrained}
	case !isNode:
		return []string{account, unconstrained}
	case isAccount(u.Name) && slices.Equal(u.Extra[serviceaccount.NodeNameKey], []string{node}):
		return []string{associatedNode, arbitraryNode, unconstrained}
	}
	return []string{arbitraryNode, unconstrained}
}

func (a *Authorizer) impersonateIn(mode string, request Question) (*api.User, error) {
	wanted := request.User.As
	who := Question{User: request.User, Verb: "impersonate", Resource: "users", Name: wanted.Name}
	var needed []Question
	if mode != unconstrained {
		who.Verb, who.Group = "impersonate:"+mode, authenticationv1.GroupName
		request.Verb = "impersonate-on:" + mode + ":" + request.Verb
		needed = append(needed, request)
	}
	name, groups := who, slices.Clone(wanted.Groups)
	namespace, accountName, err := serviceaccount.SplitUsername(wanted.Name)
	switch {
	case mode == associatedNode:
		name.Resource, name.Name, groups = "nodes", "*", []string{user.NodesGroup}
	case mode == arbitraryNode:
		name.Resource, name.Name, groups = "nodes", strings.TrimPrefix(wanted.Name, nodePrefix), []string{user.NodesGroup}
	case err == nil:
		name.Resource, name.Namespace, name.Name = "serviceaccounts", namespace, accountName
		if len(groups) == 0 {
			groups = serviceaccount.MakeGroupNames(namespace)
		}
	}
	for _, q := range slices.Concat(needed, []Question{name}, details(who, wanted)) {
		if mode != unconstrained && q.Verb == who.Verb && q.Resource == "groups" && q.Name == user.SystemPrivilegedGroup {
			return nil, q.forbidden("impersonating the system:masters group is not allowed")
		}
		if err := a.Require(q); err != nil {
			return nil, err
		}
	}
	everybody := user.AllAuthenticated
	if wanted.Name == user.Anonymous || slices.Contains(groups, user.AllUnauthenticated) {
		everybody = user.AllUnauthenticated
	}
	if !slices.Contains(groups, everybody) {
		groups = append(groups, everybody)
	}
	u := api.NewUser(wanted.Name, groups...)
	u.UID, u.Extra, u.Restricted, u.Step = wanted.UID, wanted.Extra, true, request.User.Step
	return u, nil
}

// details returns the questions about the UID, groups and extra values of the wanted user. who has their user, verb and group.
func details(who Question, wanted *api.User) (all []Question) {
	add := func(group, resource, subresource, name string) {
		all = append(all, Question{User: who.User, Verb: who.Verb, Group: group, Resource: resource, Subresource: subresource, Name: name})
	}
	if wanted.UID != "" {
		add(authenticationv1.GroupName, "uids", "", wanted.UID)
	}
	for _, group := range wanted.Groups {
		add(who.Group, "groups", "", group)
	}
	for _, key := range api.SortedKeys(wanted.Extra) {
		for _, value := range wanted.Extra[key] {
			add(authenticationv1.GroupName, "userextras", key, value)
		}
	}
	return all
}
