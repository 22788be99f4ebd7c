package verdict

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Source is the store or a view, with the metrics.
type Source struct {
	Objects interface {
		Get(r *api.Resource, key string) (api.Object, bool)
		List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	}
	Ledger  *Ledger
	Cluster *cluster.Cluster
	Sent    func(step, since string) (*requests.Stats, bool)
}

func (s Source) Requests(step, since string) (*requests.Stats, bool) { return s.Sent(step, since) }

func (s Source) File(claim, path string) (string, bool) { return s.Cluster.File(claim, path) }

func (s Source) Get(r *api.Resource, key string) (api.Object, bool) {
	if r = api.TableOf(s.Cluster.Operator()).Counterpart(r); r == nil {
		return nil, false
	}
	return s.Objects.Get(r, key)
}

func (s Source) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	if r = api.TableOf(s.Cluster.Operator()).Counterpart(r); r == nil {
		return nil
	}
	return s.Objects.List(r, namespace, selector)
}

// Metric sums the series that have the labels: counters, gauges (in seconds where they are durations), and the counts of
// histograms. Counts begin at time 0. A counter or histogram without such a series is 0, unless it needs a metered program.
func (s Source) Metric(name string, want map[string]string) (sum float64, found bool) {
	if name == catalogue.NodeCost {
		return NodeCost(s.Cluster, want["pool"])
	}
	if name == catalogue.Unavailability {
		missing := measures.Workloads{Labels: want}.Missing(health.Of(s.Cluster))
		return missing.Unavailability.Seconds(), missing.Found
	}
	s.Cluster.Metrics().EachOf(name, func(series *metrics.Series) {
		for k, v := range want { //sim:unordered all must match
			if series.Label(k) != v {
				return
			}
		}
		found = true
		sum += s.Ledger.Value(series)
	})
	if found || catalogue.IsMetered(name) {
		return sum, found
	}
	m, err := ReadableMetric(name, want)
	isUnknown := func(label string) bool { return !m.HasFixedValues(label) && !s.knows(label, want[label]) }
	return 0, err == nil && m.Counts() && !slices.ContainsFunc(slices.Sorted(maps.Keys(want)), isUnknown)
}

// ReadableMetric looks a metric up for metric(). It refuses names and labels that no cluster has.
func ReadableMetric(name string, want map[string]string) (measures.Metric, error) {
	m, err := measures.FindMetric(name, slices.Sorted(maps.Keys(want)), format.Nearest)
	switch {
	case err != nil:
		return m, err
	case m.Source != catalogue.Series:
		return m, fmt.Errorf("%s is only available at the end of the run: use it under measure", name)
	}
	return m, m.CheckValues(want, format.Nearest)
}

// CheckMetric returns an error if no series of this cluster can have the name and labels.
func (s Source) CheckMetric(name string, want map[string]string) error {
	if _, found := s.Metric(name, want); found {
		return nil
	}
	if _, err := ReadableMetric(name, want); err != nil {
		return err
	}
	for _, label := range slices.Sorted(maps.Keys(want)) {
		if values, complete := s.namesFor(label); complete && !s.knows(label, want[label]) {
			if near := format.Nearest(want[label], append(values, s.seenValues(label)...)); near != "" {
				return fmt.Errorf("the cluster has no %s %q; did you mean %s?", label, want[label], near)
			}
			return fmt.Errorf("the cluster has no %s %q", label, want[label])
		}
	}
	switch name {
	case catalogue.Unavailability:
		return errors.New("no workload matches")
	case catalogue.NodeCost:
		return errors.New("the cluster has no node autoscaler for these nodes")
	}
	return nil
}

// knows reports whether the value of a label names something in the cluster. A misspelt name must not read as a count of 0.
func (s Source) knows(label, value string) bool {
	if label == "pool" {
		if _, known := NodeCost(s.Cluster, value); known {
			return true
		}
	}
	names, _ := s.namesFor(label)
	return slices.Contains(names, value) || slices.Contains(s.seenValues(label), value)
}

// labelKinds has the labels whose values are the names of objects.
var labelKinds = map[string]*api.Resource{"namespace": api.Namespaces, "service": api.Services}

// namesFor returns values that a label can have before a series has them. complete says that knows accepts every possible value.
func (s Source) namesFor(label string) (names []string, complete bool) {
	store := s.Cluster.Store()
	switch kind := labelKinds[label]; {
	case kind != nil:
		for _, o := range store.List(kind, "", labels.Everything()) {
			names = append(names, o.GetName())
		}
	case label == "resource", label == "group", label == "subresource":
		for _, r := range slices.Concat(store.Resources(), api.Reviews(), []*api.Resource{api.Bindings, api.ComponentStatuses, api.EventsV1, api.PodMetrics}) {
			names = appendLabelValues(names, r, label)
		}
	default:
		return nil, label == "pool" || label == "member" || label == "apiserver"
	}
	return names, true
}

// appendLabelValues appends the name, the group or the subresources of a resource.
func appendLabelValues(values []string, r *api.Resource, label string) []string {
	switch label {
	case "resource":
		return append(values, r.Name)
	case "group":
		return append(values, r.Group)
	}
	for _, part := range r.Subresources() {
		values = append(values, part.Name)
	}
	return values
}

// seenValues returns the values that a label has in the series of any metric.
func (s Source) seenValues(label string) (values []string) {
	s.Cluster.Metrics().Each(func(series *metrics.Series) {
		if v := series.Label(label); !slices.Contains(values, v) {
			values = append(values, v)
		}
	})
	return values
}

// Serving implements expressions.View.
func (s Source) Serving(o api.Object) (int, bool) { return health.Of(s.Cluster).Serving(o), true }
