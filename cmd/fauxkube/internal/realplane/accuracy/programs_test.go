package accuracy

import (
	"math"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// fixedPart marks the fixed cost of a row among the unknowns of an equation.
const fixedPart = ", fixed"

// equation returns weights for solve: the units, in parts of the time that they took.
func equation(units map[string]float64, millis float64) map[string]float64 {
	for name := range units {
		units[name] /= millis * float64(time.Millisecond)
	}
	return units
}

// syncUnits returns what a sync has to do after a change of a Service with some endpoints.
func syncUnits(s Syncs, changed int) map[string]float64 {
	prefix, endpoints := "kubeproxy."+s.Mode, s.Endpoints-1+changed
	units := map[string]float64{
		"kubeproxy.sync" + fixedPart: 1, prefix + ".port": float64(s.Services),
		prefix + ".endpoint": float64(endpoints), prefix + ".write": float64(changed),
	}
	if s.Mode == "nftables" {
		units[prefix+".port"+fixedPart] = 1
	} else if endpoints <= 1000 {
		units[prefix+".save"+fixedPart], units[prefix+".save"] = 1, float64(s.Services+endpoints)
	}
	return units
}

func syncEquations(recordings []Recording) (equations []map[string]float64) {
	const save = "kubeproxy.iptables.save"
	for _, r := range recordings {
		for _, s := range r.Syncs {
			equations = append(equations, equation(syncUnits(s, 1), s.SmallMillis), equation(syncUnits(s, LargeService), s.LargeMillis))
			if s.SaveMillis > 0 {
				units := map[string]float64{save + fixedPart: 1, save: float64(s.Services + s.Endpoints)}
				equations = append(equations, equation(units, s.SaveMillis))
			}
		}
	}
	return equations
}

// If this fails after `make measure`, it prints what belongs into cluster/costs.go.
func TestTheCostsOfKubeProxyFollowFromItsMeasurements(t *testing.T) {
	table := map[string]float64{}
	for name, cost := range cluster.DefaultCosts() {
		table[name], table[name+fixedPart] = float64(cost.PerUnit), float64(cost.Fixed)
	}
	equations := syncEquations(read(t, "proxy"))
	for name, nanos := range solve(equations) {
		if math.Abs(table[name]-nanos) > .05*nanos {
			t.Errorf("%s is %v, want %v", name, time.Duration(table[name]), time.Duration(nanos))
		}
	}
	for _, weights := range equations {
		ratio := 0.0
		for name, weight := range weights {
			ratio += weight * table[name]
		}
		if ratio < .5 || ratio > 2 {
			t.Errorf("the cost table gives %.2f times the measured time for %v", ratio, weights)
		}
	}
}

func TestTheCostOfAnEntryInALargeBatchFollowsFromItsMeasurements(t *testing.T) {
	var millis []float64
	for _, r := range read(t, "etcd") {
		millis = append(millis, r.Writes[len(r.Writes)-1].FollowerMillis)
	}
	want := times(time.Millisecond, statistics.Median(millis)/MeasuredMachine["etcd"])
	if got := cluster.DefaultCosts()["etcd.apply.batched"].PerUnit; (got - want).Abs() > want/10 {
		t.Errorf("etcd.apply.batched takes %v for each entry, want %v", got, want)
	}
}

func TestTheCostOfUnpackingIsNearThatOfALargeFile(t *testing.T) {
	var millis []float64
	for _, r := range read(t, "unpack") {
		millis = append(millis, r.Unpacks[0].Millis/float64(r.Unpacks[0].CompressedBytes)*(1<<20))
	}
	want := times(time.Millisecond, statistics.Median(millis))
	if got := cluster.DefaultCosts()["runtime.unpack"].PerUnit; (got - want).Abs() > want/5 {
		t.Errorf("runtime.unpack takes %v for each MiB, want %v", got, want)
	}
}

// secondsWith runs a scenario of testdata/published with some values of --set, and returns its first measure.
func secondsWith(t *testing.T, name string, settings ...string) float64 {
	t.Helper()
	all, err := scenarios.Load("testdata/published/" + name + ".yaml")
	check(t, err)
	for _, setting := range settings {
		check(t, compose.Set(all[0], setting))
	}
	report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1})
	check(t, err)
	return *report.Measures[0].Value
}

func TestASyncFollowsTheTableUnlessTheScenarioGivesItsCost(t *testing.T) {
	const large, given = "spec.steps.services.workload.count=500", "spec.cluster.costs={kubeproxy.sync: {fixed: 30ms}}"
	for _, mode := range []string{"kubeProxy.mode=iptables", "kubeProxy.mode=nftables", "kubeProxy.mode=ipvs"} {
		if few, many := secondsWith(t, "proxy", mode), secondsWith(t, "proxy", mode, large); many < 2*few {
			t.Errorf("%s: a sync takes %v s with 10 Services, and %v s with 500", mode, few, many)
		}
		if got := secondsWith(t, "proxy", mode, large, given); math.Abs(got-.030) > .002 {
			t.Errorf("%s: a sync that costs 30 ms takes %v s", mode, got)
		}
	}
}

func TestLargeBatchesOfEtcdAreCheaperUnlessTheScenarioGivesTheirCost(t *testing.T) {
	const short, given = "spec.store.duration=200ms", "spec.cluster.costs={etcd.apply: {perUnit: 100us}}"
	if batched, each := secondsWith(t, "etcd", short), secondsWith(t, "etcd", short, given); batched > .8*each {
		t.Errorf("a write takes %v s, and %v s if each entry costs the same", batched, each)
	}
}
