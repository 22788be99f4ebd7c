package helper

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// ShapePoint gives a score from 0 to MaxShapeScore to a utilization in percent.
type ShapePoint struct{ Utilization, Score int64 }

// MaxShapeScore is the highest score of a ShapePoint.
const MaxShapeScore = 10

// Shape is a function of utilization. It is linear between its points, and constant outside their range.
type Shape []ShapePoint

// Score returns a node's score for the requested part of a capacity.
func (shape Shape) Score(requested, capacity int64) int64 {
	const scale = framework.MaxNodeScore / MaxShapeScore
	at := int64(100)
	if capacity > 0 && requested <= capacity {
		at = requested * 100 / capacity
	}
	for i, p := range shape {
		if at > p.Utilization {
			continue
		}
		if i == 0 {
			return p.Score * scale
		}
		before := shape[i-1]
		rise := (p.Score - before.Score) * scale
		return before.Score*scale + rise*(at-before.Utilization)/(p.Utilization-before.Utilization)
	}
	return shape[len(shape)-1].Score * scale
}
