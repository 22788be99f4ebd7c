package ingress

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Broken says why an Ingress, a Gateway or an HTTPRoute leads nowhere, or returns "". get looks up other objects.
func Broken(o api.Object, get func(r *api.Resource, key string) (api.Object, bool)) string {
	switch api.ResourceOf(o).Kind {
	case api.Ingresses.Kind:
		return brokenBackend(o.(*networkingv1.Ingress), get)
	case kindGateway:
		return gatewayProblem(o)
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

func brokenBackend(i *networkingv1.Ingress, get func(r *api.Resource, key string) (api.Object, bool)) string {
	for _, p := range allPathsOf(i) {
		to := p.Backend.Service
		if to == nil {
			return "it has a backend that is not a Service"
		}
		if s, ok := get(api.Services, api.Key(i.Namespace, to.Name)); !ok || !hasPort(s.(*corev1.Service), to.Port, nginxPort) {
			return fmt.Sprintf("there is no Service %s with the port %s", to.Name, portText(to.Port))
		}
	}
	return ""
}

// Store has the objects of a cluster.
type Store interface {
	Resources() []*api.Resource
	Get(r *api.Resource, key string) (api.Object, bool)
}

// Assumptions lists what is taken for granted about an Ingress, a Gateway or an HTTPRoute.
func Assumptions(o api.Object, store Store) (all []string) {
	switch api.ResourceOf(o).Kind {
	case api.Ingresses.Kind:
		i := o.(*networkingv1.Ingress)
		if classOf(i) == "" {
			all = append(all, "ingress-nginx ignores it, since it has no ingressClassName and no IngressClass was the default when it was created")
		}
		all = append(all, ingressAssumptions(i)...)
	case kindRoute:
		if spec, _ := specOf[routeSpec](o); spec.rejection() != "" { // Unsupported reports the error.
			all = append(all, spec.rejection()+"; it is served here nevertheless")
		}
	case kindGateway:
		spec, _ := specOf[gatewaySpec](o) // Unsupported reports the error.
		if !hasGatewayClass(store, spec.GatewayClassName) {
			all = append(all, "there is no GatewayClass "+spec.GatewayClassName+": it is assumed to have been installed with the controller")
		}
		if slices.ContainsFunc(spec.Listeners, func(l listener) bool { return l.Protocol == "HTTPS" }) {
			all = append(all, assumedTLS)
		}
	}
	return all
}

const assumedTLS = "TLS is not simulated: requests are served as if they came over HTTPS with a valid certificate"

func ingressAssumptions(i *networkingv1.Ingress) (all []string) {
	if protocol := annotation(i, "backend-protocol"); protocol != "" && protocol != "HTTP" {
		all = append(all, "backend-protocol "+protocol+" is not simulated: the pods are assumed to speak it, and a real controller answers 502 if they don't")
	}
	if len(i.Spec.TLS) > 0 || isSet(i, "force-ssl-redirect") || isSet(i, "ssl-passthrough") {
		all = append(all, assumedTLS)
	}
	for _, p := range pathsOf(i) {
		if api.Deref(p.PathType, "") != networkingv1.PathTypeImplementationSpecific && strings.ContainsFunc(p.Path, isSpecial) {
			return append(all, "the admission webhook of ingress-nginx rejects the path "+p.Path+
				" unless its pathType is ImplementationSpecific; strict-validate-path-type is assumed to be off")
		}
	}
	return all
}

// isSpecial reports whether a character is forbidden in paths of the types Exact and Prefix (inspector/rules.go, validPathType).
func isSpecial(r rune) bool {
	return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-/", r)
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
