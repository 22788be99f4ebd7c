package ingress

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Handles reports whether the controller handles objects of a resource.
func Handles(r *api.Resource) bool {
	return r == api.Ingresses || r == api.IngressClasses ||
		r.Group == gatewayGroup && slices.Contains([]string{kindClass, kindGateway, kindRoute, kindGrant}, r.Kind)
}

// Unsupported returns an error if an object of such a resource has another class, or relies on something that is not simulated.
func (s *Settings) Unsupported(o api.Object) error {
	switch api.ResourceOf(o).Kind {
	case api.Ingresses.Kind:
		i := o.(*networkingv1.Ingress)
		return cmp.Or(s.checkClass(cmp.Or(classOf(i), s.Classes[0])), checkAnnotations(i), checkPaths(i))
	case kindGateway:
		spec, err := specOf[gatewaySpec](o)
		return cmp.Or(unreadable(err), s.checkClass(spec.GatewayClassName), spec.check())
	case kindRoute:
		spec, err := specOf[routeSpec](o)
		return cmp.Or(unreadable(err), spec.check())
	case kindGrant:
		_, err := specOf[grantSpec](o)
		return unreadable(err)
	}
	return s.checkClass(o.GetName())
}

func (s *Settings) checkClass(class string) error {
	if slices.Contains(s.Classes, class) {
		return nil
	}
	return fmt.Errorf("the class %q is not among the ingress controller's classes: %s", class, strings.Join(s.Classes, ", "))
}

func unreadable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("its spec is invalid or not simulated: %s", strings.TrimPrefix(err.Error(), "json: "))
}

// CheckDeletion returns an error if the effect of deleting such an object is not simulated. Without its class, ingress-nginx keeps
// the Ingresses that it knows until it restarts, and ignores new ones.
func CheckDeletion(o api.Object) error {
	if kind := api.ResourceOf(o).Kind; kind == kindClass || kind == api.IngressClasses.Kind {
		return errors.New("deleting a class of the ingress controller is not simulated")
	}
	return nil
}

// checkPaths refuses paths that are not regular expressions of Go. Another Ingress can make them count as such.
func checkPaths(i *networkingv1.Ingress) error {
	for _, p := range pathsOf(i) {
		if _, err := compilePath(p.Path); err != nil {
			return fmt.Errorf("the regular expression in the path %s is invalid or not simulated", p.Path)
		}
	}
	return nil
}

func (g *gatewaySpec) check() error {
	for _, l := range g.Listeners {
		if on := fmt.Sprintf("%s on port %d", l.Protocol, l.Port); on != "HTTP on port 80" && on != "HTTPS on port 443" {
			return fmt.Errorf("listener %s: %s is not simulated, only HTTP on 80 and HTTPS on 443", l.Name, on)
		}
	}
	return nil
}

func (s *routeSpec) check() error {
	for _, parent := range s.ParentRefs {
		if !parent.isGateway() {
			return fmt.Errorf("parents of kind %s are not simulated", strings.Trim(parent.Kind+"."+parent.Group, "."))
		}
	}
	for _, r := range s.Rules {
		filters := slices.Clone(r.Filters)
		for _, to := range r.BackendRefs {
			filters = append(filters, to.Filters...)
		}
		if at := slices.IndexFunc(filters, func(f filter) bool { return f.RequestRedirect != nil || f.ExtensionRef != nil }); at >= 0 {
			return fmt.Errorf("the filter %v is not simulated", filters[at].Type)
		}
		for _, m := range r.Matches {
			if t := m.Path.Type; t != "" && t != "PathPrefix" && t != "Exact" {
				return fmt.Errorf("paths of type %s are not simulated", t)
			}
		}
	}
	return nil
}
