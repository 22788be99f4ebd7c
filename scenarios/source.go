package scenarios

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/verdict"
	"github.com/fauxkube/fauxkube/scenarios/measures"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// source is the store or a view, with the metrics.
type source struct {
	objects interface {
		Get(r *api.Resource, key string) (api.Object, bool)
		List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	}
	metrics *metrics.Registry
	missing *measures.Missing
	cluster *cluster.Cluster
	sent    func(step, since string) (*requests.Stats, bool)
}

func (s source) Requests(step, since string) (*requests.Stats, bool) { return s.sent(step, since) }

func (s source) File(claim, path string) (string, bool) { return s.cluster.File(claim, path) }

func (s source) Get(r *api.Resource, key string) (api.Object, bool) {
	if r = inCluster(s.cluster, r); r == nil {
		return nil, false
	}
	return s.objects.Get(r, key)
}

func (s source) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	if r = inCluster(s.cluster, r); r == nil {
		return nil
	}
	return s.objects.List(r, namespace, selector)
}

// Metric sums the series that have the labels: counters, gauges (in seconds where they are durations), and the counts of
// histograms. A counter or histogram without such a series is 0.
func (s source) Metric(name string, want map[string]string) (sum float64, found bool) {
	if name == measures.NodeCost {
		return verdict.NodeCost(s.cluster, want["pool"])
	}
	if name == measures.Unavailability {
		return s.missing.Seconds(want)
	}
	s.metrics.EachOf(name, func(series *metrics.Series) {
		for k, v := range want { //sim:unordered all must match
			if series.Label(k) != v {
				return
			}
		}
		found = true
		sum += verdict.Value(series)
	})
	if found {
		return sum, true
	}
	names := slices.Sorted(maps.Keys(want))
	m, err := measures.FindMetric(name, names, format.Nearest)
	isUnknown := func(label string) bool { return !m.HasFixedValues(label) && !s.knows(label, want[label]) }
	return 0, err == nil && m.Counts() && m.CheckValues(want, format.Nearest) == nil && !slices.ContainsFunc(names, isUnknown)
}

// knows reports whether the value of a label names something in the cluster. A misspelt name must not read as a count of 0.
func (s source) knows(label, value string) (known bool) {
	switch label {
	case "resource":
		known = slices.ContainsFunc(s.cluster.Store().Resources(), func(r *api.Resource) bool { return r.Name == value })
	case "pool":
		_, known = verdict.NodeCost(s.cluster, value)
	}
	if !known {
		s.metrics.Each(func(series *metrics.Series) { known = known || series.Label(label) == value })
	}
	return known
}

// Serving implements expressions.ServingView.
func (s source) Serving(o api.Object) (int, bool) { return health.Of(s.cluster).Serving(o), true }
