package registry

import (
	"cmp"
	"reflect"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/validation/field"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
)

// dynamicRequest describes a write for policies and webhooks. obj is nil on delete, and old on create.
func (e *Entry) dynamicRequest(ctx *Context, subresource, namespace, name string, obj, old api.Object) *dynamic.Request {
	r := &dynamic.Request{
		Registry: dynamicRegistry{ctx, e}, Resource: e.Resource, Subresource: subresource, Name: name,
		Object: obj, Old: old, DryRun: ctx.DryRun, User: ctx.User,
	}
	switch {
	case e.Resource.Namespaced:
		r.Namespace = namespace
	case e.Resource == api.Namespaces:
		r.Namespace = name
	}
	switch dryRun := dryRunOption(ctx); {
	case obj == nil:
		r.Operation = admissionregistrationv1.Delete
	case old == nil:
		r.Operation = admissionregistrationv1.Create
		r.Options = &metav1.CreateOptions{TypeMeta: optionsKind("CreateOptions"), DryRun: dryRun, FieldManager: ctx.FieldManager, FieldValidation: ctx.FieldValidation}
	default:
		r.Operation = admissionregistrationv1.Update
		r.Options = &metav1.UpdateOptions{TypeMeta: optionsKind("UpdateOptions"), DryRun: dryRun, FieldManager: ctx.FieldManager, FieldValidation: ctx.FieldValidation}
	}
	return r
}

func optionsKind(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: metav1.SchemeGroupVersion.String(), Kind: kind}
}

func dryRunOption(ctx *Context) []string {
	if ctx.DryRun {
		return []string{metav1.DryRunAll}
	}
	return nil
}

// mutateDynamically lets policies and webhooks change shown, which is req.obj as they see it. It returns nil if they have not.
// Otherwise the result shares nothing with other objects.
func (e *Entry) mutateDynamically(ctx *Context, req *attributes, name string, shown api.Object) (api.Object, error) {
	r := e.dynamicRequest(ctx, req.subresource, req.namespace, name, shown, req.old)
	err := ctx.Dynamic.Mutate(r, func(obj api.Object) error {
		again := *req
		again.obj = obj
		return run(ctx, e.admit, &again)
	})
	if err != nil || !r.Reinvoked {
		return nil, err
	}
	obj := r.Object.DeepCopyObject().(api.Object)
	if err := managedfields.ValidateManagedFields(obj.GetManagedFields()); err != nil {
		obj.SetManagedFields(shown.GetManagedFields())
		r.Warn(".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; " +
			"please fix your requests: " + err.Error())
	}
	return obj, nil
}

// mutateNew runs mutating policies and webhooks for a new object. They see it without its UID, creation time and
// generated name, which upstream sets later. name is the one in the request.
func (e *Entry) mutateNew(ctx *Context, req *attributes, name string) error {
	stamped, shown := api.Meta(req.obj), api.ShallowCopy(req.obj)
	m := api.Meta(shown)
	m.Name, m.UID, m.CreationTimestamp = name, "", metav1.Time{}
	obj, err := e.mutateDynamically(ctx, req, name, shown)
	if err != nil || obj == nil {
		return err
	}
	req.obj, m = obj, api.Meta(obj)
	m.UID, m.CreationTimestamp = stamped.UID, stamped.CreationTimestamp
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = nil, nil
	switch {
	case m.Name != "" || m.GenerateName == "":
	case name == "" && m.GenerateName == stamped.GenerateName:
		m.Name = stamped.Name
	default:
		m.Name = api.GenerateName(m.GenerateName, ctx.suffixOf(m.UID))
	}
	return e.placeInNamespace(m, req.namespace)
}

// mutateUpdated runs mutating policies and webhooks for an update. They see the metadata that the client has sent,
// before keepMeta. As upstream, the resource version is compared after them.
func (e *Entry) mutateUpdated(ctx *Context, req *attributes, sent *metav1.ObjectMeta) error {
	shown := api.ShallowCopy(req.obj)
	if req.subresource != "" {
		shown = shown.DeepCopyObject().(api.Object)
		if e.defaults != nil {
			e.defaults(shown)
		}
	}
	m, old := api.Meta(shown), api.Meta(req.old)
	m.ResourceVersion, m.UID, m.CreationTimestamp, m.Generation = sent.ResourceVersion, sent.UID, sent.CreationTimestamp, sent.Generation
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = sent.DeletionTimestamp, sent.DeletionGracePeriodSeconds
	obj, err := e.mutateDynamically(ctx, req, old.Name, shown)
	if err != nil {
		return err
	}
	if obj == nil {
		return e.checkVersion(m, old)
	}
	req.obj, m = obj, api.Meta(obj)
	if err := cmp.Or(e.checkMutatedIdentity(m, old), e.checkIdentity(m, old), e.checkVersion(m, old)); err != nil {
		return err
	}
	keepMeta(m, old)
	return nil
}

// checkMutatedIdentity refuses a name or a UID that admission has changed. Upstream has checked the preconditions by then, so it is
// validation that finds them.
func (e *Entry) checkMutatedIdentity(m, old *metav1.ObjectMeta) error {
	path := field.NewPath("metadata")
	errs := apivalidation.ValidateImmutableField(cmp.Or(m.Name, old.Name), old.Name, path.Child("name"))
	if errs = append(errs, apivalidation.ValidateImmutableField(cmp.Or(m.UID, old.UID), old.UID, path.Child("uid"))...); len(errs) > 0 {
		return e.invalid(cmp.Or(m.Name, old.Name), errs)
	}
	return nil
}

// validateDynamically is the admission plugin that runs validating policies and webhooks.
func validateDynamically(ctx *Context, req *attributes) (err error) {
	if ctx.Dynamic == nil {
		return nil
	}
	e, subresource, obj, old := req.entry, req.subresource, req.obj, req.old
	if req.scales {
		subresource = "scale"
		if obj, err = e.GetScale(e.store(obj)); err != nil {
			return err
		}
		// A custom object that had no replicas is shown with 0.
		old, _ = e.GetScale(e.store(old))
	}
	return ctx.Dynamic.Validate(e.dynamicRequest(ctx, subresource, req.namespace, obj.GetName(), obj, old))
}

// mutateBody runs mutating policies and webhooks for a subresource that has a kind of its own, such as Eviction. parent is
// the stored object, and old is nil unless the body is a Scale.
func mutateBody[T api.Object](ctx *Context, e *Entry, subresource string, parent api.Object, body T, old api.Object) (T, error) {
	if ctx.Dynamic == nil {
		return body, nil
	}
	r := e.bodyRequest(ctx, subresource, parent, body, old)
	err := ctx.Dynamic.Mutate(r, func(api.Object) error { return nil })
	return r.Object.(T), err
}

// validateBody runs validating policies and webhooks for the creation of a subresource.
func validateBody(ctx *Context, e *Entry, subresource string, parent, body api.Object) error {
	if ctx.Dynamic == nil {
		return nil
	}
	return ctx.Dynamic.Validate(e.bodyRequest(ctx, subresource, parent, body, nil))
}

func (e *Entry) bodyRequest(ctx *Context, subresource string, parent, body, old api.Object) *dynamic.Request {
	body = api.ShallowCopy(body)
	body.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	body.SetNamespace(parent.GetNamespace())
	r := e.dynamicRequest(ctx, subresource, parent.GetNamespace(), parent.GetName(), body, old)
	if ctx.Dynamic.OfBindings {
		r.Resource, r.Subresource = api.Bindings, ""
	}
	return r
}

// admitDeletion runs policies and webhooks for the deletion of the stored object old.
func (e *Entry) admitDeletion(ctx *Context, old api.Object, opts *metav1.DeleteOptions) error {
	name := old.GetName()
	if ctx.Dynamic.OfCollection {
		name = ""
	}
	r := e.dynamicRequest(ctx, "", old.GetNamespace(), name, nil, e.Present(old))
	opts = opts.DeepCopy()
	opts.TypeMeta, opts.DryRun = optionsKind("DeleteOptions"), dryRunOption(ctx)
	if e.grace != nil && old.GetDeletionTimestamp() == nil {
		_, _, seconds := e.markGrace(ctx, api.ShallowCopy(old), opts.GracePeriodSeconds)
		opts.GracePeriodSeconds = &seconds // Upstream's rest.BeforeDelete has filled it in.
	}
	r.Options = opts
	if err := ctx.Dynamic.Mutate(r, nil); err != nil {
		return err
	}
	r.Reinvoked = false
	return ctx.Dynamic.Validate(r)
}

// dynamicRegistry implements dynamic.Registry for one decision.
type dynamicRegistry struct {
	ctx   *Context
	entry *Entry
}

func (d dynamicRegistry) Get(r *api.Resource, namespace, name string) api.Object {
	return d.ctx.Lookup.Get(r, namespace, name)
}

func (d dynamicRegistry) Equivalent(other *api.Resource) bool {
	if !other.Custom {
		return !d.ctx.Dynamic.OfBindings && For(other).Storage == d.entry.Storage
	}
	return other.Stored() == d.entry.Storage && d.entry.custom != nil && api.DefinitionVersion(d.entry.custom.definition, other.Version) != nil
}

// entryOf returns the entry of a version of the request's resource.
func (d dynamicRegistry) entryOf(r *api.Resource) *Entry {
	if r.Custom {
		return Defined(r, d.entry.custom.definition)
	}
	return For(r)
}

func (d dynamicRegistry) Convert(obj api.Object, to *api.Resource) (api.Object, error) {
	source, target := d.entryOf(api.ResourceOf(obj)), d.entryOf(to)
	if source.Converter != nil {
		converted, err := d.ctx.Conversions.Convert(obj, to.Version)
		if err != nil {
			return nil, err
		}
		obj = converted
	}
	return target.Present(source.store(obj)), nil
}

func (d dynamicRegistry) Decode(data []byte, like api.Object, strict bool) (api.Object, error) {
	// What admission returns comes from a user, even if the request is a component's.
	if err := checkPatched(&Context{Bounded: true}, data, like); err != nil {
		return nil, err
	}
	obj := newLike(like)
	unknown, err := kjson.UnmarshalStrict(data, obj)
	if err != nil {
		return nil, err
	}
	if strict && len(unknown) > 0 {
		return nil, runtime.NewStrictDecodingError(unknown)
	}
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	api.NormaliseTimes(obj)
	r := api.ResourceOf(obj)
	if r == nil {
		return obj, nil
	}
	quiet := *d.ctx
	quiet.FieldValidation = metav1.FieldValidationIgnore // Unknown fields of custom objects are pruned silently.
	if err := d.entryOf(r).checkBounds(&quiet, obj, like); err != nil {
		return nil, err
	}
	return obj, d.entryOf(r).fillIn(&quiet, obj)
}

// newLike returns an empty object of the same kind.
func newLike(obj api.Object) api.Object {
	if r := api.ResourceOf(obj); r != nil {
		return r.New()
	}
	return reflect.New(reflect.TypeOf(obj).Elem()).Interface().(api.Object)
}

func (d dynamicRegistry) MergeType(obj api.Object) typed.ParseableType {
	switch r := api.ResourceOf(obj); {
	case r != nil && r.Custom:
		return d.entryOf(r).custom.mergeType()
	case r != nil && r.IsStored():
		return ownership.BuiltIn(obj)
	}
	return typed.DeducedParseableType // The bodies of subresources have no lists that are merged by keys.
}

// Warn drops a warning that no HTTP header can carry, as upstream does.
func (d dynamicRegistry) Warn(text string) {
	if _, err := utilnet.NewWarningHeader(299, "", text); err == nil {
		d.ctx.warn([]string{text})
	}
}

func (d dynamicRegistry) Annotate(key, value string) {
	if _, has := d.ctx.Audit[key]; !has {
		d.ctx.Audit = api.With(d.ctx.Audit, key, value)
	}
}
