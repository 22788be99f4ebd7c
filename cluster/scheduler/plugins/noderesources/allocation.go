package noderesources

import (
	"encoding/binary"
	"fmt"
	"math"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// StrategyType is the scoring strategy of NodeResourcesFit.
type StrategyType string

const (
	LeastAllocated           StrategyType = "LeastAllocated"
	MostAllocated            StrategyType = "MostAllocated"
	RequestedToCapacityRatio StrategyType = "RequestedToCapacityRatio"
)

// Strategy is a ScoringStrategy. The zero value is the default: LeastAllocated for CPU and memory with equal weights.
type Strategy struct {
	Type      StrategyType
	Resources []ResourceWeight
	Shape     helper.Shape // RequestedToCapacityRatio only
}

// ResourceWeight is the weight of a resource in the score.
type ResourceWeight struct {
	Name   corev1.ResourceName
	Weight int64
}

var defaultResources = []ResourceWeight{{corev1.ResourceCPU, 1}, {corev1.ResourceMemory, 1}}

// allocationScorer scores nodes by their requested and allocatable resources.
type allocationScorer struct {
	columns []scoredColumn
	// one returns the score of a resource. requested includes the new pod.
	one func(requested, allocatable int64) int64
	// ratio: resources with a score of 0 are ignored, and the mean is rounded.
	ratio bool
}

type scoredColumn struct {
	column int
	weight int64
	scalar bool // considered only for pods that request it
}

func columnsOf(h *framework.Handle, resources []ResourceWeight) []scoredColumn {
	if len(resources) == 0 {
		resources = defaultResources
	}
	var columns []scoredColumn
	for _, r := range resources {
		scalar := framework.IsScalar(r.Name)
		switch r.Name {
		case corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage:
		default:
			if !scalar {
				continue // The resource is not used for scoring nodes.
			}
		}
		columns = append(columns, scoredColumn{column: h.Symbols.Column(r.Name), weight: max(r.Weight, 1), scalar: scalar})
	}
	return columns
}

func newAllocationScorer(h *framework.Handle, s Strategy) (*allocationScorer, error) {
	scorer := &allocationScorer{columns: columnsOf(h, s.Resources)}
	switch s.Type {
	case LeastAllocated, "":
		scorer.one = leastRequested
	case MostAllocated:
		scorer.one = mostRequested
	case RequestedToCapacityRatio:
		if len(s.Shape) == 0 {
			return nil, fmt.Errorf("at least one point must be specified in scoringStrategy.requestedToCapacityRatio.shape")
		}
		scorer.one, scorer.ratio = s.Shape.Score, true
	default:
		return nil, fmt.Errorf("scoring strategy %s is not supported", s.Type)
	}
	return scorer, nil
}

func leastRequested(requested, allocatable int64) int64 {
	if requested > allocatable {
		return 0
	}
	return (allocatable - requested) * framework.MaxNodeScore / allocatable
}

// mostRequested limits requested to allocatable, because default values are used for pods without requests.
func mostRequested(requested, allocatable int64) int64 {
	return min(requested, allocatable) * framework.MaxNodeScore / allocatable
}

// scoreState contains the columns that are relevant for the pod, and its requests.
type scoreState struct {
	columns []podColumn
	pair    bool // only CPU and memory, in this order, as by default
}

type podColumn struct {
	column  int
	weight  int64
	request int64
}

// appendTo appends what the state has from the pod.
func (s *scoreState) appendTo(key []byte) []byte {
	key = binary.AppendUvarint(key, uint64(len(s.columns)))
	for _, c := range s.columns {
		key = binary.AppendVarint(binary.AppendUvarint(key, uint64(c.column)), c.request)
	}
	return key
}

func (s *allocationScorer) prepare(requests framework.Vector) *scoreState {
	return prepare(s.columns, requests)
}

func prepare(columns []scoredColumn, requests framework.Vector) *scoreState {
	state := &scoreState{columns: make([]podColumn, 0, len(columns))}
	for _, c := range columns {
		request := requests.At(c.column)
		if c.scalar && request == 0 {
			continue
		}
		state.columns = append(state.columns, podColumn{c.column, c.weight, request})
	}
	state.pair = len(state.columns) == 2 && state.columns[0].column == framework.ColumnCPU && state.columns[1].column == framework.ColumnMemory
	return state
}

// score returns the weighted mean of the scores of the node's resources. This is the reference implementation.
func (s *allocationScorer) score(state *scoreState, node *framework.NodeInfo) int64 {
	var sum, weights int64
	for _, c := range state.columns {
		allocatable := node.Allocatable.At(c.column)
		if allocatable == 0 {
			continue
		}
		requested := node.Requested.At(c.column)
		switch c.column {
		case framework.ColumnCPU:
			requested = node.NonZeroCPU
		case framework.ColumnMemory:
			requested = node.NonZeroMemory
		}
		score := s.one(requested+c.request, allocatable)
		if s.ratio && score <= 0 {
			continue
		}
		sum += score * c.weight
		weights += c.weight
	}
	return s.mean(sum, weights)
}

func (s *allocationScorer) mean(sum, weights int64) int64 {
	switch {
	case weights == 0:
		return 0
	case s.ratio:
		return int64(math.Round(float64(sum) / float64(weights)))
	default:
		return sum / weights
	}
}

// scoreSlots computes the same scores from the snapshot's columns, with a fast path for the default resources.
func (s *allocationScorer) scoreSlots(state *scoreState, snapshot *framework.Snapshot, slots []int32, scores []int64) {
	if !state.pair || s.ratio {
		for i, slot := range slots {
			scores[i] = s.score(state, snapshot.Nodes[slot])
		}
		return
	}
	cpu, memory := state.columns[0], state.columns[1]
	allocatableCPU, allocatableMemory := snapshot.Allocatable[framework.ColumnCPU], snapshot.Allocatable[framework.ColumnMemory]
	for i, slot := range slots {
		var sum, weights int64
		if a := allocatableCPU[slot]; a != 0 {
			sum += s.one(snapshot.NonZeroCPU[slot]+cpu.request, a) * cpu.weight
			weights += cpu.weight
		}
		if a := allocatableMemory[slot]; a != 0 {
			sum += s.one(snapshot.NonZeroMemory[slot]+memory.request, a) * memory.weight
			weights += memory.weight
		}
		if weights > 0 {
			scores[i] = sum / weights
		}
	}
}
