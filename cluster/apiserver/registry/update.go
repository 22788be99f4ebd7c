package registry

import (
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/trees"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
	"github.com/fauxkube/fauxkube/cluster/internal/addresses"
)

// errModified is the error for an update based on an outdated resource version.
var errModified = errors.New("the object has been modified; please apply your changes to the latest version and try again")

// Update handles an update of the stored object old. subresource is "", "status", "finalize" for namespaces, "approval" for
// certificate signing requests, or "resize" or "ephemeralcontainers" for pods. obj is the request's body and is not modified.
func (e *Entry) Update(ctx *Context, subresource string, old, obj api.Object) (Outcome, error) {
	return e.replace(ctx, subresource, old, obj, updateManagers)
}

func (e *Entry) replace(ctx *Context, subresource string, old, obj api.Object, how managers) (Outcome, error) {
	if subresource == "status" {
		obj = api.ShallowCopy(obj) // Its spec will be replaced by the stored one.
	} else {
		obj = e.copy(obj)
	}
	return e.replaceByCopy(ctx, subresource, old, obj, how)
}

// replaceByCopy is replace for an object that it may change.
func (e *Entry) replaceByCopy(ctx *Context, subresource string, old, obj api.Object, how managers) (Outcome, error) {
	if err := e.checkSubresource(subresource); err != nil {
		return Outcome{}, err
	}
	old = e.Present(old)
	req := &attributes{entry: e, subresource: subresource, namespace: api.Meta(old).Namespace, obj: obj, old: old}
	return e.admitUpdate(ctx, req, how)
}

// admitUpdate takes req.obj, which it may change, through all steps of an update.
func (e *Entry) admitUpdate(ctx *Context, req *attributes, how managers) (Outcome, error) {
	subresource, obj, old := req.subresource, req.obj, req.old
	if err := e.checkIdentity(api.Meta(obj), api.Meta(old)); err != nil {
		return Outcome{}, err
	}
	var sent *metav1.ObjectMeta // nil unless policies and webhooks may change the object
	if ctx.Dynamic != nil && !req.scales {
		sent = api.Shallow(api.Meta(obj))
	} else if err := e.checkVersion(api.Meta(obj), api.Meta(old)); err != nil {
		return Outcome{}, err
	}
	if err := e.checkBoundsOnce(ctx, req); err != nil {
		return Outcome{}, err
	}
	if subresource != "status" || e.shape != nil {
		if err := e.fillIn(ctx, obj); err != nil {
			return Outcome{}, err
		}
	}
	keepMeta(api.Meta(obj), api.Meta(old))
	entries := e.managedFieldsOnce(ctx, subresource, obj, old, how)
	if err := run(ctx, e.admit, req); err != nil {
		return Outcome{}, err
	}
	if sent != nil {
		obj.SetManagedFields(entries)
		if err := e.mutateUpdated(ctx, req, sent); err != nil {
			return Outcome{}, err
		}
		obj, entries = req.obj, req.obj.GetManagedFields()
	}
	e.prepare(ctx, subresource, obj, old)
	obj.SetManagedFields(entries) // Some subresources have restored the old metadata.
	if err := e.checkUpdate(ctx, subresource, obj, old); err != nil {
		return Outcome{}, err
	}
	if err := run(ctx, e.refuse, req); err != nil {
		return Outcome{}, err
	}
	return e.outcomeOf(obj, old, req), nil
}

func (e *Entry) checkSubresource(subresource string) error {
	switch subresource {
	case "":
		return nil
	case "ephemeralcontainers", "resize":
		if e.Resource == api.Pods {
			return nil
		}
	case "status":
		if e.Status {
			return nil
		}
	case "finalize":
		if e.Resource == api.Namespaces {
			return nil
		}
	case "approval":
		if e.Resource == api.CertificateSigningRequests {
			return nil
		}
	}
	return apierrors.NewGenericServerResponse(404, "", e.Resource.GroupResource(), "", "", 0, true)
}

// checkIdentity compares the name, namespace and UID in the body with the stored object.
func (e *Entry) checkIdentity(m, old *metav1.ObjectMeta) error {
	if m.Name != "" && m.Name != old.Name {
		return errOtherName(m.Name, old.Name)
	}
	if m.Namespace != "" && m.Namespace != old.Namespace {
		return apierrors.NewBadRequest("the namespace of the provided object does not match the namespace sent on the request")
	}
	if m.UID != "" && m.UID != old.UID {
		return conflict(e.Resource, old.Name, fmt.Errorf("Precondition failed: UID in precondition: %v, UID in object meta: %v", m.UID, old.UID))
	}
	return nil
}

// checkVersion compares the resource version in the body with the stored object.
func (e *Entry) checkVersion(m, old *metav1.ObjectMeta) error {
	switch {
	case m.ResourceVersion == old.ResourceVersion:
		return nil
	case m.ResourceVersion != "" && m.ResourceVersion != "0":
		return conflict(e.Resource, old.Name, errModified)
	case e.conditionalOnly:
		return apierrors.NewInvalid(schema.GroupKind{Group: e.Resource.Group, Kind: e.Resource.Name}, old.Name, field.ErrorList{
			field.Invalid(field.NewPath("metadata", "resourceVersion"), 0, "must be specified for an update")})
	}
	return nil
}

func errOtherName(inBody, inURL string) error {
	return apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s) does not match the name on the URL (%s)", inBody, inURL))
}

// keepMeta restores the metadata fields that clients cannot change or may omit.
func keepMeta(m, old *metav1.ObjectMeta) {
	m.Name, m.Namespace = old.Name, old.Namespace
	m.ResourceVersion, m.UID = old.ResourceVersion, old.UID
	m.CreationTimestamp = old.CreationTimestamp
	m.Generation = old.Generation
	m.SelfLink = ""
	if old.DeletionTimestamp != nil {
		m.DeletionTimestamp = old.DeletionTimestamp
	}
	if old.DeletionGracePeriodSeconds != nil && m.DeletionGracePeriodSeconds == nil {
		m.DeletionGracePeriodSeconds = old.DeletionGracePeriodSeconds
	}
}

func (e *Entry) prepare(ctx *Context, subresource string, obj, old api.Object) {
	switch {
	case subresource == "status":
		e.prepareStatus(ctx, obj, old)
		keepMeta(api.Meta(obj), api.Meta(old))
	case subresource == "finalize":
		prepareFinalize(obj, old)
	case subresource == "approval":
		prepareApproval(ctx, obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest))
	case subresource == "ephemeralcontainers":
		prepareEphemeral(ctx, obj.(*corev1.Pod), old.(*corev1.Pod))
	case subresource == "resize":
		prepareResize(ctx, obj.(*corev1.Pod), old.(*corev1.Pod))
	case e.prepareUpdate != nil:
		e.prepareUpdate(ctx, obj, old)
	}
}

func (e *Entry) checkUpdate(ctx *Context, subresource string, obj, old api.Object) error {
	errs := e.validateMetaUpdate(subresource, api.Meta(obj), api.Meta(old))
	if e.permit != nil {
		errs = append(errs, e.permit(ctx, obj, old)...)
	}
	switch subresource {
	case "status":
		if e.updateStatus != nil {
			errs = append(errs, e.validateOnce(ctx, obj, func() field.ErrorList { return e.updateStatus(obj, old) })...)
		}
	case "approval":
		errs = append(errs, validateRequestConditions(obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest))...)
	case "finalize":
		errs = append(errs, validateFinalize(obj.(*corev1.Namespace))...)
	case "resize":
		errs = append(errs, validateResize(ctx, obj.(*corev1.Pod), old.(*corev1.Pod))...)
	case "ephemeralcontainers":
		errs = append(errs, validateEphemeralUpdate(obj.(*corev1.Pod), old.(*corev1.Pod))...)
	case "":
		if e.allocate != nil {
			if err := e.allocate(ctx, obj, old); err != nil {
				return err
			}
		}
		if e.validate != nil {
			errs = append(errs, e.validate(obj)...)
		}
		if e.update != nil {
			errs = append(errs, e.validateOnce(ctx, obj, func() field.ErrorList { return e.update(obj, old) })...)
		}
	}
	if subresource != "status" || len(errs) > 0 { // No gate adds errors about a status.
		errs = append(applyGates(ctx, errs, obj, old), refuseGatedFields(ctx, obj, old)...)
	}
	if len(errs) > 0 {
		return e.invalid(api.Meta(old).Name, errs)
	}
	e.addWarnings(ctx, subresource, obj, old)
	return nil
}

// outcomeOf returns what to do with the new state. An object is removed if it was being deleted and its last finalizer
// is gone. An object that is unchanged is not written.
func (e *Entry) outcomeOf(obj, old api.Object, req *attributes) Outcome {
	if e.maySweep(obj, old) {
		return Outcome{Action: Remove, Object: e.store(obj), Before: req.before}
	}
	if unchanged(req.subresource, obj, old) {
		return Outcome{Action: Nothing, Object: e.store(old)}
	}
	return Outcome{Action: Write, Object: e.store(obj), Before: req.before}
}

// unchanged compares the encoded objects. Status updates, which are the most frequent, cannot change the spec, so it is
// not compared. Neither are the times in managedFields.
func unchanged(subresource string, obj, old api.Object) bool {
	if plainlyDiffers(obj, old) {
		return false
	}
	if entries := old.GetManagedFields(); len(entries) > 0 && ownership.EqualExceptTimes(obj.GetManagedFields(), entries) {
		obj = api.ShallowCopy(obj)
		obj.SetManagedFields(entries)
	}
	if subresource == "status" {
		switch o := obj.(type) {
		case *corev1.Pod:
			was := old.(*corev1.Pod)
			return api.Equal(&o.Status, &was.Status) && api.Equal(&o.ObjectMeta, &was.ObjectMeta)
		case *corev1.Node:
			was := old.(*corev1.Node)
			return api.Equal(&o.Status, &was.Status) && api.Equal(&o.ObjectMeta, &was.ObjectMeta)
		}
	}
	if e, ok := obj.(*corev1.Endpoints); ok {
		return addresses.Equal(e, old.(*corev1.Endpoints))
	}
	return trees.EqualObjects(obj, old)
}

// plainlyDiffers looks at what most updates of a kind change, which is much faster than encoding the objects.
func plainlyDiffers(obj, old api.Object) bool {
	switch o := obj.(type) {
	case *coordinationv1.Lease:
		return renewed(o, old.(*coordinationv1.Lease))
	case *corev1.Pod:
		was := old.(*corev1.Pod)
		return o.Status.Phase != was.Status.Phase || len(o.Status.Conditions) != len(was.Status.Conditions)
	case *corev1.Node:
		was := old.(*corev1.Node)
		return len(o.Spec.Taints) != len(was.Spec.Taints) || o.Spec.PodCIDR != was.Spec.PodCIDR || len(o.Status.Conditions) != len(was.Status.Conditions)
	case *apiextensionsv1.CustomResourceDefinition:
		return !api.Equal(&o.Status, &old.(*apiextensionsv1.CustomResourceDefinition).Status)
	case *appsv1.ReplicaSet:
		is, was := &o.Status, &old.(*appsv1.ReplicaSet).Status
		return is.Replicas != was.Replicas || is.ReadyReplicas != was.ReadyReplicas || is.AvailableReplicas != was.AvailableReplicas
	case *appsv1.Deployment:
		is, was := &o.Status, &old.(*appsv1.Deployment).Status
		return is.Replicas != was.Replicas || is.ReadyReplicas != was.ReadyReplicas || is.AvailableReplicas != was.AvailableReplicas
	}
	return false
}

// renewed reports whether a lease's renewTime has changed in its encoded precision, as in almost every update of a
// lease.
func renewed(l, old *coordinationv1.Lease) bool {
	a, b := l.Spec.RenewTime, old.Spec.RenewTime
	return a != nil && b != nil && a.UnixMicro() != b.UnixMicro()
}

func (e *Entry) maySweep(obj, old api.Object) bool {
	m, o := api.Meta(obj), api.Meta(old)
	if len(m.Finalizers) > 0 {
		return false
	}
	if e.emptied != nil {
		return o.DeletionTimestamp != nil && e.emptied(obj)
	}
	return o.DeletionGracePeriodSeconds != nil && *o.DeletionGracePeriodSeconds == 0
}
