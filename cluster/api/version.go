package api

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	netutils "k8s.io/utils/net"
)

const (
	// KubernetesVersion is the version that simulated components report by default.
	KubernetesVersion = "v1.37.4"
	// DefaultMinor is its minor version. A minor version of 0 always means this one.
	DefaultMinor = 37
)

// VersionOf returns the version that the components of a minor version report.
func VersionOf(minor int) string {
	switch minor {
	case 0, DefaultMinor:
		return KubernetesVersion
	case 36:
		return "v1.36.3"
	}
	return fmt.Sprintf("v1.%d.0", minor)
}

// enabledFrom has the first minor version in which each simulated feature gate is on by default (pkg/features/kube_features.go).
var enabledFrom = map[string]int{
	"PodLifecycleSleepActionAllowZero": 33,
	"ProcMountType":                    33,
	"RelaxedDNSSearchValidation":       33,
	"SELinuxChangePolicy":              33,
	"SupplementalGroupsPolicy":         33,
	"UserNamespacesSupport":            33,

	"PodLevelResources":             34,
	"PreferSameTrafficDistribution": 34,

	"ContainerRestartRules":    35,
	"EnvFiles":                 35,
	"HPAConfigurableTolerance": 35,
	"HostnameOverride":         35,
	"ImageVolume":              35,

	"MutablePodResourcesForSuspendedJobs":         36,
	"MutableSchedulingDirectivesForSuspendedJobs": 36,
	"RelaxedServiceNameValidation":                36,
	"RestartAllContainersOnContainerExits":        36,
	"StrictIPCIDRValidation":                      36,

	"HPAScaleToZero":                      37,
	"MaxUnavailableStatefulSet":           37,
	"NodeControllerLeaseCircuitBreaker":   37,
	"PodLevelResourcesFixDefaulting":      37,
	"PodLevelResourcesFixKubeletQOSClass": 37,

	"ContainerStopSignals":                         38,
	"InPlacePodVerticalScalingSchedulerPreemption": 38,
	"PodLevelResourcesFixInitContainerLimits":      38,
	"StatefulSetRecreateStrategy":                  38,
}

// VersionedGates returns the sorted names of the simulated feature gates whose default depends on the version. The scheduler has its own.
func VersionedGates() []string { return slices.Sorted(maps.Keys(enabledFrom)) }

// GatesOf returns the feature gates in which a minor version differs from the default one, overridden by explicit.
func GatesOf(minor int, explicit map[string]bool) map[string]bool {
	if minor == 0 || minor == DefaultMinor {
		return explicit
	}
	gates := map[string]bool{}
	for name, from := range enabledFrom { //sim:unordered builds another map
		if on := minor >= from; on != (DefaultMinor >= from) {
			gates[name] = on
		}
	}
	maps.Copy(gates, explicit)
	return gates
}

// Enabled reports whether one of VersionedGates is on, given the result of GatesOf.
func Enabled(gates map[string]bool, name string) bool {
	if on, set := gates[name]; set {
		return on
	}
	from, known := enabledFrom[name]
	return known && DefaultMinor >= from
}

// ExistsIn reports whether a minor version of Kubernetes has the resource in this version of its group.
func (r *Resource) ExistsIn(minor int) bool {
	if minor == 0 || minor >= DefaultMinor || !r.IsStored() {
		return true
	}
	if o, ok := r.New().(interface{ APILifecycleIntroduced() (int, int) }); ok {
		_, from := o.APILifecycleIntroduced()
		return minor >= from
	}
	return true
}

// Minor returns the minor version of Kubernetes that the table is for.
func (t *Table) Minor() int { return cmp.Or(t.minor, DefaultMinor) }

// SetMinor sets the minor version. It must be called before the table is used.
func (t *Table) SetMinor(minor int) { t.minor = minor }

// ParseRange parses a CIDR range of an object as Kubernetes does. Before v1.36 it may have leading zeros or be IPv4-mapped.
func ParseRange(text string) (netip.Prefix, error) {
	if prefix, err := netip.ParsePrefix(text); err == nil && !prefix.Addr().Is4In6() {
		return prefix, nil
	}
	_, block, err := netutils.ParseCIDRSloppy(text)
	if err != nil {
		return netip.Prefix{}, err
	}
	return netip.ParsePrefix(block.String())
}
