package registry

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// table is indexed by Resource.ID.
var table []*Entry

// The table is built in init, because some hooks refer to other entries.
func init() {
	table = buildTable(
		podEntries(), nodeEntries(), namespaceEntries(), serviceEntries(), configEntries(), eventEntries(),
		volumeEntries(), quotaEntries(), workloadEntries(), batchEntries(), autoscalingEntries(), coordinationEntries(),
		discoveryEntries(), networkingEntries(), runtimeClassEntries(), policyEntries(), rbacEntries(),
		schedulingEntries(), podGroupEntries(), storageEntries(), resourceEntries(), certificateEntries(), definitionEntries(), webhookEntries(),
		podTemplateEntries(), addressEntries(), storageCapacityEntries(), flowControlEntries(), apiServiceEntries(), admissionPolicyEntries(),
	)
}

// buildTable sorts the entries in the order of api.Resources. It panics unless there is exactly one entry per resource.
func buildTable(groups ...[]*Entry) []*Entry {
	t := make([]*Entry, len(api.Resources()))
	for _, e := range slices.Concat(groups...) {
		if t[e.Resource.ID] != nil {
			panic(fmt.Sprintf("registry: two entries for %s", e.Resource))
		}
		t[e.Resource.ID] = complete(e)
	}
	for _, r := range api.Resources() {
		if t[r.ID] == nil {
			panic(fmt.Sprintf("registry: no entry for %s", r))
		}
	}
	return t
}

// complete sets the defaults of an entry.
func complete(e *Entry) *Entry {
	if e.Storage == nil {
		e.Storage = e.Resource
	}
	if e.KeyPrefix == "" {
		e.KeyPrefix = "/registry/" + e.Resource.Name + "/"
	}
	e.Status = e.prepareStatus != nil
	if !e.Resource.Custom && !e.Resource.Secondary {
		e.Resource.HasStatus = e.Status
	}
	e.fieldManagers = e.keptFieldManagers()
	addAuthorization(e)
	e.admit = append([]admission{namespaceLifecycle}, e.admit...)
	if securesPods(e.Resource) {
		e.refuse = append(e.refuse, podSecurity)
	}
	e.refuse = append(e.refuse, validateDynamically, resourceQuota)
	return e
}

// on adapts a hook for a specific type.
func on[T any](hook func(ctx *Context, obj *T)) func(*Context, api.Object) {
	return func(ctx *Context, obj api.Object) { hook(ctx, any(obj).(*T)) }
}

// pair adapts a hook that takes the new and the old object of a specific type.
func pair[T any](hook func(ctx *Context, obj, old *T)) func(*Context, api.Object, api.Object) {
	return func(ctx *Context, obj, old api.Object) { hook(ctx, any(obj).(*T), any(old).(*T)) }
}

// with adapts a function of an object of a specific type.
func with[T, R any](hook func(obj *T) R) func(api.Object) R {
	return func(obj api.Object) R { return hook(any(obj).(*T)) }
}

// both adapts a function of the new and the old object of a specific type.
func both[T, R any](hook func(obj, old *T) R) func(api.Object, api.Object) R {
	return func(obj, old api.Object) R { return hook(any(obj).(*T), any(old).(*T)) }
}

// fill adapts a defaulting hook.
func fill[T any](hook func(obj *T)) func(api.Object) {
	return func(obj api.Object) { hook(any(obj).(*T)) }
}

// onCreate adapts a function of the new and the old object to a creation, which has no old object.
func onCreate[T, R any](hook func(obj, old *T) R) func(api.Object) R {
	return func(obj api.Object) R { return hook(any(obj).(*T), nil) }
}
