package cluster

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

// Administrator returns the user of the operator and of a session's clients, as kubeadm calls the one of its admin.conf. The
// ClusterRoleBinding kubeadm:cluster-admins lets it do everything.
func Administrator() *api.User {
	u := api.NewUser(administratorName, "kubeadm:cluster-admins", "system:authenticated")
	u.Restricted = true
	return u
}

// Refusal counts the requests of a component that API servers did not allow.
type Refusal struct {
	// User is the component's user name. All kubelets are system:nodes.
	User  string
	Count int
	// First is the error of the first request.
	First error
}

// Refusals returns an entry for each component that has lacked a permission, in the order in which that first happened.
func (c *Cluster) Refusals() []Refusal { return c.refusals }

func (c *Cluster) refused(q authorization.Question, err error) {
	user := q.User.Name
	if strings.HasPrefix(user, "system:node:") {
		user = "system:nodes"
	}
	i := slices.IndexFunc(c.refusals, func(r Refusal) bool { return r.User == user })
	if i < 0 {
		i, c.refusals = len(c.refusals), append(c.refusals, Refusal{User: user, First: err})
	}
	c.refusals[i].Count++
}

// Permissions returns what the store holds now, for decisions that no API server makes.
func (c *Cluster) Permissions() (*authorization.Authorizer, authorization.Source) {
	source := storedPermissions{c}
	return authorization.New(source, c.topology.Minor, c.topology.Gates), source
}

// storedPermissions is the store as an authorization.Source.
type storedPermissions struct{ cluster *Cluster }

func (s storedPermissions) Get(r *api.Resource, namespace, name string) api.Object {
	o, _ := s.cluster.store.Get(r, api.Key(namespace, name))
	return o
}

func (s storedPermissions) Each(r *api.Resource, namespace string, visit func(api.Object) bool) {
	for _, o := range s.cluster.store.List(r, namespace, nil) {
		if !visit(o) {
			return
		}
	}
}

func (s storedPermissions) AnyPodOn(node string, matches func(*corev1.Pod) bool) bool {
	return slices.ContainsFunc(api.Items[*corev1.Pod](s.cluster.store.List(api.Pods, "", nil)), func(pod *corev1.Pod) bool {
		return pod.Spec.NodeName == node && matches(pod)
	})
}

func (s storedPermissions) HasDefaults() bool {
	return slices.ContainsFunc(s.cluster.hosts, func(h *controlPlaneHost) bool {
		return h.apiServer != nil && h.apiServer.server != nil && h.apiServer.server.HasDefaultRoles()
	})
}

func (storedPermissions) Unready() error { return nil }
