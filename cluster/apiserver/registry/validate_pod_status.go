package registry

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const nonNegativeInteger = "must be a non-negative integer"

// validatePodStatus validates an update of a pod's status. This is the most frequent write, so it builds paths only for errors.
func validatePodStatus(pod, old *corev1.Pod) (errs field.ErrorList) {
	s, was := &pod.Status, &old.Status
	if !isSameMap(pod.Annotations, old.Annotations) {
		errs = validateAnnotationChanges(pod, old)
	}
	for i := range s.Conditions {
		if c := &s.Conditions[i]; c.ObservedGeneration < 0 || !isOwnCondition(c.Type) && !isQualified(string(c.Type)) {
			at := statusPath.Child("conditions").Index(i)
			errs = append(errs, invalidIf(c.ObservedGeneration < 0, at.Child("observedGeneration"), c.ObservedGeneration, nonNegativeInteger)...)
			errs = append(errs, checkQualified(string(c.Type), at.Child("Type"))...) // upstream's spelling
		}
	}
	if n := s.NominatedNodeName; n != was.NominatedNodeName && n != "" {
		at := statusPath.Child("nominatedNodeName")
		errs = append(errs, checkSubdomain(n, at)...)
		errs = append(errs, forbiddenIf(old.Spec.NodeName != "", at, "may not be set on pods that are already bound to a node")...)
	}
	if s.ObservedGeneration < 0 {
		errs = append(errs, field.Invalid(statusPath.Child("observedGeneration"), s.ObservedGeneration, nonNegativeInteger))
	}
	if s.QOSClass != was.QOSClass {
		errs = append(errs, field.Invalid(statusPath.Child("qosClass"), s.QOSClass, fieldImmutable))
	}
	errs = append(errs, validateContainerStatuses(s.ContainerStatuses, was.ContainerStatuses, old.Spec.Containers, &old.Spec, "containerStatuses")...)
	errs = append(errs, validateContainerStatuses(s.InitContainerStatuses, was.InitContainerStatuses, old.Spec.InitContainers, &old.Spec, "initContainerStatuses")...)
	errs = append(errs, validateContainerStatuses(s.EphemeralContainerStatuses, was.EphemeralContainerStatuses, nil, &old.Spec, ephemeralStatuses)...)
	errs = append(errs, validateClaimStatuses(pod)...)
	if s.ExtendedResourceClaimStatus != nil {
		errs = append(errs, validateExtendedClaim(s.ExtendedResourceClaimStatus, &pod.Spec, statusPath.Child("extendedResourceClaimStatus"))...)
	}
	if s.PodIP == "" && len(s.PodIPs) > 0 {
		const unpaired = "podIP and podIPs must either both be set or both be unset"
		errs = append(errs, field.Invalid(statusPath.Child("podIPs"), s.PodIPs, unpaired))
	}
	errs = append(errs, validateStatusIPs(s.PodIPs, was.PodIPs, "podIPs")...)
	if len(s.HostIPs) > 0 && s.HostIPs[0].IP != s.HostIP {
		errs = append(errs, field.Invalid(statusPath.Child("hostIPs").Index(0).Child("ip"), s.HostIPs[0].IP, "must be equal to `hostIP`"))
	}
	return append(errs, validateStatusIPs(s.HostIPs, was.HostIPs, "hostIPs")...)
}

func isOwnCondition(t corev1.PodConditionType) bool {
	return t == corev1.PodReady || t == corev1.ContainersReady || t == corev1.PodInitialized || t == corev1.PodScheduled || t == corev1.PodReadyToStartContainers
}

func validateStatusIPs[T corev1.PodIP | corev1.HostIP](ips, old []T, list string) (errs field.ErrorList) {
	if len(ips) == 0 || len(ips) == 1 && (slices.Contains(old, ips[0]) || isPlainIPv4(corev1.PodIP(ips[0]).IP)) {
		return nil
	}
	at := statusPath.Child(list)
	var texts []string
	for i, ip := range ips {
		if texts = append(texts, corev1.PodIP(ip).IP); !slices.Contains(old, ip) {
			errs = append(errs, checkNewIP(texts[i], at.Index(i))...)
		}
	}
	if len(ips) == 1 {
		return errs
	}
	dual, err := netutils.IsDualStackIPStrings(texts)
	if err != nil {
		errs = append(errs, field.InternalError(at, fmt.Errorf("failed to check for dual stack with error:%w", err)))
	}
	return append(errs, invalidIf(!dual || len(ips) > 2, at, ips, "may specify no more than one IP for each IP family")...)
}

func isPlainIPv4(s string) bool {
	a, err := netip.ParseAddr(s)
	return err == nil && a.Is4()
}

const ephemeralStatuses = "ephemeralContainerStatuses"

// validateContainerStatuses validates one of the lists of statuses. A container cannot restart after it has terminated for good.
func validateContainerStatuses(now, old []corev1.ContainerStatus, containers []corev1.Container, spec *corev1.PodSpec, list string) (errs field.ErrorList) {
	for i := range old {
		t := old[i].State.Terminated
		if t == nil || !slices.ContainsFunc(now, func(s corev1.ContainerStatus) bool { return s.Name == old[i].Name && s.State.Terminated == nil }) {
			continue
		}
		c := containerNamed(containers, old[i].Name)
		if list == ephemeralStatuses || (c == nil || !api.RestartsAfter(c, spec, t.ExitCode)) && !api.MayRestartAll(spec) {
			errs = append(errs, field.Forbidden(statusPath.Child(list).Index(i).Child("state"), "may not be transitioned to non-terminated state"))
		}
	}
	for i := range now {
		s := &now[i]
		if s.User != nil && s.User.Linux != nil && (isWindows(spec) || !isPlainUser(s.User.Linux)) {
			errs = append(errs, validateLinuxUser(s.User.Linux, spec, statusPath.Child(list).Index(i).Child("user", "linux"))...)
		}
		if len(s.AllocatedResourcesStatus) == 0 {
			continue
		}
		if at := statusPath.Child(list).Index(i).Child("allocatedResourcesStatus"); list == ephemeralStatuses {
			errs = append(errs, field.Forbidden(at, "must not be specified in container status"))
		} else {
			errs = append(errs, validateResourceHealth(s.AllocatedResourcesStatus, containerNamed(containers, s.Name), at)...)
		}
	}
	return errs
}

func containerNamed(containers []corev1.Container, name string) *corev1.Container {
	for i := range containers {
		if containers[i].Name == name {
			return &containers[i]
		}
	}
	return nil
}

func isPlainUser(u *corev1.LinuxContainerUser) bool {
	isBad := func(id int64) bool { return id < 0 || id > math.MaxInt32 }
	return !isBad(u.UID) && !isBad(u.GID) && !slices.ContainsFunc(u.SupplementalGroups, isBad)
}

func validateLinuxUser(u *corev1.LinuxContainerUser, spec *corev1.PodSpec, at *field.Path) field.ErrorList {
	if isWindows(spec) {
		return field.ErrorList{field.Forbidden(at, "cannot be set for a windows pod")}
	}
	errs := invalidIf(u.UID < 0 || u.UID > math.MaxUint32, at.Child("uid"), u.UID, "must be between 0 and 4294967295, inclusive")
	errs = append(errs, checkID(&u.GID, at, "gid")...)
	for i, id := range u.SupplementalGroups {
		errs = append(errs, invalid(at.Child("supplementalGroups").Index(i), id, validation.IsValidGroupID(id))...)
	}
	return errs
}

var healths = []corev1.ResourceHealthStatus{corev1.ResourceHealthStatusHealthy, corev1.ResourceHealthStatusUnhealthy, corev1.ResourceHealthStatusUnknown}

// validateResourceHealth validates the status of a container's devices. c is nil if the spec has no such container.
func validateResourceHealth(statuses []corev1.ResourceStatus, c *corev1.Container, path *field.Path) (errs field.ErrorList) {
	for i, s := range statuses {
		if c != nil {
			errs = append(errs, checkResourceOf(c, s.Name, path.Index(i).Child("name"))...)
		}
		seen := map[corev1.ResourceID]bool{}
		for j, r := range s.Resources {
			at := path.Index(i).Child("resources").Index(j)
			errs = append(errs, optionalOneOf(&r.Health, healths, at, "health")...)
			errs = append(errs, requiredIf(r.Message != nil && *r.Message == "", at.Child("message"), "must be non-empty if specified")...)
			if len(api.Deref(r.Message, "")) > corev1.ResourceHealthMessageMaxLength {
				errs = append(errs, field.TooLong(at.Child("message"), "", corev1.ResourceHealthMessageMaxLength))
			}
			if seen[r.ResourceID] {
				errs = append(errs, field.Duplicate(at.Child("resourceID"), r.ResourceID))
			}
			seen[r.ResourceID] = true
		}
	}
	return errs
}

// checkResourceOf checks that a container requests a resource, or uses a claim.
func checkResourceOf(c *corev1.Container, name corev1.ResourceName, at *field.Path) field.ErrorList {
	claim, isClaim := strings.CutPrefix(string(name), "claim:")
	if !isClaim {
		_, requested := c.Resources.Requests[name]
		return invalidIf(!requested, at, name, "must match one of the container's resource requests")
	}
	used := slices.ContainsFunc(c.Resources.Claims, func(r corev1.ResourceClaim) bool { return claim == strings.TrimSuffix(r.Name+"/"+r.Request, "/") })
	return invalidIf(!used, at, name, "must match one of the container's resource claims as 'claim:<claimName>/<requestName>' "+
		"when container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty")
}

func validateClaimStatuses(pod *corev1.Pod) (errs field.ErrorList) {
	statuses := pod.Status.ResourceClaimStatuses
	for i, s := range statuses {
		at := statusPath.Child("resourceClaimStatuses").Index(i)
		errs = append(errs, invalidIf(!hasPodClaim(pod.Spec.ResourceClaims, s.Name), at.Child("name"), s.Name, "must match the name of an entry in `spec.resourceClaims`")...)
		if slices.ContainsFunc(statuses[:i], func(earlier corev1.PodResourceClaimStatus) bool { return earlier.Name == s.Name }) {
			errs = append(errs, field.Duplicate(at.Child("name"), s.Name))
		}
		if s.ResourceClaimName != nil {
			errs = append(errs, checkSubdomain(*s.ResourceClaimName, at.Child("resourceClaimName"))...)
		}
	}
	return errs
}

func validateExtendedClaim(s *corev1.PodExtendedResourceClaimStatus, spec *corev1.PodSpec, path *field.Path) field.ErrorList {
	list := path.Child("requestMappings")
	errs := requiredIf(len(s.RequestMappings) == 0, list, "at least one request mapping is required")
	for i, m := range s.RequestMappings {
		at := list.Index(i)
		if c := cmp.Or(containerNamed(spec.Containers, m.ContainerName), containerNamed(spec.InitContainers, m.ContainerName)); c == nil {
			errs = append(errs, field.Invalid(at.Child("containerName"), m.ContainerName, "must match the name of an entry in spec.initContainers.name or spec.containers.name"))
		} else if _, has := c.Resources.Requests[corev1.ResourceName(m.ResourceName)]; !has {
			errs = append(errs, field.Invalid(at.Child("resourceName"), m.ResourceName,
				"must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests"))
		}
		errs = append(errs, checkDNSLabel(m.RequestName, path.Child("requestName"))...) // upstream's path
		if slices.Contains(s.RequestMappings[:i], m) {
			errs = append(errs, field.Duplicate(at.Child("containerName"), m.ContainerName), field.Duplicate(at.Child("resourceName"), m.ResourceName),
				field.Duplicate(at.Child("requestName"), m.RequestName))
		}
	}
	return append(errs, requiredSubdomain(s.ResourceClaimName, path.Child("resourceClaimName"))...)
}
