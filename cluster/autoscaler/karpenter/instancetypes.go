package karpenter

import (
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
)

// InstanceTypes is a table of the machines that NodePools can launch. It is never modified, so runs can share it.
type InstanceTypes struct {
	types []instanceType
	// zones are empty unless the table names them.
	zones   []string
	builtIn bool
}

// InstanceType is a row of a table.
type InstanceType struct {
	Name string
	// Capacity is that of the Node, and Reserved the kubelet's kubeReserved.
	Capacity, Reserved corev1.ResourceList
	Labels             map[string]string
	// Price and SpotPrice are in dollars an hour. 0 means that the type is not offered in that way.
	Price, SpotPrice float64
}

type instanceType struct {
	InstanceType
	// localGB is the size of the instance store.
	localGB int64
}

// IsBuiltIn reports whether the table has the built-in types, whose prices are assumed. It is false for nil.
func (t *InstanceTypes) IsBuiltIn() bool { return t != nil && t.builtIn }

// BuiltInPrices says where the on-demand prices of the built-in types come from. Their spot prices are not from there, but assumed.
const BuiltInPrices = "Amazon EC2 on demand in us-east-1 on 2026-07-06, as karpenter-provider-aws v1.14.1 lists them"

// Types returns the rows of the table. They share their maps with it.
func (t *InstanceTypes) Types() []InstanceType {
	rows := make([]InstanceType, len(t.types))
	for i := range t.types {
		rows[i] = t.types[i].InstanceType
	}
	return rows
}

// Type returns the row with a name.
func (t *InstanceTypes) Type(name string) (row InstanceType, found bool) {
	if i := slices.IndexFunc(t.types, func(t instanceType) bool { return t.Name == name }); i >= 0 {
		return t.types[i].InstanceType, true
	}
	return row, false
}

// NewInstanceTypes returns a table. Without rows, it has common types of Amazon EC2. Without zones, the types are offered in the zones
// that a NodePool lists, or else in those of the cluster. The error is a *FieldError.
func NewInstanceTypes(rows []InstanceType, zones []string) (*InstanceTypes, error) {
	for i, zone := range zones {
		if zone == "" || len(validation.IsValidLabelValue(zone)) > 0 || slices.Contains(zones[:i], zone) {
			return nil, invalid(fmt.Sprintf("zones[%d]", i), "got %q, want the name of another zone", zone)
		}
	}
	if len(rows) == 0 {
		return &InstanceTypes{types: ec2Table(), zones: zones, builtIn: true}, nil
	}
	table := &InstanceTypes{zones: zones}
	for i, row := range rows {
		field := fmt.Sprintf("types[%d]", i)
		if slices.ContainsFunc(rows[:i], func(r InstanceType) bool { return r.Name == row.Name }) {
			return nil, invalid(field+".name", "%s is listed twice", row.Name)
		}
		if err := row.check(field); err != nil {
			return nil, err
		}
		labels := map[string]string{corev1.LabelArchStable: "amd64", corev1.LabelOSStable: "linux", corev1.LabelInstanceTypeStable: row.Name}
		maps.Copy(labels, row.Labels)
		row.Labels = labels
		table.types = append(table.types, instanceType{InstanceType: row})
	}
	return table, nil
}

func (t *InstanceType) check(field string) error {
	switch {
	case t.Name == "" || len(validation.IsValidLabelValue(t.Name)) > 0:
		return invalid(field+".name", "got %q, want a name that is valid as the value of a label", t.Name)
	case t.Capacity.Cpu().Sign() <= 0 || t.Capacity.Memory().Sign() <= 0:
		return invalid(field+".capacity", "want cpu and memory above 0")
	case t.Price == 0 && t.SpotPrice == 0:
		return invalid(field, "want a price, a spotPrice or both")
	case !isPrice(t.Price):
		return invalid(field+".price", "want dollars an hour, above 0 and at most 100000")
	case !isPrice(t.SpotPrice):
		return invalid(field+".spotPrice", "want dollars an hour, above 0 and at most 100000")
	case t.Labels[corev1.LabelOSStable] != "" && t.Labels[corev1.LabelOSStable] != "linux":
		return invalid(field+".labels", "only Linux nodes are simulated")
	}
	for _, name := range slices.Sorted(maps.Keys(t.Reserved)) {
		if !isReservable(string(name)) {
			return invalid(field+".reserved", "got %s, want cpu, memory or ephemeral-storage", name)
		}
	}
	for _, key := range append([]string{corev1.LabelInstanceTypeStable, corev1.LabelHostname, NodePoolLabel}, offeringLabels...) {
		if _, given := t.Labels[key]; given {
			return invalid(field+".labels", "%s is set when a node is launched: leave it out", key)
		}
	}
	return checkLabels(field+".labels", t.Labels)
}

// offeringLabels differ between the offerings of one instance type.
var offeringLabels = []string{corev1.LabelTopologyZone, corev1.LabelTopologyRegion, CapacityTypeLabel}

func isPrice(p float64) bool { return p >= 0 && p <= 1e5 }

func isReservable(name string) bool {
	return name == "cpu" || name == "memory" || name == "ephemeral-storage"
}

func microDollars(price float64) int64 { return int64(math.Round(price * 1e6)) }

func count(n int64) resource.Quantity { return *resource.NewQuantity(n, resource.DecimalSI) }

func mebibytes(n int64) resource.Quantity { return *resource.NewQuantity(n<<20, resource.BinarySI) }
