package coredns

import (
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
)

// Objects are those of a cluster.
type Objects interface {
	// Get returns nil if there is no such object.
	Get(r *api.Resource, namespace, name string) api.Object
	Each(r *api.Resource, namespace string, visit func(api.Object) bool)
}

// AnswerFrom returns what a server with current caches would answer about a name of the cluster. It is for clusters that run none.
func AnswerFrom(o Objects, q dns.Question) *dns.Response { return answer(stored{o}, q) }

// stored is a directory without reverse lookups.
type stored struct{ Objects }

func (s stored) hasNamespace(name string) bool { return s.Get(api.Namespaces, "", name) != nil }

func (s stored) service(namespace, name string) *corev1.Service {
	service, _ := s.Get(api.Services, namespace, name).(*corev1.Service)
	return service
}

func (s stored) slices(namespace, service string) (all []*discoveryv1.EndpointSlice) {
	s.Each(api.EndpointSlices, namespace, func(o api.Object) bool {
		if o.GetLabels()[discoveryv1.LabelServiceName] == service {
			all = append(all, o.(*discoveryv1.EndpointSlice))
		}
		return true
	})
	return all
}

func (stored) withAddress(string) []api.Object { return nil }
