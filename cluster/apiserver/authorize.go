package apiserver

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

// defaultRoles are the roles and bindings of a new cluster.
func defaultRoles() defaultSet {
	return defaultSet{
		kinds:     []*api.Resource{api.ClusterRoles, api.ClusterRoleBindings, api.Roles, api.RoleBindings},
		objects:   func(s *Server) []api.Object { return authorization.Defaults(s.resources.Minor(), s.config.Gates) },
		reconcile: authorization.Reconcile,
	}
}

// HasDefaultRoles reports whether the server has seen that the default roles and bindings were written.
func (s *Server) HasDefaultRoles() bool {
	return s.hasDefaults(api.ClusterRoles) && s.hasDefaults(api.ClusterRoleBindings) && s.hasDefaults(api.Roles) && s.hasDefaults(api.RoleBindings)
}

// impersonate returns the request as its effective user makes it. The client's request is not changed.
func (s *Server) impersonate(r *api.Request) (*api.Request, error) {
	if r.User == nil || r.User.As == nil {
		return r, nil
	}
	u, err := s.authorizer.Impersonate(authorization.QuestionOf(r))
	if err != nil {
		return r, err
	}
	made := *r
	made.User = u
	return &made, nil
}

// authorize returns an error unless the user may make the request.
func (s *Server) authorize(r *api.Request) error {
	if len(s.demand.writers) > 0 && s.HasDefaultRoles() != s.hadDefaultRoles {
		s.hadDefaultRoles = !s.hadDefaultRoles
		s.authorizer.Changed(api.ClusterRoles)
	}
	return s.authorizer.Check(r)
}

// mayCreate returns an error unless the user of a patch or update may also create the object, as the request is about to.
func (s *Server) mayCreate(r *api.Request) error {
	q := authorization.QuestionOf(r)
	q.Verb = api.VerbCreate.String()
	return s.authorizer.Require(q)
}

// caches is the authorization.Source of a server.
type caches struct{ *Server }

func (c caches) HasDefaults() bool { return c.HasDefaultRoles() }

func (c caches) AnyPodOn(node string, matches func(*corev1.Pod) bool) bool {
	return c.cachers[api.Pods.ID].cache.AnyIndexed(node, func(o api.Object) bool { return matches(o.(*corev1.Pod)) })
}

// Unready asks clients to try again until the caches have been filled once. A real server is not ready until then, and gets no requests.
func (c caches) Unready() error {
	for _, r := range [...]*api.Resource{api.ClusterRoles, api.ClusterRoleBindings, api.Roles, api.RoleBindings, api.Pods} {
		if cacher := c.cachers[r.ID]; cacher.generation == 0 {
			return cacher.unready()
		}
	}
	return nil
}
