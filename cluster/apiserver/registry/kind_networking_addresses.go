package registry

import (
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func addressEntries() []*Entry {
	return []*Entry{{
		Resource:      api.ServiceCIDRs,
		meta:          nameOnCreateOnly,
		deep:          true,
		name:          subdomainName,
		prepareCreate: on(func(_ *Context, c *networkingv1.ServiceCIDR) { c.Status = networkingv1.ServiceCIDRStatus{} }),
		prepareUpdate: pair(func(_ *Context, c, old *networkingv1.ServiceCIDR) { c.Status = old.Status }),
		prepareStatus: pair(func(_ *Context, c, old *networkingv1.ServiceCIDR) {
			c.Spec = old.Spec
			metav1.ResetObjectMetaForStatus(c, old)
		}),
		validateNew: with(validateServiceRanges),
		update:      both(validateServiceRangesUpdate),
	}, {
		Resource: api.IPAddresses,
		deep:     true,
		name:     nameRule{func(name string) bool { return len(addressName(name, false)) == 0 }, addressName},
		validate: with(validateAddressParent),
		update: both(func(a, old *networkingv1.IPAddress) field.ErrorList {
			return immutable(samePointee(a.Spec.ParentRef, old.Spec.ParentRef), nil, specPath.Child("parentRef"))
		}),
	}}
}

// addressName accepts IP addresses in their canonical form.
func addressName(name string, _ bool) (messages []string) {
	for _, e := range validation.IsValidIP(nil, name) {
		messages = append(messages, e.Detail)
	}
	return messages
}

func validateAddressParent(a *networkingv1.IPAddress) (errs field.ErrorList) {
	parent, path := a.Spec.ParentRef, field.NewPath("spec", "parentRef")
	if parent == nil {
		return field.ErrorList{field.Required(path, "")}
	}
	if parent.Group != "" {
		errs = checkSubdomain(parent.Group, path.Child("group"))
	}
	for _, part := range []struct{ name, value string }{{"resource", parent.Resource}, {"name", parent.Name}, {"namespace", parent.Namespace}} {
		if part.value == "" && part.name != "namespace" {
			errs = append(errs, field.Required(path.Child(part.name), ""))
		}
		for _, message := range pathSegment(part.value, false) {
			errs = append(errs, field.Invalid(path.Child(part.name), part.value, message))
		}
	}
	return errs
}

func validateServiceRanges(c *networkingv1.ServiceCIDR) (errs field.ErrorList) {
	ranges, path := c.Spec.CIDRs, field.NewPath("spec", "cidrs")
	switch {
	case len(ranges) == 0:
		return field.ErrorList{field.Required(path, "at least one CIDR required")}
	case len(ranges) > 2:
		return field.ErrorList{field.Invalid(path, struct{ CIDRs []string }{ranges}, "may only hold up to 2 values")}
	}
	for i, cidr := range ranges {
		errs = append(errs, validation.IsValidCIDR(path.Index(i), cidr)...)
	}
	if family := netutils.IPFamilyOfCIDRString(ranges[0]); len(ranges) == 2 && family != netutils.IPFamilyUnknown && family == netutils.IPFamilyOfCIDRString(ranges[1]) {
		errs = append(errs, field.Invalid(path, ranges, "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64"))
	}
	return errs
}

// validateServiceRangesUpdate allows one change: a range of the other family may be added.
func validateServiceRangesUpdate(c, old *networkingv1.ServiceCIDR) (errs field.ErrorList) {
	ranges, path := c.Spec.CIDRs, field.NewPath("spec", "cidrs")
	grows := len(old.Spec.CIDRs) == 1 && len(ranges) == 2
	if !grows && len(ranges) != len(old.Spec.CIDRs) {
		return field.ErrorList{field.Invalid(path, ranges, fieldImmutable)}
	}
	for i, was := range old.Spec.CIDRs {
		if ranges[i] != was {
			errs = append(errs, field.Invalid(path.Index(i), ranges[i], fieldImmutable))
		}
	}
	if grows {
		errs = append(errs, validateServiceRanges(c)...)
	}
	return errs
}

// ServiceRange returns the range from which Services get their addresses.
func ServiceRange() string { return addressAt(0) + "/" + itoa(serviceNetBits) }
