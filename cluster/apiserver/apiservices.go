package apiserver

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

// automanagedLabel marks the APIServices that API servers register: onstart for built-in versions, true for those of definitions
// (kube-aggregator, controllers/autoregister).
const automanagedLabel = "kube-aggregator.kubernetes.io/automanaged"

// apiServiceDefaults are the local APIServices: one for each version that the server serves itself. They only describe it.
func apiServiceDefaults() defaultSet {
	return defaultSet{
		kinds: []*api.Resource{api.APIServices}, triggers: []*api.Resource{api.APIServices, api.CustomResourceDefinitions},
		objects: localAPIServices, period: time.Minute,
		reconcile: func(found, wanted api.Object) api.Object {
			a, spec := api.Shallow(found.(*apiregistrationv1.APIService)), wanted.(*apiregistrationv1.APIService).Spec
			if a.Labels[automanagedLabel] != "true" || api.Equal(&a.Spec, &spec) {
				return nil
			}
			a.Spec = spec
			return a
		},
		obsolete: func(s *Server, o api.Object) bool {
			return o.GetLabels()[automanagedLabel] == "true" && s.cachers[api.CustomResourceDefinitions.ID].ready
		},
		follow: func(s *Server) {
			s.Each(api.APIServices, "", func(o api.Object) bool {
				s.markAvailable(o.(*apiregistrationv1.APIService))
				return true
			})
		},
	}
}

// groupPriority returns the priority of a built-in group (pkg/controlplane/apiserver/aggregator.go and cmd/kube-apiserver/app/aggregator.go),
// or 0 for the group of APIServices, which has none.
func groupPriority(group string) int32 { return groupPriorities[group] }

var groupPriorities = map[string]int32{
	"": 18000, "apps": 17800, "events.k8s.io": 17750, "authentication.k8s.io": 17700, "authorization.k8s.io": 17600, "autoscaling": 17500,
	"batch": 17400, "certificates.k8s.io": 17300, "networking.k8s.io": 17200, "policy": 17100, "rbac.authorization.k8s.io": 17000,
	"storage.k8s.io": 16800, "apiextensions.k8s.io": 16700, "admissionregistration.k8s.io": 16700, "scheduling.k8s.io": 16600,
	"coordination.k8s.io": 16500, "node.k8s.io": 16300, "discovery.k8s.io": 16200, "resource.k8s.io": 16200, "flowcontrol.apiserver.k8s.io": 16100,
}

// versionPriority has the same sources.
func versionPriority(v schema.GroupVersion) int32 {
	return cmp.Or(map[string]int32{
		"v1": 1, "autoscaling/v2": 30, "flowcontrol.apiserver.k8s.io/v1": 21, "resource.k8s.io/v1": 21, "scheduling.k8s.io/v1alpha2": 2,
	}[v.String()], 15)
}

func localAPIServices(s *Server) (all []api.Object) {
	available := registry.LocalAvailability
	available.LastTransitionTime = api.Time(s.process.Wall().Time())
	seen := map[schema.GroupVersion]bool{}
	add := func(v schema.GroupVersion, managed string, group, version int32) {
		if seen[v] || group == 0 {
			return
		}
		seen[v] = true
		all = append(all, &apiregistrationv1.APIService{
			ObjectMeta: metav1.ObjectMeta{Name: v.Version + "." + v.Group, Labels: map[string]string{automanagedLabel: managed}},
			Spec:       apiregistrationv1.APIServiceSpec{Group: v.Group, Version: v.Version, GroupPriorityMinimum: group, VersionPriority: version},
			Status:     apiregistrationv1.APIServiceStatus{Conditions: []apiregistrationv1.APIServiceCondition{available}},
		})
	}
	for _, r := range slices.Concat(api.Resources(), api.Unlisted()) {
		if v := r.GroupVersion(); !seen[v] && r.Served(s.config.Gates) && r.ExistsIn(s.resources.Minor()) {
			add(v, "onstart", groupPriority(v.Group), versionPriority(v))
		}
	}
	for _, name := range api.SortedKeys(s.definitions.known) {
		d := s.definitions.known[name]
		for _, v := range d.Spec.Versions {
			if v.Served {
				add(schema.GroupVersion{Group: d.Spec.Group, Version: v.Name}, "true", 1000, 100) // controller/crdregistration
			}
		}
	}
	return all
}

// markAvailable sets the condition Available. No request is forwarded to a Service, so such an API is available only if the simulation has
// its own server for it.
func (s *Server) markAvailable(a *apiregistrationv1.APIService) {
	wanted := registry.LocalAvailability
	switch {
	case a.Spec.Service == nil:
	case s.metricsAPI != nil && slices.Contains([]string{api.PodMetrics.Group, api.CustomMetrics.Group, api.ExternalMetrics.Group}, a.Spec.Group):
		wanted.Reason, wanted.Message = "Simulated", "the simulation serves this API itself, and does not ask the Service"
	default:
		wanted.Status, wanted.Reason, wanted.Message = apiregistrationv1.ConditionFalse, "NotSimulated", "requests are not forwarded to the Service"
	}
	wanted.LastTransitionTime = api.Time(s.process.Wall().Time())
	next := api.Shallow(a)
	at := slices.IndexFunc(a.Status.Conditions, func(c apiregistrationv1.APIServiceCondition) bool { return c.Type == wanted.Type })
	if at < 0 {
		next.Status.Conditions = api.Append(a.Status.Conditions, wanted)
	} else if c := a.Status.Conditions[at]; c.Status != wanted.Status || c.Reason != wanted.Reason {
		next.Status.Conditions = api.Replace(a.Status.Conditions, at, wanted)
	} else {
		return
	}
	s.updateStatus(next)
}
