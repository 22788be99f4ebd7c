package registry

import (
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// gatedField is a field of a T that depends on a feature gate. A version that lacks the field refuses it, and one in which the gate is off
// drops it. Otherwise it is validated and stored, as it is if the stored object has it already.
type gatedField[T any] struct {
	gate, name string
	// added is the first minor version that has the field, or 0 if all have it.
	added int
	// find reports whether v has the field. With drop, it removes the field wherever it is, and its result has no meaning.
	find func(v *T, drop bool) bool
}

type gatedFields[T any] []gatedField[T]

// The fields are those of dropDisabledFields in pkg/api/pod/util.go, and in the strategies of the other kinds.
var (
	podSpecFields = gatedFields[corev1.PodSpec]{
		{"ImageVolume", "image volumes", 0, findImageVolumes},
		{"ProcMountType", "procMount", 0, inContainers(findProcMount)},
		{"PodLevelResources", "resources", 0, func(s *corev1.PodSpec, drop bool) bool { return pointerAt(&s.Resources, drop) }},
		{"UserNamespacesSupport", "hostUsers", 0, func(s *corev1.PodSpec, drop bool) bool { return pointerAt(&s.HostUsers, drop) }},
		{"SELinuxChangePolicy", "seLinuxChangePolicy", 0, func(s *corev1.PodSpec, drop bool) bool {
			return s.SecurityContext != nil && pointerAt(&s.SecurityContext.SELinuxChangePolicy, drop)
		}},
		{"SupplementalGroupsPolicy", "supplementalGroupsPolicy", 0, func(s *corev1.PodSpec, drop bool) bool {
			return s.SecurityContext != nil && pointerAt(&s.SecurityContext.SupplementalGroupsPolicy, drop)
		}},
		{"ClusterTrustBundleProjection", "clusterTrustBundle", 0, inProjections(func(p *corev1.VolumeProjection, drop bool) bool {
			return pointerAt(&p.ClusterTrustBundle, drop)
		})},
		{"PodCertificateRequest", "podCertificate", 0, inProjections(func(p *corev1.VolumeProjection, drop bool) bool {
			return pointerAt(&p.PodCertificate, drop)
		})},
		{"ContainerStopSignals", "lifecycle.stopSignal", 0, inContainers(findStopSignal)},
		{"ContainerRestartRules", "restartPolicyRules, or the restartPolicy of a container that is not a sidecar", 34, findRestartRules},
		{"EnvFiles", "fileKeyRef", 34, inContainers(findFileKeys)},
		{"HostnameOverride", "hostnameOverride", 34, func(s *corev1.PodSpec, drop bool) bool {
			return pointerAt(&s.HostnameOverride, drop)
		}},
		{"H2CContainerProbe", "httpGet.protocol", 37, findHTTPProtocols},
		{"GRPCContainerProbeTLS", "grpc.mode", 37, inContainers(findGRPCModes)},
		{"AtomicWriteVolumeUserFields", "the defaultUser of a volume, or the user of its files", 37, findFileOwners},
		{"EmptyDirVolumeMode", "emptyDir.mode", 37, func(s *corev1.PodSpec, drop bool) bool {
			return anyOf(s.Volumes, func(v *corev1.Volume) bool { return v.EmptyDir != nil && pointerAt(&v.EmptyDir.Mode, drop) })
		}},
		{"VolumeBindMountOptions", "volumeMounts.bindMountOptions", 37, inContainers(func(c *corev1.Container, drop bool) bool {
			return anyOf(c.VolumeMounts, func(m *corev1.VolumeMount) bool { return listAt(&m.BindMountOptions, drop) })
		})},
		{"EvictionRequestAPI", "evictionResponders", 37, func(s *corev1.PodSpec, drop bool) bool {
			return listAt(&s.EvictionResponders, drop)
		}},
	}
	jobFields = gatedFields[batchv1.JobSpec]{
		{"WorkloadWithJob", "scheduling", 37, func(s *batchv1.JobSpec, drop bool) bool { return pointerAt(&s.Scheduling, drop) }},
	}
	nodeFields = gatedFields[corev1.NodeSpec]{
		{"InPlacePodVerticalScalingSchedulerPreemption", "podPreemptionPolicy", 37, func(s *corev1.NodeSpec, drop bool) bool {
			return pointerAt(&s.PodPreemptionPolicy, drop)
		}},
	}
	claimFields = gatedFields[resourcev1.ResourceClaimSpec]{{"DRADerivedAttributes", "derivedAttributes", 37, findDerivedAttributes}}
	// Only components write a status, so no version refuses these.
	claimStatusFields = gatedFields[resourcev1.ResourceClaimStatus]{
		{"DRAOptionalNodeOperations", "skipNodeOperations", 0, func(s *resourcev1.ResourceClaimStatus, drop bool) bool {
			return s.Allocation != nil && anyOf(s.Allocation.Devices.Results, func(r *resourcev1.DeviceRequestAllocationResult) bool {
				return listAt(&r.SkipNodeOperations, drop)
			})
		}},
	}
	sliceFields = gatedFields[resourcev1.ResourceSliceSpec]{
		{"DRANodeAllocatableResources", "devices.nodeAllocatableResources", 37, findNodeAllocatable},
		{"DRADeviceCompatibilityGroups", "consumesCounters.compatibilityGroups", 37, findCompatibilityGroups},
		{"DRAPartitionableDevicesType", "partitionTypeAttribute", 37, func(s *resourcev1.ResourceSliceSpec, drop bool) bool {
			return pointerAt(&s.PartitionTypeAttribute, drop)
		}},
		{"DRAOptionalNodeOperations", "skipNodeOperations", 37, func(s *resourcev1.ResourceSliceSpec, drop bool) bool {
			return listAt(&s.SkipNodeOperations, drop)
		}},
	}
)

// isDisabled reports whether v begins to use the field while its gate is off. old may be nil.
func (f *gatedField[T]) isDisabled(ctx *Context, v, old *T) bool {
	return f.find(v, false) && !ctx.enabled(f.gate) && (old == nil || !f.find(old, false))
}

// drop removes the disabled fields that the version has. It first replaces *v by a deep copy. old may be nil.
func (fields gatedFields[T]) drop(ctx *Context, v, old *T) {
	for _, f := range fields {
		if f.isDisabled(ctx, v, old) && ctx.minor() >= f.added {
			*v = *any(v).(interface{ DeepCopy() *T }).DeepCopy()
			f.find(v, true)
		}
	}
}

// refuse returns errors for the disabled fields that the version lacks. part returns the T of an object. old may be nil.
func (fields gatedFields[T]) refuse(ctx *Context, obj, old api.Object, part func(api.Object) (*T, *field.Path)) (errs field.ErrorList) {
	v, at := part(obj)
	if v == nil {
		return nil
	}
	var was *T
	if old != nil {
		was, _ = part(old)
	}
	for _, f := range fields {
		if ctx.minor() < f.added && f.isDisabled(ctx, v, was) {
			why := fmt.Sprintf("Kubernetes v1.%d does not accept %s, which needs v1.%d", ctx.minor(), f.name, f.added)
			errs = append(errs, field.Forbidden(at, why))
		}
	}
	return errs
}

// refuseGatedFields refuses the fields of an object that the version lacks. old is nil on create.
func refuseGatedFields(ctx *Context, obj, old api.Object) field.ErrorList {
	return slices.Concat(podSpecFields.refuse(ctx, obj, old, podSpecIn), jobFields.refuse(ctx, obj, old, jobSpecIn),
		nodeFields.refuse(ctx, obj, old, nodeSpecIn), claimFields.refuse(ctx, obj, old, claimSpecIn),
		sliceFields.refuse(ctx, obj, old, sliceSpecIn))
}

func podSpecIn(obj api.Object) (*corev1.PodSpec, *field.Path) {
	switch o := obj.(type) {
	case *api.Custom: // Its schema decides.
		return nil, nil
	case *corev1.PodTemplate:
		return &o.Template.Spec, pathOfPodSpec(obj)
	}
	if s := api.PodSpecOf(obj); s != nil {
		return s, pathOfPodSpec(obj)
	}
	return nil, nil
}

func jobSpecIn(obj api.Object) (*batchv1.JobSpec, *field.Path) {
	switch o := obj.(type) {
	case *batchv1.Job:
		return &o.Spec, specPath
	case *batchv1.CronJob:
		return &o.Spec.JobTemplate.Spec, specPath.Child("jobTemplate", "spec")
	}
	return nil, nil
}

func nodeSpecIn(obj api.Object) (*corev1.NodeSpec, *field.Path) {
	if n, ok := obj.(*corev1.Node); ok {
		return &n.Spec, specPath
	}
	return nil, nil
}

func claimSpecIn(obj api.Object) (*resourcev1.ResourceClaimSpec, *field.Path) {
	switch o := obj.(type) {
	case *resourcev1.ResourceClaim:
		return &o.Spec, specPath
	case *resourcev1.ResourceClaimTemplate:
		return &o.Spec.Spec, specPath.Child("spec")
	}
	return nil, nil
}

func sliceSpecIn(obj api.Object) (*resourcev1.ResourceSliceSpec, *field.Path) {
	if s, ok := obj.(*resourcev1.ResourceSlice); ok {
		return &s.Spec, specPath
	}
	return nil, nil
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

// dropTolerances removes the tolerances of a defaulted behavior while their gate is off, unless old has one. Both may be nil.
func dropTolerances(ctx *Context, b, old *autoscalingv2.HorizontalPodAutoscalerBehavior) {
	has := func(r *autoscalingv2.HPAScalingRules) bool { return r != nil && r.Tolerance != nil }
	inUse := old != nil && (has(old.ScaleUp) || has(old.ScaleDown))
	if b != nil && !inUse && !ctx.enabled("HPAConfigurableTolerance") {
		b.ScaleUp.Tolerance, b.ScaleDown.Tolerance = nil, nil
	}
}
