package registry

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	helper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// prepareResize makes the pods/resize subresource change only resources and resize policies. If containers were added,
// removed, renamed or reordered, it leaves the spec unchanged, and validation reports the error.
func prepareResize(ctx *Context, pod, old *corev1.Pod) {
	if len(pod.Spec.Containers) == len(old.Spec.Containers) && len(pod.Spec.InitContainers) == len(old.Spec.InitContainers) {
		spec := old.Spec
		spec.Containers = resized(pod.Spec.Containers, old.Spec.Containers)
		spec.InitContainers = resized(pod.Spec.InitContainers, old.Spec.InitContainers)
		spec.Resources = pod.Spec.Resources
		pod.Spec, pod.Status = spec, old.Status
		keepLabels(&pod.ObjectMeta, &old.ObjectMeta)
	}
	keepPodResources(ctx, pod, old)
	defaultAdmittedResources(ctx, pod)
	dropDisabledPodFields(ctx, &pod.Spec, &old.Spec)
	countGeneration(pod, old)
}

// keepLabels restores the metadata that pods/resize and pods/ephemeralcontainers cannot change.
func keepLabels(m, old *metav1.ObjectMeta) {
	m.Labels, m.Annotations, m.Finalizers, m.OwnerReferences = old.Labels, old.Annotations, old.Finalizers, old.OwnerReferences
	m.DeletionTimestamp = old.DeletionTimestamp
}

// resized returns old with the resources and resize policies of now. If the names differ, it returns now.
func resized(now, old []corev1.Container) []corev1.Container {
	if !slices.EqualFunc(now, old, func(a, b corev1.Container) bool { return a.Name == b.Name }) {
		return now
	}
	out := slices.Clone(old)
	for i := range now {
		out[i].Resources, out[i].ResizePolicy = now[i].Resources, now[i].ResizePolicy
	}
	return out
}

// validateResize rejects an invalid spec and changes that a resize does not allow.
func validateResize(ctx *Context, pod, old *corev1.Pod) field.ErrorList {
	if isMirror(old) {
		return field.ErrorList{field.Forbidden(field.NewPath(""), "static pods cannot be resized")}
	}
	if isWindows(&old.Spec) {
		return field.ErrorList{field.Forbidden(field.NewPath(""), "windows pods cannot be resized")}
	}
	errs := append(validateSpecUpdate(pod, old), validateAnnotationsUpdate(pod, old)...)
	running := slices.IndexFunc(old.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.State.Running != nil })
	errs = append(errs, forbiddenIf(running >= 0 && old.Status.ContainerStatuses[running].Resources == nil, specPath, "Pod running on node without support for resize")...)
	errs = append(errs, forbiddenIf(len(old.Status.NodeAllocatableResourceClaimStatuses) > 0 && ctx.minor() < 37, specPath,
		"pods with node allocatable resource claims cannot be resized")...)
	if was := old.Status.QOSClass; qosClass(ctx, &pod.Spec) != was && was != "" {
		errs = append(errs, field.Invalid(specPath, pod.Status.QOSClass, "Pod QOS Class may not change as a result of resizing"))
	}
	if podResourcesSet(pod) || podResourcesSet(old) {
		errs = append(errs, validatePodLevelResize(pod.Spec.Resources, old.Spec.Resources)...)
	}
	order := containersKept(pod.Spec.Containers, old.Spec.Containers, "containers")
	order = append(order, containersKept(pod.Spec.InitContainers, old.Spec.InitContainers, "initContainers")...)
	if len(order) > 0 {
		return append(errs, order...)
	}
	errs = append(errs, nothingRemoved(pod, old)...)
	if errs = append(errs, onlyResized(ctx, pod, old)...); len(errs) > 0 {
		return errs
	}
	emptyAddedOrRemoved := !podResourcesSet(pod) && (pod.Spec.Resources == nil) != (old.Spec.Resources == nil)
	return forbiddenIf(emptyAddedOrRemoved, specPath, "only cpu and memory resources are mutable")
}

func podResourcesSet(pod *corev1.Pod) bool {
	r := pod.Spec.Resources
	return r != nil && len(r.Requests)+len(r.Limits) > 0
}

func validatePodLevelResize(now, old *corev1.ResourceRequirements) field.ErrorList {
	path := specPath.Child("resources")
	if old == nil {
		old = &corev1.ResourceRequirements{}
	} else if now == nil {
		return field.ErrorList{field.Forbidden(path, "pod-level resources cannot be removed")}
	}
	var errs field.ErrorList
	if resourcesRemoved(now.Requests, old.Requests) {
		errs = append(errs, field.Forbidden(path.Child("requests"), "pod-level resource requests cannot be removed"))
	}
	if resourcesRemoved(now.Limits, old.Limits) {
		errs = append(errs, field.Forbidden(path.Child("limits"), "pod-level resource limits cannot be removed"))
	}
	if !onlyComputeChanged(now, old) {
		errs = append(errs, field.Forbidden(specPath, "only cpu and memory resources are mutable at pod-level"))
	}
	return errs
}

func containersKept(now, old []corev1.Container, list string) field.ErrorList {
	path := specPath.Child(list)
	if len(now) != len(old) {
		return field.ErrorList{field.Forbidden(path, list+" may not be added or removed on resize")}
	}
	var errs field.ErrorList
	for i := range old {
		if now[i].Name != old[i].Name {
			errs = append(errs, field.Forbidden(path.Index(i).Child("name"), list+" may not be renamed or reordered on resize"))
		}
	}
	return errs
}

func nothingRemoved(pod, old *corev1.Pod) field.ErrorList {
	var errs field.ErrorList
	check := func(now, old []corev1.Container, list string) {
		for i := range old {
			path := specPath.Child(list).Index(i).Child("resources")
			if resourcesRemoved(now[i].Resources.Requests, old[i].Resources.Requests) {
				errs = append(errs, field.Forbidden(path.Child("requests"), "resource requests cannot be removed"))
			}
			if resourcesRemoved(now[i].Resources.Limits, old[i].Resources.Limits) {
				errs = append(errs, field.Forbidden(path.Child("limits"), "resource limits cannot be removed"))
			}
		}
	}
	check(pod.Spec.InitContainers, old.Spec.InitContainers, "initContainers")
	check(pod.Spec.Containers, old.Spec.Containers, "containers")
	return errs
}

func resourcesRemoved(now, old corev1.ResourceList) bool {
	for name := range old { //sim:unordered true if any is missing
		if _, has := now[name]; !has {
			return true
		}
	}
	return false
}

// onlyResized rejects changes of anything but CPU and memory. prepareResize has restored the other fields, except for
// resize policies.
func onlyResized(ctx *Context, pod, old *corev1.Pod) field.ErrorList {
	var errs field.ErrorList
	resizeOnly := func(now, was *corev1.Container) bool {
		resources := now.Resources
		if ctx.minor() < 37 {
			resources.Claims = nil // Containers with resource claims cannot be resized.
		}
		return onlyComputeChanged(&resources, &was.Resources) && slices.Equal(now.ResizePolicy, was.ResizePolicy)
	}
	for i := range old.Spec.Containers {
		if !resizeOnly(&pod.Spec.Containers[i], &old.Spec.Containers[i]) {
			errs = append(errs, field.Forbidden(specPath, "only cpu and memory resources are mutable"))
		}
	}
	for i := range old.Spec.InitContainers {
		now, was := &pod.Spec.InitContainers[i], &old.Spec.InitContainers[i]
		at := specPath.Child("initContainers").Index(i)
		if !resizeOnly(now, was) {
			errs = append(errs, field.Forbidden(at, "only cpu and memory resources for init or sidecar containers are mutable"))
		}
		sidecar := api.Deref(now.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways
		if !sidecar && len(forbidRestartOnResize(now, at)) > 0 && !sameValue(now, was) {
			errs = append(errs, field.Forbidden(at, "non-sidecar init containers with a resize policy of RestartContainer cannot be resized"))
		}
	}
	return errs
}

// onlyComputeChanged reports whether two requirements are equal except for CPU and memory.
func onlyComputeChanged(now, old *corev1.ResourceRequirements) bool {
	same := func(a, b corev1.ResourceList) bool {
		return maps.EqualFunc(withoutCompute(a), withoutCompute(b), func(x, y resource.Quantity) bool { return x.Cmp(y) == 0 })
	}
	return same(now.Requests, old.Requests) && same(now.Limits, old.Limits) && slices.Equal(now.Claims, old.Claims)
}

func withoutCompute(l corev1.ResourceList) corev1.ResourceList {
	l = maps.Clone(l)
	delete(l, corev1.ResourceCPU)
	delete(l, corev1.ResourceMemory)
	return l
}

// podResizeValidator rejects a resize that its node could never hold (plugin/pkg/admission/podresize).
func podResizeValidator(ctx *Context, req *attributes) error {
	if req.subresource != "resize" {
		return nil
	}
	pod := req.obj.(*corev1.Pod)
	if pod.Spec.NodeName == "" || pod.Generation == req.old.(*corev1.Pod).Generation {
		return nil
	}
	node, _ := ctx.Lookup.Get(api.Nodes, "", pod.Spec.NodeName).(*corev1.Node)
	if node == nil {
		return forbidden(req, fmt.Errorf("node %q not found", pod.Spec.NodeName))
	}
	if os, labelled := node.Labels[corev1.LabelOSStable]; labelled && os != "linux" {
		return becauseOf("UnsupportedPlatform", forbidden(req, fmt.Errorf("pod resize is only supported on linux nodes, node %q is %q", node.Name, os)))
	}
	if err := exceedsNode(pod, node.Status.Allocatable); err != nil {
		return becauseOf("NodeCapacity", forbidden(req, err))
	}
	return nil
}

func exceedsNode(pod *corev1.Pod, allocatable corev1.ResourceList) error {
	requests := helper.PodRequests(pod, helper.PodResourcesOptions{})
	var parts []string
	if cpu := requests.Cpu(); cpu.Cmp(*allocatable.Cpu()) > 0 {
		parts = append(parts, fmt.Sprintf("cpu, requested: %d, allocatable: %d", cpu.MilliValue(), allocatable.Cpu().MilliValue()))
	}
	if memory := requests.Memory(); memory.Cmp(*allocatable.Memory()) > 0 {
		parts = append(parts, fmt.Sprintf("memory, requested: %d, allocatable: %d", memory.Value(), allocatable.Memory().Value()))
	}
	if len(parts) == 0 {
		return nil
	}
	return errors.New("node didn't have enough allocatable resources: " + strings.Join(parts, "; "))
}

// becauseOf adds a cause for programs to an error.
func becauseOf(cause metav1.CauseType, err error) error {
	var status *apierrors.StatusError
	if errors.As(err, &status) && status.ErrStatus.Details != nil {
		status.ErrStatus.Details.Causes = append(status.ErrStatus.Details.Causes, metav1.StatusCause{Type: cause})
	}
	return err
}
