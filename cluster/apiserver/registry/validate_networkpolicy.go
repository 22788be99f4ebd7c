package registry

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	unversioned "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"
)

var (
	networkPolicyProtocols = []corev1.Protocol{corev1.ProtocolTCP, corev1.ProtocolUDP, corev1.ProtocolSCTP}
	networkPolicyTypes     = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress}
)

// checkStoredSelector is checkSelector. If lenient, it accepts the invalid label values that old versions of Kubernetes stored.
func checkStoredSelector(s *metav1.LabelSelector, lenient bool, path *field.Path) field.ErrorList {
	if !lenient {
		return checkSelector(s, path)
	}
	return unversioned.ValidateLabelSelector(s, unversioned.LabelSelectorValidationOptions{AllowInvalidLabelValueInSelector: true}, path)
}

// eachTrafficRule calls visit with the ports and the peers of each ingress and egress rule.
func eachTrafficRule(p *networkingv1.NetworkPolicy, visit func([]networkingv1.NetworkPolicyPort, *field.Path, []networkingv1.NetworkPolicyPeer, *field.Path)) {
	for i, r := range p.Spec.Ingress {
		at := specPath.Child("ingress").Index(i)
		visit(r.Ports, at.Child("ports"), r.From, at.Child("from"))
	}
	for i, r := range p.Spec.Egress {
		at := specPath.Child("egress").Index(i)
		visit(r.Ports, at.Child("ports"), r.To, at.Child("to"))
	}
}

// eachPolicyCIDR calls visit with each range of addresses that a policy names, including exceptions.
func eachPolicyCIDR(p *networkingv1.NetworkPolicy, visit func(cidr string, at *field.Path)) {
	eachTrafficRule(p, func(_ []networkingv1.NetworkPolicyPort, _ *field.Path, peers []networkingv1.NetworkPolicyPeer, list *field.Path) {
		for i, peer := range peers {
			if peer.IPBlock == nil {
				continue
			}
			at := list.Index(i).Child("ipBlock")
			visit(peer.IPBlock.CIDR, at.Child("cidr"))
			for k, cidr := range peer.IPBlock.Except {
				visit(cidr, at.Child("except").Index(k))
			}
		}
	})
}

// validateNetworkPolicy validates a policy. An update may keep the ambiguous ranges of old, which is nil on create.
func validateNetworkPolicy(p, old *networkingv1.NetworkPolicy) field.ErrorList {
	var stored []string
	lenient := false
	if old != nil {
		eachPolicyCIDR(old, func(cidr string, _ *field.Path) { stored = append(stored, cidr) })
		lenient = len(checkSelector(&old.Spec.PodSelector, nil)) > 0
	}
	errs := checkStoredSelector(&p.Spec.PodSelector, lenient, specPath.Child("podSelector"))
	eachTrafficRule(p, func(ports []networkingv1.NetworkPolicyPort, portsAt *field.Path, peers []networkingv1.NetworkPolicyPeer, peersAt *field.Path) {
		for i := range ports {
			errs = append(errs, validatePolicyPort(&ports[i], portsAt.Index(i))...)
		}
		for i := range peers {
			errs = append(errs, validatePolicyPeer(&peers[i], lenient, stored, peersAt.Index(i))...)
		}
	})
	at := specPath.Child("policyTypes")
	if len(p.Spec.PolicyTypes) > len(networkPolicyTypes) {
		return append(errs, field.Invalid(at, p.Spec.PolicyTypes, "may not specify more than two policyTypes"))
	}
	for i, t := range p.Spec.PolicyTypes {
		if !slices.Contains(networkPolicyTypes, t) {
			errs = append(errs, field.NotSupported(at.Index(i), t, networkPolicyTypes))
		}
	}
	return errs
}

func validatePolicyPort(p *networkingv1.NetworkPolicyPort, at *field.Path) field.ErrorList {
	errs := optionalOneOf(p.Protocol, networkPolicyProtocols, at, "protocol")
	if p.Port != nil {
		errs = append(errs, checkPortOrName(*p.Port, at.Child("port"))...)
	}
	switch end := at.Child("endPort"); {
	case p.EndPort == nil:
	case p.Port == nil:
		errs = append(errs, field.Invalid(end, *p.EndPort, "may not be specified when `port` is not specified"))
	case p.Port.Type != intstr.Int:
		errs = append(errs, field.Invalid(end, *p.EndPort, "may not be specified when `port` is non-numeric"))
	default:
		if *p.EndPort < p.Port.IntVal {
			errs = append(errs, field.Invalid(end, *p.EndPort, "must be greater than or equal to `port`"))
		}
		errs = append(errs, checkPort(*p.EndPort, end)...)
	}
	return errs
}

func validatePolicyPeer(p *networkingv1.NetworkPolicyPeer, lenient bool, stored []string, at *field.Path) field.ErrorList {
	errs := checkStoredSelector(p.PodSelector, lenient, at.Child("podSelector"))
	errs = append(errs, checkStoredSelector(p.NamespaceSelector, lenient, at.Child("namespaceSelector"))...)
	if p.IPBlock != nil {
		errs = append(errs, validateIPBlock(p.IPBlock, stored, at.Child("ipBlock"))...)
	}
	switch selects := p.PodSelector != nil || p.NamespaceSelector != nil; {
	case !selects && p.IPBlock == nil:
		errs = append(errs, field.Required(at, "must specify a peer"))
	case selects && p.IPBlock != nil:
		errs = append(errs, field.Forbidden(at, "may not specify both ipBlock and another peer"))
	}
	return errs
}

func validateIPBlock(b *networkingv1.IPBlock, stored []string, at *field.Path) field.ErrorList {
	if b.CIDR == "" {
		return field.ErrorList{field.Required(at.Child("cidr"), "")}
	}
	errs := checkLegacyCIDR(at.Child("cidr"), b.CIDR, stored)
	_, outer, err := netutils.ParseCIDRSloppy(b.CIDR)
	if err != nil {
		return errs
	}
	outerBits, _ := outer.Mask.Size()
	for i, cidr := range b.Except {
		path := at.Child("except").Index(i)
		errs = append(errs, checkLegacyCIDR(path, cidr, stored)...)
		if _, inner, err := netutils.ParseCIDRSloppy(cidr); err == nil {
			if bits, _ := inner.Mask.Size(); bits <= outerBits || !outer.Contains(inner.IP) {
				errs = append(errs, field.Invalid(path, cidr, "must be a strict subset of `cidr`"))
			}
		}
	}
	return errs
}

func networkPolicyWarnings(p, _ *networkingv1.NetworkPolicy) (warnings []string) {
	eachPolicyCIDR(p, func(cidr string, at *field.Path) {
		warnings = append(warnings, validation.GetWarningsForCIDR(at, cidr)...)
	})
	return warnings
}
