package registry

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Shared targets of pointers in defaulted fields. They must never be modified.
var (
	defaultGraceSeconds = new(int64(corev1.DefaultTerminationGracePeriodSeconds))
	defaultServiceLinks = new(corev1.DefaultEnableServiceLinks)
	defaultFileMode     = new(int32(corev1.SecretVolumeSourceDefaultMode))
	emptySecurity       = &corev1.PodSecurityContext{}
	unsetHostPath       = new(corev1.HostPathUnset)
	filesystemMode      = new(corev1.PersistentVolumeFilesystem)
)

// defaultPod sets the defaults of a pod. pod is a shallow copy. defaultPod copies its containers, because admission
// adds a token mount to almost every one. Other data is copied only if it changes.
func defaultPod(pod *corev1.Pod) {
	s := &pod.Spec
	defaultPodSpec(s)
	for i := range s.Containers {
		defaultRequests(&s.Containers[i])
	}
	for i := range s.InitContainers {
		defaultRequests(&s.InitContainers[i])
	}
	if s.EnableServiceLinks == nil {
		s.EnableServiceLinks = defaultServiceLinks
	}
	if s.HostNetwork {
		defaultHostPorts(s.Containers)
		defaultHostPorts(s.InitContainers)
	}
	if g := s.TerminationGracePeriodSeconds; *g < 0 {
		s.TerminationGracePeriodSeconds = new(int64(1))
	}
	pod.Annotations = withoutInitAnnotations(pod.Annotations)
}

// initAnnotations held the init containers before v1.8. Upstream's conversion removes them.
var initAnnotations = [...]string{
	"pod.alpha.kubernetes.io/init-containers", "pod.alpha.kubernetes.io/init-container-statuses",
	"pod.beta.kubernetes.io/init-containers", "pod.beta.kubernetes.io/init-container-statuses",
}

func withoutInitAnnotations(annotations map[string]string) map[string]string {
	if len(annotations) == 0 {
		return annotations
	}
	for _, key := range initAnnotations {
		if _, has := annotations[key]; has {
			annotations = maps.Clone(annotations)
			delete(annotations, key)
		}
	}
	return annotations
}

// syncServiceAccount sets the deprecated field serviceAccount to serviceAccountName, as upstream's conversion does.
func syncServiceAccount(s *corev1.PodSpec) {
	if s.ServiceAccountName == "" {
		s.ServiceAccountName = s.DeprecatedServiceAccount
	}
	s.DeprecatedServiceAccount = s.ServiceAccountName
}

// defaultPodSpec sets the defaults common to pods and pod templates.
func defaultPodSpec(s *corev1.PodSpec) {
	if s.DNSPolicy == "" {
		s.DNSPolicy = corev1.DNSClusterFirst
	}
	if s.RestartPolicy == "" {
		s.RestartPolicy = corev1.RestartPolicyAlways
	}
	if s.SecurityContext == nil {
		s.SecurityContext = emptySecurity
	}
	if s.TerminationGracePeriodSeconds == nil {
		s.TerminationGracePeriodSeconds = defaultGraceSeconds
	}
	if s.SchedulerName == "" {
		s.SchedulerName = corev1.DefaultSchedulerName
	}
	syncServiceAccount(s)
	s.Containers = defaultContainers(s.Containers)
	s.InitContainers = defaultContainers(s.InitContainers)
	defaultEphemeral(s)
	s.Overhead = wholeMillis(s.Overhead)
	s.Resources = inWholeMillis(s.Resources)
	if slices.ContainsFunc(s.Volumes, volumeIncomplete) {
		s.Volumes = slices.Clone(s.Volumes)
		for i := range s.Volumes {
			defaultVolume(&s.Volumes[i])
		}
	}
}

func defaultContainers(containers []corev1.Container) []corev1.Container {
	containers = slices.Clone(containers)
	for i := range containers {
		defaultContainer(&containers[i])
	}
	return containers
}

func defaultEphemeral(s *corev1.PodSpec) {
	if len(s.EphemeralContainers) == 0 {
		return
	}
	s.EphemeralContainers = slices.Clone(s.EphemeralContainers)
	for i := range s.EphemeralContainers {
		defaultContainer((*corev1.Container)(&s.EphemeralContainers[i].EphemeralContainerCommon))
	}
}

func defaultContainer(c *corev1.Container) {
	if c.ImagePullPolicy == "" {
		c.ImagePullPolicy = pullPolicy(c.Image)
	}
	if c.TerminationMessagePath == "" {
		c.TerminationMessagePath = corev1.TerminationMessagePathDefault
	}
	if c.TerminationMessagePolicy == "" {
		c.TerminationMessagePolicy = corev1.TerminationMessageReadFile
	}
	if slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Protocol == "" }) {
		c.Ports = slices.Clone(c.Ports)
		for i := range c.Ports {
			if c.Ports[i].Protocol == "" {
				c.Ports[i].Protocol = corev1.ProtocolTCP
			}
		}
	}
	c.Env = defaultEnv(c.Env)
	c.Resources.Limits = wholeMillis(c.Resources.Limits)
	c.Resources.Requests = wholeMillis(c.Resources.Requests)
	c.LivenessProbe = defaultProbe(c.LivenessProbe)
	c.ReadinessProbe = defaultProbe(c.ReadinessProbe)
	c.StartupProbe = defaultProbe(c.StartupProbe)
	if l := c.Lifecycle; l != nil && (hookIncomplete(l.PostStart) || hookIncomplete(l.PreStop)) {
		c.Lifecycle = l.DeepCopy()
		defaultHook(c.Lifecycle.PostStart)
		defaultHook(c.Lifecycle.PreStop)
	}
}

// pullPolicy returns Always for a valid image with the tag latest, or with neither a tag nor a digest.
func pullPolicy(image string) corev1.PullPolicy {
	name, _, digested := strings.Cut(image[strings.LastIndexByte(image, '/')+1:], "@")
	_, tag, tagged := strings.Cut(name, ":")
	if tag != "latest" && (tagged || digested) {
		return corev1.PullIfNotPresent
	}
	if repository := strings.TrimSuffix(image, ":latest"); !isLabel(repository) { // Parsing takes microseconds.
		if _, err := reference.ParseNormalizedNamed(image); err != nil {
			return corev1.PullIfNotPresent
		}
	}
	return corev1.PullAlways
}

func envIncomplete(e corev1.EnvVar) bool {
	v := e.ValueFrom
	return v != nil && (v.FieldRef != nil && v.FieldRef.APIVersion == "" || v.FileKeyRef != nil && v.FileKeyRef.Optional == nil)
}

func defaultEnv(env []corev1.EnvVar) []corev1.EnvVar {
	if !slices.ContainsFunc(env, envIncomplete) {
		return env
	}
	env = slices.Clone(env)
	for i := range env {
		if envIncomplete(env[i]) {
			v := env[i].ValueFrom.DeepCopy()
			if env[i].ValueFrom = v; v.FieldRef != nil {
				v.FieldRef.APIVersion = cmp.Or(v.FieldRef.APIVersion, "v1")
			}
			if v.FileKeyRef != nil && v.FileKeyRef.Optional == nil {
				v.FileKeyRef.Optional = new(false)
			}
		}
	}
	return env
}

// wholeMillis rounds quantities up to thousandths, the smallest unit that the API stores.
func wholeMillis(l corev1.ResourceList) corev1.ResourceList {
	if len(l) == 0 {
		return l
	}
	var out corev1.ResourceList
	for name, q := range l { //sim:unordered builds a map
		rounded := q.DeepCopy()
		if rounded.RoundUp(resource.Milli) {
			continue
		}
		if out == nil {
			out = l.DeepCopy()
		}
		out[name] = rounded
	}
	if out == nil {
		return l
	}
	return out
}

// inWholeMillis is wholeMillis for requests and limits. It returns r itself if nothing changes.
func inWholeMillis(r *corev1.ResourceRequirements) *corev1.ResourceRequirements {
	if r == nil {
		return nil
	}
	requests, limits := wholeMillis(r.Requests), wholeMillis(r.Limits)
	if isSameMap(requests, r.Requests) && isSameMap(limits, r.Limits) {
		return r
	}
	return &corev1.ResourceRequirements{Requests: requests, Limits: limits, Claims: r.Claims}
}

func defaultProbe(p *corev1.Probe) *corev1.Probe {
	if p == nil || p.TimeoutSeconds != 0 && p.PeriodSeconds != 0 && p.SuccessThreshold != 0 && p.FailureThreshold != 0 &&
		!getIncomplete(p.HTTPGet) && (p.GRPC == nil || p.GRPC.Service != nil) {
		return p
	}
	p = p.DeepCopy()
	if p.TimeoutSeconds == 0 {
		p.TimeoutSeconds = 1
	}
	if p.PeriodSeconds == 0 {
		p.PeriodSeconds = 10
	}
	if p.SuccessThreshold == 0 {
		p.SuccessThreshold = 1
	}
	if p.FailureThreshold == 0 {
		p.FailureThreshold = 3
	}
	defaultGet(p.HTTPGet)
	if p.GRPC != nil && p.GRPC.Service == nil {
		p.GRPC.Service = new("")
	}
	return p
}

func getIncomplete(g *corev1.HTTPGetAction) bool { return g != nil && (g.Path == "" || g.Scheme == "") }

func defaultGet(g *corev1.HTTPGetAction) {
	if g == nil {
		return
	}
	if g.Path == "" {
		g.Path = "/"
	}
	if g.Scheme == "" {
		g.Scheme = corev1.URISchemeHTTP
	}
}

func hookIncomplete(h *corev1.LifecycleHandler) bool { return h != nil && getIncomplete(h.HTTPGet) }

func defaultHook(h *corev1.LifecycleHandler) {
	if h != nil {
		defaultGet(h.HTTPGet)
	}
}

// defaultRequests sets missing requests to the container's limits.
func defaultRequests(c *corev1.Container) {
	var out corev1.ResourceList
	for name, q := range c.Resources.Limits { //sim:unordered builds a map
		if _, has := c.Resources.Requests[name]; has {
			continue
		}
		if out == nil {
			out = c.Resources.Requests.DeepCopy()
			if out == nil {
				out = make(corev1.ResourceList)
			}
		}
		out[name] = q.DeepCopy()
	}
	if out != nil {
		c.Resources.Requests = out
	}
}

func defaultHostPorts(containers []corev1.Container) {
	for i := range containers {
		c := &containers[i]
		c.Ports = slices.Clone(c.Ports)
		for j := range c.Ports {
			if c.Ports[j].HostPort == 0 {
				c.Ports[j].HostPort = c.Ports[j].ContainerPort
			}
		}
	}
}

// defaultHTTPProtocols sets the protocol of a pod's probes and hooks. Templates have no such default.
func defaultHTTPProtocols(s *corev1.PodSpec) {
	if anyHTTPGet(s, func(g *corev1.HTTPGetAction) bool { return g.Protocol == nil }) {
		*s = *s.DeepCopy()
		anyHTTPGet(s, func(g *corev1.HTTPGetAction) bool {
			orDefault(&g.Protocol, corev1.HTTPProtocolHTTP1)
			return false
		})
	}
}

// defaultPodStatus makes podIP the first of podIPs, rounds quantities, and drops the fields whose feature gates are off.
func defaultPodStatus(s *corev1.PodStatus, old *corev1.Pod) {
	switch {
	case s.PodIP != "" && (len(s.PodIPs) == 0 || s.PodIPs[0].IP != s.PodIP):
		s.PodIPs = []corev1.PodIP{{IP: s.PodIP}}
	case len(s.PodIPs) > 0:
		s.PodIP = s.PodIPs[0].IP
	}
	if len(old.Status.NodeAllocatableResourceClaimStatuses) == 0 {
		s.NodeAllocatableResourceClaimStatuses = nil
	}
	if len(old.Status.VolumeHealth) == 0 {
		s.VolumeHealth = nil
	}
	s.AllocatedResources, s.Resources = wholeMillis(s.AllocatedResources), inWholeMillis(s.Resources)
	s.ContainerStatuses = defaultContainerStatuses(s.ContainerStatuses, old.Spec.Containers)
	s.InitContainerStatuses = defaultContainerStatuses(s.InitContainerStatuses, old.Spec.InitContainers)
	s.EphemeralContainerStatuses = defaultContainerStatuses(s.EphemeralContainerStatuses, nil)
}

func defaultContainerStatuses(statuses []corev1.ContainerStatus, containers []corev1.Container) []corev1.ContainerStatus {
	for i := range statuses {
		s := &statuses[i]
		hasVolumeStatus := slices.ContainsFunc(s.VolumeMounts, func(m corev1.VolumeMountStatus) bool { return m.VolumeStatus != nil })
		if !hasVolumeStatus && i < len(containers) && sharesResources(s, &containers[i].Resources) {
			continue
		}
		allocated, resources := wholeMillis(s.AllocatedResources), inWholeMillis(s.Resources)
		if !hasVolumeStatus && isSameMap(allocated, s.AllocatedResources) && resources == s.Resources {
			continue
		}
		statuses = slices.Clone(statuses)
		s = &statuses[i]
		s.AllocatedResources, s.Resources, s.VolumeMounts = allocated, resources, slices.Clone(s.VolumeMounts)
		for j := range s.VolumeMounts {
			s.VolumeMounts[j].VolumeStatus = nil // ImageVolumeWithDigest
		}
	}
	return statuses
}

// sharesResources reports whether a status has the very maps of the spec, which are rounded already. Those of kubelets have.
func sharesResources(s *corev1.ContainerStatus, spec *corev1.ResourceRequirements) bool {
	return isSameMap(s.AllocatedResources, spec.Requests) &&
		(s.Resources == nil || isSameMap(s.Resources.Requests, spec.Requests) && isSameMap(s.Resources.Limits, spec.Limits))
}
