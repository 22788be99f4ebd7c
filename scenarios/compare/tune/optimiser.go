package tune

import (
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/optimize"
)

// population is the number of points in a generation. It is CMA-ES's default for nine dimensions.
const population = 10

// nextGeneration returns the points that CMA-ES tries after a number of generations, or none if it has converged. rank must order the points
// of those generations, best first, and always in the same way.
//
// gonum asks for one value at a time, but the runs of a generation should share the processors. So the optimiser is repeated from its start,
// which takes microseconds, and is stopped when it has named the points of the next generation.
func nextGeneration(start []float64, seed uint64, generations int, rank func([]float64) float64) (points [][]float64) {
	known, asked := generations*population, 0
	problem := optimize.Problem{Func: func(x []float64) float64 {
		if asked++; asked <= known {
			return rank(x)
		}
		points = append(points, slices.Clone(x))
		return 0
	}}
	settings := &optimize.Settings{FuncEvaluations: known + population, Converger: optimize.NeverTerminate{}}
	// An error means that the distribution has degenerated. There are then no further points.
	_, _ = optimize.Minimize(problem, start, settings, &optimize.CmaEsChol{InitStepSize: 1, Population: population, Src: rand.NewPCG(seed, 0)})
	return points[:min(len(points), population)]
}
