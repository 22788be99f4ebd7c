package rest

import (
	"cmp"
	"mime"
	"net/url"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// readPatch reads the body and the options of a patch.
func readPatch(r *api.Request, contentType string, query url.Values, body []byte) error {
	kind, _, err := mime.ParseMediaType(contentType)
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	o := metav1.PatchOptions{}
	if err := metav1.Convert_url_Values_To_v1_PatchOptions(&query, &o, nil); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	r.Patch = &api.PatchBody{Type: types.PatchType(kind), Data: body, Force: api.Deref(o.Force, false)}
	r.FieldManager, r.FieldValidation = o.FieldManager, cmp.Or(o.FieldValidation, metav1.FieldValidationWarn)
	return invalidOptions("PatchOptions", validation.ValidatePatchOptions(&o, r.Patch.Type))
}

// readFieldManager reads the field manager of a create or an update.
func readFieldManager(r *api.Request, query url.Values) error {
	kind := "UpdateOptions"
	if r.Verb == api.VerbCreate {
		kind = "CreateOptions"
	}
	r.FieldManager = query.Get("fieldManager")
	return invalidOptions(kind, validation.ValidateFieldManager(r.FieldManager, field.NewPath("fieldManager")))
}

func invalidOptions(kind string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: metav1.GroupName, Kind: kind}, "", errs)
}
