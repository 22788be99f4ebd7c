package registry

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func apiServiceEntries() []*Entry {
	return []*Entry{{
		Resource:        api.APIServices,
		KeyPrefix:       "/registry/apiregistration.k8s.io/apiservices/",
		deep:            true,
		conditionalOnly: true,
		meta:            anyFinalizers,
		name:            segmentName,
		defaults:        fill(apiregistrationv1.SetObjectDefaults_APIService),
		prepareCreate: on(func(ctx *Context, a *apiregistrationv1.APIService) {
			a.Status = apiregistrationv1.APIServiceStatus{}
			if a.Spec.Service == nil {
				available := LocalAvailability
				available.LastTransitionTime = ctx.time()
				a.Status.Conditions = append(a.Status.Conditions, available)
			}
		}),
		prepareUpdate: pair(func(_ *Context, a, old *apiregistrationv1.APIService) { a.Status = old.Status }),
		prepareStatus: pair(func(_ *Context, a, old *apiregistrationv1.APIService) {
			a.Spec, a.Labels, a.Annotations, a.Finalizers, a.OwnerReferences = old.Spec, old.Labels, old.Annotations, old.Finalizers, old.OwnerReferences
		}),
		validate: with(validateAPIService),
		updateStatus: both(func(a, _ *apiregistrationv1.APIService) field.ErrorList {
			return validation.ValidateAPIServiceStatus(&internalAPIService(a).Status, field.NewPath("status"))
		}),
	}}
}

// LocalAvailability is the condition of an APIService that the API servers serve themselves.
var LocalAvailability = apiregistrationv1.APIServiceCondition{
	Type: apiregistrationv1.Available, Status: apiregistrationv1.ConditionTrue, Reason: "Local", Message: "Local APIServices are always available",
}

// validateAPIService leaves the metadata to the common checks, except that the name must match the spec.
func validateAPIService(a *apiregistrationv1.APIService) field.ErrorList {
	isPlainName := a.Name != "" && len(pathSegment(a.Name, false)) == 0
	return slices.DeleteFunc(validation.ValidateAPIService(context.Background(), internalAPIService(a)), func(e *field.Error) bool {
		isOwn := e.Field == "metadata.name" && isPlainName || e.Field == "metadata.generateName" && len(pathSegment(a.GenerateName, true)) == 0
		return strings.HasPrefix(e.Field, "metadata.") && !isOwn
	})
}

func internalAPIService(a *apiregistrationv1.APIService) *apiregistration.APIService {
	internal := &apiregistration.APIService{}
	if err := apiregistrationv1.Convert_v1_APIService_To_apiregistration_APIService(a, internal, nil); err != nil {
		panic(fmt.Sprintf("registry: an APIService cannot be converted: %v", err))
	}
	return internal
}
