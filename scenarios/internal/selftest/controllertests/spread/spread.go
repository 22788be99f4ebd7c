// Package spread judges a model of a program by how much the runs of that program differ from seed to seed.
//
// A test of significance would not do: with enough runs, it rejects every model that is not the program itself. The limits here do
// not shrink with more runs. Only the influence of chance does.
package spread

import "math"

// Run contains one figure, such as the cost, for each scenario.
type Run []float64

// Comparison contains means over all pairs of runs, in percent of the total of a real run.
type Comparison struct {
	// Bias is by how much the model's total is above the real one.
	Bias float64
	// Distance is the sum of the absolute differences in all scenarios, between a run of the model and a real one.
	Distance float64
	// Spread is that sum between two real runs. It is also the expected Distance of a perfect model.
	Spread float64
}

// Compare needs a run of the model and two real ones, all of the same scenarios. With fewer, the result is not Close.
func Compare(model, real []Run) Comparison {
	var total, bias, between, within []float64
	for i, r := range real {
		total = append(total, sum(r))
		for _, m := range model {
			bias, between = append(bias, sum(m)-sum(r)), append(between, distance(m, r))
		}
		for _, other := range real[:i] {
			within = append(within, distance(other, r))
		}
	}
	percent := mean(total) / 100
	return Comparison{Bias: mean(bias) / percent, Distance: mean(between) / percent, Spread: mean(within) / percent}
}

// Close reports whether the model adds no more error than a second real run has: its bias is at most one spread, and its distance
// is at most one spread above that of a perfect model.
func (c Comparison) Close() bool { return math.Abs(c.Bias) <= c.Spread && c.Distance <= 2*c.Spread }

func distance(a, b Run) (d float64) {
	for i := range a {
		d += math.Abs(a[i] - b[i])
	}
	return d
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}

func mean(values []float64) float64 { return sum(values) / float64(len(values)) }
