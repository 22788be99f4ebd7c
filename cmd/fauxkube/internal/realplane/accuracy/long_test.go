//go:build long

package accuracy

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/sim/host"
)

var (
	compare  = flag.Bool("compare", false, "run TestAccuracy")
	rounds   = flag.Int("rounds", 0, "rounds of TestRefit; 0 skips it")
	unscaled = flag.Bool("unscaled", false, "TestAccuracy uses the default cost table without the factors of the measured machine")
)

func simulateAll(t *testing.T, clusters []Cluster, recordings []Recording, costs map[string]host.Cost) (all []Case) {
	t.Helper()
	for _, c := range clusters {
		m := Machine{Cores: recordings[0].Cores, Costs: costs}
		if !*unscaled {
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

func TestAccuracy(t *testing.T) {
	if !*compare {
		t.Skip("compares only for make accuracy")
	}
	factors := MeasuredMachine
	if *unscaled {
		factors = nil
	}
	cases := simulateAll(t, Validation, read(t, "validation"), factors.Costs(read(t, "fitting")))
	fmt.Println(Table(cases))
	for _, missed := range Judge(os.Stdout, cases) {
		t.Error(missed)
	}
	Repeats(os.Stdout, cases)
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
		cases := simulateAll(t, Fitting, recordings, costs)
		fmt.Println(Table(cases))
		Judge(os.Stdout, cases)
		factors = factors.Refit(cases)
		fmt.Println("factors:", factors)
		fitted := RefitSteps(cases, costs)
		for _, row := range slices.Sorted(maps.Keys(fitted)) {
			steps[row] = host.Cost{PerUnit: fitted[row]}
			fmt.Printf("%s: %v on this machine, %v in the default table\n", row, fitted[row], times(fitted[row], 1/factors["scheduler"]))
		}
	}
}
