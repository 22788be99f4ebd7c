package registry

import (
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	specPath        = field.NewPath("spec")
	statusPath      = field.NewPath("status")
	annotationsPath = metadataPath.Child("annotations")
)

// validatePod validates a new pod.
func validatePod(pod *corev1.Pod) field.ErrorList {
	errs := append(validatePodAnnotations(pod.Annotations, &pod.Spec, annotationsPath), validateSpecOfPod(pod)...)
	if len(pod.Spec.EphemeralContainers) > 0 {
		errs = append(errs, field.Forbidden(specPath.Child("ephemeralContainers"), "cannot be set on create"))
	}
	if pod.Spec.NodeName != "" && len(pod.Spec.SchedulingGates) > 0 {
		errs = append(errs, field.Forbidden(specPath.Child("nodeName"), "cannot be set until all schedulingGates have been cleared"))
	}
	return append(errs, validateProfileAnnotations(pod.Annotations, &pod.Spec, specPath)...)
}

// validateSpecOfPod is validatePodSpec with the rules that do not apply to templates. Creating pods from these may therefore fail.
func validateSpecOfPod(pod *corev1.Pod) field.ErrorList {
	s := &pod.Spec
	errs := validatePodSpec(s, &pod.ObjectMeta, specPath)
	for list, containers := range [...][]corev1.Container{s.Containers, s.InitContainers} {
		for i := range containers {
			if image := containers[i].Image; strings.TrimSpace(image) != image {
				errs = append(errs, trimmedImage(image, specPath.Child([...]string{"containers", "initContainers"}[list]).Index(i))...)
			}
		}
	}
	for i := range s.Volumes {
		if p := s.Volumes[i].Projected; p != nil && s.ServiceAccountName == "" {
			for j := range p.Sources {
				at := specPath.Child("volumes").Index(i).Child("projected", "sources").Index(j).Child("serviceAccountToken")
				errs = append(errs, forbiddenIf(p.Sources[j].ServiceAccountToken != nil, at, "must not be specified when serviceAccountName is not set")...)
			}
		}
	}
	return errs
}

// validatePodTemplate validates a pod template. old is nil on create.
func validatePodTemplate(t, old *corev1.PodTemplateSpec, at *field.Path) field.ErrorList {
	spec := at.Child("spec")
	errs := forgive(func(t *corev1.PodTemplateSpec) field.ErrorList {
		return append(validatePodAnnotations(t.Annotations, &t.Spec, at.Child("annotations")), validatePodSpec(&t.Spec, nil, spec)...)
	}, t, old)
	errs = append(errs, validateTemplateMeta(&t.ObjectMeta, at)...) // As upstream, these paths lack "metadata".
	errs = append(errs, validateProfileAnnotations(t.Annotations, &t.Spec, spec)...)
	if len(t.Spec.EphemeralContainers) > 0 {
		errs = append(errs, field.Forbidden(spec.Child("ephemeralContainers"), "ephemeral containers not allowed in pod template"))
	}
	return errs
}

func specOf(t *corev1.PodTemplateSpec) *corev1.PodSpec {
	if t == nil {
		return nil
	}
	return &t.Spec
}

func trimmedImage(image string, at *field.Path) field.ErrorList {
	if strings.TrimSpace(image) == image {
		return nil
	}
	return field.ErrorList{field.Invalid(at.Child("image"), image, "must not have leading or trailing whitespace")}
}

var (
	restartPolicies    = []corev1.RestartPolicy{corev1.RestartPolicyAlways, corev1.RestartPolicyOnFailure, corev1.RestartPolicyNever}
	preemptionPolicies = []corev1.PreemptionPolicy{corev1.PreemptLowerPriority, corev1.PreemptNever}
	dnsPolicies        = []corev1.DNSPolicy{corev1.DNSClusterFirstWithHostNet, corev1.DNSClusterFirst, corev1.DNSDefault, corev1.DNSNone}
)

// validatePodSpec validates what pods and pod templates have in common. pod is the metadata of a pod, and nil for a template.
func validatePodSpec(s *corev1.PodSpec, pod *metav1.ObjectMeta, path *field.Path) field.ErrorList {
	volumes, errs := validateVolumes(s.Volumes, pod, path)
	errs = append(errs, validateImageMounts(s, path)...)
	errs = append(errs, validatePodClaims(s.ResourceClaims, pod, path)...)
	errs = append(errs, validateContainers(s, volumes, path)...)
	errs = append(errs, validateInitContainers(s, volumes, path)...)
	errs = append(errs, validateEphemeral(s, volumes, path)...)
	if s.Resources != nil {
		errs = append(errs, validatePodResources(s, path.Child("resources"))...)
	}
	if !slices.Contains(restartPolicies, s.RestartPolicy) || !slices.Contains(dnsPolicies, s.DNSPolicy) || !quickLabels(s.NodeSelector) {
		errs = append(errs, oneOf(s.RestartPolicy, restartPolicies, true, path.Child("restartPolicy"))...)
		errs = append(errs, oneOf(s.DNSPolicy, dnsPolicies, true, path.Child("dnsPolicy"))...)
		errs = append(errs, checkLabels(s.NodeSelector, path.Child("nodeSelector"))...)
	}
	errs = append(errs, validateScheduling(s, path)...)
	if d := s.ActiveDeadlineSeconds; d != nil && (*d < 1 || *d > math.MaxInt32) {
		errs = append(errs, field.Invalid(path.Child("activeDeadlineSeconds"), *d, "must be between 1 and 2147483647, inclusive"))
	}
	errs = append(errs, validateReferences(s, path)...)
	if s.Overhead != nil {
		errs = append(errs, validateResources(&corev1.ResourceRequirements{Limits: s.Overhead}, path.Child("overhead"))...)
	}
	errs = append(errs, validateNetwork(s, path)...)
	errs = append(errs, validatePodSecurity(s, path)...)
	errs = append(errs, validateHostProcesses(s, path)...)
	return append(errs, validateOS(s, path)...)
}

func validateReferences(s *corev1.PodSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	optional := func(name, child string, check func(string, *field.Path) field.ErrorList) {
		if name != "" && !isLabel(name) {
			errs = append(errs, check(name, path.Child(child))...)
		}
	}
	optional(s.ServiceAccountName, "serviceAccountName", checkSubdomain)
	optional(s.NodeName, "nodeName", checkSubdomain)
	optional(s.Hostname, "hostname", checkDNSLabel)
	optional(s.Subdomain, "subdomain", checkDNSLabel)
	optional(s.PriorityClassName, "priorityClassName", checkSubdomain)
	if s.RuntimeClassName != nil {
		errs = append(errs, checkSubdomain(*s.RuntimeClassName, path.Child("runtimeClassName"))...)
	}
	if g := s.SchedulingGroup; g != nil && g.PodGroupName == nil {
		errs = append(errs, field.Invalid(path.Child("schedulingGroup", "podGroupName"), g.PodGroupName, "must specify one of: `podGroupName`"))
	} else if g != nil {
		errs = append(errs, checkSubdomain(*g.PodGroupName, path.Child("schedulingGroup", "podGroupName"))...)
	}
	for i, g := range s.ReadinessGates {
		errs = append(errs, checkQualified(string(g.ConditionType), path.Child("readinessGates").Index(i).Child("conditionType"))...)
	}
	if p := s.PreemptionPolicy; p != nil && !slices.Contains(preemptionPolicies, *p) {
		errs = append(errs, oneOf(*p, preemptionPolicies, true, path.Child("preemptionPolicy"))...)
	}
	return errs
}

func validateContainers(s *corev1.PodSpec, volumes map[string]bool, path *field.Path) field.ErrorList {
	list := path.Child("containers")
	if len(s.Containers) == 0 {
		return field.ErrorList{field.Required(list, "")}
	}
	var errs field.ErrorList
	for i := range s.Containers {
		c := &s.Containers[i]
		if containerIsPlain(c, volumes) && !nameTaken(s.Containers[:i], c.Name) {
			continue
		}
		at := list.Index(i)
		errs = append(errs, validateContainer(s, c, volumes, at)...)
		errs = append(errs, validateHooks(c.Lifecycle, s, at.Child("lifecycle"))...)
		errs = append(errs, validateProbes(c, at)...)
		errs = append(errs, validateRestarts(c, at)...)
		if nameTaken(s.Containers[:i], c.Name) {
			errs = append(errs, field.Duplicate(at.Child("name"), c.Name))
		}
	}
	return append(errs, validateHostPorts(s.Containers, list)...)
}

func nameTaken(earlier []corev1.Container, name string) bool {
	for i := range earlier {
		if earlier[i].Name == name {
			return true
		}
	}
	return false
}

func validateInitContainers(s *corev1.PodSpec, volumes map[string]bool, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i := range s.InitContainers {
		c := &s.InitContainers[i]
		at := path.Child("initContainers").Index(i)
		errs = append(errs, validateContainer(s, c, volumes, at)...)
		if c.RestartPolicy != nil {
			errs = append(errs, validateRestarts(c, at)...)
		} else if len(c.RestartPolicyRules) > 0 {
			errs = append(errs, field.Required(at.Child("restartPolicy"), rulesNeedPolicy))
		}
		if nameTaken(s.Containers, c.Name) || c.Name != "" && nameTaken(s.InitContainers[:i], c.Name) {
			errs = append(errs, field.Duplicate(at.Child("name"), c.Name))
		}
		errs = append(errs, validateHostPorts(s.InitContainers[i:i+1], path.Child("initContainers"))...) // Upstream always reports index 0.
		if sidecar := c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways; sidecar {
			errs = append(errs, validateHooks(c.Lifecycle, s, at.Child("lifecycle"))...)
			errs = append(errs, validateProbes(c, at)...)
		} else {
			errs = append(errs, forbidOnInit(c, at)...)
			errs = append(errs, legacy("restart of init containers", forbidRestartOnResize(c, at))...)
		}
	}
	return errs
}

// forbidOnInit rejects fields that an init container without restartPolicy Always cannot have.
func forbidOnInit(c *corev1.Container, at *field.Path) field.ErrorList {
	var errs field.ErrorList
	forbid := func(set bool, child string) {
		if set {
			errs = append(errs, field.Forbidden(at.Child(child), "may not be set for init containers without restartPolicy=Always"))
		}
	}
	forbid(c.Lifecycle != nil, "lifecycle")
	forbid(c.LivenessProbe != nil, "livenessProbe")
	forbid(c.ReadinessProbe != nil, "readinessProbe")
	forbid(c.StartupProbe != nil, "startupProbe")
	return errs
}

// containerIsPlain is a fast check that recognises containers without any special fields, which are always valid. It
// covers most containers and does not allocate.
func containerIsPlain(c *corev1.Container, volumes map[string]bool) bool {
	if !isLabel(c.Name) || c.Image == "" || strings.TrimSpace(c.Image) != c.Image {
		return false
	}
	if c.Lifecycle != nil || c.LivenessProbe != nil || c.ReadinessProbe != nil || c.StartupProbe != nil ||
		len(c.Env) > 0 || len(c.EnvFrom) > 0 || c.SecurityContext != nil || len(c.VolumeDevices) > 0 ||
		c.RestartPolicy != nil || len(c.RestartPolicyRules) > 0 || len(c.ResizePolicy) > 0 {
		return false
	}
	if len(c.Ports) > 1 || len(c.Ports) == 1 && !portIsPlain(&c.Ports[0]) {
		return false
	}
	if !resourcesArePlain(&c.Resources) || !knownPolicies(c) {
		return false
	}
	return mountsArePlain(c.VolumeMounts, volumes)
}

func portIsPlain(p *corev1.ContainerPort) bool {
	return p.ContainerPort >= 1 && p.ContainerPort <= 65535 && p.HostPort == 0 && p.Protocol == corev1.ProtocolTCP &&
		(p.Name == "" || len(p.Name) <= 15 && isLabel1035(p.Name) && !strings.Contains(p.Name, "--"))
}

func knownPolicies(c *corev1.Container) bool {
	pull := c.ImagePullPolicy == corev1.PullIfNotPresent || c.ImagePullPolicy == corev1.PullAlways || c.ImagePullPolicy == corev1.PullNever
	return pull && c.TerminationMessagePolicy == corev1.TerminationMessageReadFile
}

func resourcesArePlain(r *corev1.ResourceRequirements) bool {
	if len(r.Claims) > 0 {
		return false
	}
	for name, limit := range r.Limits { //sim:unordered all must hold
		if !plainResource(name) || limit.Sign() < 0 {
			return false
		}
		if request, has := r.Requests[name]; has && request.Cmp(limit) > 0 {
			return false
		}
	}
	for name, request := range r.Requests { //sim:unordered all must hold
		if !plainResource(name) || request.Sign() < 0 {
			return false
		}
	}
	return true
}

func plainResource(name corev1.ResourceName) bool {
	return name == corev1.ResourceCPU || name == corev1.ResourceMemory || name == corev1.ResourceEphemeralStorage
}

func mountsArePlain(mounts []corev1.VolumeMount, volumes map[string]bool) bool {
	for i := range mounts {
		m := &mounts[i]
		if !volumes[m.Name] || m.MountPath == "" || m.SubPath != "" || m.SubPathExpr != "" || m.MountPropagation != nil || m.RecursiveReadOnly != nil {
			return false
		}
		for j := range mounts[:i] {
			if mounts[j].MountPath == m.MountPath {
				return false
			}
		}
	}
	return true
}

// validateHostPorts rejects containers that use the same host port.
func validateHostPorts(containers []corev1.Container, list *field.Path) field.ErrorList {
	type hostPort struct {
		protocol corev1.Protocol
		ip       string
		port     int32
	}
	var seen map[hostPort]bool
	var errs field.ErrorList
	for i := range containers {
		for j, p := range containers[i].Ports {
			if p.HostPort == 0 {
				continue
			}
			key := hostPort{p.Protocol, p.HostIP, p.HostPort}
			if seen[key] {
				errs = append(errs, field.Duplicate(list.Index(i).Child("ports").Index(j).Child("hostPort"),
					string(p.Protocol)+"/"+p.HostIP+"/"+itoa(int(p.HostPort))))
			}
			if seen == nil {
				seen = make(map[hostPort]bool)
			}
			seen[key] = true
		}
	}
	return errs
}
