package registry

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/blang/semver/v4"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// maxValidAmounts limits the validValues of a capacity (pkg/apis/resource/types.go).
const maxValidAmounts = 10

// validateResourceSlice validates a slice. old is nil on create.
func validateResourceSlice(slice, old *resourcev1.ResourceSlice) field.ErrorList {
	s, pool := &slice.Spec, specPath.Child("pool")
	errs := append(checkDriverName(s.Driver, specPath.Child("driver")), checkPoolName(s.Pool.Name, pool.Child("name"))...)
	if s.Pool.ResourceSliceCount <= 0 {
		errs = append(errs, field.Invalid(pool.Child("resourceSliceCount"), s.Pool.ResourceSliceCount, "must be greater than zero"))
	}
	if s.Pool.Generation < 0 {
		errs = append(errs, field.Invalid(pool.Child("generation"), s.Pool.Generation, "must be greater than or equal to zero"))
	}
	if old != nil {
		errs = slices.Concat(errs, fixedField(&s.Pool.Name, &old.Spec.Pool.Name, "pool.name"), fixedField(&s.Driver, &old.Spec.Driver, "driver"),
			fixedField(s.NodeName, old.Spec.NodeName, "nodeName"))
	}
	errs = slices.Concat(errs, validateSliceNodes(s), validateSkippedOperations(s.SkipNodeOperations, specPath.Child("skipNodeOperations")))
	if s.SharedCounters != nil && s.Devices != nil {
		errs = append(errs, field.Invalid(specPath, "", "only one of `sharedCounters` or `devices` is allowed"))
	}
	limit := resourcev1.ResourceSliceMaxDevices
	if slices.ContainsFunc(s.Devices, func(d resourcev1.Device) bool { return len(d.Taints)+len(d.ConsumesCounters) > 0 }) {
		limit = resourcev1.ResourceSliceMaxDevicesWithAdvancedFeatures
	}
	return slices.Concat(errs,
		checkSet(s.Devices, limit, specPath.Child("devices"), func(d *resourcev1.Device) string { return d.Name }, func(d *resourcev1.Device, at *field.Path) field.ErrorList {
			stored := old != nil && anyOf(old.Spec.Devices, func(was *resourcev1.Device) bool {
				return was.Name == d.Name && api.Same(&was.Capacity, &d.Capacity)
			})
			return slices.Concat(validateDevice(d, stored, at), validateDeviceNodes(d, api.Deref(s.PerDeviceNodeSelection, false), at),
				validateNodeAllocatable(d, at.Child("nodeAllocatableResources")))
		}),
		checkKeyed(s.SharedCounters, resourcev1.ResourceSliceMaxCounterSets, specPath.Child("sharedCounters"),
			func(c *resourcev1.CounterSet) string { return c.Name },
			func(c *resourcev1.CounterSet, at *field.Path) field.ErrorList {
				return validateCounters("name", c.Name, c.Counters, resourcev1.ResourceSliceMaxCountersPerCounterSet, at)
			}))
}

func checkPoolName(name string, at *field.Path) field.ErrorList {
	if name == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	errs := atMostBytes(len(name), resourcev1.PoolNameMaxLength, at)
	for part := range strings.SplitSeq(name, "/") {
		errs = append(errs, checkSubdomain(part, at)...)
	}
	return errs
}

// nodeChoice collects the fields that say on which nodes devices are. Exactly one must be set.
type nodeChoice struct {
	at   *field.Path
	set  []string
	errs field.ErrorList
}

func chooseNodes(name *string, selector *corev1.NodeSelector, all *bool, emptyName string, at *field.Path) *nodeChoice {
	c := &nodeChoice{at: at}
	if name != nil && *name == "" {
		c.errs = append(c.errs, field.Invalid(at.Child("nodeName"), "", emptyName))
	} else if name != nil {
		c.set, c.errs = append(c.set, "`nodeName`"), checkSubdomain(*name, at.Child("nodeName"))
	}
	if selector != nil {
		c.set, c.errs = append(c.set, "`nodeSelector`"), append(c.errs, validateNodeSelector(selector, at.Child("nodeSelector"))...)
	}
	c.flag("allNodes", all)
	return c
}

func (c *nodeChoice) flag(name string, value *bool) {
	if value != nil && *value {
		c.set = append(c.set, "`"+name+"`")
	} else if value != nil {
		c.errs = append(c.errs, field.Invalid(c.at.Child(name), false, "must be either unset or set to true"))
	}
}

func (c *nodeChoice) exactlyOne(none, several string) field.ErrorList {
	switch len(c.set) {
	case 0:
		return append(c.errs, field.Required(c.at, none))
	case 1:
		return c.errs
	}
	return append(c.errs, field.Invalid(c.at, "{"+strings.Join(c.set, ", ")+"}", several))
}

func validateSliceNodes(s *resourcev1.ResourceSliceSpec) field.ErrorList {
	c := chooseNodes(s.NodeName, s.NodeSelector, s.AllNodes, "must be either unset or set to a non-empty string", specPath)
	if s.NodeSelector != nil && len(s.NodeSelector.NodeSelectorTerms) != 1 {
		c.errs = append(c.errs, field.Invalid(specPath.Child("nodeSelector", "nodeSelectorTerms"), s.NodeSelector.NodeSelectorTerms, "must have exactly one node selector term"))
	}
	c.flag("perDeviceNodeSelection", s.PerDeviceNodeSelection)
	const one = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required"
	return c.exactlyOne(one, one+", but multiple fields are set")
}

func validateDeviceNodes(d *resourcev1.Device, perDevice bool, at *field.Path) field.ErrorList {
	if perDevice {
		const one = "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec"
		return chooseNodes(d.NodeName, d.NodeSelector, d.AllNodes, "must not be empty", at).exactlyOne(one, one)
	}
	if d.NodeName == nil && d.NodeSelector == nil && d.AllNodes == nil {
		return nil
	}
	return field.ErrorList{field.Invalid(at, nil, "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec")}
}

// validateDevice validates a device, but not its capacity if that is stored already.
func validateDevice(d *resourcev1.Device, storedCapacity bool, at *field.Path) field.ErrorList {
	errs := checkDNSLabel(d.Name, at.Child("name"))
	if n, limit := len(d.Attributes)+len(d.Capacity), resourcev1.ResourceSliceMaxAttributesAndCapacitiesPerDevice; n > limit {
		errs = append(errs, field.Invalid(at, n, "the total number of attributes and capacities must not exceed "+itoa(limit)))
	}
	if n, limit := len(d.Attributes), resourcev1.ResourceSliceMaxAttributeValuesPerDevice; n > limit {
		errs = append(errs, field.Invalid(at, n, "the total number of attribute values must not exceed "+itoa(limit)))
	}
	attributes, capacity := at.Child("attributes"), at.Child("capacity")
	for _, name := range sortedKeys(d.Attributes) {
		errs = append(errs, checkAttributeName(string(name), attributes)...)
		errs = append(errs, validateAttribute(d.Attributes[name], attributes.Key(shortAttributeName(name)))...)
	}
	for _, name := range sortedKeys(d.Capacity) {
		if storedCapacity {
			break
		}
		errs = append(errs, checkAttributeName(string(name), capacity)...)
		if c := d.Capacity[name]; c.RequestPolicy != nil {
			errs = append(errs, validateRequestPolicy(c, api.Deref(d.AllowMultipleAllocations, false), capacity.Key(shortAttributeName(name)).Child("requestPolicy"))...)
		}
	}
	return slices.Concat(errs,
		checkList(d.Taints, resourcev1.DeviceTaintsMaxLength, at.Child("taints"), func(t *resourcev1.DeviceTaint, at *field.Path) field.ErrorList {
			return slices.Concat(checkQualified(t.Key, at.Child("key")), labelValueErrors(t.Value, at.Child("value")), oneOf(t.Effect, deviceTaintEffects, true, at.Child("effect")))
		}),
		checkKeyed(d.ConsumesCounters, resourcev1.ResourceSliceMaxDeviceCounterConsumptionsPerDevice, at.Child("consumesCounters"),
			func(c *resourcev1.DeviceCounterConsumption) string { return c.CounterSet },
			func(c *resourcev1.DeviceCounterConsumption, at *field.Path) field.ErrorList {
				return validateCounters("counterSet", c.CounterSet, c.Counters, resourcev1.ResourceSliceMaxCountersPerDeviceCounterConsumption, at)
			}),
		validateBindingConditions(d.BindingConditions, d.BindingFailureConditions, at))
}

// shortAttributeName leaves out the middle of a name that is too long, for the path of an error.
func shortAttributeName(name resourcev1.QualifiedName) string {
	const longest = resourcev1.DeviceMaxDomainLength + 1 + resourcev1.DeviceMaxIDLength
	if len(name) <= longest {
		return string(name)
	}
	return string(name[:(longest-2)/2] + "..." + name[len(name)-(longest-3)/2:])
}

func validateAttribute(a resourcev1.DeviceAttribute, at *field.Path) (errs field.ErrorList) {
	if a.StringValue != nil {
		errs = atMostBytes(len(*a.StringValue), resourcev1.DeviceAttributeMaxValueLength, at.Child("string"))
	}
	if v := a.VersionValue; v != nil {
		if _, err := semver.Parse(*v); err != nil {
			errs = append(errs, field.Invalid(at.Child("version"), *v, "must be a string compatible with semver.org spec 2.0.0"))
		}
		errs = append(errs, atMostBytes(len(*v), resourcev1.DeviceAttributeMaxValueLength, at.Child("version"))...)
	}
	var members []string
	for i, set := range [...]bool{a.IntValue != nil, a.BoolValue != nil, a.StringValue != nil, a.VersionValue != nil} {
		if set {
			members = append(members, [...]string{"int", "bool", "string", "version"}[i])
		}
	}
	const one = "one of: `int`, `bool`, `string`, `version`, `ints`, `bools`, `strings`, `versions`"
	if len(members) == 0 {
		errs = append(errs, field.Invalid(at, "", "must specify "+one))
	} else if len(members) > 1 {
		errs = append(errs, field.Invalid(at, "{"+strings.Join(members, ", ")+"}", "must specify exactly "+one))
	}
	return errs
}

// validateCounters validates a set of counters, or what a device consumes of one. The name of the set is in the field nameField.
func validateCounters(nameField, name string, counters map[string]resourcev1.Counter, limit int, at *field.Path) field.ErrorList {
	errs := requiredFormat(validate.ShortName, name, at.Child(nameField))
	switch at = at.Child("counters"); {
	case len(counters) == 0:
		return append(errs, field.Required(at, ""))
	case len(counters) > limit:
		return append(errs, field.TooMany(at, len(counters), limit))
	}
	for _, counter := range sortedKeys(counters) {
		errs = append(errs, checkFormat(validate.ShortName, counter, at)...)
	}
	return errs
}

func validateBindingConditions(ready, failed []string, at *field.Path) field.ErrorList {
	if len(ready)+len(failed) == 0 {
		return nil
	}
	readyAt, failedAt := at.Child("bindingConditions"), at.Child("bindingFailureConditions")
	check := func(name *string, at *field.Path) field.ErrorList { return checkQualified(*name, at) }
	errs := slices.Concat(checkList(ready, resourcev1.BindingConditionsMaxSize, readyAt, check), checkList(failed, resourcev1.BindingFailureConditionsMaxSize, failedAt, check),
		distinctItems(ready, readyAt, itself), distinctItems(failed, failedAt, itself))
	isReady := sets.New(ready...)
	for i, name := range failed {
		if isReady.Has(name) {
			errs = append(errs, field.Invalid(failedAt.Index(i), name, "bindingFailureConditions must not overlap with bindingConditions"))
		}
	}
	if len(ready) == 0 {
		errs = append(errs, field.Invalid(readyAt, ready, "bindingConditions are required to use bindingFailureConditions"))
	}
	if len(failed) == 0 {
		errs = append(errs, field.Invalid(failedAt, failed, "bindingFailureConditions are required to use bindingConditions"))
	}
	return errs
}

// validateRequestPolicy validates which amounts of a capacity a claim may ask for.
func validateRequestPolicy(c resourcev1.DeviceCapacity, shared bool, at *field.Path) field.ErrorList {
	switch p := c.RequestPolicy; {
	case !shared:
		return field.ErrorList{field.Forbidden(at, "allowMultipleAllocations must be true")}
	case len(p.ValidValues) > 0 && p.ValidRange != nil:
		return field.ErrorList{field.Forbidden(at, `exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time`)}
	case len(p.ValidValues) > 0 && p.Default == nil:
		return field.ErrorList{field.Required(at.Child("default"), "required when validValues is defined")}
	case len(p.ValidValues) > 0:
		return validateValidAmounts(p.ValidValues, *p.Default, c.Value, at.Child("validValues"))
	case p.ValidRange == nil:
		return nil
	case p.Default == nil:
		return field.ErrorList{field.Required(at.Child("default"), "required when validRange is defined")}
	}
	return validateValidRange(c.RequestPolicy.ValidRange, *c.RequestPolicy.Default, c.Value, at.Child("validRange"))
}

func validateValidAmounts(amounts []resource.Quantity, usual, capacity resource.Quantity, list *field.Path) (errs field.ErrorList) {
	for i := 1; i < len(amounts); i++ {
		if amounts[i-1].Cmp(amounts[i]) > 0 {
			errs = append(errs, field.Invalid(list.Index(i), amounts[i].String(), "values must be sorted in ascending order"))
		}
	}
	found := false
	errs = append(errs, checkSet(amounts, maxValidAmounts, list, func(q *resource.Quantity) string { return strconv.FormatInt(q.Value(), 10) },
		func(q *resource.Quantity, at *field.Path) field.ErrorList {
			if found = found || q.Cmp(usual) == 0; q.Cmp(capacity) <= 0 {
				return nil
			}
			return field.ErrorList{field.Invalid(at, q.String(), "option is larger than capacity value: "+capacity.String())}
		})...)
	if !found {
		errs = append(errs, field.Invalid(list, usual.String(), "default value is not valid according to the requestPolicy"))
	}
	return errs
}

func validateValidRange(r *resourcev1.CapacityRequestPolicyRange, usual, capacity resource.Quantity, at *field.Path) (errs field.ErrorList) {
	if r.Min == nil {
		return field.ErrorList{field.Required(at.Child("min"), "required when validRange is defined")}
	}
	// forbid reports a value whose comparison with the bound has this sign.
	forbid := func(child string, value resource.Quantity, sign int, bound resource.Quantity, why string) {
		if value.Cmp(bound) == sign {
			errs = append(errs, field.Invalid(at.Child(child), value.String(), why+": "+bound.String()))
		}
	}
	forbid("min", *r.Min, 1, capacity, "min is larger than capacity value")
	forbid("default", usual, -1, *r.Min, "default is less than min")
	if r.Max != nil {
		forbid("max", *r.Min, 1, *r.Max, "min is larger than max")
		forbid("max", *r.Max, 1, capacity, "max is larger than capacity value")
		forbid("default", usual, 1, *r.Max, "default is more than max")
	}
	if r.Step == nil {
		return errs
	}
	if r.Step.Sign() <= 0 {
		return append(errs, field.Invalid(at.Child("step"), r.Step.String(), "must be greater than zero"))
	}
	first := r.Min.DeepCopy()
	if first.Add(*r.Step); first.Cmp(capacity) > 0 {
		errs = append(errs, field.Invalid(at.Child("step"), r.Step.String(), fmt.Sprintf("one step %s is larger than capacity value: %s", &first, &capacity)))
	}
	before := len(errs)
	for i, q := range [...]*resource.Quantity{&usual, r.Min, r.Max, r.Step} {
		if path := at.Child([...]string{"default", "min", "max", "step"}[i]); q != nil {
			errs = slices.Concat(errs, nonNegativeQuantity(*q, path),
				invalidIf(q.CmpInt64(math.MaxInt64) > 0, path, q.String(), "must not be larger than 9223372036854775807"))
		}
	}
	if len(errs) > before {
		return errs
	}
	for _, q := range []*resource.Quantity{&usual, r.Max} {
		if q != nil && (q.Value()-r.Min.Value())%r.Step.Value() != 0 {
			errs = append(errs, field.Invalid(at.Child("step"), q.String(), fmt.Sprintf("value is not a multiple of a given step (%s) from (%s)", r.Step, r.Min)))
		}
	}
	return errs
}
