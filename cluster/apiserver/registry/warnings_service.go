package registry

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func serviceWarnings(service *corev1.Service) []string {
	var w warnings
	note := func(condition bool, text string) {
		if condition {
			w = append(w, text)
		}
	}
	s := &service.Spec
	_, hints := service.Annotations[corev1.DeprecatedAnnotationTopologyAwareHints]
	note(hints, "annotation "+corev1.DeprecatedAnnotationTopologyAwareHints+" is deprecated, please use "+corev1.AnnotationTopologyMode+" instead")
	for i, ip := range s.ClusterIPs {
		w.ip(ip, specPath.Child("clusterIPs").Index(i))
	}
	headless, external := s.Type == corev1.ServiceTypeClusterIP && s.ClusterIP == corev1.ClusterIPNone, s.Type == corev1.ServiceTypeExternalName
	note(headless && s.LoadBalancerIP != "", "spec.loadBalancerIP is ignored for headless services")
	note(headless && len(s.ExternalIPs) > 0, "spec.externalIPs is ignored for headless services")
	note(headless && s.SessionAffinity != corev1.ServiceAffinityNone, "spec.SessionAffinity is ignored for headless services")
	for i, ip := range s.ExternalIPs {
		w.ip(ip, specPath.Child("externalIPs").Index(i))
	}
	note(len(s.ExternalIPs) > 0 && !headless && !external, "spec.externalIPs is deprecated and may no longer be implemented in some clusters")
	w.ip(s.LoadBalancerIP, specPath.Child("loadBalancerIP"))
	for i, prefix := range s.LoadBalancerSourceRanges {
		w.cidr(prefix, specPath.Child("loadBalancerSourceRanges").Index(i))
	}
	note(external && len(s.ExternalIPs) > 0, `spec.externalIPs is ignored when spec.type is "ExternalName"`)
	note(!external && s.ExternalName != "", `spec.externalName is ignored when spec.type is not "ExternalName"`)
	note(api.Deref(s.TrafficDistribution, "") == corev1.ServiceTrafficDistributionPreferClose, `spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"`)
	return w
}

func serviceStatusWarnings(s *corev1.Service) []string {
	var w warnings
	for i, ingress := range s.Status.LoadBalancer.Ingress {
		w.ip(ingress.IP, statusPath.Child("loadBalancer", "ingress").Index(i))
	}
	return w
}

func endpointsWarnings(e *corev1.Endpoints) []string {
	if e.Labels[endpointsManager] == endpointsController {
		return nil
	}
	var w warnings
	for i, subset := range e.Subsets {
		at := field.NewPath("subsets").Index(i)
		for j, a := range subset.Addresses {
			w.ip(a.IP, at.Child("addresses").Index(j).Child("ip"))
		}
		for j, a := range subset.NotReadyAddresses {
			w.ip(a.IP, at.Child("notReadyAddresses").Index(j).Child("ip"))
		}
	}
	return w
}
