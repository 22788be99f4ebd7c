package registry

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Limits of an EndpointSlice (pkg/apis/discovery/validation).
const (
	maxSliceEndpoints = 1000
	maxAddresses      = 100
	maxSlicePorts     = 20000
	maxEndpointHints  = 8
)

var (
	addressTypes   = []discoveryv1.AddressType{discoveryv1.AddressTypeFQDN, discoveryv1.AddressTypeIPv4, discoveryv1.AddressTypeIPv6}
	sliceProtocols = []corev1.Protocol{corev1.ProtocolSCTP, corev1.ProtocolTCP, corev1.ProtocolUDP}

	addressTypePath, sliceEndpointsPath, slicePortsPath = field.NewPath("addressType"), field.NewPath("endpoints"), field.NewPath("ports")
)

// validateEndpointSlice validates a slice. An update may keep invalid endpoints; old is nil on create.
func validateEndpointSlice(s, old *discoveryv1.EndpointSlice) field.ErrorList {
	errs := append(oneOf(s.AddressType, addressTypes, true, addressTypePath), validateSlicePorts(s.Ports)...)
	if problems := validateSliceEndpoints(s); len(problems) > 0 && (old == nil || !api.Same(&s.Endpoints, &old.Endpoints)) {
		errs = append(errs, problems...)
	}
	if old != nil && s.AddressType != old.AddressType {
		errs = append(errs, immutable(false, nil, addressTypePath)...)
	}
	return errs
}

func validateSliceEndpoints(s *discoveryv1.EndpointSlice) (errs field.ErrorList) {
	if len(s.Endpoints) > maxSliceEndpoints {
		return atMostItems(len(s.Endpoints), maxSliceEndpoints, sliceEndpointsPath)
	}
	for i := range s.Endpoints {
		e := &s.Endpoints[i]
		if s.AddressType == discoveryv1.AddressTypeIPv4 && plainEndpoint(e) {
			continue
		}
		at := sliceEndpointsPath.Index(i)
		errs = append(errs, validateSliceAddresses(e.Addresses, s.AddressType, at.Child("addresses"))...)
		if e.NodeName != nil {
			errs = append(errs, checkSubdomain(*e.NodeName, at.Child("nodeName"))...)
		}
		if e.Hostname != nil {
			errs = append(errs, checkDNSLabel(*e.Hostname, at.Child("hostname"))...)
		}
		if e.Hints != nil {
			errs = append(errs, validateHints(e.Hints, at.Child("hints"))...)
		}
	}
	return errs
}

// plainEndpoint accepts most of the valid endpoints that controllers write, without allocating.
func plainEndpoint(e *discoveryv1.Endpoint) bool {
	if len(e.Addresses) != 1 || e.Hints != nil || e.NodeName != nil && !isSubdomain(*e.NodeName) || e.Hostname != nil && !isLabel(*e.Hostname) {
		return false
	}
	ip, err := netip.ParseAddr(e.Addresses[0])
	return err == nil && ip.Is4() && ip.IsGlobalUnicast()
}

func validateSliceAddresses(addresses []string, t discoveryv1.AddressType, list *field.Path) field.ErrorList {
	if len(addresses) == 0 {
		return field.ErrorList{field.Required(list, "")}
	}
	errs := atMostItems(len(addresses), maxAddresses, list)
	for i, a := range addresses {
		var malformed field.ErrorList
		switch at := list.Index(i); t {
		case discoveryv1.AddressTypeIPv4:
			malformed = keptIfSpecial(checkNewIP(a, at), a)
		case discoveryv1.AddressTypeIPv6:
			malformed = validation.IsValidIP(at, a)
		case discoveryv1.AddressTypeFQDN:
			errs = append(errs, validation.IsFullyQualifiedDomainName(at, a)...)
			continue
		default:
			continue
		}
		if errs = append(errs, malformed...); len(malformed) > 0 {
			continue
		}
		if netutils.IsIPv4String(a) != (t == discoveryv1.AddressTypeIPv4) {
			errs = append(errs, field.Invalid(list, a, "must be an "+string(t)+" address"))
		}
		errs = append(errs, checkEndpointIP(a, list.Index(i))...)
	}
	return errs
}

func validateHints(h *discoveryv1.EndpointHints, at *field.Path) (errs field.ErrorList) {
	zones, nodes := at.Child("forZones"), at.Child("forNodes")
	if len(h.ForZones) > maxEndpointHints {
		return atMostItems(len(h.ForZones), maxEndpointHints, zones)
	}
	for i, z := range h.ForZones {
		if slices.Contains(h.ForZones[:i], z) {
			errs = append(errs, field.Duplicate(zones.Index(i).Child("name"), z.Name))
		}
		if !isLabelValue(z.Name) {
			errs = append(errs, labelValueErrors(z.Name, zones.Index(i).Child("name"))...)
		}
	}
	if len(h.ForNodes) > maxEndpointHints {
		return append(errs, atMostItems(len(h.ForNodes), maxEndpointHints, nodes)...)
	}
	for i, n := range h.ForNodes {
		if slices.Contains(h.ForNodes[:i], n) {
			errs = append(errs, field.Duplicate(nodes.Index(i).Child("name"), n.Name))
		}
		errs = append(errs, checkSubdomain(n.Name, nodes.Index(i).Child("name"))...)
	}
	return errs
}

func validateSlicePorts(ports []discoveryv1.EndpointPort) field.ErrorList {
	names := make(map[string]bool, min(len(ports), maxSlicePorts))
	return checkList(ports, maxSlicePorts, slicePortsPath, func(p *discoveryv1.EndpointPort, at *field.Path) (errs field.ErrorList) {
		if *p.Name != "" && !isLabel(*p.Name) {
			errs = checkDNSLabel(*p.Name, at.Child("name"))
		}
		if names[*p.Name] {
			errs = append(errs, field.Duplicate(at.Child("name"), *p.Name))
		}
		names[*p.Name] = true
		if p.AppProtocol != nil {
			errs = append(errs, checkQualified(*p.AppProtocol, at.Child("appProtocol"))...)
		}
		return append(errs, optionalOneOf(p.Protocol, sliceProtocols, at, "protocol")...)
	})
}

func endpointSliceWarnings(s, old *discoveryv1.EndpointSlice) (warnings []string) {
	if old == nil && s.AddressType == discoveryv1.AddressTypeFQDN {
		warnings = append(warnings, "spec.addressType: FQDN endpoints are deprecated")
	}
	switch s.Labels[discoveryv1.LabelManagedBy] {
	case "endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io":
		return warnings
	}
	for i := range s.Endpoints {
		for k, a := range s.Endpoints[i].Addresses {
			warnings = append(warnings, validation.GetWarningsForIP(sliceEndpointsPath.Index(i).Child("addresses").Index(k), a)...)
		}
	}
	return warnings
}
