package registry

import (
	"fmt"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/flowcontrol/bootstrap"
	"k8s.io/apiserver/pkg/util/shufflesharding"
)

const (
	// zeroSharesAnnotation carried a value of 0 through flowcontrol.apiserver.k8s.io/v1beta3.
	zeroSharesAnnotation = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares"
	// maxQueues is priorityLevelConfigurationQueuingMaxQueues.
	maxQueues = 10_000_000
)

// validatePriorityLevel follows pkg/apis/flowcontrol/validation.
func validatePriorityLevel(l *flowcontrolv1.PriorityLevelConfiguration) (errs field.ErrorList) {
	spec, path := &l.Spec, field.NewPath("spec")
	if _, has := l.Annotations[zeroSharesAnnotation]; has {
		errs = append(errs, field.Forbidden(field.NewPath("metadata", "annotations"), "annotation '"+zeroSharesAnnotation+"' is forbidden"))
	}
	if (l.Name == flowcontrolv1.PriorityLevelConfigurationNameExempt) != (spec.Type == flowcontrolv1.PriorityLevelEnablementExempt) {
		errs = append(errs, field.Invalid(path.Child("type"), spec.Type, "must be 'Exempt' if and only if `name` is 'exempt'"))
	}
	limited, exempt := spec.Type == flowcontrolv1.PriorityLevelEnablementLimited, spec.Type == flowcontrolv1.PriorityLevelEnablementExempt
	errs = append(errs, forbiddenIf(spec.Limited != nil && !limited, path.Child("limited"), "")...)
	errs = append(errs, forbiddenIf(spec.Exempt != nil && !exempt, path.Child("exempt"), "")...)
	if spec.Limited != nil {
		errs = append(errs, validateResponseType(&spec.Limited.LimitResponse, path.Child("limited", "limitResponse"))...)
	}
	switch spec.Type {
	case flowcontrolv1.PriorityLevelEnablementExempt:
		if e := spec.Exempt; e != nil {
			errs = append(errs, validateShares(e.NominalConcurrencyShares, path.Child("exempt"))...)
			errs = append(errs, validateLendable(e.LendablePercent, path.Child("exempt"))...)
		}
	case flowcontrolv1.PriorityLevelEnablementLimited:
		errs = append(errs, validateLimitedLevel(spec.Limited, path.Child("limited"))...)
	case "":
		errs = append(errs, field.Required(path.Child("type"), ""))
	default:
		errs = append(errs, field.NotSupported(path.Child("type"), spec.Type, []string{"Exempt", "Limited"}))
	}
	return append(errs, validateMandatoryLevel(l, path)...)
}

// validateMandatoryLevel keeps exempt and catch-all as they are. Only the shares of exempt may change.
func validateMandatoryLevel(l *flowcontrolv1.PriorityLevelConfiguration, path *field.Path) field.ErrorList {
	for _, fixed := range bootstrap.MandatoryPriorityLevelConfigurations {
		spec, except := l.Spec, ""
		if fixed.Spec.Type == flowcontrolv1.PriorityLevelEnablementExempt {
			spec.Exempt, except = fixed.Spec.Exempt, " except the 'spec.exempt' field"
		}
		if fixed.Name == l.Name && !equality.Semantic.DeepEqual(spec, fixed.Spec) {
			return field.ErrorList{field.Invalid(path, l.Spec, fmt.Sprintf("spec of '%s'%s must equal the fixed value", l.Name, except))}
		}
	}
	return nil
}

func validateShares(shares *int32, path *field.Path) field.ErrorList {
	if shares != nil && *shares < 0 {
		return field.ErrorList{field.Invalid(path.Child("nominalConcurrencyShares"), *shares, "must be a non-negative integer")}
	}
	return nil
}

func validateLendable(percent *int32, path *field.Path) field.ErrorList {
	if percent != nil && (*percent < 0 || *percent > 100) {
		return field.ErrorList{field.Invalid(path.Child("lendablePercent"), *percent, "must be between 0 and 100, inclusive")}
	}
	return nil
}

func validateLimitedLevel(l *flowcontrolv1.LimitedPriorityLevelConfiguration, path *field.Path) field.ErrorList {
	if l == nil {
		return field.ErrorList{field.Required(path, "")}
	}
	errs := validateShares(l.NominalConcurrencyShares, path)
	switch response, at := &l.LimitResponse, path.Child("limitResponse"); response.Type {
	case flowcontrolv1.LimitResponseTypeReject, "": // See validateResponseType.
	case flowcontrolv1.LimitResponseTypeQueue:
		if response.Queuing != nil {
			errs = append(errs, validateQueuing(response.Queuing, at.Child("queuing"))...)
		}
	default:
		errs = append(errs, field.NotSupported(at.Child("type"), response.Type, []string{"Queue", "Reject"}))
	}
	errs = append(errs, validateLendable(l.LendablePercent, path)...)
	if percent := l.BorrowingLimitPercent; percent != nil && *percent < 0 {
		errs = append(errs, field.Invalid(path.Child("borrowingLimitPercent"), *percent, "if specified, must be a non-negative integer"))
	}
	return errs
}

// validateResponseType requires a type, and queuing exactly for the type Queue. Upstream checks this for a level of any type.
func validateResponseType(r *flowcontrolv1.LimitResponse, at *field.Path) field.ErrorList {
	errs, queues := requiredIf(r.Type == "", at.Child("type"), ""), r.Type == flowcontrolv1.LimitResponseTypeQueue
	if r.Queuing == nil {
		return append(errs, requiredIf(queues, at.Child("queuing"), "")...)
	}
	return append(errs, forbiddenIf(!queues, at.Child("queuing"), "")...)
}

func validateQueuing(q *flowcontrolv1.QueuingConfiguration, path *field.Path) (errs field.ErrorList) {
	refuse := func(name string, value int32, problem string) {
		errs = append(errs, field.Invalid(path.Child(name), value, problem))
	}
	if q.QueueLengthLimit <= 0 {
		refuse("queueLengthLimit", q.QueueLengthLimit, "must be positive")
	}
	switch {
	case q.Queues <= 0:
		refuse("queues", q.Queues, "must be positive")
	case q.Queues > maxQueues:
		refuse("queues", q.Queues, fmt.Sprint("must not be greater than ", maxQueues))
	}
	switch {
	case q.HandSize <= 0:
		refuse("handSize", q.HandSize, "must be positive")
	case q.HandSize > q.Queues:
		refuse("handSize", q.HandSize, fmt.Sprintf("should not be greater than queues (%d)", q.Queues))
	case shufflesharding.RequiredEntropyBits(int(q.Queues), int(q.HandSize)) > shufflesharding.MaxHashBits:
		refuse("handSize", q.HandSize, fmt.Sprintf("required entropy bits of deckSize %d and handSize %d should not be greater than %d", q.Queues, q.HandSize, shufflesharding.MaxHashBits))
	}
	return errs
}
