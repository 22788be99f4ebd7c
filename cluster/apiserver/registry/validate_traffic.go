package registry

import (
	"net/netip"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	externalPolicies = []corev1.ServiceExternalTrafficPolicy{corev1.ServiceExternalTrafficPolicyCluster, corev1.ServiceExternalTrafficPolicyLocal}
	internalPolicies = []corev1.ServiceInternalTrafficPolicy{corev1.ServiceInternalTrafficPolicyCluster, corev1.ServiceInternalTrafficPolicyLocal}
	distributions    = []string{corev1.ServiceTrafficDistributionPreferClose, corev1.ServiceTrafficDistributionPreferSameZone, corev1.ServiceTrafficDistributionPreferSameNode}
)

const onlyLoadBalancer = "may only be used when `type` is 'LoadBalancer'"

// validateTraffic validates a Service's traffic policies and its settings for external access.
func validateTraffic(s *corev1.Service) field.ErrorList {
	errs := optionalOneOf(s.Spec.InternalTrafficPolicy, internalPolicies, specPath, "internalTrafficPolicy")
	errs = append(errs, optionalOneOf(s.Spec.TrafficDistribution, distributions, specPath, "trafficDistribution")...)
	for i, ip := range s.Spec.ExternalIPs {
		errs = append(errs, checkExternalIP(ip, specPath.Child("externalIPs").Index(i))...)
	}
	external := specPath.Child("externalTrafficPolicy")
	switch p := s.Spec.ExternalTrafficPolicy; {
	case externallyAccessible(s):
		errs = append(errs, oneOf(p, externalPolicies, true, external)...)
	case p != "":
		errs = append(errs, field.Invalid(external, p, "may only be set for externally-accessible services"))
	}
	if port := s.Spec.HealthCheckNodePort; port != 0 && !needsHealthCheck(s) {
		errs = append(errs, field.Invalid(specPath.Child("healthCheckNodePort"), port,
			"may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'"))
	}
	return append(errs, validateLoadBalancer(s)...)
}

func validateLoadBalancer(s *corev1.Service) field.ErrorList {
	var errs field.ErrorList
	balanced := s.Spec.Type == corev1.ServiceTypeLoadBalancer
	forbid := func(set bool, child string) {
		if set && !balanced {
			errs = append(errs, field.Forbidden(specPath.Child(child), onlyLoadBalancer))
		}
	}
	forbid(len(s.Spec.LoadBalancerSourceRanges) > 0, "LoadBalancerSourceRanges") // upstream's spelling
	forbid(s.Spec.AllocateLoadBalancerNodePorts != nil, "allocateLoadBalancerNodePorts")
	forbid(s.Spec.LoadBalancerClass != nil, "loadBalancerClass")
	for i, r := range s.Spec.LoadBalancerSourceRanges {
		errs = append(errs, validation.IsValidCIDRForLegacyField(specPath.Child("LoadBalancerSourceRanges").Index(i), strings.TrimSpace(r), true, nil)...)
	}
	if balanced && s.Spec.LoadBalancerClass != nil {
		errs = append(errs, checkQualified(*s.Spec.LoadBalancerClass, specPath.Child("loadBalancerClass"))...)
	}
	return errs
}

// checkExternalIP rejects addresses that are not reachable from other machines.
func checkExternalIP(ip string, at *field.Path) field.ErrorList {
	if errs := checkNewIP(ip, at); len(errs) > 0 {
		return errs
	}
	a, _ := netip.ParseAddr(ip)
	switch {
	case a.IsUnspecified():
		return field.ErrorList{field.Invalid(at, ip, "may not be unspecified ("+ip+")")}
	case a.IsLoopback():
		return field.ErrorList{field.Invalid(at, ip, "may not be in the loopback range (127.0.0.0/8, ::1/128)")}
	case a.IsLinkLocalUnicast():
		return field.ErrorList{field.Invalid(at, ip, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")}
	case a.IsLinkLocalMulticast():
		return field.ErrorList{field.Invalid(at, ip, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")}
	}
	return nil
}
