package registry

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/quota"
)

// resourceQuota charges a new object, or the growth of a service or claim, to all matching quotas of its namespace. The
// new usage is written as part of Outcome.Before, so concurrent requests cannot exceed the quota together. A quota has
// no effect until the quota controller has set its status.
func resourceQuota(ctx *Context, req *attributes) error {
	if !quotaHandles(req) {
		return nil
	}
	var refused error
	ctx.Lookup.Each(api.ResourceQuotas, req.namespace, func(o api.Object) bool {
		if q := o.(*corev1.ResourceQuota); q.Namespace == req.namespace {
			if err := charge(ctx, q, req); err != nil {
				refused = ctx.refuseByQuota(err, q)
			}
		}
		return refused == nil
	})
	return refused
}

func quotaHandles(req *attributes) bool {
	if !req.entry.Resource.Namespaced || req.entry.Storage == api.Events {
		return false
	}
	if req.subresource != "" {
		return req.entry.Resource == api.Pods && req.subresource == "resize"
	}
	switch req.entry.Resource {
	case api.Services, api.PersistentVolumeClaims:
		return true
	case api.Pods:
		return req.old == nil || quota.Terminating(req.old.(*corev1.Pod)) != quota.Terminating(req.obj.(*corev1.Pod))
	}
	return req.old == nil
}

func charge(ctx *Context, q *corev1.ResourceQuota, req *attributes) error {
	tracked := quota.Tracked(req.entry.Resource, q.Status.Hard)
	if len(tracked) == 0 || !quota.InScope(q, req.obj) {
		return nil
	}
	if err := specifiesAll(ctx, q, tracked, req); err != nil {
		return err
	}
	for _, name := range tracked {
		if _, known := q.Status.Used[name]; !known {
			return forbidden(req, fmt.Errorf("status unknown for quota: %s, resources: %s", q.Name, joinNames(tracked)))
		}
	}
	delta := requested(ctx, q, req)
	if len(delta) == 0 {
		return nil
	}
	used := maps.Clone(q.Status.Used)
	quota.Add(used, delta)
	var exceeded []corev1.ResourceName
	for _, name := range slices.Sorted(maps.Keys(delta)) {
		if sum := used[name]; sum.Cmp(q.Status.Hard[name]) > 0 {
			exceeded = append(exceeded, name)
		}
	}
	if len(exceeded) > 0 && !ctx.Bugs.ExceedsQuotas {
		return forbidden(req, fmt.Errorf("exceeded quota: %s, requested: %s, used: %s, limited: %s", q.Name,
			pretty(delta, exceeded), pretty(q.Status.Used, exceeded), pretty(q.Status.Hard, exceeded)))
	}
	if ctx.DryRun {
		return nil
	}
	next := api.Shallow(q)
	next.Status.Used = used
	req.before = append(req.before, Conditional{Resource: api.ResourceQuotas, Old: q, New: next})
	return nil
}

// requested returns by how much the request increases the usage of the quota's resources. An object that did not match
// the quota before counts in full.
func requested(ctx *Context, q *corev1.ResourceQuota, req *attributes) corev1.ResourceList {
	delta := quota.Usage(req.obj, ctx.Now)
	if req.old != nil && quota.InScope(q, req.old) {
		subtract(delta, quota.Usage(req.old, ctx.Now))
	}
	maps.DeleteFunc(delta, func(name corev1.ResourceName, amount resource.Quantity) bool {
		_, limited := q.Status.Hard[name]
		return !limited || amount.Sign() <= 0
	})
	return delta
}

// specifiesAll rejects a pod that does not specify CPU or memory if the quota limits them. Before v1.38, any
// spec.resources is enough.
func specifiesAll(ctx *Context, q *corev1.ResourceQuota, tracked []corev1.ResourceName, req *attributes) error {
	pod, ok := req.obj.(*corev1.Pod)
	if !ok || ctx.minor() < 38 && resourcehelper.IsPodLevelResourcesSet(pod) {
		return nil
	}
	var missing []string
	for _, name := range tracked {
		if lacking := containersLacking(pod, name); len(lacking) > 0 {
			missing = append(missing, fmt.Sprintf("%s for: %s", name, strings.Join(lacking, ",")))
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return forbidden(req, fmt.Errorf("failed quota: %s: must specify %s", q.Name, strings.Join(missing, "; ")))
}

func containersLacking(pod *corev1.Pod, name corev1.ResourceName) []string {
	base, fromLimits, compute := computeName(name)
	if !compute || base == corev1.ResourceEphemeralStorage {
		return nil
	}
	specifies := func(r *corev1.ResourceRequirements) bool {
		have := r.Requests
		if fromLimits {
			have = r.Limits
		}
		_, has := have[base]
		return has
	}
	if pod.Spec.Resources != nil && specifies(pod.Spec.Resources) {
		return nil
	}
	var names []string
	for _, list := range [][]corev1.Container{pod.Spec.Containers, pod.Spec.InitContainers} {
		for i := range list {
			if !specifies(&list[i].Resources) {
				names = append(names, list[i].Name)
			}
		}
	}
	slices.Sort(names)
	return names
}

// computeName returns the compute resource that a quota's resource name refers to, and whether it refers to limits.
func computeName(name corev1.ResourceName) (base corev1.ResourceName, fromLimits, ok bool) {
	s := string(name)
	if rest, cut := strings.CutPrefix(s, "limits."); cut {
		s, fromLimits = rest, true
	} else {
		s = strings.TrimPrefix(s, "requests.")
	}
	switch base = corev1.ResourceName(s); base {
	case corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage:
		return base, fromLimits, true
	}
	return "", false, false
}

func joinNames(names []corev1.ResourceName) string {
	var parts []string
	for _, n := range names {
		parts = append(parts, string(n))
	}
	return strings.Join(parts, ",")
}

func pretty(l corev1.ResourceList, names []corev1.ResourceName) string {
	var parts []string
	for _, n := range names {
		q := l[n]
		parts = append(parts, string(n)+"="+q.String())
	}
	return strings.Join(parts, ",")
}

func subtract(from, l corev1.ResourceList) {
	for name, q := range l { //sim:unordered by name
		v := from[name]
		v.Sub(q)
		from[name] = v
	}
}
