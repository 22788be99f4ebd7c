package rest

import (
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/yaml"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// checkEnvelope checks the parts of a custom object that are lost in decoding, so that the API server cannot: its apiVersion, its
// kind, and unknown fields of its metadata.
func checkEnvelope(r *api.Resource, validation string, body []byte) (warnings []string, err error) {
	var envelope struct {
		metav1.TypeMeta
		Metadata json.RawMessage `json:"metadata"`
	}
	if body, err = yaml.ToJSON(body); err == nil {
		err = kjson.UnmarshalCaseSensitivePreserveInts(body, &envelope)
	}
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	var only struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	}
	unknown, err := kjson.UnmarshalStrict(encode(tree{"metadata": envelope.Metadata}), &only)
	switch {
	case err != nil:
		return nil, apierrors.NewBadRequest(err.Error())
	case envelope.APIVersion != "" && envelope.APIVersion != r.APIVersion():
		return nil, apierrors.NewBadRequest(fmt.Sprintf("the API version in the data (%s) does not match the expected API version (%s)", envelope.APIVersion, r.APIVersion()))
	case envelope.Kind != "" && envelope.Kind != r.Kind:
		return nil, apierrors.NewInvalid(schema.GroupKind{Group: r.Group, Kind: envelope.Kind}, only.Metadata.Name,
			field.ErrorList{field.Invalid(field.NewPath("kind"), envelope.Kind, "must be "+r.Kind)})
	case len(unknown) == 0 || validation == metav1.FieldValidationIgnore:
		return nil, nil
	case validation == metav1.FieldValidationStrict:
		return nil, apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %[1]s: %[3]v", r.Kind, r.Version, runtime.NewStrictDecodingError(unknown)))
	}
	for _, err := range unknown {
		warnings = append(warnings, err.Error())
	}
	return warnings, nil
}
