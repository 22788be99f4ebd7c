package registry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/cel/environment"
	dracel "k8s.io/dynamic-resource-allocation/cel"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// celFeatures are the features of device selectors that are on by default.
var celFeatures = dracel.Features{EnableConsumableCapacity: true}

var (
	deviceAllocationModes = []resourcev1.DeviceAllocationMode{resourcev1.DeviceAllocationModeAll, resourcev1.DeviceAllocationModeExactCount}
	deviceOperators       = []resourcev1.DeviceTolerationOperator{resourcev1.DeviceTolerationOpEqual, resourcev1.DeviceTolerationOpExists}
	deviceTaintEffects    = []resourcev1.DeviceTaintEffect{resourcev1.DeviceTaintEffectNoExecute, resourcev1.DeviceTaintEffectNoSchedule, resourcev1.DeviceTaintEffectNone}
)

func validateDeviceClass(c *resourcev1.DeviceClass) field.ErrorList {
	errs := append(validateDeviceSelectors(c.Spec.Selectors, specPath.Child("selectors")),
		checkList(c.Spec.Config, resourcev1.DeviceConfigMaxSize, specPath.Child("config"), func(c *resourcev1.DeviceClassConfiguration, at *field.Path) field.ErrorList {
			return validateDeviceConfig(&c.DeviceConfiguration, at)
		})...)
	if n := c.Spec.ExtendedResourceName; n != nil {
		errs = append(errs, checkFormat(validate.ExtendedResourceName, *n, specPath.Child("extendedResourceName"))...)
	}
	return errs
}

func validateDeviceSelectors(selectors []resourcev1.DeviceSelector, path *field.Path) field.ErrorList {
	return checkList(selectors, resourcev1.DeviceSelectorsMaxSize, path, func(s *resourcev1.DeviceSelector, at *field.Path) field.ErrorList {
		if s.CEL == nil {
			return field.ErrorList{field.Required(at.Child("cel"), "")}
		}
		return validateDeviceExpression(s.CEL.Expression, at.Child("cel", "expression"))
	})
}

func validateDeviceExpression(expression string, path *field.Path) field.ErrorList {
	if len(expression) > resourcev1.CELSelectorExpressionMaxLength {
		return field.ErrorList{field.TooLong(path, "", resourcev1.CELSelectorExpressionMaxLength)}
	}
	result := dracel.GetCompiler(celFeatures).CompileCELExpression(expression, dracel.Options{EnvType: new(environment.NewExpressions)})
	switch {
	case result.Error != nil:
		return field.ErrorList{field.Invalid(path, expression, result.Error.Detail)}
	case result.MaxCost > resourcev1.CELSelectorExpressionMaxCost:
		return field.ErrorList{field.Forbidden(path, "too complex, exceeds cost limit")}
	}
	return nil
}

func validateDeviceConfig(c *resourcev1.DeviceConfiguration, path *field.Path) field.ErrorList {
	at := path.Child("opaque")
	if c.Opaque == nil {
		return field.ErrorList{field.Required(at, "")}
	}
	return append(requiredFormat(driverFormat, c.Opaque.Driver, at.Child("driver")),
		checkJSONObject(c.Opaque.Parameters.Raw, resourcev1.OpaqueParametersMaxLength, at.Child("parameters"))...)
}

func checkJSONObject(raw []byte, limit int, at *field.Path) field.ErrorList {
	if len(raw) > limit {
		return atMostBytes(len(raw), limit, at)
	}
	switch raw = bytes.TrimSpace(raw); {
	case len(raw) == 0 || string(raw) == "null":
		return field.ErrorList{field.Required(at, "")}
	case !json.Valid(raw):
		err := stablejson.Unmarshal(raw, new(json.RawMessage))
		return field.ErrorList{field.Invalid(at, "<value omitted>", "error parsing data as JSON: "+err.Error())}
	case raw[0] != '{':
		return field.ErrorList{field.Invalid(at, "<value omitted>", "must be a valid JSON object")}
	}
	return nil
}

func validateClaimTemplate(t *resourcev1.ResourceClaimTemplate) field.ErrorList {
	m, at := t.Spec.ObjectMeta, specPath.Child("metadata")
	errs := validateTemplateMeta(&m, at)
	m.Annotations, m.Labels = nil, nil
	for f, value := range reflect.ValueOf(m).Fields() {
		if !value.IsZero() {
			errs = append(errs, field.Forbidden(at.Child(strings.ToLower(f.Name[:1])+f.Name[1:]), "cannot be set"))
		}
	}
	return append(errs, validateDeviceClaim(&t.Spec.Spec, specPath.Child("spec"))...)
}

// validateDeviceClaim validates what a ResourceClaim asks for.
func validateDeviceClaim(spec *resourcev1.ResourceClaimSpec, path *field.Path) field.ErrorList {
	d, path := &spec.Devices, path.Child("devices")
	return slices.Concat(
		checkKeyed(d.Requests, resourcev1.DeviceRequestsMaxSize, path.Child("requests"),
			func(r *resourcev1.DeviceRequest) string { return r.Name }, validateDeviceRequest),
		checkList(d.Constraints, resourcev1.DeviceConstraintsMaxSize, path.Child("constraints"), func(c *resourcev1.DeviceConstraint, at *field.Path) field.ErrorList {
			errs := validateRequestRefs(c.Requests, d, at.Child("requests"))
			const one = `exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set`
			return slices.Concat(errs, checkFullAttributeName(c.MatchAttribute, at.Child("matchAttribute")),
				checkFullAttributeName(c.DistinctAttribute, at.Child("distinctAttribute")),
				requiredIf(c.MatchAttribute == nil && c.DistinctAttribute == nil, at, one))
		}),
		checkList(d.Config, resourcev1.DeviceConfigMaxSize, path.Child("config"), func(c *resourcev1.DeviceClaimConfiguration, at *field.Path) field.ErrorList {
			return append(validateRequestRefs(c.Requests, d, at.Child("requests")), validateDeviceConfig(&c.DeviceConfiguration, at)...)
		}))
}

func validateDeviceRequest(r *resourcev1.DeviceRequest, at *field.Path) field.ErrorList {
	errs := checkDNSLabel(r.Name, at.Child("name"))
	switch e := r.Exactly; {
	case e == nil && len(r.FirstAvailable) == 0:
		return append(errs, field.Required(at, "exactly one of `exactly` or `firstAvailable` is required"))
	case e != nil && len(r.FirstAvailable) > 0:
		return append(errs, field.Invalid(at, nil, "exactly one of `exactly` or `firstAvailable` is required, but multiple fields are set"))
	case e != nil:
		errs = append(errs, requiredSubdomain(e.DeviceClassName, at.Child("exactly", "deviceClassName"))...)
		return append(errs, validateWantedDevices(&resourcev1.DeviceSubRequest{
			DeviceClassName: e.DeviceClassName, Selectors: e.Selectors, AllocationMode: e.AllocationMode, Count: e.Count, Tolerations: e.Tolerations}, at.Child("exactly"))...)
	}
	return append(errs, checkKeyed(r.FirstAvailable, resourcev1.FirstAvailableDeviceRequestMaxSize, at.Child("firstAvailable"),
		func(s *resourcev1.DeviceSubRequest) string { return s.Name },
		func(s *resourcev1.DeviceSubRequest, at *field.Path) field.ErrorList {
			return slices.Concat(checkDNSLabel(s.Name, at.Child("name")),
				requiredFormat(validate.LongName, s.DeviceClassName, at.Child("deviceClassName")), validateWantedDevices(s, at))
		})...)
}

// validateWantedDevices validates what an exact request and an alternative have in common.
func validateWantedDevices(r *resourcev1.DeviceSubRequest, at *field.Path) field.ErrorList {
	errs := slices.Concat(validateDeviceSelectors(r.Selectors, at.Child("selectors")),
		optionalOneOf(&r.AllocationMode, deviceAllocationModes, at, "allocationMode"))
	if r.AllocationMode == resourcev1.DeviceAllocationModeAll && r.Count != 0 {
		errs = append(errs, field.Invalid(at.Child("count"), r.Count, "must not be specified when allocationMode is 'All'"))
	}
	if r.AllocationMode == resourcev1.DeviceAllocationModeExactCount && r.Count <= 0 {
		errs = append(errs, field.Invalid(at.Child("count"), r.Count, "must be greater than zero"))
	}
	return append(errs, validateDeviceTolerations(r.Tolerations, at)...)
}

func validateDeviceTolerations(tolerations []resourcev1.DeviceToleration, at *field.Path) (errs field.ErrorList) {
	for i, t := range tolerations {
		path := at.Child("tolerations").Index(i)
		if t.Key != "" {
			errs = append(errs, checkQualified(t.Key, path.Child("key"))...)
		}
		errs = append(errs, oneOf(t.Operator, deviceOperators, true, path.Child("operator"))...)
		if t.Operator == resourcev1.DeviceTolerationOpEqual {
			errs = append(errs, labelValueErrors(t.Value, path.Child("value"))...)
		} else if t.Operator == resourcev1.DeviceTolerationOpExists && t.Value != "" {
			errs = append(errs, field.Invalid(path.Child("value"), t.Value, "must be empty for operator `Exists`"))
		}
		errs = append(errs, oneOf(t.Effect, deviceTaintEffects, false, path.Child("effect"))...)
	}
	return errs
}

func validateRequestRefs(names []string, claim *resourcev1.DeviceClaim, path *field.Path) field.ErrorList {
	return checkSet(names, resourcev1.DeviceRequestsMaxSize, path, itself, func(name *string, at *field.Path) field.ErrorList {
		return validateRequestRef(*name, claim, at)
	})
}

// validateRequestRef checks a name by which a constraint, configuration or result refers to a request: "gpu", or "gpu/large" for an alternative.
func validateRequestRef(name string, claim *resourcev1.DeviceClaim, at *field.Path) (errs field.ErrorList) {
	request, alternative, both := strings.Cut(name, "/")
	found := false
	if !strings.Contains(alternative, "/") {
		if errs = checkDNSLabel(request, at); both {
			errs = append(errs, checkDNSLabel(alternative, at)...)
		}
		for _, r := range claim.Requests[:min(len(claim.Requests), 2*resourcev1.DeviceRequestsMaxSize)] { // A longer list is refused anyway.
			if r.Name == request {
				found = !both || slices.ContainsFunc(r.FirstAvailable, func(s resourcev1.DeviceSubRequest) bool { return s.Name == alternative })
			}
		}
	}
	if !found {
		errs = append(errs, field.Invalid(at, name, "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'"))
	}
	return errs
}

// checkAttributeName checks the name of an attribute or capacity, which may begin with a domain. Upstream accepts any name with two slashes.
func checkAttributeName(name string, at *field.Path) (errs field.ErrorList) {
	domain, id, qualified := strings.Cut(name, "/")
	switch {
	case !qualified:
		id = name
	case strings.Contains(id, "/"):
		return nil
	case domain == "":
		errs = append(errs, field.Invalid(at, "", "the domain must not be empty"))
	default:
		errs = checkDriverName(domain, at)
	}
	if qualified && id == "" {
		return append(errs, field.Invalid(at, "", "the name must not be empty"))
	}
	return slices.Concat(errs, atMostBytes(len(id), resourcev1.DeviceMaxIDLength, at), invalid(at, id, content.IsCIdentifier(id)))
}

func checkFullAttributeName(name *resourcev1.FullyQualifiedName, at *field.Path) field.ErrorList {
	if name == nil {
		return nil
	}
	return checkFormat(validate.ResourceFullyQualifiedName, string(*name), at)
}

// checkAdminAccess refuses to ask for or grant administrative access to devices in a namespace that does not allow it.
func checkAdminAccess(ctx *Context, obj, old api.Object) field.ErrorList {
	if old != nil {
		if c, isClaim := obj.(*resourcev1.ResourceClaim); isClaim && adminResult(c) >= 0 && adminResult(old.(*resourcev1.ResourceClaim)) < 0 {
			return needAdminNamespace(ctx, c.Namespace, allocationPath.Child("devices", "results").Index(adminResult(c)))
		}
		return nil
	}
	var requests []resourcev1.DeviceRequest
	switch o := obj.(type) {
	case *resourcev1.ResourceClaim:
		requests = o.Spec.Devices.Requests
	case *resourcev1.ResourceClaimTemplate:
		requests = o.Spec.Spec.Devices.Requests
	}
	i := slices.IndexFunc(requests, func(r resourcev1.DeviceRequest) bool {
		return r.Exactly != nil && api.Deref(r.Exactly.AdminAccess, false)
	})
	if i < 0 {
		return nil
	}
	return needAdminNamespace(ctx, obj.GetNamespace(), specPath.Child("devices", "requests").Index(i))
}

func needAdminNamespace(ctx *Context, name string, at *field.Path) field.ErrorList {
	if ns := ctx.Lookup.Get(api.Namespaces, "", name); ns != nil && ns.GetLabels()[resourcev1.DRAAdminNamespaceLabelKey] == "true" {
		return nil
	}
	return field.ErrorList{field.Forbidden(at.Child("adminAccess"),
		fmt.Sprintf("admin access to devices requires the `%s: true` label on the containing namespace", resourcev1.DRAAdminNamespaceLabelKey))}
}
