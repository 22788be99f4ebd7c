package calibrate

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/mat"
)

const (
	// mostUncertain is the largest standard error with which a group keeps a factor of its own, as a share of that factor or of the
	// first group's, whichever is larger.
	mostUncertain = .2
	// leastNoise is the scatter of an interval's time that is assumed even if few intervals happen to agree better.
	leastNoise = .05
)

// solution has a factor for each group. Those that are not own have the factor of the first group.
type solution struct {
	factors []float64
	own     []bool
	// misfit is the sum of the errors of all intervals, as a share of the measured time.
	misfit float64
}

// solve finds the factors for which the sums of predicted[interval][group] come closest to measured[interval]. It begins with a factor
// for each group, and joins the least certain one with the first until all are certain. idle is the group of background work, or -1. It
// is the only one that may turn out to cost next to nothing.
func solve(predicted [][]float64, measured []float64, idle int) solution {
	s := solution{own: slices.Repeat([]bool{true}, len(predicted[0]))}
	for {
		var own []int
		for g, is := range s.own {
			if is {
				own = append(own, g)
			}
		}
		factors, uncertainty := leastSquares(predicted, measured, own)
		for i, g := range own {
			if factors[i] < 1.0/mostFactor && g != idle {
				uncertainty[i] = math.MaxFloat64
			}
		}
		if len(own) > 1 && slices.Max(uncertainty) > mostUncertain {
			s.own[own[1+floats.MaxIdx(uncertainty[1:])]] = false
			continue
		}
		s.factors = slices.Repeat(factors[:1], len(s.own))
		for i, g := range own {
			s.factors[g] = factors[i]
		}
		if idle >= 0 && s.own[idle] && s.factors[idle] < 1.0/mostFactor {
			s = solveWithout(predicted, measured, idle)
		}
		s.misfit = 0
		for i := range measured {
			s.misfit += math.Abs(floats.Dot(predicted[i], s.factors)-measured[i]) / floats.Sum(measured)
		}
		return s
	}
}

// solveWithout is solve with the smallest factor for background work.
func solveWithout(predicted [][]float64, measured []float64, idle int) solution {
	work, rest := make([][]float64, len(predicted)), slices.Clone(measured)
	for i, row := range predicted {
		work[i] = slices.Clone(row)
		work[i][idle], rest[i] = 0, rest[i]-row[idle]/mostFactor
	}
	s := solve(work, rest, -1)
	s.factors[idle], s.own[idle] = 1.0/mostFactor, true
	return s
}

// leastSquares returns a factor for each of the groups in own, with its relative standard error. The other groups count as part of
// the first. An interval's variance is taken to grow with its work, so that a single factor is the ratio of the totals.
func leastSquares(predicted [][]float64, measured []float64, own []int) (factors, uncertainty []float64) {
	n, k := len(measured), len(own)
	x, y, total := mat.NewDense(n, k, nil), mat.NewVecDense(n, nil), 0.0
	for i, row := range predicted {
		const leastSeconds = .01 // the resolution of CPU time
		weight := 1 / math.Sqrt(max(floats.Sum(row), leastSeconds))
		for g, seconds := range row {
			column := max(slices.Index(own, g), 0)
			x.Set(i, column, x.At(i, column)+weight*seconds)
		}
		y.SetVec(i, weight*measured[i])
		total += floats.Sum(row)
	}
	// A little on the diagonal makes the matrix invertible. What the intervals do not determine then has a huge variance.
	var normal, covariance mat.Dense
	normal.Mul(x.T(), x)
	for j := range k {
		normal.Set(j, j, normal.At(j, j)+1e-10*total)
	}
	factors, uncertainty = make([]float64, k), slices.Repeat([]float64{math.Inf(1)}, k)
	if covariance.Inverse(&normal) != nil {
		return factors, uncertainty
	}
	var moments, residuals mat.VecDense
	moments.MulVec(x.T(), y)
	solved := mat.NewVecDense(k, factors)
	solved.MulVec(&covariance, &moments)
	residuals.MulVec(x, solved)
	residuals.SubVec(y, &residuals)
	floor := leastNoise * floats.Sum(measured) / total
	variance := floor * floor * total / float64(n)
	if n > k {
		variance = max(variance, mat.Dot(&residuals, &residuals)/float64(n-k))
	}
	for j, factor := range factors {
		if scale := max(factor, factors[0]); scale > 0 {
			uncertainty[j] = math.Sqrt(variance*math.Abs(covariance.At(j, j))) / scale
		}
	}
	return factors, uncertainty
}
