package jobs

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Shortfall says what the value of a metric lacks because of jobs that never ran, or had not finished when the run ended.
type Shortfall struct {
	// Most is the value that the metric would have if these jobs waited or ran for ever.
	Most float64
	// Jobs is their number, and Remark describes them. It is empty if there are none.
	Jobs   int
	Remark string
}

// ShortfallOf returns the Shortfall of a metric that Measure has given a value.
func ShortfallOf(o *Outcome, metric string, value float64) Shortfall {
	isOpen, what := func(r *Record) bool { return r.State == NeverFits }, "can never fit"
	var timeOf func(*Record) float64
	switch metric {
	case "waiting_seconds_mean", "waiting_seconds_p90", "waiting_seconds_max", "worst_queue_waiting_seconds":
		isOpen, what = (*Record).neverRan, "never ran"
		timeOf = func(r *Record) float64 { return r.Waited.Seconds() }
	case "makespan_seconds", "completion_seconds_mean", "completion_seconds_p90", "bounded_slowdown_mean":
		isOpen, what = func(r *Record) bool { return r.State == Unfinished || r.neverRan() }, "never finished"
		timeOf = func(r *Record) float64 { return (r.End - r.Job.Submit).Seconds() }
	default:
		if catalogue.Get(metric).Better != catalogue.Lower {
			return Shortfall{Most: value}
		}
	}
	s := Shortfall{Most: value}
	var times []float64
	for i := range o.Records {
		if r := &o.Records[i]; isOpen(r) {
			s.Jobs, s.Most, times = s.Jobs+1, math.Inf(1), append(times, math.Inf(1))
		} else if timeOf != nil {
			times = append(times, timeOf(r))
		}
	}
	if s.Jobs == 0 {
		return s
	}
	switch slices.Sort(times); metric {
	case "waiting_seconds_p90", "completion_seconds_p90":
		s.Most = max(value, statistics.Percentile(times, 90))
	case MetricUnfinished:
		s.Most = value + float64(s.Jobs)
	}
	s.Remark = fmt.Sprintf("%s of %s %s", units.Grouped(int64(s.Jobs)), units.GroupedCount(int64(len(o.Records)), "job"), what)
	return s
}

// neverRan reports whether a job can never fit, or still waited for a node when it failed or the run ended.
func (r *Record) neverRan() bool {
	return r.State == NeverFits || r.State != Finished && len(r.Waits) > 0 && r.Waits[len(r.Waits)-1].To >= r.End
}

// MembersThatNeverFit counts the pods that were not created, because their jobs can never fit.
func (o *Outcome) MembersThatNeverFit() (n int64) {
	for i := range o.Records {
		if r := &o.Records[i]; r.State == NeverFits {
			n += int64(r.Job.Members)
		}
	}
	return n
}
