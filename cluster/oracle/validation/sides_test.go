package validation

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

const (
	namespace = "demo"
	newUID    = types.UID("00000000-0000-4000-8000-000000000001")
	userName  = "somebody"
)

// write is a request. old is nil for a create.
type write struct {
	subresource string
	object, old api.Object
}

func (w write) verb() string {
	switch {
	case w.old == nil:
		return "create"
	case w.subresource == "":
		return "update"
	}
	return w.subresource
}

// answer is what a server has made of a write.
type answer struct {
	object   api.Object
	err      error
	warnings []string
	panicked any
}

// AddWarning implements warning.Recorder.
func (a *answer) AddWarning(_, text string) { a.warnings = append(a.warnings, text) }

// emptyCluster is a registry.Lookup without objects.
type emptyCluster struct{}

func (emptyCluster) Get(*api.Resource, string, string) api.Object      { return nil }
func (emptyCluster) Each(*api.Resource, string, func(api.Object) bool) {}

// ours sends a write to our registry.
func (k *kind) ours(e *registry.Entry, w write) (a answer) {
	defer func() { a.panicked = recover() }()
	ctx := &registry.Context{
		Now: time.Now(), UID: func() types.UID { return newUID }, Random: func() uint64 { return 0 }, Lookup: emptyCluster{},
		User: &api.User{Name: userName, Groups: []string{user.SystemPrivilegedGroup}}, WantsWarnings: true, Gates: map[string]bool{},
	}
	for _, gate := range k.gates {
		ctx.Gates[string(gate)] = true
	}
	var out registry.Outcome
	if w.old == nil {
		out, a.err = e.Create(ctx, namespace, w.object)
	} else {
		out, a.err = e.Update(ctx, w.subresource, e.AsStored(w.old), w.object)
	}
	if a.err == nil {
		a.object, a.warnings = e.Present(out.Object), ctx.Warnings
	}
	return a
}

// upstream does what kube-apiserver's handlers and genericregistry.Store do, apart from admission and etcd.
func (k *kind) upstream(w write) (a answer) {
	defer func() { a.panicked = recover() }()
	ctx := warning.WithWarningRecorder(k.context(w), &a)
	obj := k.internal(w.object)
	if w.old == nil {
		a.err = k.create(ctx, obj)
	} else {
		a.err = k.update(ctx, w.subresource, obj, k.internal(w.old))
	}
	if a.err == nil {
		a.object = k.external(obj)
	}
	return a
}

func (k *kind) context(w write) context.Context {
	r := k.resource
	ctx := context.Background()
	ctx = request.WithUser(ctx, &user.DefaultInfo{Name: userName, Groups: []string{user.SystemPrivilegedGroup}})
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true, APIGroup: r.Group, APIVersion: r.Version, Resource: r.Name, Subresource: w.subresource,
	})
	if r.Namespaced {
		return request.WithNamespace(ctx, namespace)
	}
	return request.WithNamespace(ctx, "")
}

func (k *kind) create(ctx context.Context, obj runtime.Object) error {
	m := obj.(metav1.Object)
	rest.WipeObjectMetaSystemFields(m)
	m.SetCreationTimestamp(metav1.Now())
	m.SetUID(newUID)
	if m.GetName() == "" && m.GetGenerateName() != "" {
		m.SetName(api.GenerateName(m.GetGenerateName(), api.Suffix(0)))
	}
	if k.begin != nil {
		if err := k.begin(ctx, obj, nil); err != nil {
			return err
		}
	}
	return rest.BeforeCreate(k.strategy, ctx, obj)
}

func (k *kind) update(ctx context.Context, subresource string, obj, old runtime.Object) error {
	strategy := k.subresources[subresource]
	if subresource == "" {
		strategy = k.strategy
	}
	m := obj.(metav1.Object)
	if m.GetResourceVersion() == "" && strategy.AllowUnconditionalUpdate(ctx) {
		m.SetResourceVersion(old.(metav1.Object).GetResourceVersion())
	} else if m.GetResourceVersion() == "" {
		return apierrors.NewInvalid(schema.GroupKind{}, m.GetName(), field.ErrorList{
			field.Invalid(field.NewPath("metadata", "resourceVersion"), 0, "must be specified for an update")})
	}
	if k.begin != nil && subresource == "" {
		if err := k.begin(ctx, obj, old); err != nil {
			return err
		}
	}
	return rest.BeforeUpdate(strategy, ctx, obj, old)
}

// internal returns a copy of an object as upstream's decoder returns it.
func (k *kind) internal(obj api.Object) runtime.Object {
	decoded := obj.DeepCopyObject()
	k.scheme.Default(decoded)
	return k.convert(decoded, runtime.InternalGroupVersioner)
}

// external returns an internal object as a client reads it from the store, which sets defaults again.
func (k *kind) external(obj runtime.Object) api.Object {
	out := k.convert(obj, k.resource.GroupVersion()).(api.Object)
	out.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	out.SetSelfLink("")
	k.scheme.Default(out)
	return out
}

func (k *kind) convert(obj runtime.Object, to runtime.GroupVersioner) runtime.Object {
	out, err := k.scheme.UnsafeConvertToVersion(obj, to)
	if err != nil {
		panic(fmt.Sprintf("converting %T: %v", obj, err))
	}
	return out
}
