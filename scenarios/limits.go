package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/amounts"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/limits"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/workloads/generators"
	"github.com/fauxkube/fauxkube/workloads/objects"
)

// codeLimitExceeded is the code of the finding that a workload grew beyond format.MaxReplicas during a run.
const codeLimitExceeded reports.Code = "limit-exceeded"

// countArrivals adds the objects and replicas that a workload step is expected to bring to the totals. An error is about field.
func (p *plan) countArrivals(w *Workload, c *objects.Config) (field string, err error) {
	rate := meanRate(&w.Arrival)
	lasts := cmp.Or(p.scenario.Spec.Timeout.Duration(), DefaultTimeout)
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

// enforceReplicaLimit ends the run when a workload grows beyond the limit in a way that was not known beforehand, as with an autoscaler.
func (r *run) enforceReplicaLimit(c *cluster.Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		if change.New == nil || r.ended || !change.Resource.HasPodTemplate() {
			continue
		}
		n, field := limits.Replicas(change.New)
		if err := limits.CheckReplicas(n); err != nil {
			r.exceeded = &reports.Finding{
				Code: codeLimitExceeded, Object: change.Resource.Singular + " " + change.Key, Objects: []reports.Ref{refs.Of(change.New)},
				Message: fmt.Sprintf("the run was stopped: %s: %v", field, err),
			}
			r.fail("%s exceeded a limit", r.exceeded.Object)
		}
	}
}
