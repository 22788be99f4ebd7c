package figures

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// ofStep is like named for a figure of which each step has one.
func (m Reading) ofStep(name, step string, value float64) Reading {
	m.NamedAfter = step
	return m.named(name+" of step "+step, value)
}

// traffic returns the losses, retries and latencies of each step that sends requests.
func traffic(r *reports.Report, m Reading) (all []Reading) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		lost := m.ofStep("share of lost requests", t.Step, 100*float64(t.Lost())/float64(max(t.Decided(), 1)))
		lost.Unit, lost.Main, lost.Loss = Percent, true, true
		retries := m.ofStep("retries", t.Step, float64(t.Retries))
		retries.Unit, retries.Least = Requests, leastShare*float64(t.Sent)
		succeeded := m.ofStep("successful requests", t.Step, float64(t.Succeeded))
		succeeded.Unit, succeeded.Optional, succeeded.Better = Requests, true, catalogue.Neither // Their number follows the load.
		if all = append(all, lost, retries, succeeded); t.Succeeded == 0 {
			continue
		}
		latency := func(statistic string, seconds float64) Reading {
			l := m.ofStep(statistic+" latency", t.Step, seconds)
			l.Unit, l.Total, l.Least, l.Optional = Seconds, "latency of step "+t.Step, catalogue.LeastLatency, true
			l.Main, l.Median = statistic == "p50" || statistic == "p99", statistic == "p50"
			return l
		}
		all = append(all, latency("mean", t.Mean), latency("p50", t.P50), latency("p90", t.P90),
			latency("p99", t.P99), latency("p99.9", t.P999))
	}
	return all
}

// lostRequests has no value in a run without requests, because a zero would look like a result.
func lostRequests(r *reports.Report) (lost float64, measured bool) {
	for i := range r.Traffic {
		lost += float64(r.Traffic[i].Lost())
	}
	return lost, len(r.Traffic) > 0
}

func applications(r *reports.Report, m Reading) (all []Reading) {
	for _, a := range r.Applications {
		add := func(name string, value float64, unit string, least float64) {
			m.Unit, m.Least = unit, least
			all = append(all, m.named(name+" of application "+a.Name, value))
		}
		few := LeastErrors * float64(a.Received)
		add("rejected requests", float64(a.Rejected), Requests, few)
		add("failed requests", float64(a.Failed), Requests, few)
		add("abandoned requests", float64(a.Abandoned), Requests, few)
		add("retries", float64(a.Retries), Requests, leastShare*float64(a.Received))
		add("CPU time", a.CPU, Seconds, catalogue.LeastConvergence)
		add("throttled time", a.Throttled, Seconds, catalogue.LeastConvergence)
	}
	return all
}

// autoscaled is like single for a figure that only runs with a node autoscaler have.
func autoscaled(read func(*reports.Autoscaling) float64) func(*reports.Report, Reading) []Reading {
	return single(func(r *reports.Report) (float64, bool) {
		if r.Autoscaling == nil {
			return 0, false
		}
		return read(r.Autoscaling), true
	})
}

// underStoreLoad is like single for a figure that only runs of etcd alone have.
func underStoreLoad(read func(*reports.StoreLoad) float64) func(*reports.Report, Reading) []Reading {
	return single(func(r *reports.Report) (float64, bool) {
		if r.StoreLoad == nil {
			return 0, false
		}
		return read(r.StoreLoad), true
	})
}

func lostShare(l *reports.StoreLoad) float64 {
	return 100 * float64(l.Lost()) / float64(max(l.Lost()+l.Served(), 1))
}

// replayedJobs returns the times of each table of jobs that a step has replayed.
func replayedJobs(r *reports.Report, m Reading) (all []Reading) {
	for _, j := range r.Jobs {
		add := func(key, name string) {
			if value, measured := j.Metrics[key]; measured {
				m.Editions = EditionsOf(key)
				all = append(all, m.ofStep(name, j.Step, value))
			}
		}
		add("waiting_seconds_mean", "mean waiting time")
		add("completion_seconds_mean", "mean completion time")
		add("makespan_seconds", "makespan")
	}
	return all
}

// judgedShares returns how much of the run was tested. A run that holds says less if checks and expectations judged less of it.
func judgedShares(r *reports.Report, m Reading) (all []Reading) {
	for _, c := range r.Checks {
		share := m.named("judged share of check "+string(c.Guarantee), 100*c.JudgedShare)
		share.Total = "checks"
		all = append(all, share)
	}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		share := m.named("judged share of: "+e.ID, 100)
		share.Title = "judged share of: " + e.Title()
		if e.JudgedShare != nil {
			share.Value *= *e.JudgedShare
		}
		all = append(all, share)
	}
	return all
}

func missedFaults(r *reports.Report, m Reading) (all []Reading) {
	for _, s := range r.Schedules {
		all = append(all, m.ofStep("missed faults", s.Step, float64(s.Missed)))
	}
	return all
}

// meters returns the counts of metered programs. A longer run does not excuse them, because a slower program makes its run longer.
func meters(r *reports.Report, m Reading) (all []Reading) {
	for _, p := range r.Metered() {
		add := func(what string, count uint64) { all = append(all, m.named(what+" of "+p.Name, float64(count))) }
		add("instructions", p.Instructions)
		add("allocations", p.Allocations)
		add("allocated bytes", p.Bytes)
	}
	return all
}
