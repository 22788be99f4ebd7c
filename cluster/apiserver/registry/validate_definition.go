package registry

import (
	"context"
	"crypto/x509"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	definitionvalidation "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

var versionsPath = specPath.Child("versions")

// selfTypeName matches the name that upstream gives the type of self in a rule. The number comes from the wall clock.
var selfTypeName = regexp.MustCompile(`\bselfType\d+`)

// validateDefinition validates a definition with upstream's code. old is nil on create. Almost all of the time goes into the schemas,
// so those that have been accepted before are left out. Errors always come from the whole definition, whatever the cache holds.
func validateDefinition(d, old *apiextensionsv1.CustomResourceDefinition) field.ErrorList {
	versions := versionsOf(d)
	accepted := versions.servable.Load() || old != nil && reflect.DeepEqual(d.Spec.Versions, old.Spec.Versions)
	if accepted && !d.Spec.PreserveUnknownFields { // That field forbids defaults in the schemas.
		if errs, _ := upstreamErrors(editVersions(d, dropSchema), editVersions(old, dropSchema)); len(errs) == 0 {
			return nil
		}
	}
	errs, panicked := upstreamErrors(d, old)
	if panicked {
		// Upstream panics if it looks for a selectable field in a schema that it has refused. Report why it was refused.
		if reasons, _ := upstreamErrors(editVersions(d, dropSelectableFields), old); len(reasons) > 0 {
			return reasons
		}
	}
	if len(errs) == 0 && old == nil { // An update tolerates more.
		versions.servable.Store(true)
	}
	return errs
}

// upstreamErrors calls upstream's validation, and makes the result independent of the order of maps and of the clock.
// A panic becomes an error.
func upstreamErrors(definition, old *apiextensionsv1.CustomResourceDefinition) (errs field.ErrorList, panicked bool) {
	defer func() {
		if value := recover(); value != nil {
			errs, panicked = field.ErrorList{field.InternalError(versionsPath, fmt.Errorf("cannot be validated: %v", value))}, true
		}
	}()
	var d, was apiextensions.CustomResourceDefinition
	convert := apiextensionsv1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition
	err := convert(definition, &d, nil)
	if err == nil && old != nil {
		err = convert(old, &was, nil)
	}
	switch {
	case err != nil:
		errs = field.ErrorList{field.Invalid(versionsPath, field.OmitValueType{}, err.Error())}
	case old == nil:
		errs = definitionvalidation.ValidateCustomResourceDefinition(context.Background(), &d)
	default:
		// validateMetaUpdate checks the metadata. The annotations stay, because Kubernetes' own groups need one of them.
		d.ObjectMeta = metav1.ObjectMeta{ResourceVersion: "1", Annotations: d.Annotations}
		was.ObjectMeta = metav1.ObjectMeta{ResourceVersion: "1", Annotations: was.Annotations}
		errs = definitionvalidation.ValidateCustomResourceDefinitionUpdate(context.Background(), &d, &was)
	}
	breakCostTies(errs, d.Spec.Validation, specPath.Child("validation"))
	for i := range d.Spec.Versions {
		breakCostTies(errs, d.Spec.Versions[i].Schema, versionsPath.Index(i).Child("schema"))
	}
	for _, e := range errs {
		e.Detail = selfTypeName.ReplaceAllString(e.Detail, "selfType0")
	}
	return sortErrors(errs), false
}

// editVersions returns a shallow copy of a definition, which may be nil, with each version edited.
func editVersions(d *apiextensionsv1.CustomResourceDefinition, edit func(*apiextensionsv1.CustomResourceDefinitionVersion)) *apiextensionsv1.CustomResourceDefinition {
	if d == nil {
		return nil
	}
	d = api.Shallow(d)
	d.Spec.Versions = slices.Clone(d.Spec.Versions)
	for i := range d.Spec.Versions {
		edit(&d.Spec.Versions[i])
	}
	return d
}

func dropSelectableFields(v *apiextensionsv1.CustomResourceDefinitionVersion) {
	v.SelectableFields = nil
}

// dropSchema leaves the smallest valid schema.
func dropSchema(v *apiextensionsv1.CustomResourceDefinitionVersion) {
	dropSelectableFields(v)
	v.Schema = &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object"}}
}

func validateDefinitionStatus(d, _ *apiextensionsv1.CustomResourceDefinition) field.ErrorList {
	names := apiextensions.CustomResourceDefinitionNames(d.Status.AcceptedNames)
	return definitionvalidation.ValidateCustomResourceDefinitionNames(&names, field.NewPath("status", "acceptedNames"))
}

// HasInvalidCABundle reports whether the certificates of a definition's conversion webhook cannot be read.
func HasInvalidCABundle(d *apiextensionsv1.CustomResourceDefinition) bool {
	c := d.Spec.Conversion
	if c == nil || c.Webhook == nil || c.Webhook.ClientConfig == nil {
		return false
	}
	bundle := c.Webhook.ClientConfig.CABundle
	return len(bundle) > 0 && !x509.NewCertPool().AppendCertsFromPEM(bundle)
}
