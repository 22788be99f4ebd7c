package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// downtime follows the periods in which a workload that has served has no replica that serves.
type downtime struct {
	open bool
	// since is when the last period began, and closed when it ended.
	since, closed sim.Time
	// longest is the duration of the longest period that has ended. That period began at the time from.
	longest time.Duration
	from    sim.Time
}

// followDowntime looks at a workload whose counts have changed. The pods of a namespace that is being deleted go before their owners,
// which is no outage. Nor is it one if a DaemonSet loses its last node, or if pods are deleted just before their owner.
func (r *Record) followDowntime(w *Workload) {
	if w.outage == nil {
		return
	}
	d, now := &w.outage.down, r.now()
	open := w.Serving == 0 && w.outage.expected > 0 && !r.ending[w.Ref.Namespace]
	counts := w.Serving > 0 || w.Resource != api.DaemonSets && now.Sub(d.since) >= time.Second
	if d.open && !open && counts && now.Sub(d.since) > d.longest {
		d.longest, d.from = now.Sub(d.since), d.since
	}
	switch {
	case d.open && !open:
		d.closed = now
	case open && !d.open && now != d.closed: // A replica that serves for no time does not end a period.
		d.since = now
	}
	d.open = open
}

func (r *Record) namespaceChanged(change *cluster.Change) {
	if change.New == nil || change.New.GetDeletionTimestamp() == nil {
		delete(r.ending, change.Key)
		return
	}
	r.ending[change.Key] = true
	for _, w := range r.replicated {
		if w.Ref.Namespace == change.Key {
			r.followDowntime(w)
		}
	}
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
	slices.SortStableFunc(all, func(a, b reports.Outage) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return all[:min(len(all), mostOutages)]
}
