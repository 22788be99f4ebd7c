package karpenter

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Karpenter's operators in addition to those of node selectors.
const (
	opGte corev1.NodeSelectorOperator = "Gte"
	opLte corev1.NodeSelectorOperator = "Lte"
)

// Values of CapacityTypeLabel.
const (
	spot     = "spot"
	onDemand = "on-demand"
	reserved = "reserved"
)

// requirement restricts a label of a NodePool's nodes.
type requirement struct {
	Key      string                      `json:"key"`
	Operator corev1.NodeSelectorOperator `json:"operator"`
	Values   []string                    `json:"values"`
	// MinValues is how many values of the label must be left to choose from when a node is launched.
	MinValues *int `json:"minValues"`
}

// betaLabels are the old names of labels, which Karpenter reads as the new ones.
var betaLabels = map[string]string{
	corev1.LabelFailureDomainBetaZone: corev1.LabelTopologyZone, corev1.LabelFailureDomainBetaRegion: corev1.LabelTopologyRegion,
	"beta.kubernetes.io/arch": corev1.LabelArchStable, "beta.kubernetes.io/os": corev1.LabelOSStable, corev1.LabelInstanceType: corev1.LabelInstanceTypeStable,
}

func (r requirement) String() string {
	if len(r.Values) == 0 {
		return r.Key + " " + string(r.Operator)
	}
	return fmt.Sprintf("%s %s [%s]", r.Key, r.Operator, strings.Join(r.Values, ", "))
}

func (r requirement) compares() bool {
	return r.Operator == corev1.NodeSelectorOpGt || r.Operator == corev1.NodeSelectorOpLt || r.Operator == opGte || r.Operator == opLte
}

// admits reports whether a node with these labels meets the requirement.
func (r requirement) admits(labels map[string]string) bool {
	value, has := labels[r.Key]
	switch r.Operator {
	case corev1.NodeSelectorOpIn:
		return has && slices.Contains(r.Values, value)
	case corev1.NodeSelectorOpNotIn:
		return !has || !slices.Contains(r.Values, value)
	case corev1.NodeSelectorOpExists:
		return has
	case corev1.NodeSelectorOpDoesNotExist:
		return !has
	}
	n, err := strconv.Atoi(value)
	order := cmp.Compare(n, r.bound())
	return err == nil && (order > 0 && (r.Operator == corev1.NodeSelectorOpGt || r.Operator == opGte) ||
		order < 0 && (r.Operator == corev1.NodeSelectorOpLt || r.Operator == opLte) || order == 0 && (r.Operator == opGte || r.Operator == opLte))
}

// bound returns the number with which the requirement compares, or -1 if it has none.
func (r requirement) bound() int {
	if len(r.Values) != 1 {
		return -1
	}
	n, err := strconv.Atoi(r.Values[0])
	if err != nil {
		return -1
	}
	return n
}

func admitAll(all []requirement, labels map[string]string) bool {
	return !slices.ContainsFunc(all, func(r requirement) bool { return !r.admits(labels) })
}

// check applies the rules of the NodePool's definition and of its validation (pkg/apis/v1/nodeclaim_validation.go).
func (r requirement) check(field string) error {
	const maxMinValues = 50
	isIn := r.Operator == corev1.NodeSelectorOpIn
	if err := checkKey(field+".key", r.Key); err != nil {
		return err
	}
	for _, value := range r.Values {
		if problems := validation.IsValidLabelValue(value); len(problems) > 0 {
			return invalid(field+".values", "%q is not valid as the value of a label", value)
		}
	}
	switch {
	case !isIn && !r.compares() && r.Operator != corev1.NodeSelectorOpNotIn && r.Operator != corev1.NodeSelectorOpExists && r.Operator != corev1.NodeSelectorOpDoesNotExist:
		return invalid(field+".operator", "got %q, want In, NotIn, Exists, DoesNotExist, Gt, Lt, Gte or Lte", r.Operator)
	case isIn && len(r.Values) == 0:
		return invalid(field+".values", "the operator In needs a value")
	case r.compares() && r.bound() < 0:
		return invalid(field+".values", "the operator %s needs one whole number of at least 0", r.Operator)
	case r.MinValues != nil && (*r.MinValues < 1 || *r.MinValues > maxMinValues):
		return invalid(field+".minValues", "got %d, want 1 to %d", *r.MinValues, maxMinValues)
	case r.MinValues != nil && isIn && len(r.Values) < *r.MinValues:
		return invalid(field+".minValues", "got %d, but only %d values are listed", *r.MinValues, len(r.Values))
	case r.Key == CapacityTypeLabel && isIn && !slices.ContainsFunc(r.Values, func(v string) bool { return v == spot || v == onDemand || v == reserved }):
		return invalid(field+".values", "want spot, on-demand or reserved")
	}
	return nil
}

func domainOf(key string) string {
	if domain, _, ok := strings.Cut(key, "/"); ok {
		return domain
	}
	return ""
}

// isRestricted reports whether neither pods nor NodePools may ask Karpenter for a label.
func isRestricted(key string) bool {
	return key == corev1.LabelHostname || strings.HasSuffix("."+domainOf(key), ".karpenter.sh") && key != CapacityTypeLabel && key != NodePoolLabel
}

// isOfCloud reports whether a label describes a machine, as opposed to one that users invent.
func isOfCloud(key string) bool {
	domain := domainOf(key)
	return strings.HasPrefix(domain, "karpenter.") || key == corev1.LabelWindowsBuild ||
		slices.Contains([]string{"eks.amazonaws.com", "topology.k8s.aws", "kubernetes.azure.com", "cloud.google.com"}, domain)
}

func checkKey(field, key string) error {
	switch {
	case len(validation.IsQualifiedName(key)) > 0:
		return invalid(field, "%q is not valid as the key of a label", key)
	case strings.HasPrefix(key, awsPrefix) && !isAWSLabel(key):
		return invalid(field, "Karpenter's provider for AWS has no label %s", key)
	case isRestricted(key) || key == NodePoolLabel:
		return invalid(field, "Karpenter does not allow the label %s here", key)
	}
	return nil
}

func checkLabels(field string, labels map[string]string) error {
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if err := checkKey(field, key); err != nil {
			return err
		}
		if len(validation.IsValidLabelValue(labels[key])) > 0 {
			return invalid(field, "%q is not valid as the value of the label %s", labels[key], key)
		}
	}
	return nil
}
