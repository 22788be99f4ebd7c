package registry

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The functions of this file are values of gatedField.find and their parts. With drop they return false, so that the search goes on.

func pointerAt[T any](p **T, drop bool) bool {
	if drop {
		*p = nil
	}
	return *p != nil
}

func listAt[T any](l *[]T, drop bool) bool {
	if drop {
		*l = nil
	}
	return len(*l) > 0
}

// anyOf is slices.ContainsFunc for a function that may change the items.
func anyOf[T any](list []T, has func(*T) bool) bool {
	for i := range list {
		if has(&list[i]) {
			return true
		}
	}
	return false
}

func inContainers(find func(*corev1.Container, bool) bool) func(*corev1.PodSpec, bool) bool {
	return func(s *corev1.PodSpec, drop bool) bool {
		return anyContainer(s, func(c *corev1.Container) bool { return find(c, drop) })
	}
}

func inProjections(find func(*corev1.VolumeProjection, bool) bool) func(*corev1.PodSpec, bool) bool {
	return func(s *corev1.PodSpec, drop bool) bool {
		return anyOf(s.Volumes, func(v *corev1.Volume) bool {
			return v.Projected != nil && anyOf(v.Projected.Sources, func(p *corev1.VolumeProjection) bool { return find(p, drop) })
		})
	}
}

func findRestartRules(s *corev1.PodSpec, drop bool) bool {
	return anyContainer(s, func(c *corev1.Container) bool {
		return listAt(&c.RestartPolicyRules, drop) || c.RestartPolicy != nil && !isSidecarOf(s, c) && pointerAt(&c.RestartPolicy, drop)
	})
}

func isSidecarOf(s *corev1.PodSpec, c *corev1.Container) bool {
	return api.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways &&
		slices.ContainsFunc(s.InitContainers, func(other corev1.Container) bool { return other.Name == c.Name })
}

// findFileKeys leaves valueFrom empty, which validation then refuses.
func findFileKeys(c *corev1.Container, drop bool) bool {
	return anyOf(c.Env, func(e *corev1.EnvVar) bool { return e.ValueFrom != nil && pointerAt(&e.ValueFrom.FileKeyRef, drop) })
}

func findImageVolumes(s *corev1.PodSpec, drop bool) bool {
	if !drop {
		return anyOf(s.Volumes, func(v *corev1.Volume) bool { return v.Image != nil })
	}
	images := map[string]bool{}
	for _, v := range s.Volumes {
		images[v.Name] = v.Image != nil
	}
	s.Volumes = slices.DeleteFunc(s.Volumes, func(v corev1.Volume) bool { return v.Image != nil })
	return anyContainer(s, func(c *corev1.Container) bool {
		c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return images[m.Name] })
		return false
	})
}

func findProcMount(c *corev1.Container, drop bool) bool {
	if c.SecurityContext == nil || c.SecurityContext.ProcMount == nil {
		return false
	}
	if drop {
		*c.SecurityContext.ProcMount = corev1.DefaultProcMount
	}
	return *c.SecurityContext.ProcMount != corev1.DefaultProcMount
}

func findStopSignal(c *corev1.Container, drop bool) bool {
	l := c.Lifecycle
	if l == nil || l.StopSignal == nil {
		return false
	}
	if drop && l.PostStart == nil && l.PreStop == nil {
		c.Lifecycle = nil
	}
	return pointerAt(&l.StopSignal, drop)
}

func anyProbe(c *corev1.Container, has func(*corev1.Probe) bool) bool {
	probes := [...]*corev1.Probe{c.LivenessProbe, c.ReadinessProbe, c.StartupProbe}
	return slices.ContainsFunc(probes[:], func(p *corev1.Probe) bool { return p != nil && has(p) })
}

// anyHTTPGet looks at the requests of all probes and hooks.
func anyHTTPGet(s *corev1.PodSpec, has func(*corev1.HTTPGetAction) bool) bool {
	inHook := func(h *corev1.LifecycleHandler) bool { return h != nil && h.HTTPGet != nil && has(h.HTTPGet) }
	return anyContainer(s, func(c *corev1.Container) bool {
		return anyProbe(c, func(p *corev1.Probe) bool { return p.HTTPGet != nil && has(p.HTTPGet) }) ||
			c.Lifecycle != nil && (inHook(c.Lifecycle.PostStart) || inHook(c.Lifecycle.PreStop))
	})
}

func findHTTPProtocols(s *corev1.PodSpec, drop bool) bool {
	return anyHTTPGet(s, func(g *corev1.HTTPGetAction) bool { return pointerAt(&g.Protocol, drop) })
}

func findGRPCModes(c *corev1.Container, drop bool) bool {
	return anyProbe(c, func(p *corev1.Probe) bool { return p.GRPC != nil && pointerAt(&p.GRPC.Mode, drop) })
}

func findFileOwners(s *corev1.PodSpec, drop bool) bool {
	owner := func(user **int64) bool { return pointerAt(user, drop) }
	key := func(k *corev1.KeyToPath) bool { return owner(&k.User) }
	file := func(f *corev1.DownwardAPIVolumeFile) bool { return owner(&f.User) }
	projection := func(p *corev1.VolumeProjection) bool {
		return p.Secret != nil && anyOf(p.Secret.Items, key) ||
			p.ConfigMap != nil && anyOf(p.ConfigMap.Items, key) ||
			p.DownwardAPI != nil && anyOf(p.DownwardAPI.Items, file) ||
			p.ServiceAccountToken != nil && owner(&p.ServiceAccountToken.User) ||
			p.ClusterTrustBundle != nil && owner(&p.ClusterTrustBundle.User) ||
			p.PodCertificate != nil && owner(&p.PodCertificate.User)
	}
	return anyOf(s.Volumes, func(v *corev1.Volume) bool {
		return v.Secret != nil && (owner(&v.Secret.DefaultUser) || anyOf(v.Secret.Items, key)) ||
			v.ConfigMap != nil && (owner(&v.ConfigMap.DefaultUser) || anyOf(v.ConfigMap.Items, key)) ||
			v.DownwardAPI != nil && (owner(&v.DownwardAPI.DefaultUser) || anyOf(v.DownwardAPI.Items, file)) ||
			v.Projected != nil && (owner(&v.Projected.DefaultUser) || anyOf(v.Projected.Sources, projection))
	})
}

func findDerivedAttributes(s *resourcev1.ResourceClaimSpec, drop bool) bool {
	return anyOf(s.Devices.Requests, func(r *resourcev1.DeviceRequest) bool {
		return r.Exactly != nil && listAt(&r.Exactly.DerivedAttributes, drop) ||
			anyOf(r.FirstAvailable, func(sub *resourcev1.DeviceSubRequest) bool { return listAt(&sub.DerivedAttributes, drop) })
	})
}

func findNodeAllocatable(s *resourcev1.ResourceSliceSpec, drop bool) bool {
	return anyOf(s.Devices, func(d *resourcev1.Device) bool {
		if drop {
			d.NodeAllocatableResources = nil
		}
		return len(d.NodeAllocatableResources) > 0
	})
}

func findCompatibilityGroups(s *resourcev1.ResourceSliceSpec, drop bool) bool {
	return anyOf(s.Devices, func(d *resourcev1.Device) bool {
		return anyOf(d.ConsumesCounters, func(c *resourcev1.DeviceCounterConsumption) bool { return listAt(&c.CompatibilityGroups, drop) })
	})
}
