package ingress

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Broken says why an Ingress or an HTTPRoute leads nowhere, or returns "". get looks up other objects.
func Broken(o api.Object, get func(r *api.Resource, key string) (api.Object, bool)) string {
	switch api.ResourceOf(o).Kind {
	case api.Ingresses.Kind:
		for _, p := range pathsOf(o.(*networkingv1.Ingress)) {
			to := p.Backend.Service
			if to == nil {
				return "it has a backend that is not a Service"
			}
			if s, ok := get(api.Services, api.Key(o.GetNamespace(), to.Name)); !ok || !hasPort(s.(*corev1.Service), to.Port.Number, to.Port.Name) {
				return fmt.Sprintf("there is no Service %s with the port %s", to.Name, cmp.Or(to.Port.Name, fmt.Sprint(to.Port.Number)))
			}
		}
	case kindRoute:
		spec, _ := specOf[routeSpec](o) // Unsupported reports the error.
		parents := statusOf(o).Parents
		if len(parents) < max(len(spec.ParentRefs), 1) {
			return "it is not attached to every Gateway in its parentRefs: do they exist?"
		}
		for _, p := range parents {
			for _, c := range p.Conditions {
				if c.Status != metav1.ConditionTrue {
					return fmt.Sprintf("its condition %s is false for Gateway %s: %s", c.Type, p.ParentRef.Name, c.Reason)
				}
			}
		}
	}
	return ""
}

// Store has the objects of a cluster.
type Store interface {
	Resources() []*api.Resource
	Get(r *api.Resource, key string) (api.Object, bool)
}

// Assumptions lists what is taken for granted about an Ingress or a Gateway.
func Assumptions(o api.Object, store Store) (all []string) {
	secure := false
	switch api.ResourceOf(o).Kind {
	case api.Ingresses.Kind:
		i := o.(*networkingv1.Ingress)
		secure = len(i.Spec.TLS) > 0 || isSet(i, "force-ssl-redirect") || isSet(i, "ssl-passthrough")
		if protocol := annotation(i, "backend-protocol"); protocol != "" && protocol != "HTTP" {
			all = append(all, "backend-protocol "+protocol+" is not simulated: the pods are assumed to speak it, and a real controller answers 502 if they don't")
		}
		if classOf(i) == "" {
			all = append(all, "it has no class, and is served as if the controller's were the default one")
		}
	case kindGateway:
		spec, _ := specOf[gatewaySpec](o) // Unsupported reports the error.
		secure = slices.ContainsFunc(spec.Listeners, func(l listener) bool { return l.Protocol == "HTTPS" })
		if !hasGatewayClass(store, spec.GatewayClassName) {
			all = append(all, "there is no GatewayClass "+spec.GatewayClassName+": it is assumed to have been installed with the controller")
		}
	}
	if secure {
		all = append(all, "TLS is not simulated: requests are served as if they came over HTTPS with a valid certificate")
	}
	return all
}

func hasGatewayClass(store Store, name string) bool {
	return slices.ContainsFunc(store.Resources(), func(r *api.Resource) bool {
		if r.Group != gatewayGroup || r.Kind != kindClass {
			return false
		}
		_, ok := store.Get(r, name)
		return ok
	})
}
