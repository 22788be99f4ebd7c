package steps

import (
	"cmp"
	"math"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/workloads/generators"
	"github.com/fauxkube/fauxkube/workloads/objects"
)

// countArrivals adds the objects and replicas that a workload step is expected to bring to the totals. An error is about field.
func (p *Preparation) countArrivals(w *Workload, c *objects.Config) (field string, err error) {
	rate := meanRate(&w.Arrival)
	lasts := cmp.Or(p.Scenario.Spec.Timeout.Duration(), DefaultTimeout)
	if c.For > 0 {
		lasts = min(lasts, c.For)
	}
	arrivals := rate * lasts.Seconds()
	if c.Count > 0 {
		arrivals = min(arrivals, float64(c.Count))
	}
	if err := p.totals.Create(int64(arrivals)); err != nil {
		return ".arrival", err
	}
	each, source := limits.Replicas(c.Template)
	field = ".manifest." + source
	if c.Resource == api.Pods {
		each, field = 1, ".arrival"
	}
	replicas := float64(each)
	for _, size := range c.Sizes {
		if size.Quantity == objects.Replicas {
			replicas, field = float64(generators.Mean(size.Of)), ".sizes.replicas"
		}
	}
	if err := limits.CheckReplicas(int64(replicas)); err != nil {
		return field, err
	}
	if c.Resource == api.Jobs {
		return "", nil // They end by themselves.
	}
	if c.Lifetime == nil {
		return field, p.totals.Scale("step "+c.Name, int64(arrivals*replicas))
	}
	// Little's law gives the number of objects at a time. They are gone when later steps begin, so they are not added to the totals.
	atOnce := min(arrivals, math.Ceil(rate*time.Duration(generators.Mean(c.Lifetime)).Seconds()))
	return field, limits.CheckReplicas(int64(atOnce * replicas))
}

// meanRate returns the arrivals a second of a valid process.
func meanRate(a *format.Arrival) float64 {
	perSecond := func(gap format.Duration) float64 {
		if gap == 0 {
			return 0
		}
		return 1 / gap.Duration().Seconds()
	}
	switch {
	case a.Poisson != nil:
		return perSecond(a.Poisson.Every)
	case a.Regular != nil:
		return perSecond(a.Regular.Every)
	case a.Diurnal != nil:
		return perSecond(a.Diurnal.Every)
	case a.Bursty != nil:
		calm, burst := a.Bursty.Calm, a.Bursty.Burst
		share := float64(burst.For) / float64(calm.For+burst.For)
		return float64(share*perSecond(burst.Every)) + float64((1-share)*perSecond(calm.Every))
	}
	gaps, _ := amounts.Distribution(&a.Renewal.Gaps, amounts.Durations)
	return perSecond(format.Duration(generators.Mean(gaps)))
}

// DefaultTimeout is a scenario's, in simulated time, if it names none. It is extended while the verdict is open and something makes
// progress or is due, up to ending.OverallLimit.
const DefaultTimeout = 30 * time.Minute
