package registry

import (
	"cmp"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// gatedField is a field of a pod that older versions drop (pkg/api/pod/util.go, dropDisabledFields).
type gatedField struct {
	gate, name string
	// added is the minor version before which the field is refused instead, or 0.
	added int
	inUse func(*corev1.PodSpec) bool
	drop  func(*corev1.PodSpec)
}

var gatedFields = []gatedField{
	{"ContainerRestartRules", "restartPolicyRules, or the restartPolicy of a container that is not a sidecar", 34, hasRestartRules, dropRestartRules},
	{"EnvFiles", "fileKeyRef", 34, hasFileKeys, dropFileKeys},
	{"ImageVolume", "image volumes", 0, func(s *corev1.PodSpec) bool { return slices.ContainsFunc(s.Volumes, isImageVolume) }, dropImageVolumes},
	{"ProcMountType", "procMount", 0, func(s *corev1.PodSpec) bool { return anyContainer(s, hasOwnProcMount) }, resetProcMounts},
	pointerField("HostnameOverride", "hostnameOverride", 34, func(s *corev1.PodSpec) **string { return &s.HostnameOverride }),
	pointerField("PodLevelResources", "resources", 0, func(s *corev1.PodSpec) **corev1.ResourceRequirements { return &s.Resources }),
	pointerField("UserNamespacesSupport", "hostUsers", 0, func(s *corev1.PodSpec) **bool { return &s.HostUsers }),
	pointerField("SELinuxChangePolicy", "seLinuxChangePolicy", 0, func(s *corev1.PodSpec) **corev1.PodSELinuxChangePolicy {
		return &cmp.Or(s.SecurityContext, emptySecurity).SELinuxChangePolicy
	}),
	pointerField("SupplementalGroupsPolicy", "supplementalGroupsPolicy", 0, func(s *corev1.PodSpec) **corev1.SupplementalGroupsPolicy {
		return &cmp.Or(s.SecurityContext, emptySecurity).SupplementalGroupsPolicy
	}),
}

func pointerField[T any](gate, name string, added int, at func(*corev1.PodSpec) **T) gatedField {
	return gatedField{gate, name, added, func(s *corev1.PodSpec) bool { return *at(s) != nil }, func(s *corev1.PodSpec) { *at(s) = nil }}
}

// isDisabled reports whether a spec begins to use the field while its gate is off. old may be nil.
func (f *gatedField) isDisabled(ctx *Context, s, old *corev1.PodSpec) bool {
	return f.inUse(s) && !api.Enabled(ctx.Gates, f.gate) && (old == nil || !f.inUse(old))
}

func dropGatedFields(ctx *Context, s, old *corev1.PodSpec) {
	if len(ctx.Gates) == 0 {
		return
	}
	for _, f := range gatedFields {
		if f.isDisabled(ctx, s, old) && cmp.Or(ctx.Minor, api.DefaultMinor) >= f.added {
			*s = *s.DeepCopy()
			f.drop(s)
		}
	}
}

// refuseGatedFields refuses the disabled fields that dropGatedFields has left, because the version does not know them.
func refuseGatedFields(ctx *Context, obj, old api.Object) (errs field.ErrorList) {
	s := api.PodSpecOf(obj)
	if s == nil {
		return nil
	}
	var was *corev1.PodSpec
	if old != nil {
		was = api.PodSpecOf(old)
	}
	for _, f := range gatedFields {
		if f.added != 0 && f.isDisabled(ctx, s, was) {
			errs = append(errs, field.Forbidden(pathOfPodSpec(obj), fmt.Sprintf("Kubernetes v1.%d does not accept %s", ctx.Minor, f.name)))
		}
	}
	return errs
}

func pathOfPodSpec(obj api.Object) *field.Path {
	switch api.ResourceOf(obj) {
	case api.Pods:
		return specPath
	case api.PodTemplates:
		return field.NewPath("template", "spec")
	case api.CronJobs:
		return specPath.Child("jobTemplate", "spec", "template", "spec")
	}
	return specPath.Child("template", "spec")
}

func hasRestartRules(s *corev1.PodSpec) bool {
	return anyContainer(s, func(c *corev1.Container) bool {
		return len(c.RestartPolicyRules) > 0 || c.RestartPolicy != nil && !isSidecarOf(s, c)
	})
}

func isSidecarOf(s *corev1.PodSpec, c *corev1.Container) bool {
	return api.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways &&
		slices.ContainsFunc(s.InitContainers, func(other corev1.Container) bool { return other.Name == c.Name })
}

func dropRestartRules(s *corev1.PodSpec) {
	eachContainer(s, nil, func(c *corev1.Container, _ *field.Path) {
		if c.RestartPolicyRules = nil; !isSidecarOf(s, c) {
			c.RestartPolicy = nil
		}
	})
}

func hasFileKeys(s *corev1.PodSpec) bool {
	return anyContainer(s, func(c *corev1.Container) bool {
		return slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.ValueFrom != nil && e.ValueFrom.FileKeyRef != nil })
	})
}

// dropFileKeys leaves valueFrom empty, which validation then refuses.
func dropFileKeys(s *corev1.PodSpec) {
	eachContainer(s, nil, func(c *corev1.Container, _ *field.Path) {
		for _, e := range c.Env {
			if e.ValueFrom != nil {
				e.ValueFrom.FileKeyRef = nil
			}
		}
	})
}

func isImageVolume(v corev1.Volume) bool { return v.Image != nil }

func dropImageVolumes(s *corev1.PodSpec) {
	images := map[string]bool{}
	for _, v := range s.Volumes {
		images[v.Name] = isImageVolume(v)
	}
	s.Volumes = slices.DeleteFunc(s.Volumes, isImageVolume)
	eachContainer(s, nil, func(c *corev1.Container, _ *field.Path) {
		c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return images[m.Name] })
	})
}

func hasOwnProcMount(c *corev1.Container) bool {
	return c.SecurityContext != nil && api.Deref(c.SecurityContext.ProcMount, corev1.DefaultProcMount) != corev1.DefaultProcMount
}

func resetProcMounts(s *corev1.PodSpec) {
	eachContainer(s, nil, func(c *corev1.Container, _ *field.Path) {
		if hasOwnProcMount(c) {
			*c.SecurityContext.ProcMount = corev1.DefaultProcMount
		}
	})
}

// dropTolerances removes the tolerances of a defaulted behavior while their gate is off, unless old has one. Both may be nil.
func dropTolerances(ctx *Context, b, old *autoscalingv2.HorizontalPodAutoscalerBehavior) {
	has := func(r *autoscalingv2.HPAScalingRules) bool { return r != nil && r.Tolerance != nil }
	inUse := old != nil && (has(old.ScaleUp) || has(old.ScaleDown))
	if b != nil && !inUse && !api.Enabled(ctx.Gates, "HPAConfigurableTolerance") {
		b.ScaleUp.Tolerance, b.ScaleDown.Tolerance = nil, nil
	}
}
