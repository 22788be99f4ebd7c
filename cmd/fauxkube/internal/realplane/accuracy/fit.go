package accuracy

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/sim/host"
)

// programs contains the program whose CPU time gives the factor of a group of rows.
var programs = map[string]string{"apiserver": "kube-apiserver", "etcd": "etcd", "client": "client"}

// Refit returns the factors with which the simulated programs use as much CPU time as the real ones, given the cases as simulated
// with f. It looks at the loads of pods.
func (f Factors) Refit(cases []Case) Factors {
	next := maps.Clone(f)
	for group, program := range programs {
		cpu := func(r Result) float64 { return r.CPU[program] }
		var ratios []float64
		for _, c := range cases {
			if c.Load.schedules() {
				ratios = append(ratios, c.real(cpu)/c.real(slowdown)/cpu(c.Simulated))
			}
		}
		next[group] = math.Round(100*f[group]*statistics.Median(ratios)) / 100
	}
	return next
}

// stages lists extension points whose time is known together, and the beginnings of the names of the rows that they charge.
var stages = []struct {
	points, rows []string
	// without are kinds for which the points charge other rows too.
	without []Kind
}{
	{points: []string{"Filter"}, rows: []string{"scheduler.filter"}},
	{points: []string{"PostFilter"}, rows: []string{"scheduler.preempt"}},
	{points: []string{"Score"}, rows: []string{"scheduler.score"}, without: []Kind{SoftSpread, Deployment}},
	{points: []string{"PreFilter", "PreScore", "Score"}, rows: []string{"scheduler.score", "scheduler.selector", "scheduler.spread", "scheduler.affinity"}},
}

// RefitSteps returns the costs of the scheduler's steps with which its extension points take as long as the real ones, given the
// cases as simulated with costs. It assumes that the ratio of a stage's duration to its CPU time stays as it is in that simulation,
// so it needs a few rounds.
func RefitSteps(cases []Case, costs map[string]host.Cost) map[string]time.Duration {
	var equations []map[string]float64
	for _, c := range cases {
		for _, stage := range stages {
			took := func(r Result) (seconds float64) {
				for _, point := range stage.points {
					seconds += r.Seconds[point]
				}
				return seconds
			}
			units, nanos := map[string]float64{}, 0.0
			for row, n := range c.Simulated.Units {
				if slices.ContainsFunc(stage.rows, func(prefix string) bool { return strings.HasPrefix(row, prefix) }) {
					units[row], nanos = n, nanos+n*float64(costs[row].PerUnit)
				}
			}
			if took(c.Simulated) < c.Simulated.Seconds[Algorithm]/100 || nanos == 0 || slices.Contains(stage.without, c.Load.Kind) {
				continue
			}
			for row := range units {
				units[row] /= nanos * c.real(took) / took(c.Simulated)
			}
			equations = append(equations, units)
		}
	}
	fitted := map[string]time.Duration{}
	for row, nanos := range solve(equations) {
		fitted[row] = time.Duration(math.Round(nanos))
	}
	return fitted
}

// solve returns values that are not negative and bring the weighted sum in each equation closest to 1, by least squares.
func solve(equations []map[string]float64) map[string]float64 {
	const sweeps = 2000
	x, residuals := map[string]float64{}, make([]float64, len(equations))
	for i, weights := range equations {
		residuals[i] = 1
		for name := range weights {
			x[name] = 0
		}
	}
	names := slices.Sorted(maps.Keys(x))
	for range sweeps {
		for _, name := range names {
			var along, norm float64
			for i, weights := range equations {
				along, norm = along+weights[name]*residuals[i], norm+weights[name]*weights[name]
			}
			step := max(along/norm, -x[name])
			x[name] += step
			for i, weights := range equations {
				residuals[i] -= step * weights[name]
			}
		}
	}
	return x
}
