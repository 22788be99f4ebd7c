package tune

import (
	"fmt"
	"math"
	"slices"
	"strings"

	configv1 "k8s.io/kube-scheduler/config/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Scoring is the part of a scheduler's profile that the search changes.
type Scoring struct {
	// Strategy is the scoring strategy of NodeResourcesFit. Shape is set only for RequestedToCapacityRatio.
	Strategy  configv1.ScoringStrategyType     `json:"strategy"`
	Shape     []configv1.UtilizationShapePoint `json:"shape,omitempty"`
	Resources []configv1.ResourceSpec          `json:"resources"`
	// Plugins are the weights of score plugins.
	Plugins []PluginWeight `json:"plugins"`
}

// PluginWeight is the weight of a score plugin. 0 means that the plugin does not score.
type PluginWeight struct {
	Name   string `json:"name"`
	Weight int32  `json:"weight"`
}

// String describes the scoring in one line. Different scorings have different texts.
func (s Scoring) String() string {
	var shape, resources, plugins []string
	for _, p := range s.Shape {
		shape = append(shape, fmt.Sprintf("%d at %d %%", p.Score, p.Utilization))
	}
	for _, r := range s.Resources {
		resources = append(resources, fmt.Sprintf("%s %d", r.Name, r.Weight))
	}
	for _, p := range s.Plugins {
		plugins = append(plugins, fmt.Sprintf("%s %d", p.Name, p.Weight))
	}
	strategy := string(s.Strategy)
	if len(shape) > 0 {
		strategy += " (scores " + strings.Join(shape, ", ") + ")"
	}
	return fmt.Sprintf("%s; resource weights %s; plugin weights %s", strategy, strings.Join(resources, ", "), strings.Join(plugins, ", "))
}

// tunedPlugins are the plugins whose weights are searched, with kube-scheduler's defaults. The others score what the owners of pods prefer,
// such as affinities, and no metric would show the harm of a lower weight.
var tunedPlugins = []PluginWeight{{names.NodeResourcesFit, 1}, {names.NodeResourcesBalancedAllocation, 1}, {names.PodTopologySpread, 2}}

// The coordinates of a point of the search. The optimiser begins with a standard deviation of 1 in each of them. The weights of the plugins
// follow the last one, and then those of the resources.
const (
	strategyAxis = iota
	peakAxis
	emptyScoreAxis
	fullScoreAxis
	pluginAxes
)

// space converts points to scorings.
type space struct {
	// plugins and resources are the names of those that have a weight.
	plugins, resources []string
}

// scoring rounds a point. Points outside of the limits give the scoring at the limit.
func (s space) scoring(x []float64) Scoring {
	var c Scoring
	switch {
	case x[strategyAxis] < -1:
		c.Strategy = configv1.LeastAllocated
	case x[strategyAxis] > 1:
		c.Strategy = configv1.MostAllocated
	default:
		c.Strategy = configv1.RequestedToCapacityRatio
		c.Shape = []configv1.UtilizationShapePoint{
			{Utilization: 0, Score: round(3*x[emptyScoreAxis], 0, 10)},
			{Utilization: 10 * round(8+float64(2*x[peakAxis]), 1, 9), Score: 10},
			{Utilization: 100, Score: round(5+float64(3*x[fullScoreAxis]), 0, 10)},
		}
	}
	for i, name := range s.plugins {
		least := int32(0)
		if name == names.NodeResourcesFit {
			least = 1
		}
		c.Plugins = append(c.Plugins, PluginWeight{name, round(math.Exp2(x[pluginAxes+i])-1, least, maxPluginWeight)})
	}
	for i, name := range s.resources {
		weight := round(math.Exp2(x[pluginAxes+len(s.plugins)+i]), 1, maxResourceWeight)
		c.Resources = append(c.Resources, configv1.ResourceSpec{Name: name, Weight: int64(weight)})
	}
	reduce(c.Resources)
	return c
}

// The largest weights. With 30, a plugin outweighs all default ones together about twice.
const maxPluginWeight, maxResourceWeight = 30, 10

func round(x float64, least, most int32) int32 {
	return int32(math.Round(max(float64(least), min(float64(most), x))))
}

// reduce divides weights by their greatest common divisor. The score is their weighted mean, so it stays the same.
func reduce(resources []configv1.ResourceSpec) {
	var divisor int64
	for _, r := range resources {
		for weight := r.Weight; weight != 0; {
			divisor, weight = weight, divisor%weight
		}
	}
	for i := range resources {
		resources[i].Weight /= divisor
	}
}

// usual returns the points of configurations that people choose between.
func (s space) usual() [][]float64 {
	const least, shaped, most = -1.5, 0, 1.5
	point := func(strategy float64, weights ...float64) []float64 { // The weights are in the order of tunedPlugins.
		x := make([]float64, pluginAxes+len(s.plugins)+len(s.resources))
		x[strategyAxis] = strategy
		for i, name := range s.plugins {
			x[pluginAxes+i] = math.Log2(1 + weights[slices.IndexFunc(tunedPlugins, func(p PluginWeight) bool { return p.Name == name })])
		}
		return x
	}
	// A shape with an early peak fills nodes only that far. It often keeps constraints on concentration that MostAllocated breaks.
	peak := func(percent float64) []float64 {
		x := point(shaped, 2, 1, 2)
		x[peakAxis], x[fullScoreAxis] = (percent/10-8)/2, -5.0/3
		return x
	}
	return [][]float64{
		point(most, 1, 1, 2), point(most, 5, 1, 2), point(most, 10, 0, 0), point(shaped, 5, 1, 2), peak(50), peak(30),
		point(least, 5, 1, 2), point(least, 1, 1, 10),
	}
}
