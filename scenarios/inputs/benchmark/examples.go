package benchmark

import (
	"math"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// Explain says where the time of the last measure went: its split is that of the example which is nearest to its value.
func (r *Run) Explain(examples ...metrics.Example) {
	last := &r.measures[len(r.measures)-1]
	distance := func(x metrics.Example) float64 { return math.Abs(x.Value.Seconds() - *last.Value) }
	if r.examples == nil {
		r.examples = map[string]metrics.Example{}
	}
	for _, x := range examples {
		if nearest, found := r.examples[last.ID]; !found || distance(x) < distance(nearest) {
			r.examples[last.ID] = x
		}
	}
}

// ExplainLatency is Explain for a percentile of a metric of the cluster.
func (r *Run) ExplainLatency(metric string, value time.Duration, labelPairs ...string) {
	if x, found := r.Cluster.Metrics().Example(metric, value, labelPairs...); found {
		r.Explain(x)
	}
}

// ExplainThroughput says that the last measure is a rate of bindings. Its split is that of the time in which the run has bound its pods.
func (r *Run) ExplainThroughput() {
	r.throughputs = append(r.throughputs, r.measures[len(r.measures)-1].ID)
}

// Examples returns those of Explain by the IDs of their measures, and the IDs of ExplainThroughput.
func (r *Run) Examples() (times map[string]metrics.Example, throughputs []string) {
	return r.examples, r.throughputs
}
