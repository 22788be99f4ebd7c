package registry

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/addresses"
)

var (
	serviceTypes = []corev1.ServiceType{corev1.ServiceTypeClusterIP, corev1.ServiceTypeExternalName, corev1.ServiceTypeLoadBalancer, corev1.ServiceTypeNodePort}
	affinities   = []corev1.ServiceAffinity{corev1.ServiceAffinityClientIP, corev1.ServiceAffinityNone}
)

// longestSticky is the maximum timeout of session affinity in seconds: one day.
const longestSticky = 86400

func isHeadless(s *corev1.Service) bool {
	return len(s.Spec.ClusterIPs) == 1 && s.Spec.ClusterIPs[0] == corev1.ClusterIPNone
}

// validateService validates a service. Addresses that old has are accepted in any spelling. old is empty on create.
func validateService(s, old *corev1.Service) field.ErrorList {
	var errs field.ErrorList
	mode, hasMode := s.Annotations[corev1.AnnotationTopologyMode]
	if hints, hasHints := s.Annotations[corev1.DeprecatedAnnotationTopologyAwareHints]; hasMode && hasHints && mode != hints {
		errs = append(errs, field.Invalid(annotationsPath.Key(corev1.AnnotationTopologyMode), mode,
			"must match annotations["+corev1.DeprecatedAnnotationTopologyAwareHints+"] when both are specified"))
	}
	headless := isHeadless(s)
	if len(s.Spec.Ports) == 0 && !headless && s.Spec.Type != corev1.ServiceTypeExternalName {
		errs = append(errs, field.Required(specPath.Child("ports"), ""))
	}
	if headless && hasNodePorts(s) {
		errs = append(errs, field.Invalid(specPath.Child("clusterIPs").Index(0), s.Spec.ClusterIP, "may not be set to 'None' for "+string(s.Spec.Type)+" services"))
	}
	if s.Spec.Type == corev1.ServiceTypeExternalName {
		errs = append(errs, validateExternalName(s)...)
	}
	errs = append(errs, validateServicePorts(s)...)
	errs = append(errs, checkLabels(s.Spec.Selector, specPath.Child("selector"))...)
	errs = append(errs, oneOf(s.Spec.SessionAffinity, affinities, true, specPath.Child("sessionAffinity"))...)
	if c := s.Spec.SessionAffinityConfig; s.Spec.SessionAffinity == corev1.ServiceAffinityClientIP {
		if t := *c.ClientIP.TimeoutSeconds; t <= 0 || t > longestSticky {
			errs = append(errs, field.Invalid(specPath.Child("sessionAffinityConfig", "clientIP", "timeoutSeconds"), t, "must be greater than 0 and less than 86400"))
		}
	}
	errs = append(errs, validateTraffic(s, old)...)
	errs = append(errs, validateClusterIPs(s, old)...)
	return append(errs, oneOf(s.Spec.Type, serviceTypes, true, specPath.Child("type"))...)
}

func validateExternalName(s *corev1.Service) field.ErrorList {
	const why = "may not be set for ExternalName services"
	return slices.Concat(
		forbiddenIf(len(s.Spec.ClusterIPs) > 0, clusterIPsPath, why), forbiddenIf(len(s.Spec.IPFamilies) > 0, familiesPath, why),
		forbiddenIf(s.Spec.IPFamilyPolicy != nil, familyPolicyPath, why),
		requiredSubdomain(strings.TrimSuffix(s.Spec.ExternalName, "."), specPath.Child("externalName"))) // A final dot marks a name as fully qualified.
}

func validateServicePorts(s *corev1.Service) field.ErrorList {
	var errs field.ErrorList
	type key struct {
		protocol corev1.Protocol
		port     int32
	}
	names, ports, nodePorts := make(map[string]bool), make(map[key]bool), make(map[key]bool)
	for i := range s.Spec.Ports {
		p, at := &s.Spec.Ports[i], specPath.Child("ports").Index(i)
		errs = append(errs, validateServicePortName(p.Name, len(s.Spec.Ports) > 1, names, at.Child("name"))...)
		errs = append(errs, checkPort(p.Port, at.Child("port"))...)
		errs = append(errs, oneOf(p.Protocol, protocols, true, at.Child("protocol"))...)
		errs = append(errs, checkPortOrName(p.TargetPort, at.Child("targetPort"))...)
		if p.AppProtocol != nil {
			errs = append(errs, checkQualified(*p.AppProtocol, at.Child("appProtocol"))...)
		}
		if k := (key{p.Protocol, p.Port}); ports[k] {
			errs = append(errs, field.Duplicate(at, corev1.ServicePort{Protocol: p.Protocol, Port: p.Port}))
		} else {
			ports[k] = true
		}
		if p.NodePort == 0 {
			continue
		}
		if s.Spec.Type == corev1.ServiceTypeClusterIP {
			errs = append(errs, field.Forbidden(at.Child("nodePort"), "may not be used when `type` is '"+string(s.Spec.Type)+"'"))
		}
		if k := (key{p.Protocol, p.NodePort}); nodePorts[k] {
			errs = append(errs, field.Duplicate(at.Child("nodePort"), p.NodePort))
		} else {
			nodePorts[k] = true
		}
	}
	return errs
}

func validateServicePortName(name string, required bool, seen map[string]bool, at *field.Path) field.ErrorList {
	switch {
	case name == "" && required:
		return field.ErrorList{field.Required(at, "")}
	case name == "":
		return nil
	case seen[name]:
		return append(checkDNSLabel(name, at), field.Duplicate(at, name))
	}
	seen[name] = true
	return checkDNSLabel(name, at)
}

func validateServiceUpdate(s, old *corev1.Service) field.ErrorList {
	errs := append(validateAddressChange(s, old), validateService(s, old)...)
	if s.Spec.Type == corev1.ServiceTypeLoadBalancer && old.Spec.Type == s.Spec.Type && !samePointee(s.Spec.LoadBalancerClass, old.Spec.LoadBalancerClass) {
		errs = append(errs, field.Invalid(specPath.Child("loadBalancerClass"), s.Spec.LoadBalancerClass, setOnce))
	}
	if needsHealthCheck(s) && needsHealthCheck(old) && s.Spec.HealthCheckNodePort != old.Spec.HealthCheckNodePort {
		errs = append(errs, field.Forbidden(specPath.Child("healthCheckNodePort"), fieldImmutable))
	}
	return errs
}

var ipModes = []corev1.LoadBalancerIPMode{corev1.LoadBalancerIPModeProxy, corev1.LoadBalancerIPModeVIP}

func validateServiceStatus(s, old *corev1.Service) (errs field.ErrorList) {
	list, path := s.Status.LoadBalancer.Ingress, statusPath.Child("loadBalancer", "ingress")
	if s.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return forbiddenIf(len(list) > 0, path, "may only be used when `spec.type` is 'LoadBalancer'")
	}
	for i, ingress := range list {
		at := path.Index(i)
		if ingress.IP == "" {
			errs = append(errs, forbiddenIf(ingress.IPMode != nil, at.Child("ipMode"), "may not be specified when `ip` is not set")...)
		} else {
			if !slices.ContainsFunc(old.Status.LoadBalancer.Ingress, func(was corev1.LoadBalancerIngress) bool { return was.IP == ingress.IP }) {
				errs = append(errs, checkNewIP(ingress.IP, at.Child("ip"))...)
			}
			errs = append(errs, requiredIf(ingress.IPMode == nil, at.Child("ipMode"), "must be specified when `ip` is set")...)
			errs = append(errs, optionalOneOf(ingress.IPMode, ipModes, at, "ipMode")...)
		}
		if name := ingress.Hostname; name != "" {
			errs = append(errs, checkSubdomain(name, at.Child("hostname"))...)
			errs = append(errs, invalidIf(netutils.ParseIPSloppy(name) != nil, at.Child("hostname"), name, "must be a DNS name, not an IP address")...)
		}
	}
	return errs
}

func validateEndpoints(e *corev1.Endpoints) field.ErrorList { return validateSubsets(e, true) }

func validateSubsets(e *corev1.Endpoints, withAddresses bool) (errs field.ErrorList) {
	for i := range e.Subsets {
		subset, at := &e.Subsets[i], field.NewPath("subsets").Index(i)
		errs = append(errs, requiredIf(len(subset.Addresses)+len(subset.NotReadyAddresses) == 0, at, "must specify `addresses` or `notReadyAddresses`")...)
		if withAddresses {
			errs = append(errs, validateEndpointAddresses(subset.Addresses, at, "addresses")...)
			errs = append(errs, validateEndpointAddresses(subset.NotReadyAddresses, at, "notReadyAddresses")...)
		}
		for j, p := range subset.Ports {
			port := at.Child("ports").Index(j)
			if p.Name != "" || len(subset.Ports) > 1 {
				errs = append(errs, requiredDNSLabel(p.Name, port.Child("name"))...)
			}
			errs = append(errs, checkPort(p.Port, port.Child("port"))...)
			errs = append(errs, optionalOneOf(&subset.Ports[j].Protocol, protocols, port, "protocol")...)
			if p.AppProtocol != nil {
				errs = append(errs, checkQualified(*p.AppProtocol, port.Child("appProtocol"))...)
			}
		}
	}
	return errs
}

func validateEndpointAddresses(all []corev1.EndpointAddress, subset *field.Path, list string) (errs field.ErrorList) {
	for i := range all {
		a := &all[i]
		if isPlainAddress(a) {
			continue
		}
		at := subset.Child(list).Index(i)
		errs = append(errs, checkNewIP(a.IP, at.Child("ip"))...)
		errs = append(errs, checkEndpointIP(a.IP, at.Child("ip"))...)
		if a.Hostname != "" {
			errs = append(errs, checkDNSLabel(a.Hostname, at.Child("hostname"))...)
		}
		if a.NodeName != nil {
			errs = append(errs, checkSubdomain(*a.NodeName, at.Child("nodeName"))...)
		}
	}
	return errs
}

// isPlainAddress accepts most of the valid addresses that controllers write, without allocating.
func isPlainAddress(a *corev1.EndpointAddress) bool {
	ip, err := netip.ParseAddr(a.IP)
	return err == nil && ip.Is4() && ip.IsGlobalUnicast() &&
		(a.Hostname == "" || isLabel(a.Hostname)) && (a.NodeName == nil || isSubdomain(*a.NodeName))
}

// addsPlainAddresses reports whether the Endpoints controller has written both versions, and has added only plain addresses.
func addsPlainAddresses(e, old *corev1.Endpoints) bool {
	plain := e.Labels[endpointsManager] == endpointsController && old.Labels[endpointsManager] == endpointsController
	for n := 0; plain && n < 2*len(e.Subsets); n++ {
		added := func(a *corev1.EndpointAddress) { plain = plain && isPlainAddress(a) }
		addresses.EachDifferent(addresses.List(old, n), addresses.List(e, n), func(*corev1.EndpointAddress) {}, added)
	}
	return plain
}

// endpointsManager is the label with which the Endpoints controller marks its objects.
const endpointsManager, endpointsController = "endpoints.kubernetes.io/managed-by", "endpoint-controller"

// validateEndpointsUpdate accepts invalid subsets that do not change.
func validateEndpointsUpdate(e, old *corev1.Endpoints) field.ErrorList {
	errs := validateSubsets(e, !addsPlainAddresses(e, old))
	if len(errs) > 0 && api.Equal(&corev1.Endpoints{Subsets: e.Subsets}, &corev1.Endpoints{Subsets: old.Subsets}) {
		return nil
	}
	return errs
}
