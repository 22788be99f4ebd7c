package replay

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
)

// Outcome returns what has become of all jobs until now.
func (l *Ledger) Outcome(now sim.Time) *jobs.Outcome { return l.outcome(l.entries, now.Duration()) }

// outcome returns what has become of consecutive entries. The pods of the others count as pods without a job.
func (l *Ledger) outcome(entries []*entry, now time.Duration) *jobs.Outcome {
	o := &jobs.Outcome{Nodes: slices.Clone(l.nodes)}
	if len(entries) == 0 {
		return o
	}
	origin := entries[0].Job.Submit
	record := func(index int32) int32 {
		if i := index - entries[0].index; i >= 0 && int(i) < len(entries) {
			return i
		}
		return jobs.NoJob
	}
	for _, e := range entries {
		r, job := e.Record, *e.Job
		if r.State == "" {
			r = e.endedAs(jobs.Unfinished, now)
		}
		if !e.replayed {
			job.Duration = r.End - job.Submit - r.Waited - r.Lost
		}
		r.Job, job.Submit, r.Start, r.End = &job, job.Submit-origin, max(0, r.Start-origin), r.End-origin
		o.Records = append(o.Records, shifted(r, origin))
	}
	for _, s := range l.stays {
		s.Record, s.From, s.To = record(s.Record), s.From-origin, min(s.To, now)-origin
		o.Stays = append(o.Stays, s)
	}
	for _, r := range l.resizes {
		if r.Record, r.At = record(r.Record), r.At-origin; r.Record != jobs.NoJob {
			o.Resizes = append(o.Resizes, r)
		}
	}
	for _, c := range l.capacities {
		c.At -= origin
		o.Capacities = append(o.Capacities, c)
	}
	l.room.addTo(o, origin, now)
	return o
}

// shifted returns a record whose waits and earlier attempts count from a time.
func shifted(r jobs.Record, origin time.Duration) jobs.Record {
	r.Waits, r.Earlier = slices.Clone(r.Waits), slices.Clone(r.Earlier)
	for i := range r.Waits {
		r.Waits[i].From -= origin
		r.Waits[i].To -= origin
	}
	for i := range r.Earlier {
		r.Earlier[i].Start -= origin
		r.Earlier[i].End -= origin
	}
	return r
}

// EndedJobs counts the jobs that have ended.
func (p *Player) EndedJobs() (ended int) {
	for _, e := range p.entries {
		if e.State != "" {
			ended++
		}
	}
	return ended
}
