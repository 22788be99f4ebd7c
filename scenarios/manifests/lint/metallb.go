package lint

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// The API server stores any text as the address that a Service asks for. The refusals here follow getDesiredLbIPs in MetalLB.

// refusedAddresses returns the Services whose request MetalLB refuses for a new reason.
func (d *Change) refusedAddresses() (all []Mistake) {
	before := byRef(d.Before)
	for _, s := range ofType[*corev1.Service](d.After) {
		ref := refs.Of(s)
		old, _ := before[ref].(*corev1.Service)
		reason := refusalOfMetalLB(s)
		if reason == "" || old != nil && refusalOfMetalLB(old) == reason {
			continue
		}
		text := fmt.Sprintf("asks MetalLB for %q, which MetalLB refuses: %s", cmp.Or(addressesForMetalLB(s), s.Spec.LoadBalancerIP), reason)
		all = append(all, Mistake{Object: ref, Text: text})
	}
	return all
}

func addressesForMetalLB(s *corev1.Service) string {
	return cmp.Or(s.Annotations["metallb.io/loadBalancerIPs"], s.Annotations["metallb.universe.tf/loadBalancerIPs"])
}

func hasAnnotationOfMetalLB(s *corev1.Service) bool {
	return slices.ContainsFunc(api.SortedKeys(s.Annotations), func(name string) bool { return strings.HasPrefix(name, "metallb.") })
}

// looksLikeAddresses does not match what a tool may replace later, such as <path:lb#ip> or ${IP}.
var looksLikeAddresses = regexp.MustCompile(`^\s*[[:xdigit:]]*[.:][\w\s.:,;/-]*$`).MatchString

// refusalOfMetalLB returns "" if MetalLB accepts the form of a Service's request, or if that is not known.
func refusalOfMetalLB(s *corev1.Service) string {
	if s.Spec.Type != corev1.ServiceTypeLoadBalancer || s.Spec.LoadBalancerClass != nil || !hasAnnotationOfMetalLB(s) {
		return ""
	}
	list := addressesForMetalLB(s)
	wanted := cmp.Or(list, s.Spec.LoadBalancerIP)
	switch {
	case list != "" && s.Spec.LoadBalancerIP != "":
		return "a Service cannot have both the annotation loadBalancerIPs and spec.loadBalancerIP"
	case !looksLikeAddresses(wanted) || gitops.MayBeMadeUp(wanted):
		return ""
	case list == "":
		return refusalOfAddresses([]string{wanted})
	}
	return refusalOfAddresses(strings.Split(list, ","))
}

func refusalOfAddresses(texts []string) string {
	isTaken := map[bool]bool{}
	for _, text := range texts {
		address, err := netip.ParseAddr(strings.TrimSpace(text))
		if err != nil {
			return "it is not a valid IP address, or a list of them"
		}
		isIPv4 := address.Unmap().Is4()
		if isTaken[isIPv4] {
			return "a Service can have only one address of each IP family"
		}
		isTaken[isIPv4] = true
	}
	return ""
}

// addressesOutsidePools returns the Services that newly ask MetalLB for an address which no IPAddressPool of the manifests has.
// The cluster may have further pools.
func (d *Change) addressesOutsidePools() []Mistake {
	return onlyNew(outsidePools(d.Before), outsidePools(d.kept()))
}

func outsidePools(version []api.Object) (all []Mistake) {
	var ranges []string
	for _, o := range ofType[*api.Custom](version) {
		if ref := refs.Of(o); ref.Group == "metallb.io" && ref.Kind == "IPAddressPool" {
			own, _, _ := unstructured.NestedStringSlice(o.Fields, "spec", "addresses")
			ranges = append(ranges, own...)
		}
	}
	for _, s := range ofType[*corev1.Service](version) {
		if len(ranges) == 0 || s.Spec.Type != corev1.ServiceTypeLoadBalancer || s.Spec.LoadBalancerClass != nil {
			continue
		}
		for text := range strings.SplitSeq(cmp.Or(addressesForMetalLB(s), s.Spec.LoadBalancerIP), ",") {
			address, err := netip.ParseAddr(strings.TrimSpace(text))
			mayHaveIt := func(addresses string) bool { return mayContain(addresses, address) }
			if err == nil && !gitops.MayBeMadeUp(text) && !slices.ContainsFunc(ranges, mayHaveIt) {
				problem := "asks MetalLB for " + address.String() + ", which is in no pool of the manifests"
				all = append(all, Mistake{Object: refs.Of(s), Part: address.String(), Text: problem})
			}
		}
	}
	return all
}

// mayContain reports whether a range such as 192.0.2.0/24 or 192.0.2.1-192.0.2.9 has an address, or cannot be read.
func mayContain(addresses string, address netip.Addr) bool {
	if prefix, err := netip.ParsePrefix(addresses); err == nil {
		return prefix.Contains(address)
	}
	from, to, _ := strings.Cut(addresses, "-")
	first, firstErr := netip.ParseAddr(strings.TrimSpace(from))
	last, lastErr := netip.ParseAddr(strings.TrimSpace(to))
	return firstErr != nil || lastErr != nil || first.Compare(address) <= 0 && address.Compare(last) <= 0
}
