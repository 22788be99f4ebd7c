package volumebinding

import (
	"math"

	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// defaultShape prefers the node with the most room left (pkg/scheduler/apis/config/v1/defaults.go).
var defaultShape = helper.Shape{{Utilization: 0, Score: helper.MaxShapeScore}, {Utilization: 100, Score: 0}}

// PreScore skips pods without claims to bind. Upstream gives them 0 on every node.
func (p *VolumeBinding) PreScore(c *framework.Cycle, _ []int32) *framework.Status {
	switch s := framework.StateOf[state](c, p.key); {
	case s == nil:
		return errNotFound
	case len(s.waiting) == 0:
		return skip
	}
	return nil
}

// usage is the storage of one class that a pod requests on a node, and the capacity from which it is taken.
type usage struct{ requestedBytes, capacityBytes int64 }

// Score returns the mean score of the storage classes. It rates the existing volumes that Filter has chosen or, if there are none, the
// capacity that drivers report for new ones.
func (p *VolumeBinding) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	s := framework.StateOf[state](c, p.key)
	if s == nil {
		return 0, errNotFound
	}
	found := s.byNode[node.Name()]
	if found == nil {
		return 0, nil
	}
	byClass := map[string]usage{}
	for _, b := range found.bindings {
		class := b.pv.Spec.StorageClassName
		u := byClass[class]
		u.requestedBytes += b.pvc.Spec.Resources.Requests.Storage().Value()
		u.capacityBytes += b.pv.Spec.Capacity.Storage().Value()
		byClass[class] = u
	}
	for _, pvc := range found.provisions {
		class := claims.Class(pvc)
		if pool := found.pools[pvc.Name]; len(found.bindings) == 0 && pool != nil && pool.Capacity != nil {
			byClass[class] = usage{byClass[class].requestedBytes + pvc.Spec.Resources.Requests.Storage().Value(), pool.Capacity.Value()}
		}
	}
	var sum int64
	for _, u := range byClass { //sim:unordered commutative sum
		sum += p.shape.Score(u.requestedBytes, u.capacityBytes)
	}
	return int64(math.Round(float64(sum) / float64(max(len(byClass), 1)))), nil
}
