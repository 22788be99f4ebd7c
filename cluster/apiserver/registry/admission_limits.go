package registry

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// limitAnnotation lists the requests and limits that a LimitRange has set.
const limitAnnotation = "kubernetes.io/limit-ranger"

// limitRanger sets the default requests and limits of the namespace's LimitRanges, and keeps these for withinLimits.
// The containers of a pod change only when it is resized.
func limitRanger(ctx *Context, req *attributes) error {
	isResize := req.subresource == "resize" && req.entry.Resource == api.Pods
	if req.subresource != "" && !isResize || req.old != nil && (req.entry.Resource == api.Pods && !isResize || req.old.GetDeletionTimestamp() != nil) {
		return nil
	}
	var all []*corev1.LimitRange
	ctx.Lookup.Each(api.LimitRanges, req.namespace, func(o api.Object) bool {
		if l := o.(*corev1.LimitRange); l.Namespace == req.namespace {
			all = append(all, l)
		}
		return true
	})
	if pod, ok := req.obj.(*corev1.Pod); ok {
		for _, l := range all {
			fillFromLimits(l, pod)
		}
	}
	req.limitRanges = all
	return nil
}

// withinLimits checks a valid object against the limits that limitRanger has found.
func withinLimits(ctx *Context, req *attributes) error {
	if old, ok := req.old.(*corev1.PersistentVolumeClaim); ok && ctx.minor() >= 38 { // Only a new size is checked.
		if api.Same(&old.Spec.Resources.Requests, &req.obj.(*corev1.PersistentVolumeClaim).Spec.Resources.Requests) {
			return nil
		}
	}
	var old *corev1.Pod
	if pod, ok := req.old.(*corev1.Pod); ok && ctx.minor() >= 38 { // Only the values that a resize changes are checked.
		old = pod
	}
	for _, l := range req.limitRanges {
		var errs []error
		for i := range l.Spec.Limits {
			errs = append(errs, against(&l.Spec.Limits[i], req.obj, old)...)
		}
		if err := utilerrors.NewAggregate(errs); err != nil {
			by := decision.Obstacle{Class: decision.Limit, By: decision.Of(l)}
			return ctx.refuse(forbidden(req, err), by, decision.Field(by.By, "spec.limits"), templateField("resources"))
		}
	}
	return nil
}

func against(item *corev1.LimitRangeItem, obj api.Object, old *corev1.Pod) []error {
	switch obj := obj.(type) {
	case *corev1.Pod:
		return podAgainst(item, obj, old)
	case *corev1.PersistentVolumeClaim:
		return claimAgainst(item, obj)
	}
	return nil
}

// fillFromLimits modifies the pod's containers, which defaultPod has copied.
func fillFromLimits(l *corev1.LimitRange, pod *corev1.Pod) {
	limits, requests := containerDefaults(l)
	var notes []string
	for i := range pod.Spec.Containers {
		notes = fillContainer(&pod.Spec.Containers[i], "container", limits, requests, notes)
	}
	for i := range pod.Spec.InitContainers {
		notes = fillContainer(&pod.Spec.InitContainers[i], "init container", limits, requests, notes)
	}
	if len(notes) > 0 {
		pod.Annotations = api.With(pod.Annotations, limitAnnotation, "LimitRanger plugin set: "+strings.Join(notes, "; "))
	}
}

func containerDefaults(l *corev1.LimitRange) (limits, requests corev1.ResourceList) {
	limits, requests = make(corev1.ResourceList), make(corev1.ResourceList)
	for i := range l.Spec.Limits {
		if item := &l.Spec.Limits[i]; item.Type == corev1.LimitTypeContainer {
			maps.Copy(limits, item.Default)
			maps.Copy(requests, item.DefaultRequest)
		}
	}
	return limits, requests
}

func fillContainer(c *corev1.Container, what string, limits, requests corev1.ResourceList, notes []string) []string {
	var set []string
	c.Resources.Limits, set = fillList(c.Resources.Limits, limits)
	if len(set) > 0 {
		notes = append(notes, fmt.Sprintf("%s limit for %s %s", strings.Join(set, ", "), what, c.Name))
	}
	c.Resources.Requests, set = fillList(c.Resources.Requests, requests)
	if len(set) > 0 {
		at := len(notes)
		if at > 0 && strings.HasSuffix(notes[at-1], what+" "+c.Name) && strings.Contains(notes[at-1], " limit for ") {
			at-- // requests are named before limits
		}
		notes = slices.Insert(notes, at, fmt.Sprintf("%s request for %s %s", strings.Join(set, ", "), what, c.Name))
	}
	return notes
}

// fillList returns have with the missing entries of defaults, and their names in order.
func fillList(have, defaults corev1.ResourceList) (corev1.ResourceList, []string) {
	var set []string
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if _, has := have[name]; has {
			continue
		}
		if set == nil {
			have = maps.Clone(have)
			if have == nil {
				have = make(corev1.ResourceList)
			}
		}
		have[name] = defaults[name].DeepCopy()
		set = append(set, string(name))
	}
	return have, set
}

// podAgainst checks the resources of a pod, except those that are the same in old, which may be nil.
func podAgainst(item *corev1.LimitRangeItem, pod, old *corev1.Pod) (errs []error) {
	was := limitedParts(item.Type, old)
	for i, r := range limitedParts(item.Type, pod) {
		checked := item
		if i < len(was) {
			checked = withoutUnchanged(item, r, was[i])
		}
		errs = append(errs, within(checked, r)...)
	}
	return errs
}

// limitedParts returns the resources to which a type of limit applies.
func limitedParts(t corev1.LimitType, pod *corev1.Pod) (all []*corev1.ResourceRequirements) {
	switch {
	case pod == nil:
	case t == corev1.LimitTypePod:
		all = append(all, podResources(pod))
	case t == corev1.LimitTypeContainer:
		for i := range pod.Spec.Containers {
			all = append(all, &pod.Spec.Containers[i].Resources)
		}
		for i := range pod.Spec.InitContainers {
			all = append(all, &pod.Spec.InitContainers[i].Resources)
		}
	}
	return all
}

func withoutUnchanged(item *corev1.LimitRangeItem, is, was *corev1.ResourceRequirements) *corev1.LimitRangeItem {
	item = item.DeepCopy()
	for _, bounds := range []corev1.ResourceList{item.Min, item.Max, item.MaxLimitRequestRatio} {
		maps.DeleteFunc(bounds, func(name corev1.ResourceName, _ resource.Quantity) bool {
			return is.Requests[name].Equal(was.Requests[name]) && is.Limits[name].Equal(was.Limits[name])
		})
	}
	return item
}

// podResources returns the pod's total resources: those that it states itself, or else what its containers, sidecars and init containers
// need together at any time. The overhead of its RuntimeClass does not count.
func podResources(pod *corev1.Pod) *corev1.ResourceRequirements {
	options := resourcehelper.PodResourcesOptions{ExcludeOverhead: true}
	return &corev1.ResourceRequirements{Requests: resourcehelper.PodRequests(pod, options), Limits: resourcehelper.PodLimits(pod, options)}
}

// within checks requests and limits against an item's minimum, maximum and ratio.
func within(item *corev1.LimitRangeItem, r *corev1.ResourceRequirements) []error {
	var errs []error
	note := func(err error) {
		if err != nil {
			errs = append(errs, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(item.Min)) {
		note(atLeast(item.Type, name, item.Min[name], r))
	}
	for _, name := range slices.Sorted(maps.Keys(item.Max)) {
		note(atMost(item.Type, name, item.Max[name], r))
	}
	for _, name := range slices.Sorted(maps.Keys(item.MaxLimitRequestRatio)) {
		note(inRatio(item.Type, name, item.MaxLimitRequestRatio[name], r))
	}
	return errs
}

func atLeast(t corev1.LimitType, name corev1.ResourceName, bound resource.Quantity, r *corev1.ResourceRequirements) error {
	request, hasRequest := r.Requests[name]
	limit, hasLimit := r.Limits[name]
	switch {
	case !hasRequest:
		return fmt.Errorf("minimum %s usage per %s is %s.  No request is specified", name, t, bound.String())
	case request.Cmp(bound) < 0:
		return fmt.Errorf("minimum %s usage per %s is %s, but request is %s", name, t, bound.String(), request.String())
	case hasLimit && limit.Cmp(bound) < 0:
		return fmt.Errorf("minimum %s usage per %s is %s, but limit is %s", name, t, bound.String(), limit.String())
	}
	return nil
}

func atMost(t corev1.LimitType, name corev1.ResourceName, bound resource.Quantity, r *corev1.ResourceRequirements) error {
	request, hasRequest := r.Requests[name]
	limit, hasLimit := r.Limits[name]
	switch {
	case !hasLimit:
		return fmt.Errorf("maximum %s usage per %s is %s.  No limit is specified", name, t, bound.String())
	case limit.Cmp(bound) > 0:
		return fmt.Errorf("maximum %s usage per %s is %s, but limit is %s", name, t, bound.String(), limit.String())
	case hasRequest && request.Cmp(bound) > 0:
		return fmt.Errorf("maximum %s usage per %s is %s, but request is %s", name, t, bound.String(), request.String())
	}
	return nil
}

func inRatio(t corev1.LimitType, name corev1.ResourceName, bound resource.Quantity, r *corev1.ResourceRequirements) error {
	request, hasRequest := r.Requests[name]
	limit, hasLimit := r.Limits[name]
	switch {
	case !hasRequest || request.IsZero():
		return fmt.Errorf("%s max limit to request ratio per %s is %s, but no request is specified or request is 0", name, t, bound.String())
	case !hasLimit || limit.IsZero():
		return fmt.Errorf("%s max limit to request ratio per %s is %s, but no limit is specified or limit is 0", name, t, bound.String())
	}
	if ratio := float64(limit.MilliValue()) / float64(request.MilliValue()); ratio*1000 > float64(bound.MilliValue()) {
		return fmt.Errorf("%s max limit to request ratio per %s is %s, but provided ratio is %f", name, t, bound.String(), ratio)
	}
	return nil
}

func claimAgainst(item *corev1.LimitRangeItem, claim *corev1.PersistentVolumeClaim) []error {
	if item.Type != corev1.LimitTypePersistentVolumeClaim {
		return nil
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(item.Min)) {
		if err := atLeast(item.Type, name, item.Min[name], &corev1.ResourceRequirements{Requests: claim.Spec.Resources.Requests}); err != nil {
			errs = append(errs, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(item.Max)) {
		request, has := claim.Spec.Resources.Requests[name]
		switch bound := item.Max[name]; {
		case !has:
			errs = append(errs, fmt.Errorf("maximum %s usage per %s is %s.  No request is specified", name, item.Type, bound.String()))
		case request.Cmp(bound) > 0:
			errs = append(errs, fmt.Errorf("maximum %s usage per %s is %s, but request is %s", name, item.Type, bound.String(), request.String()))
		}
	}
	return errs
}
