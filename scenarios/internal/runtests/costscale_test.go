package runtests_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

const withOwnCosts = `  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 1}]
    costs: {runtime.start: {fixed: 7ms}, runtime.create: {p50: 5ms, p99: 5ms}, etcd.fsync: {fixed: 2ms}}
  steps:
  - {name: up, kubectl: create deployment web --image=web:1}
`

func TestCostScaleMultipliesCPUTimes(t *testing.T) {
	scaled := func(factor string) *reports.Report {
		s := decode(t, withOwnCosts)
		if err := compose.Set(s, "costScale="+factor); err != nil {
			t.Fatal(err)
		}
		return runScenario(t, s, scenarios.Options{Seed: 1})
	}
	plain, one, more := run(t, withOwnCosts, scenarios.Options{Seed: 1}), scaled("1"), scaled("2.5")
	if one.Digest != plain.Digest || *one.CostTable != *plain.CostTable || len(one.Cluster.Settings) > 0 {
		t.Errorf("a scale of 1 gives %s with %s, want %s with %s", one.Digest, one.CostTable, plain.Digest, plain.CostTable)
	}
	for operation, want := range map[string]float64{"runtime.sandbox": .15, "runtime.start": .0175, "runtime.create": .0125} {
		c := more.Costs[slices.IndexFunc(more.Costs, func(c reports.Cost) bool { return c.Operation == operation })]
		if got := c.CPUSeconds / float64(c.Count); math.Abs(got-want) > 1e-6 {
			t.Errorf("%s takes %g s, want %g", operation, got, want)
		}
	}
	flush := func(r *reports.Report) float64 {
		return r.Latencies[slices.IndexFunc(r.Latencies, func(l reports.Latency) bool { return strings.Contains(l.Name, "fsync") })].P50
	}
	if flush(more) != flush(plain) {
		t.Errorf("a flush takes %g ms, want %g", flush(more), flush(plain))
	}
	want := []reports.Setting{{Component: "cluster", Name: "costScale", Value: "2.5", Default: "1"}}
	if !slices.Equal(more.Cluster.Settings, want) || more.CostTable.Same(plain.CostTable) {
		t.Errorf("the report has the settings %v and the table %s", more.Cluster.Settings, more.CostTable)
	}
}

func TestABadCostScaleHasOneError(t *testing.T) {
	for _, value := range []string{"0", "-1", "NaN", "1e9", "fast", "[1]"} {
		err := compose.Set(decode(t, withOwnCosts), "costScale="+value)
		if err == nil || strings.Count(err.Error(), "spec.cluster.costScale") != 1 {
			t.Errorf("%s: %v", value, err)
		}
	}
}
