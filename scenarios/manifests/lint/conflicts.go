package lint

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// demand is something that a controller gives to only one object: an address, the requests for a path, or the ownership of a Secret.
type demand struct {
	// what names it. Demands in different scopes do not compete.
	what, scope string
	// purpose is not empty if objects with the same purpose can share it.
	purpose string
	// exception is not empty if users choose the purpose in order to share it. It continues the text of the mistake.
	exception string
	// backends is the selector of a Service that MetalLB serves, if its traffic must stay on the node.
	backends string
}

// sharesWith reports whether two objects can both have what they ask for. Otherwise it returns the end of the mistake's text.
func (d demand) sharesWith(other demand) (exception string, ok bool) {
	if d.purpose == "" || d.purpose != other.purpose {
		return d.exception, false
	}
	switch {
	case d.backends == other.backends:
		return "", true
	case d.backends == "" || other.backends == "":
		return ", because only one has externalTrafficPolicy: Local", false
	}
	return ", because they have externalTrafficPolicy: Local and their selectors differ", false
}

func (d *Change) addressConflicts() []Mistake {
	return conflicts(d, d.servicesBesideNewAddresses(), demandedAddresses)
}

func (d *Change) pathConflicts() []Mistake   { return conflicts(d, nil, demandedPaths) }
func (d *Change) secretConflicts() []Mistake { return conflicts(d, nil, demandedSecret) }

// conflicts returns the objects of one type that newly ask for what another one has. others are objects of other targets.
func conflicts[T api.Object](d *Change, others []api.Object, demands func(T) []demand) (all []Mistake) {
	demandsOf := func(o api.Object) []demand {
		if typed, ok := o.(T); ok {
			return demands(typed)
		}
		return nil
	}
	before := byRef(d.Before)
	type holder struct {
		ref    reports.Ref
		wanted demand
		isNew  bool
	}
	holders := map[demand]holder{}
	maps.Copy(before, byRef(others))
	for _, o := range slices.Concat(others, d.kept()) {
		ref := refs.Of(o)
		for _, wanted := range demandsOf(o) {
			key := demand{what: wanted.what, scope: wanted.scope}
			isSame := func(old demand) bool {
				return old.what == key.what && old.scope == key.scope && (wanted.exception == "" || old == wanted)
			}
			second := holder{ref, wanted, !slices.ContainsFunc(demandsOf(before[ref]), isSame)}
			first, isTaken := holders[key]
			if !isTaken {
				holders[key] = second
				continue
			}
			exception, isShared := wanted.sharesWith(first.wanted)
			if first.ref == ref || !first.isNew && !second.isNew || isShared {
				continue
			}
			if !second.isNew {
				first, second = second, first
			}
			text := "asks for " + key.what + ", as " + refs.Title(first.ref) + " does; only one of them can have it" + exception
			all = append(all, Mistake{Object: second.ref, Part: first.ref.String(), Others: []reports.Ref{first.ref}, Text: text})
		}
	}
	return all
}

// servicesBesideNewAddresses returns the Services of other targets, if a Service newly asks for an address. That reads those targets.
func (d *Change) servicesBesideNewAddresses() (all []api.Object) {
	before := byRef(d.Before)
	for _, s := range ofType[*corev1.Service](d.After) {
		old, existed := before[refs.Of(s)].(*corev1.Service)
		if wanted := demandedAddresses(s); len(wanted) == 0 || existed && slices.Equal(wanted, demandedAddresses(old)) {
			continue
		}
		for _, other := range d.servicesOfOthers(refs.Of(s)) {
			all = append(all, other)
		}
		break
	}
	return all
}

func demandedAddresses(s *corev1.Service) (all []demand) {
	if s.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return nil
	}
	list := cmp.Or(addressesForMetalLB(s), s.Annotations["lbipam.cilium.io/ips"])
	for text := range strings.SplitSeq(cmp.Or(list, s.Spec.LoadBalancerIP), ",") {
		address, err := netip.ParseAddr(strings.TrimSpace(text))
		if err != nil || address.IsUnspecified() { // kube-vip takes 0.0.0.0 for DHCP.
			continue
		}
		for _, p := range s.Spec.Ports {
			what := fmt.Sprintf("the port %d/%s of the address %s", p.Port, cmp.Or(p.Protocol, corev1.ProtocolTCP), address)
			all = append(all, demand{what: what, scope: api.Deref(s.Spec.LoadBalancerClass, "")})
		}
		all = append(all, sharedAddress(s, address))
	}
	return all
}

// sharedAddress follows sharingOK and BackendKey in MetalLB. Services without its annotations may belong to another load balancer.
func sharedAddress(s *corev1.Service, address netip.Addr) demand {
	d := demand{
		what: "the address " + address.String(), scope: api.Deref(s.Spec.LoadBalancerClass, ""), purpose: "another load balancer",
		exception: ", unless both have the same annotation metallb.io/allow-shared-ip",
	}
	if hasAnnotationOfMetalLB(s) {
		d.purpose = cmp.Or(s.Annotations["metallb.io/allow-shared-ip"], s.Annotations["metallb.universe.tf/allow-shared-ip"])
		if s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal {
			d.backends = labels.Set(s.Spec.Selector).String()
		}
	}
	return d
}

// demandedPaths takes the annotations for a scope, because they may divide the requests, as those of a canary do.
func demandedPaths(ingress *networkingv1.Ingress) (all []demand) {
	notes := maps.Clone(ingress.Annotations)
	delete(notes, corev1.LastAppliedConfigAnnotation)
	scope := fmt.Sprint(api.Deref(ingress.Spec.IngressClassName, ""), len(ingress.Spec.TLS) > 0, notes)
	for _, rule := range ingress.Spec.Rules {
		if rule.Host == "" || rule.HTTP == nil {
			continue
		}
		for _, p := range rule.HTTP.Paths {
			if p.Backend.Service != nil {
				all = append(all, demand{
					what:    "the requests to " + rule.Host + p.Path,
					scope:   scope + string(api.Deref(p.PathType, "")),
					purpose: api.Key(ingress.Namespace, p.Backend.Service.Name),
				})
			}
		}
	}
	return all
}

// demandedSecret returns the Secret that an ExternalSecret owns.
func demandedSecret(o *api.Custom) []demand {
	if r := api.ResourceOf(o); r.Group != "external-secrets.io" || r.Kind != "ExternalSecret" {
		return nil
	}
	name, _, _ := unstructured.NestedString(o.Fields, "spec", "target", "name")
	policy, _, _ := unstructured.NestedString(o.Fields, "spec", "target", "creationPolicy")
	if policy != "" && policy != "Owner" {
		return nil
	}
	return []demand{{what: refs.Title(refs.To(api.Secrets, api.Key(o.GetNamespace(), cmp.Or(name, o.GetName()))))}}
}
