package registry

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	groupChanges       = []corev1.PodFSGroupChangePolicy{corev1.FSGroupChangeAlways, corev1.FSGroupChangeOnRootMismatch}
	groupPolicies      = []corev1.SupplementalGroupsPolicy{corev1.SupplementalGroupsPolicyMerge, corev1.SupplementalGroupsPolicyStrict}
	seLinuxChanges     = []corev1.PodSELinuxChangePolicy{corev1.SELinuxChangePolicyMountOption, corev1.SELinuxChangePolicyRecursive}
	procMounts         = []corev1.ProcMountType{corev1.DefaultProcMount, corev1.UnmaskedProcMount}
	seccompTypes       = []corev1.SeccompProfileType{corev1.SeccompProfileTypeLocalhost, corev1.SeccompProfileTypeRuntimeDefault, corev1.SeccompProfileTypeUnconfined}
	appArmorTypes      = []corev1.AppArmorProfileType{corev1.AppArmorProfileTypeLocalhost, corev1.AppArmorProfileTypeRuntimeDefault, corev1.AppArmorProfileTypeUnconfined}
	operatingSystems   = []corev1.OSName{corev1.Linux, corev1.Windows}
	sysctlName         = regexp.MustCompile(`^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$`)
	interProcessSysctl = regexp.MustCompile(`^(kernel\.(sem|shm|shmall|shmmax|shmmni|shm_rmid_forced|msg|msgmax|msgmnb|msgmni)$|fs\.mqueue\.)`)
)

// longestSysctl is the maximum length of a sysctl's name.
const longestSysctl = 253

// longestProfile is the maximum length of the name of an AppArmor profile: PATH_MAX without the final zero.
const longestProfile = 4095

// validatePodSecurity validates a pod's security context and the fields for sharing the host's namespaces.
func validatePodSecurity(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	c := s.SecurityContext
	if s.HostUsers == nil && s.ShareProcessNamespace == nil && c.Size() == 0 { // A fast path for most pods.
		return nil
	}
	errs := validateHostUsers(s, path)
	at := path.Child("securityContext")
	if s.HostPID && s.ShareProcessNamespace != nil && *s.ShareProcessNamespace {
		errs = append(errs, field.Invalid(path.Child("shareProcessNamespace"), true,
			"ShareProcessNamespace and HostPID cannot both be enabled"))
	}
	if c == nil {
		return errs
	}
	errs = append(errs, optionalOneOf(c.SELinuxChangePolicy, seLinuxChanges, at, "seLinuxChangePolicy")...)
	errs = append(errs, checkID(c.FSGroup, at, "fsGroup")...)
	errs = append(errs, checkID(c.RunAsUser, at, "runAsUser")...)
	errs = append(errs, checkID(c.RunAsGroup, at, "runAsGroup")...)
	for i, id := range c.SupplementalGroups {
		errs = append(errs, invalid(at.Child("supplementalGroups").Index(i), id, validation.IsValidGroupID(id))...)
	}
	errs = append(errs, optionalOneOf(c.FSGroupChangePolicy, groupChanges, at, "fsGroupChangePolicy")...)
	errs = append(errs, optionalOneOf(c.SupplementalGroupsPolicy, groupPolicies, at, "supplementalGroupsPolicy")...)
	errs = append(errs, validateWindowsOptions(c.WindowsOptions, at)...)
	errs = append(errs, validateSeccomp(c.SeccompProfile, at.Child("seccompProfile"))...)
	errs = append(errs, validateAppArmor(c.AppArmorProfile, at.Child("appArmorProfile"))...)
	return append(errs, validateSysctls(s, at.Child("sysctls"))...)
}

func checkID(id *int64, at *field.Path, child string) field.ErrorList {
	if id == nil {
		return nil
	}
	return invalid(at.Child(child), *id, validation.IsValidUserID(*id))
}

// validateHostUsers rejects fields that cannot be combined with hostUsers: false.
func validateHostUsers(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	if s.HostUsers == nil || *s.HostUsers {
		return nil
	}
	var errs field.ErrorList
	forbid := func(set bool, child string) {
		if set {
			errs = append(errs, field.Forbidden(path.Child(child), "when `hostUsers` is false"))
		}
	}
	forbid(s.HostNetwork, "hostNetwork")
	legacy("user namespaces in the host's network", errs)
	forbid(s.HostPID, "HostPID") // upstream's spelling
	forbid(s.HostIPC, "HostIPC")
	eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
		if len(c.VolumeDevices) > 0 {
			errs = append(errs, field.Forbidden(at.Child("volumeDevices"), "when `hostUsers` is false").WithOrigin(legacyOrigin+"user namespaces with devices"))
		}
	})
	return errs
}

// eachContainer calls visit for all init containers, containers and ephemeral containers.
func eachContainer(s *corev1.PodSpec, path *field.Path, visit func(*corev1.Container, *field.Path)) {
	for i := range s.InitContainers {
		visit(&s.InitContainers[i], path.Child("initContainers").Index(i))
	}
	for i := range s.Containers {
		visit(&s.Containers[i], path.Child("containers").Index(i))
	}
	for i := range s.EphemeralContainers {
		visit((*corev1.Container)(&s.EphemeralContainers[i].EphemeralContainerCommon), path.Child("ephemeralContainers").Index(i))
	}
}

func validateSysctls(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	sysctls := s.SecurityContext.Sysctls
	for i := range sysctls {
		name, at := sysctls[i].Name, path.Index(i).Child("name")
		switch {
		case name == "":
			errs = append(errs, field.Required(at, ""))
		case len(name) > longestSysctl || !sysctlName.MatchString(name):
			errs = append(errs, field.Invalid(at, name, "must have at most "+itoa(longestSysctl)+" characters and match regex "+sysctlName.String()))
		case slices.ContainsFunc(sysctls[:i], func(earlier corev1.Sysctl) bool { return earlier.Name == name }):
			errs = append(errs, field.Duplicate(at, name))
		}
		const origin = legacyOrigin + "sysctls of the host"
		switch dotted, _, _ := strings.Cut(dottedSysctl(name), "*"); {
		case s.HostNetwork && strings.HasPrefix(dotted, "net."):
			errs = append(errs, field.Invalid(at, name, "may not be specified when 'hostNetwork' is true").WithOrigin(origin))
		case s.HostIPC && interProcessSysctl.MatchString(dotted):
			errs = append(errs, field.Invalid(at, name, "may not be specified when 'hostIPC' is true").WithOrigin(origin))
		}
	}
	return errs
}

// dottedSysctl converts net/ipv4/tcp_syncookies to net.ipv4.tcp_syncookies. The first '.' or '/' in the name determines
// which of them is the separator.
func dottedSysctl(name string) string {
	if i := strings.IndexAny(name, "./"); i < 0 || name[i] == '.' {
		return name
	}
	return strings.NewReplacer("/", ".", ".", "/").Replace(name)
}

func validateSeccomp(p *corev1.SeccompProfile, at *field.Path) field.ErrorList {
	if p == nil {
		return nil
	}
	errs := requiredOneOf(p.Type, seccompTypes, at.Child("type"), "type is required when seccompProfile is set")
	file := at.Child("localhostProfile")
	switch local := p.Type == corev1.SeccompProfileTypeLocalhost; {
	case local && p.LocalhostProfile == nil:
		errs = append(errs, field.Required(file, "must be set when seccomp type is Localhost"))
	case local:
		errs = append(errs, relativeInside(*p.LocalhostProfile, file)...)
	case p.LocalhostProfile != nil:
		errs = append(errs, field.Invalid(file, p, "can only be set when seccomp type is Localhost"))
	}
	return errs
}

func validateAppArmor(p *corev1.AppArmorProfile, at *field.Path) field.ErrorList {
	if p == nil {
		return nil
	}
	errs := requiredOneOf(p.Type, appArmorTypes, at.Child("type"), "type is required when appArmorProfile is set")
	name := at.Child("localhostProfile")
	switch local := p.Type == corev1.AppArmorProfileTypeLocalhost; {
	case local && (p.LocalhostProfile == nil || *p.LocalhostProfile == ""):
		errs = append(errs, field.Required(name, "must be set when AppArmor type is Localhost"))
	case local && len(*p.LocalhostProfile) > longestProfile:
		errs = append(errs, field.TooLong(name, "", longestProfile))
	case local && strings.TrimSpace(*p.LocalhostProfile) != *p.LocalhostProfile:
		errs = append(errs, field.Invalid(name, *p.LocalhostProfile, "must not be padded with whitespace"))
	case !local && p.LocalhostProfile != nil && len(errs) == 0:
		errs = append(errs, field.Invalid(name, p.LocalhostProfile, "can only be set when AppArmor type is Localhost"))
	}
	return errs
}

// validateSecurity validates a container's security context.
func validateSecurity(s *corev1.PodSpec, c *corev1.SecurityContext, at *field.Path) field.ErrorList {
	if c == nil {
		return nil
	}
	errs := checkID(c.RunAsUser, at, "runAsUser")
	errs = append(errs, checkID(c.RunAsGroup, at, "runAsGroup")...)
	errs = append(errs, optionalOneOf(c.ProcMount, procMounts, at, "procMount")...)
	if hostUsers := s.HostUsers == nil || *s.HostUsers; hostUsers && c.ProcMount != nil && *c.ProcMount == corev1.UnmaskedProcMount {
		errs = append(errs, field.Invalid(at.Child("procMount"), c.ProcMount, "`hostUsers` must be false to use `Unmasked`"))
	}
	errs = append(errs, validateSeccomp(c.SeccompProfile, at.Child("seccompProfile"))...)
	errs = append(errs, validateAppArmor(c.AppArmorProfile, at.Child("appArmorProfile"))...)
	errs = append(errs, validateWindowsOptions(c.WindowsOptions, at)...)
	if c.AllowPrivilegeEscalation == nil || *c.AllowPrivilegeEscalation {
		return errs
	}
	if c.Privileged != nil && *c.Privileged {
		errs = append(errs, field.Invalid(at, c, "cannot set `allowPrivilegeEscalation` to false and `privileged` to true"))
	}
	if c.Capabilities != nil && slices.Contains(c.Capabilities.Add, "CAP_SYS_ADMIN") {
		const why = "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN"
		errs = append(errs, field.Invalid(at, c, why).WithOrigin(legacyOrigin+"CAP_SYS_ADMIN"))
	}
	return errs
}

// validateOS validates spec.os, and rejects fields that do not apply to that operating system.
func validateOS(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	if s.OS == nil {
		return nil
	}
	switch s.OS.Name {
	case "":
		return field.ErrorList{field.Required(path.Child("os", "name"), "")}
	case corev1.Linux:
		return forbidWindowsOptions(s, path)
	case corev1.Windows:
		return forbidOnWindows(s, path)
	}
	return field.ErrorList{field.NotSupported(path.Child("os"), s.OS.Name, operatingSystems)}
}

func forbidWindowsOptions(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	forbid := func(set bool, at *field.Path) {
		if set {
			errs = append(errs, field.Forbidden(at.Child("securityContext", "windowsOptions"), "windows options cannot be set for a linux pod"))
		}
	}
	forbid(s.SecurityContext != nil && s.SecurityContext.WindowsOptions != nil, path)
	eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
		forbid(c.SecurityContext != nil && c.SecurityContext.WindowsOptions != nil, at)
	})
	return errs
}

func forbidOnWindows(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	errs := forbidSet(path, map[string]bool{
		"hostUsers": s.HostUsers != nil, "hostPID": s.HostPID, "hostIPC": s.HostIPC, "shareProcessNamespace": s.ShareProcessNamespace != nil,
	})
	if c := s.SecurityContext; c != nil {
		errs = append(errs, forbidSet(path.Child("securityContext"), map[string]bool{
			"appArmorProfile": c.AppArmorProfile != nil, "seLinuxOptions": c.SELinuxOptions != nil, "seccompProfile": c.SeccompProfile != nil,
			"fsGroup": c.FSGroup != nil, "fsGroupChangePolicy": c.FSGroupChangePolicy != nil, "sysctls": len(c.Sysctls) > 0,
			"runAsUser": c.RunAsUser != nil, "runAsGroup": c.RunAsGroup != nil, "supplementalGroups": c.SupplementalGroups != nil,
			"supplementalGroupsPolicy": c.SupplementalGroupsPolicy != nil, "seLinuxChangePolicy": c.SELinuxChangePolicy != nil,
		})...)
	}
	eachContainer(s, path, func(container *corev1.Container, at *field.Path) {
		if c := container.SecurityContext; c != nil {
			errs = append(errs, forbidSet(at.Child("securityContext"), map[string]bool{
				"appArmorProfile": c.AppArmorProfile != nil, "seLinuxOptions": c.SELinuxOptions != nil, "seccompProfile": c.SeccompProfile != nil,
				"capabilities": c.Capabilities != nil, "readOnlyRootFilesystem": c.ReadOnlyRootFilesystem != nil, "privileged": c.Privileged != nil,
				"allowPrivilegeEscalation": c.AllowPrivilegeEscalation != nil, "procMount": c.ProcMount != nil,
				"runAsUser": c.RunAsUser != nil, "runAsGroup": c.RunAsGroup != nil,
			})...)
		}
	})
	return errs
}

func forbidSet(at *field.Path, set map[string]bool) field.ErrorList {
	var errs field.ErrorList
	for _, child := range sortedKeys(set) {
		if set[child] {
			errs = append(errs, field.Forbidden(at.Child(child), "cannot be set for a windows pod"))
		}
	}
	return errs
}
