package authorization

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Source has the objects from which an Authorizer decides.
type Source interface {
	// Get returns an object, or nil.
	Get(r *api.Resource, namespace, name string) api.Object
	// Each visits the objects of a namespace ("" means all) in key order, until visit returns false.
	Each(r *api.Resource, namespace string, visit func(api.Object) bool)
	// AnyPodOn reports whether a pod that is bound to a node matches.
	AnyPodOn(node string, matches func(*corev1.Pod) bool) bool
	// HasDefaults reports whether the default roles and bindings have been written, so that one that is missing was deleted.
	HasDefaults() bool
	// Unready returns the error for requests that seem forbidden while the Source has not been filled, and otherwise nil.
	Unready() error
}

// Authorizer decides what users may do. A nil Authorizer allows everything.
type Authorizer struct {
	// OnRefusal, if not nil, is told when a request of a component is refused. That leaves out a kubelet's request for an object that it
	// no longer needs or that the Source does not know yet, which happens in every cluster.
	OnRefusal func(q Question, err error)

	source   Source
	minor    int
	defaults *defaults
	// allowed has a bit for each api.Verb that is known to be allowed for all objects in all namespaces.
	allowed map[access]uint16
	// allowedByName has the same for single objects and namespaces, such as a leader's Lease.
	allowedByName map[namedAccess]uint16
}

type namedAccess struct {
	access
	namespace, name string
}

type access struct {
	user        *api.User
	resource    *api.Resource
	subresource string
}

// maxRemembered limits the size of Authorizer.allowed, since clients outside of the simulation are a new user in each request.
const maxRemembered = 4096

// New returns an Authorizer for a minor version. gates are the feature gates that are not at their default.
func New(source Source, minor int, gates map[string]bool) *Authorizer {
	return &Authorizer{
		source: source, minor: cmp.Or(minor, api.DefaultMinor), defaults: defaultsFor(minor, gates),
		allowed: map[access]uint16{}, allowedByName: map[namedAccess]uint16{},
	}
}

// Decides reports whether a resource is one of the four kinds of RBAC.
func Decides(r *api.Resource) bool {
	return r == api.ClusterRoles || r == api.ClusterRoleBindings || r == api.Roles || r == api.RoleBindings
}

// Changed must be called when objects of a resource have changed in the Source.
func (a *Authorizer) Changed(r *api.Resource) {
	if r == api.ClusterRoles || r == api.ClusterRoleBindings {
		clear(a.allowed)
	}
	if Decides(r) {
		clear(a.allowedByName)
	}
}

// trusts reports whether a user may do everything, whatever the roles are.
func (a *Authorizer) trusts(u *api.User) bool {
	return a == nil || u == nil || !u.Restricted || slices.Contains(u.Groups, user.SystemPrivilegedGroup)
}

// verdict is the answer to a Question.
type verdict struct {
	allowed bool
	// by is the binding that allows it, if RBAC does. always says that it does so for all objects in all namespaces.
	by     grant
	always bool
	// nodeReason is the Node authorizer's objection, and unrelated says that it has found no relationship to the object.
	nodeReason string
	unrelated  bool
	// missing are the errors about bindings of the user whose roles don't exist.
	missing []error
}

// reason explains a verdict. From v1.37, each objection begins with the name of its authorizer (authorization/union).
func (a *Authorizer) reason(v *verdict) string {
	switch {
	case v.allowed && v.by.subject != nil:
		return "RBAC: allowed by " + v.by.String()
	case v.allowed:
		return ""
	}
	byNode, byRoles := "node: ", "rbac: "
	if a.minor < 37 {
		byNode, byRoles = "", ""
	}
	var objections []string
	if v.nodeReason != "" {
		objections = append(objections, byNode+v.nodeReason)
	}
	if len(v.missing) > 0 {
		objections = append(objections, byRoles+"RBAC: "+utilerrors.NewAggregate(v.missing).Error())
	}
	return strings.Join(objections, "\n")
}

func (a *Authorizer) decide(q *Question) (v verdict) {
	if a.trusts(q.User) {
		return verdict{allowed: true}
	}
	if node, ok := nodeOf(q.User); ok {
		if v = a.decideForNode(node, q); v.allowed {
			return v
		}
	}
	a.decideByRoles(q, &v)
	return v
}

// Ask answers a question, with the reason that an access review shows.
func (a *Authorizer) Ask(q Question) (allowed bool, reason string) {
	v := a.decide(&q)
	return v.allowed, a.reason(&v)
}

// Require returns the error Forbidden unless the answer to a question is yes.
func (a *Authorizer) Require(q Question) error {
	if v := a.decide(&q); !v.allowed {
		return q.forbidden(a.reason(&v))
	}
	return nil
}

// Authorize implements upstream's interface. It never returns an error.
func (a *Authorizer) Authorize(_ context.Context, attributes authorizer.Attributes) (authorizer.Decision, string, error) {
	allowed, reason := a.Ask(questionFrom(attributes))
	if allowed {
		return authorizer.DecisionAllow, reason, nil
	}
	return authorizer.DecisionNoOpinion, reason, nil
}

// Check returns the error for a request that its user may not make.
func (a *Authorizer) Check(r *api.Request) error {
	if a == nil || r.User == nil || !r.User.Restricted {
		return nil
	}
	key, verb := access{r.User, r.Resource, r.Subresource}, uint16(1)<<r.Verb
	node, isNode := nodeOf(r.User)
	if !isNode && a.allowed[key]&verb != 0 {
		return nil
	}
	q := QuestionOf(r)
	named := namedAccess{key, q.Namespace, q.Name}
	if !isNode && a.allowedByName[named]&verb != 0 {
		return nil
	}
	v := a.decide(&q)
	switch {
	case v.allowed && isNode:
		return a.restrictRequest(node, r)
	case v.always:
		if len(a.allowed) >= maxRemembered {
			clear(a.allowed)
		}
		a.allowed[key] |= verb
		return nil
	case v.allowed:
		if len(a.allowedByName) >= maxRemembered {
			clear(a.allowedByName)
		}
		a.allowedByName[named] |= verb
		return nil
	}
	if err := a.source.Unready(); err != nil {
		return err
	}
	err := q.forbidden(a.reason(&v))
	if !v.unrelated {
		a.refused(q, err)
	}
	return err
}

func (a *Authorizer) refused(q Question, err error) {
	if q.User.Component && a.OnRefusal != nil {
		a.OnRefusal(q, err)
	}
}
