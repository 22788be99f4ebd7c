package health

import (
	"cmp"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// downtime follows the periods in which a workload that has served has no replica that serves.
type downtime struct {
	open  bool
	since sim.Time
	// longest is the longest period that a serving replica has ended, and from its beginning.
	longest time.Duration
	from    sim.Time
}

// set records the counts of a workload. A period is forgotten if it ends because no replica is expected any longer: the pods of a
// namespace that is being deleted go before their owners.
func (d *downtime) set(now sim.Time, serving, expected int) {
	if d.open && serving > 0 && now.Sub(d.since) > d.longest {
		d.longest, d.from = now.Sub(d.since), d.since
	}
	open := serving == 0 && expected > 0
	if open && !d.open {
		d.since = now
	}
	d.open = open
}

// mostOutages limits the size of a report.
const mostOutages = 16

// Outages returns the longest outage of each workload that has had one, the longest first. Their times count from zero.
func (r *Record) Outages(zero sim.Time) (all []reports.Outage) {
	for _, w := range r.replicated {
		d := &w.outage.down
		o := reports.Outage{Workload: w.Ref, From: d.from.Sub(zero).Seconds(), Seconds: d.longest.Seconds()}
		if lasting := r.now().Sub(d.since); d.open && lasting >= d.longest {
			o.From, o.Seconds, o.Lasts = d.since.Sub(zero).Seconds(), lasting.Seconds(), true
		}
		if o.Seconds > 0 {
			all = append(all, o)
		}
	}
	sorting.Stable(all, func(a, b reports.Outage) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return all[:min(len(all), mostOutages)]
}
