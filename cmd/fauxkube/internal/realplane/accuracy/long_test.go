//go:build long

package accuracy

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/calibrate"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var (
	compare = flag.Bool("compare", false, "run TestAccuracy")
	rounds  = flag.Int("rounds", 0, "rounds of TestRefit; 0 skips it")
)

// simulateAll simulates the loads of clusters. With followSpeed, the cores are as fast as the real ones were during each load.
func simulateAll(t *testing.T, clusters []Cluster, recordings []Recording, costs map[string]host.Cost, followSpeed bool) (all []Case) {
	t.Helper()
	for _, c := range clusters {
		m := Machine{Cores: recordings[0].Cores, Costs: costs}
		if followSpeed {
			m.Speeds = Speeds(c, recordings)
		}
		results, err := Simulate(c, m)
		check(t, err)
		cases, err := Cases(c, results, recordings)
		check(t, err)
		all = append(all, cases...)
	}
	return all
}

func printErrors(cases []Case) Errors {
	e, details := Judge(cases)
	fmt.Printf("%s\n%sall figures: %v\n", Table(cases), details, e)
	return e
}

// calibratedCosts returns the default table with the rows that `fauxkube calibrate` fits to scrapes of a real control plane.
func calibratedCosts(t *testing.T, fitting []Recording) map[string]host.Cost {
	t.Helper()
	archive, err := txtar.ParseFile("../../calibrate/testdata/real.txtar")
	check(t, err)
	var scrapes []*calibrate.Scrape
	for _, f := range archive.Files {
		s, err := calibrate.Parse(f.Name, f.Data, time.Time{})
		check(t, err)
		scrapes = append(scrapes, s)
	}
	result, err := calibrate.Calibrate(scrapes, calibrate.Options{Name: "real"})
	check(t, err)
	fmt.Println(strings.Join(result.Lines(160), "\n"))
	costs := Factors(nil).Costs(fitting)
	for name, row := range result.Table.Rows {
		cost := host.Cost{Fixed: row.Fixed.Duration(), PerUnit: row.PerUnit.Duration()}
		if row.P50 > 0 {
			cost.Dist = sim.LogNormal(row.P50.Duration(), row.P99.Duration())
		}
		if strings.HasSuffix(name, ".background") {
			cost.PerUnit = 0 // As in Factors.Costs: the nodes send no heartbeats.
		}
		costs[name] = cost
	}
	return costs
}

// The limits are the errors that docs/accuracy.md states. When the model improves, lower both.
func TestAccuracy(t *testing.T) {
	if !*compare {
		t.Skip("compares only for make accuracy")
	}
	fitting, validation := read(t, "fitting"), read(t, "validation")
	require := func(t *testing.T, got, limit Errors, what string) {
		t.Helper()
		if !got.Within(limit) {
			t.Errorf("the simulation is worse than %s:\n got   %v\n limit %v", what, got, limit)
		}
	}
	t.Run("default", func(t *testing.T) {
		got := printErrors(simulateAll(t, Validation, validation, Factors(nil).Costs(fitting), false))
		require(t, got, Errors{MedianPercent: 55.9, Far: 33, Swapped: 46}, "documented")
	})
	t.Run("calibrated", func(t *testing.T) {
		got := printErrors(simulateAll(t, Validation, validation, calibratedCosts(t, fitting), false))
		require(t, got, Errors{MedianPercent: 38.2, Far: 14, Swapped: 39}, "documented")
	})
	t.Run("fitted", func(t *testing.T) {
		cases := simulateAll(t, Validation, validation, MeasuredMachine.Costs(fitting), true)
		got := printErrors(cases)
		require(t, got, Errors{MedianPercent: 9.3, Far: 5, Swapped: 12}, "documented")
		real, err := MedianRealRun(cases)
		check(t, err)
		fmt.Println("the median real run against the others:", real)
		require(t, got, real, "the median real run")
	})
}

// TestRefit prints what belongs into MeasuredMachine and cluster/costs.go.
func TestRefit(t *testing.T) {
	if *rounds == 0 {
		t.Skip("fits only for make refit")
	}
	recordings, factors := read(t, "fitting"), MeasuredMachine
	steps := map[string]host.Cost{}
	for range *rounds {
		costs := factors.Costs(recordings)
		maps.Copy(costs, steps)
		cases := simulateAll(t, Fitting, recordings, costs, true)
		printErrors(cases)
		factors = factors.Refit(cases)
		fmt.Println("factors:", factors)
		fitted := RefitSteps(cases, costs)
		for _, row := range slices.Sorted(maps.Keys(fitted)) {
			steps[row] = host.Cost{PerUnit: fitted[row]}
			fmt.Printf("%s: %v on this machine, %v in the default table\n", row, fitted[row], times(fitted[row], 1/factors["scheduler"]))
		}
	}
}
