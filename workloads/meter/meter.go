package meter

import (
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Node is what a node has, and what its pods request.
type Node struct {
	Capacity, Used Amounts
	Rate           prices.Rate
	// Pods counts the pods that keep the node in use. Static pods and those of DaemonSets count only in Used.
	Pods int64
}

// SetCapacity gives a node its size. Its rate is estimated from that, unless its labels have one.
func (n *Node) SetCapacity(capacity Amounts, labels map[string]string) {
	n.Capacity, n.Rate = capacity, capacity.Rate(gpu.ModelOf(labels)).WithLabels(labels)
}

const million = 1_000_000

// Millionths returns the share of the node's scarce resource that a request takes.
func (n *Node) Millionths(request Amounts) int64 {
	return request.Scarce(n.Capacity) * million / max(n.Capacity.Scarce(n.Capacity), 1)
}

// DollarsPerHour returns the price of the node.
func (n *Node) DollarsPerHour() float64 { return float64(n.Rate.MicroDollarsPerHour) / 1e6 }

// Milliwatts returns the power of the node while it is in use and pods request so many millionths of its scarce resource. The function is
// linear up to the capacity, so the mean share over some time gives the mean power.
func (n *Node) Milliwatts(millionths float64) float64 {
	return float64(n.Rate.IdleMilliwatts) + float64(n.Rate.MaxMilliwatts-n.Rate.IdleMilliwatts)*min(millionths, million)/million
}

// Meter has the sums over a set of nodes. They are integers, so that they stay exact however often a node changes.
// The zero value has no nodes.
type Meter struct {
	Capacity, Used Amounts
	NodesInUse     int64

	capacityInUse, usedInUse        Amounts
	microDollarsPerHour, milliwatts int64
}

// Count adds a node, or removes it if sign is -1. To change a node, remove it first and add it again afterwards.
func (m *Meter) Count(n *Node, sign int64) {
	m.Capacity.Add(n.Capacity, sign)
	m.Used.Add(n.Used, sign)
	if n.Pods == 0 {
		return
	}
	m.NodesInUse += sign
	m.capacityInUse.Add(n.Capacity, sign)
	m.usedInUse.Add(n.Used, sign)
	m.microDollarsPerHour += sign * n.Rate.MicroDollarsPerHour
	m.milliwatts += sign * int64(n.Milliwatts(float64(n.Millionths(n.Used))))
}

// DollarsPerHour returns the price of the nodes in use.
func (m *Meter) DollarsPerHour() float64 { return float64(m.microDollarsPerHour) / 1e6 }

// Watts returns the power of the nodes in use.
func (m *Meter) Watts() float64 { return float64(m.milliwatts) / 1e3 }

// Allocation returns how much of the scarce resource of all nodes is requested, in percent.
func (m *Meter) Allocation() float64 { return m.percent(m.Used, m.Capacity) }

// PackingDensity is Allocation for the nodes in use. It is 0 if there are none.
func (m *Meter) PackingDensity() float64 { return m.percent(m.usedInUse, m.capacityInUse) }

func (m *Meter) percent(part, whole Amounts) float64 {
	if whole.Scarce(m.Capacity) == 0 {
		return 0
	}
	return 100 * float64(part.Scarce(m.Capacity)) / float64(whole.Scarce(m.Capacity))
}
