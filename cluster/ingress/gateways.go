package ingress

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Kinds of the Gateway API, and reasons of its conditions.
const (
	kindClass   = "GatewayClass"
	kindGateway = "Gateway"
	kindRoute   = "HTTPRoute"
	kindGrant   = "ReferenceGrant"

	reasonNotFound     = "BackendNotFound"
	reasonNotPermitted = "RefNotPermitted"
	reasonInvalidKind  = "InvalidKind"
	reasonUnsupported  = "UnsupportedValue"
	reasonNoParent     = "NoMatchingParent"
	reasonNotAllowed   = "NotAllowedByListeners"
	reasonNoHostname   = "NoMatchingListenerHostname"
)

// The following types have the fields that are simulated, and with the type any those that make no difference here.

type gatewaySpec struct {
	GatewayClassName string
	Listeners        []listener
	Infrastructure   any
}

type listener struct {
	Name, Hostname, Protocol string
	Port                     int32
	TLS                      any
	AllowedRoutes            struct {
		Kinds      []reference
		Namespaces struct {
			From     string
			Selector *metav1.LabelSelector
		}
	}
}

type reference struct {
	Group       string `json:"group,omitempty"`
	Kind        string `json:"kind,omitempty"`
	Namespace   string `json:"namespace,omitempty"`
	Name        string `json:"name"`
	SectionName string `json:"sectionName,omitempty"`
	Port        int32  `json:"port,omitempty"`
}

type routeSpec struct {
	ParentRefs []reference
	Hostnames  []string
	Rules      []routeRule
}

type routeRule struct {
	Name        string
	Matches     []match
	Filters     []filter
	BackendRefs []struct {
		reference
		Weight  *uint32
		Filters []filter
	}
	Timeouts struct{ Request, BackendRequest metav1.Duration }
}

type match struct {
	Path                 struct{ Type, Value string }
	Method               string
	Headers, QueryParams []any
}

type filter struct{ Type, RequestHeaderModifier, ResponseHeaderModifier, URLRewrite, CORS any }

type grantSpec struct{ From, To []reference }

// specOf decodes the spec of a custom object. Unknown fields are an error.
func specOf[T any](o api.Object) (spec T, err error) {
	data, err := json.Marshal(o.(*api.Custom).Fields["spec"])
	if err != nil {
		return spec, err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	err = d.Decode(&spec)
	return spec, err
}

// gateway returns the spec of a Gateway, and whether the controller handles it.
func (c *Controller) gateway(namespace, name string) (gatewaySpec, bool) {
	o := c.get(kindGateway, namespace, name)
	if o == nil {
		return gatewaySpec{}, false
	}
	spec, err := specOf[gatewaySpec](o)
	return spec, err == nil && slices.Contains(c.config.Classes, spec.GatewayClassName)
}

// attachment is the relation of a route to one of the controller's Gateways.
type attachment struct {
	parent  reference
	hosts   []string
	refusal string // the reason if there are no hosts
}

func (c *Controller) attach(namespace string, route *routeSpec) (all []attachment) {
	for _, parent := range route.ParentRefs {
		home := cmp.Or(parent.Namespace, namespace)
		gateway, handled := c.gateway(home, parent.Name)
		if !handled || cmp.Or(parent.Kind, kindGateway) != kindGateway {
			continue
		}
		a := attachment{parent: parent, refusal: reasonNoParent}
		for _, l := range gateway.Listeners {
			switch {
			case cmp.Or(parent.SectionName, l.Name) != l.Name, cmp.Or(parent.Port, l.Port) != l.Port:
			case c.admits(&l, home, namespace):
				a.hosts, a.refusal = append(a.hosts, intersect(l.Hostname, route.Hostnames)...), reasonNoHostname
			case a.refusal == reasonNoParent:
				a.refusal = reasonNotAllowed
			}
		}
		if len(a.hosts) > 0 {
			a.refusal = ""
		}
		all = append(all, a)
	}
	return all
}

// admits reports whether a listener of a Gateway in the namespace home accepts HTTPRoutes of a namespace.
func (c *Controller) admits(l *listener, home, namespace string) bool {
	switch allowed := &l.AllowedRoutes; {
	case len(allowed.Kinds) > 0 && !slices.ContainsFunc(allowed.Kinds, func(r reference) bool { return r.Kind == kindRoute }):
		return false
	case allowed.Namespaces.From == "Selector":
		selector, err := metav1.LabelSelectorAsSelector(allowed.Namespaces.Selector)
		o := c.get(api.Namespaces.Kind, "", namespace)
		return err == nil && o != nil && selector.Matches(labels.Set(o.GetLabels()))
	default:
		return allowed.Namespaces.From == "All" || home == namespace
	}
}

// intersect returns the host names that both a listener and a route accept.
func intersect(listener string, route []string) (both []string) {
	if len(route) == 0 {
		return []string{listener}
	}
	for _, host := range route {
		if matchesHost(listener, host, true) {
			both = append(both, host)
		} else if matchesHost(host, listener, true) {
			both = append(both, listener)
		}
	}
	return both
}

func (c *Controller) routeRules() (all []*rule) {
	for _, o := range c.list(kindRoute) {
		spec, err := specOf[routeSpec](o)
		if err != nil {
			continue // Unsupported reports it.
		}
		var hosts []string
		for _, a := range c.attach(o.GetNamespace(), &spec) {
			hosts = append(hosts, a.hosts...)
		}
		for _, r := range spec.Rules {
			all = append(all, r.expand(hosts, c.backendsOf(o.GetNamespace(), &r))...)
		}
	}
	return all
}

// expand returns a rule for each host and each match that a simulated request can meet.
func (r *routeRule) expand(hosts []string, backends []backend) (all []*rule) {
	timeout := cmp.Or(max(r.Timeouts.BackendRequest.Duration, 0), max(r.Timeouts.Request.Duration, 0), defaultTimeoutSeconds*time.Second)
	matches := r.Matches
	if len(matches) == 0 {
		matches = []match{{}}
	}
	for _, m := range matches {
		if cmp.Or(m.Method, "GET") != "GET" || len(m.Headers)+len(m.QueryParams) > 0 {
			continue
		}
		t := byElements
		if m.Path.Type == "Exact" {
			t = exactly
		}
		for _, host := range hosts {
			all = append(all, &rule{host: host, path: cmp.Or(m.Path.Value, "/"), pathType: t, route: true, backends: backends, tries: 1, timeout: timeout})
		}
	}
	return all
}

func (c *Controller) backendsOf(namespace string, r *routeRule) (all []backend) {
	for _, to := range r.BackendRefs {
		b := c.backend(cmp.Or(to.Namespace, namespace), to.Name, to.Port, "")
		switch b.weight = int64(api.Deref(to.Weight, 1)); {
		case to.Group != "" || cmp.Or(to.Kind, api.Services.Kind) != api.Services.Kind:
			b.invalid = reasonInvalidKind
		case cmp.Or(to.Namespace, namespace) != namespace && !c.granted(namespace, to.reference):
			b.invalid = reasonNotPermitted
		case b.isExternal(): // The Gateway API advises controllers not to support these (CVE-2021-25740).
			b.invalid, b.external = reasonUnsupported, endpoint{}
		}
		all = append(all, b)
	}
	return all
}

// granted reports whether a ReferenceGrant lets the routes of a namespace use a Service of another one.
func (c *Controller) granted(namespace string, service reference) bool {
	return slices.ContainsFunc(c.list(kindGrant), func(o api.Object) bool {
		grant, err := specOf[grantSpec](o)
		return err == nil && o.GetNamespace() == service.Namespace &&
			slices.Contains(grant.From, reference{Group: gatewayGroup, Kind: kindRoute, Namespace: namespace}) &&
			slices.ContainsFunc(grant.To, func(r reference) bool {
				return r.Kind == api.Services.Kind && cmp.Or(r.Name, service.Name) == service.Name
			})
	})
}
