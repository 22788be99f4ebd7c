package registry

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"
)

var (
	externalPolicies = []corev1.ServiceExternalTrafficPolicy{corev1.ServiceExternalTrafficPolicyCluster, corev1.ServiceExternalTrafficPolicyLocal}
	internalPolicies = []corev1.ServiceInternalTrafficPolicy{corev1.ServiceInternalTrafficPolicyCluster, corev1.ServiceInternalTrafficPolicyLocal}
	distributions    = []string{corev1.ServiceTrafficDistributionPreferClose, corev1.ServiceTrafficDistributionPreferSameZone, corev1.ServiceTrafficDistributionPreferSameNode}
)

const onlyLoadBalancer = "may only be used when `type` is 'LoadBalancer'"

// validateTraffic validates a Service's traffic policies and its settings for external access.
func validateTraffic(s, old *corev1.Service) field.ErrorList {
	errs := optionalOneOf(s.Spec.InternalTrafficPolicy, internalPolicies, specPath, "internalTrafficPolicy")
	errs = append(errs, optionalOneOf(s.Spec.TrafficDistribution, distributions, specPath, "trafficDistribution")...)
	for i, ip := range s.Spec.ExternalIPs {
		at := specPath.Child("externalIPs").Index(i)
		problems := keptIfSpecial(validation.IsValidIPForLegacyField(at, ip, true, old.Spec.ExternalIPs), ip)
		if len(problems) == 0 {
			problems = checkEndpointIP(ip, at)
		}
		errs = append(errs, problems...)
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
	} else if port != 0 {
		errs = append(errs, checkPort(port, specPath.Child("healthCheckNodePort"))...)
	}
	return append(errs, validateLoadBalancer(s, old)...)
}

func validateLoadBalancer(s, old *corev1.Service) field.ErrorList {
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
		r = strings.TrimSpace(r)
		if !slices.ContainsFunc(old.Spec.LoadBalancerSourceRanges, func(was string) bool { return strings.TrimSpace(was) == r }) {
			errs = append(errs, checkLegacyCIDR(specPath.Child("LoadBalancerSourceRanges").Index(i), r, nil)...)
		}
	}
	const key = corev1.AnnotationLoadBalancerSourceRangesKey
	if ranges, has := s.Annotations[key]; has && len(s.Spec.LoadBalancerSourceRanges) == 0 {
		errs = append(errs, forbiddenIf(!balanced, annotationsPath.Key(key), onlyLoadBalancer)...)
		if ranges != old.Annotations[key] && strings.TrimSpace(ranges) != "" {
			for r := range strings.SplitSeq(ranges, ",") {
				errs = append(errs, checkLegacyCIDR(annotationsPath.Key(key), strings.TrimSpace(r), nil)...)
			}
		}
	}
	if balanced && s.Spec.LoadBalancerClass != nil {
		errs = append(errs, checkQualified(*s.Spec.LoadBalancerClass, specPath.Child("loadBalancerClass"))...)
	}
	return errs
}

// checkEndpointIP rejects addresses that are not reachable from other machines.
func checkEndpointIP(ip string, at *field.Path) field.ErrorList {
	switch a := netutils.ParseIPSloppy(ip); {
	case a == nil:
		return field.ErrorList{field.Invalid(at, ip, "must be a valid IP address")}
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
