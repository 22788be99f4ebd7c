package registry

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	kjson "sigs.k8s.io/json"
)

// maxPatchOperations limits the operations in a JSON patch (apiserver endpoints/handlers: maxJSONPatchOperations).
const maxPatchOperations = 10000

// maxPatchCopyBytes limits what the copy operations of a JSON patch add (apiserver server/config.go: JSONPatchMaxCopyBytes).
const maxPatchCopyBytes = 3 << 20

// Patch handles a patch of the stored object old. A patch without resource version never conflicts: if the object
// changes before the write, the server applies the patch again.
func (e *Entry) Patch(ctx *Context, subresource string, old api.Object, body *api.PatchBody) (Outcome, error) {
	if subresource == "scale" {
		return e.patchScale(ctx, old, body)
	}
	obj, err := e.patchedOnce(ctx, subresource, e.Present(old), body)
	if err != nil {
		return Outcome{}, err
	}
	if uid := obj.GetUID(); body.Apply == nil && uid != "" && uid != old.GetUID() { // Only an update makes it a precondition.
		return Outcome{}, e.invalid(old.GetName(), immutable(false, uid, metadataPath.Child("uid")))
	}
	if body.Apply != nil && body.ApplyCopies && !e.deep {
		return e.replaceByCopy(ctx, subresource, old, obj, updateManagers)
	}
	return e.replace(ctx, subresource, old, obj, managersAfter(body))
}

func managersAfter(body *api.PatchBody) managers {
	if body.IsServerSideApply() {
		return keepManagers
	}
	return updateManagers
}

// patched returns a copy of old, which is an object of this resource or a Scale, with the patch applied. The two may share fields.
func (e *Entry) patched(ctx *Context, subresource string, old api.Object, body *api.PatchBody) (api.Object, error) {
	if body.Apply != nil {
		return body.Apply(old)
	}
	if body.IsServerSideApply() {
		return e.apply(ctx, subresource, old, body)
	}
	if obj := ctx.RecentPatches.patched(e, old, body); obj != nil {
		return obj, nil
	}
	before, err := json.Marshal(withKind(old))
	if err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	after, err := e.patchJSON(before, old, body)
	if err != nil {
		return nil, err
	}
	return e.decodePatched(ctx, after, old)
}

// withKind returns a copy of obj with apiVersion and kind set, because a patch may refer to them.
func withKind(obj api.Object) api.Object {
	r := api.ResourceOf(obj)
	if r == nil {
		return obj
	}
	c := api.ShallowCopy(obj)
	c.GetObjectKind().SetGroupVersionKind(r.GroupVersionKind())
	return c
}

func (e *Entry) patchJSON(before []byte, old api.Object, body *api.PatchBody) (_ []byte, err error) {
	defer func() { // The libraries panic on some malformed patches, such as a merge key that is a map.
		if value := recover(); value != nil {
			err = apierrors.NewBadRequest(fmt.Sprintf("malformed patch: %v", value))
		}
	}()
	switch body.Type {
	case types.JSONPatchType:
		return applyJSONPatch(before, body.Data)
	case types.MergePatchType:
		after, err := jsonpatch.MergePatch(before, body.Data)
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		return after, nil
	case types.StrategicMergePatchType:
		if !e.Resource.Custom { // A strategic merge patch needs a Go type that defines how lists are merged.
			return applyStrategic(before, body.Data, old)
		}
	}
	accepted := types.JSONPatchType + ", " + types.MergePatchType
	if !e.Resource.Custom {
		accepted += ", " + types.StrategicMergePatchType
	}
	return nil, apierrors.NewGenericServerResponse(415, "patch", e.Resource.GroupResource(), api.Meta(old).Name,
		fmt.Sprintf("the body of the request was in an unknown format - accepted media types include: %s, %s", accepted, types.ApplyYAMLPatchType), 0, false)
}

func applyJSONPatch(before, patch []byte) ([]byte, error) {
	ops, err := jsonpatch.DecodePatch(patch)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	if len(ops) > maxPatchOperations {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
			"The allowed maximum operations in a JSON patch is %d, got %d", maxPatchOperations, len(ops)))
	}
	options := jsonpatch.NewApplyOptions()
	options.AccumulatedCopySizeLimit = maxPatchCopyBytes
	after, err := ops.ApplyWithOptions(before, options)
	if err != nil {
		return nil, apierrors.NewGenericServerResponse(422, "", schema.GroupResource{}, "", err.Error(), 0, false)
	}
	return after, nil
}

func applyStrategic(before, patch []byte, old api.Object) ([]byte, error) {
	after, err := strategicpatch.StrategicMergePatch(before, patch, old)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return after, nil
}

// decodePatched decodes the patched JSON into an object of old's type. Unless the request says otherwise, it rejects
// unknown fields, because in a scenario they are always mistakes.
func (e *Entry) decodePatched(ctx *Context, data []byte, old api.Object) (api.Object, error) {
	if err := checkPatched(ctx, data, old); err != nil {
		return nil, err
	}
	obj := newLike(old)
	strict, err := kjson.UnmarshalStrict(data, obj)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	switch {
	case len(strict) == 0, ctx.FieldValidation == metav1.FieldValidationIgnore:
	case ctx.FieldValidation == metav1.FieldValidationWarn:
		for _, err := range strict {
			ctx.Warnings = append(ctx.Warnings, err.Error())
		}
	default:
		return nil, apierrors.NewInvalid(e.Resource.GroupKind(), api.Meta(old).Name, field.ErrorList{
			field.Invalid(field.NewPath("patch"), string(data), "strict decoding error: "+joinErrors(strict))})
	}
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	api.NormaliseTimes(obj)
	return obj, nil
}

func joinErrors(errs []error) string {
	var text []string
	for _, err := range errs {
		text = append(text, err.Error())
	}
	return strings.Join(text, ", ")
}
