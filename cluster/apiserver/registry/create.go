package registry

import (
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Create handles the creation of an object. namespace is the request's namespace. obj is the request's body and is not
// modified.
func (e *Entry) Create(ctx *Context, namespace string, obj api.Object) (Outcome, error) {
	return e.create(ctx, namespace, obj, updateManagers)
}

// CreateByUpdate handles an update of an object that does not exist, if the entry has CreateOnUpdate.
func (e *Entry) CreateByUpdate(ctx *Context, namespace, name string, obj api.Object) (Outcome, error) {
	if obj.GetName() != name {
		return Outcome{}, errOtherName(obj.GetName(), name)
	}
	obj = api.ShallowCopy(obj)
	obj.SetResourceVersion("")
	return e.Create(ctx, namespace, obj)
}

func (e *Entry) create(ctx *Context, namespace string, obj api.Object, how managers) (Outcome, error) {
	obj = e.copy(obj)
	m := api.Meta(obj)
	if err := e.placeInNamespace(m, namespace); err != nil {
		return Outcome{}, err
	}
	if err := e.checkBounds(ctx, obj, nil); err != nil {
		return Outcome{}, err
	}
	if err := e.fillIn(ctx, obj); err != nil {
		return Outcome{}, err
	}
	m.ManagedFields = e.managedFieldsOnce(ctx, "", obj, nil, how)
	name := m.Name
	e.nameAndStamp(ctx, obj)
	req := &attributes{entry: e, namespace: namespace, obj: obj}
	if err := run(ctx, e.admit, req); err != nil {
		return Outcome{}, err
	}
	if ctx.Dynamic != nil {
		if err := e.mutateNew(ctx, req, name); err != nil {
			return Outcome{}, err
		}
		obj, m = req.obj, api.Meta(req.obj)
	}
	if e.prepareCreate != nil {
		e.prepareCreate(ctx, obj)
	}
	if err := e.checkNew(ctx, obj); err != nil {
		return Outcome{}, err
	}
	if err := run(ctx, e.refuse, req); err != nil {
		return Outcome{}, err
	}
	if m.ResourceVersion != "" && !ctx.DryRun {
		if version, err := strconv.ParseUint(m.ResourceVersion, 10, 64); err == nil && version != 0 {
			return Outcome{}, errVersionOnCreate()
		}
		m.ResourceVersion = ""
	}
	return Outcome{Action: Write, Object: e.store(obj), Before: req.before}, nil
}

// errVersionOnCreate comes from upstream's storage layer (storage/etcd3, Create): after admission, not in a dry run, and
// without a reason.
func errVersionOnCreate() error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: "resourceVersion should not be set on objects to be created",
	}}
}

// fillIn fills in defaults.
func (e *Entry) fillIn(ctx *Context, obj api.Object) error {
	if e.shape != nil {
		return e.shape(ctx, obj)
	}
	if e.defaults != nil {
		e.defaults(obj)
	}
	if e.Resource == api.Pods && !ctx.enabled("PodLevelResourcesFixDefaulting") {
		defaultSentResources(obj)
	}
	return nil
}

// placeInNamespace sets the object's namespace to that of the request.
func (e *Entry) placeInNamespace(m *metav1.ObjectMeta, namespace string) error {
	if !e.Resource.Namespaced {
		m.Namespace = "" // As upstream: manifests of cluster-scoped objects often contain a namespace.
		return nil
	}
	if namespace == "" {
		return apierrors.NewBadRequest("namespace is required")
	}
	if m.Namespace == "" {
		m.Namespace = namespace
	}
	if m.Namespace != namespace {
		return apierrors.NewBadRequest("the namespace of the provided object does not match the namespace sent on the request")
	}
	return nil
}

// nameAndStamp sets the fields that the server determines: a generated name, the UID and the creation time.
func (e *Entry) nameAndStamp(ctx *Context, obj api.Object) {
	m := api.Meta(obj)
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = nil, nil
	m.SelfLink = ""
	m.CreationTimestamp = ctx.time()
	m.UID = ctx.uidOf(e.Resource, obj)
	if m.Name == "" && m.GenerateName != "" {
		m.Name = api.GenerateName(m.GenerateName, ctx.suffixOf(m.UID))
	}
}

// checkNew allocates addresses and ports, and validates the object.
func (e *Entry) checkNew(ctx *Context, obj api.Object) error {
	m := api.Meta(obj)
	if e.allocate != nil {
		if err := e.allocate(ctx, obj, nil); err != nil {
			return err
		}
	}
	var errs field.ErrorList
	if e.permit != nil {
		errs = e.permit(ctx, obj, nil)
	}
	if e.validate != nil {
		errs = append(errs, e.validate(obj)...)
	}
	if e.validateNew != nil {
		errs = append(errs, e.validateOnce(ctx, obj, func() field.ErrorList { return e.validateNew(obj) })...)
	}
	errs = applyGates(ctx, e.validateNewMeta(m, errs), obj, nil)
	if errs = append(errs, refuseGatedFields(ctx, obj, nil)...); len(errs) > 0 {
		return e.invalid(m.Name, errs)
	}
	e.addWarnings(ctx, "", obj, nil)
	return nil
}

func run(ctx *Context, plugins []admission, req *attributes) error {
	for _, p := range plugins {
		if err := p(ctx, req); err != nil {
			return err
		}
	}
	return nil
}

// AlreadyExists returns the error for a create whose name is in use. If the name was generated, the client is asked to
// retry.
func (e *Entry) AlreadyExists(obj api.Object) error {
	m := api.Meta(obj)
	if m.GenerateName != "" {
		return apierrors.NewGenerateNameConflict(e.Resource.GroupResource(), m.Name, 1)
	}
	return apierrors.NewAlreadyExists(e.Resource.GroupResource(), m.Name)
}

// NotFound returns the error for an object that does not exist.
func (e *Entry) NotFound(name string) error {
	return apierrors.NewNotFound(e.Resource.GroupResource(), name)
}
