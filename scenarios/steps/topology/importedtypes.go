package topology

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Price is that of a node.
type Price struct {
	Dollars float64 // an hour
	// Source says where it comes from. It is empty for an estimate.
	Source string
}

// Micro returns millionths of a dollar.
func (p Price) Micro() int64 { return int64(math.Round(p.Dollars * 1e6)) }

// table is givenTypes, read once.
func (b *Builder) table() (_ *karpenter.InstanceTypes, err error) {
	if b.types == nil {
		b.types, err = b.givenTypes()
	}
	return b.types, err
}

// Price returns the price of a node of an imported pool.
func (b *Builder) Price(pool string, n *corev1.Node) (Price, error) {
	if given := b.changesOf(pool); given.Price > 0 && b.isPriced(pool, given.InstanceType, n) {
		return Price{given.Price, "spec.cluster.importedPools"}, nil
	}
	if _, labelled := n.Labels[prices.CostLabel]; labelled && prices.CheckLabels(n.Labels) == nil {
		return Price{float64(prices.Rate{}.WithLabels(n.Labels).MicroDollarsPerHour) / 1e6, "the label " + prices.CostLabel}, nil
	}
	return b.listPrice(n, twin.IsSpot(n))
}

// isPriced reports whether the price that a scenario gives for a pool is that of a node: of the type that it names, or else of a type
// that the pool has.
func (b *Builder) isPriced(pool, named string, n *corev1.Node) bool {
	if named != "" || twin.InstanceType(n) == "" {
		return twin.InstanceType(n) == named
	}
	return slices.ContainsFunc(b.imported.Pools, func(p twin.Pool) bool {
		return p.Name == pool && slices.ContainsFunc(p.Nodes, func(own *corev1.Node) bool { return twin.InstanceType(own) == twin.InstanceType(n) })
	})
}

// listPrice returns the price of a node's type.
func (b *Builder) listPrice(n *corev1.Node, spot bool) (Price, error) {
	table, err := b.table()
	if err != nil {
		return Price{}, err
	}
	source := "the table of instance types"
	if table.IsBuiltIn() {
		source = karpenter.BuiltInPrices
	}
	row, _ := table.Type(twin.InstanceType(n))
	switch {
	case spot && row.SpotPrice > 0 && !table.IsBuiltIn():
		return Price{row.SpotPrice, source}, nil
	case !spot && row.Price > 0:
		return Price{row.Price, source}, nil
	}
	estimate := cmp.Or(row.Price, float64(estimatedRate(n.Labels, twin.Capacity(n)).MicroDollarsPerHour)/1e6)
	if spot {
		estimate = float64(estimate*spotPercent) / 100
	}
	return Price{Dollars: estimate}, nil
}

func (b *Builder) notePrices(pools []ImportedPool) {
	var unknown []string
	for i := range pools {
		if slices.ContainsFunc(pools[i].Nodes, func(n *corev1.Node) bool { p, _ := b.Price(pools[i].Name, n); return p.Source == "" }) {
			unknown = append(unknown, pools[i].Name)
		}
	}
	if list := format.Abridge(unknown); len(unknown) > 0 {
		b.note(reports.Assumed, codePricesEstimated, list, "the prices of these pools are not known, and are estimated from the size of their nodes: %s; "+
			"--set pool.NAME.price=DOLLARS or --instance-types FILE gives them", list)
	}
}

// evictionMargin is what the kubelet's default hard eviction threshold takes of the memory.
func evictionMargin() resource.Quantity { return *resource.NewQuantity(100<<20, resource.BinarySI) }

// TypeNames returns the instance types that a pool can be given: those of the table and of the dump.
func (b *Builder) TypeNames() (names []string, err error) {
	table, err := b.table()
	if err != nil {
		return nil, err
	}
	for _, row := range table.Types() {
		names = append(names, row.Name)
	}
	for _, n := range b.imported.Nodes {
		names = append(names, twin.InstanceType(n))
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" }), nil
}

// NewNode returns a new node of a pool with an instance type.
func (b *Builder) NewNode(p *twin.Pool, instanceType string) (*corev1.Node, error) {
	machine, err := b.machine(p, instanceType, nil)
	if err != nil {
		return nil, err
	}
	resized, _ := p.Resized(1, cmp.Or(machine, new(twin.MachineOf(p.Typical()))), map[string]bool{})
	return resized.Nodes[0], nil
}

// machine returns the type that replaces that of a pool's nodes, or nil if they stay.
func (b *Builder) machine(p *twin.Pool, name string, capacity map[string]string) (*twin.Machine, error) {
	typical := p.Typical()
	if len(capacity) == 0 && (name == "" || name == twin.InstanceType(typical) && !p.Mixed()) {
		return nil, nil
	}
	table, err := b.table()
	if err != nil {
		return nil, err
	}
	m := twin.MachineOf(typical)
	row, listed := table.Type(name)
	seen := slices.IndexFunc(b.imported.Nodes, func(n *corev1.Node) bool { return twin.InstanceType(n) == name })
	switch {
	case name == "":
		delete(m.Labels, corev1.LabelInstanceTypeStable) // The machine is no longer of that type.
		delete(m.Labels, corev1.LabelInstanceType)
	case name == twin.InstanceType(typical):
	case seen >= 0:
		m = twin.MachineOf(b.imported.Nodes[seen])
	case listed:
		usual, known := table.Type(twin.InstanceType(typical))
		// A pool with another number of pods than its type has sets maxPods, as with prefix delegation on EKS.
		m = listedMachine(m, row, table.IsBuiltIn() && known && usual.Capacity.Pods().Cmp(*m.Capacity.Pods()) != 0)
	case len(capacity) == 0:
		return nil, fmt.Errorf("the instance type %s is neither in the dump nor in the table: give its capacity, or a table with --instance-types", name)
	default:
		m.Labels = map[string]string{corev1.LabelInstanceTypeStable: name, corev1.LabelArchStable: cmp.Or(m.Labels[corev1.LabelArchStable], "amd64")}
	}
	amounts, err := resources(capacity)
	for name, amount := range amounts { //sim:unordered each is changed by itself
		left := amount.DeepCopy()
		left.Sub(m.Capacity[name])
		if left.Add(m.Allocatable[name]); left.Sign() < 0 {
			left = resource.Quantity{}
		}
		m.Capacity[name], m.Allocatable[name] = amount, left
	}
	return &m, err
}

// listedMachine returns a type of a table in place of a former one, which gives it the disk and what else the table does not say.
func listedMachine(former twin.Machine, row karpenter.InstanceType, keepsPods bool) twin.Machine {
	m := twin.Machine{Labels: map[string]string{}, Capacity: former.Capacity, Allocatable: former.Allocatable}
	for key, value := range row.Labels { //sim:unordered builds another map
		name, ofKarpenter := strings.CutPrefix(key, "karpenter.k8s.aws/")
		if _, had := former.Labels["eks.amazonaws.com/instance-family"]; ofKarpenter && had {
			m.Labels["eks.amazonaws.com/"+name] = value
		} else if _, had := former.Labels["karpenter.k8s.aws/instance-family"]; !ofKarpenter || had {
			m.Labels[key] = value
		}
	}
	for beta, key := range map[string]string{corev1.LabelInstanceType: corev1.LabelInstanceTypeStable, "beta.kubernetes.io/arch": corev1.LabelArchStable} { //sim:unordered builds another map
		if _, had := former.Labels[beta]; had {
			m.Labels[beta] = m.Labels[key]
		}
	}
	isDevice := func(name corev1.ResourceName, _ resource.Quantity) bool {
		return strings.HasSuffix(string(name), "/gpu") || strings.HasPrefix(string(name), "aws.amazon.com/neuron")
	}
	maps.DeleteFunc(m.Capacity, isDevice)
	maps.DeleteFunc(m.Allocatable, isDevice)
	for name, amount := range row.Capacity { //sim:unordered each is changed by itself
		if _, had := m.Capacity[name]; had && (name == corev1.ResourceEphemeralStorage || name == corev1.ResourcePods && keepsPods) {
			continue
		}
		left := amount.DeepCopy()
		if left.Sub(row.Reserved[name]); name == corev1.ResourceMemory {
			left.Sub(evictionMargin())
		}
		m.Capacity[name], m.Allocatable[name] = amount, left
	}
	return m
}

// seenTypes returns a table of the types that the dump's nodes have, or the built-in one if they name none.
func (b *Builder) seenTypes() (*karpenter.InstanceTypes, error) {
	pools := slices.Clone(b.imported.Pools)
	slices.SortStableFunc(pools, func(a, b twin.Pool) int { // Karpenter's own nodes have all labels of their type.
		return cmp.Compare(b.Nodes[0].Labels[karpenter.NodePoolLabel], a.Nodes[0].Labels[karpenter.NodePoolLabel])
	})
	var rows []karpenter.InstanceType
	var names []string
	for i := range pools {
		for _, n := range pools[i].Nodes {
			name := twin.InstanceType(n)
			if name == "" || slices.Contains(names, name) || n.Labels[corev1.LabelOSStable] == "windows" || pools[i].Serverless {
				continue
			}
			row := b.seenType(pools[i].Name, n)
			if _, err := karpenter.NewInstanceTypes([]karpenter.InstanceType{row}, nil); err == nil {
				rows, names = append(rows, row), append(names, name)
			}
		}
	}
	if slices.Sort(names); len(rows) > 0 {
		b.note(reports.Assumed, codeSeenTypes, "", "Karpenter chooses from the instance types that the nodes of the dump have: %s; --instance-types FILE replaces them", format.Abridge(names))
	}
	return karpenter.NewInstanceTypes(rows, nil)
}

func (b *Builder) seenType(pool string, n *corev1.Node) karpenter.InstanceType {
	m := twin.MachineOf(n)
	delete(m.Labels, corev1.LabelInstanceTypeStable)
	delete(m.Labels, corev1.LabelInstanceType)
	row := karpenter.InstanceType{Name: twin.InstanceType(n), Capacity: m.Capacity, Labels: m.Labels, Reserved: corev1.ResourceList{}}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		reserved := m.Capacity[name].DeepCopy()
		if reserved.Sub(m.Allocatable[name]); name == corev1.ResourceMemory {
			reserved.Sub(evictionMargin())
		}
		if reserved.Sign() > 0 {
			row.Reserved[name] = reserved
		}
	}
	// Without a table of the scenario's, there is no error.
	onDemand, _ := b.listPrice(n, false)
	spot, _ := b.listPrice(n, true)
	own, _ := b.Price(pool, n)
	if row.Price, row.SpotPrice = own.Dollars, spot.Dollars; twin.IsSpot(n) {
		row.Price, row.SpotPrice = onDemand.Dollars, own.Dollars
	}
	return row
}
