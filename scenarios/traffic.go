package scenarios

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// startTraffic prepares for requests and applications, if the scenario has any.
func (r *run) startTraffic() {
	if len(r.plan.applications) == 0 && !sendsRequests(r.plan.scenario.Spec.Steps) {
		return
	}
	exact := r.plan.countsRequests || slices.ContainsFunc(r.plan.scenario.Spec.Measure, func(m format.Measure) bool { return countsRequests(m.Metric) })
	r.traffic = requests.New(r.cluster, r.plan.applications, func() bool {
		return exact || r.lifts > 0 || slices.ContainsFunc(r.steps, func(s *step) bool { return slices.ContainsFunc(s.injected, (*fault.Injected).Lasts) })
	})
}

// countsRequests reports whether a metric would be wrong with aggregation.
func countsRequests(metric string) bool {
	return strings.HasPrefix(metric, "nginx_") || strings.HasPrefix(metric, "coredns_")
}

// announceStep ends aggregation shortly before a step begins, so that it meets requests in progress.
func (r *run) announceStep(in time.Duration) {
	if r.traffic != nil {
		r.simulation.World().After(in-requests.SettleTime, r.traffic.Disturb)
	}
}

// reportTraffic adds what became of the requests of each step, and what each application did.
func (r *run) reportTraffic(report *reports.Report) {
	if r.traffic == nil {
		return
	}
	for _, c := range r.clients {
		s := c.Stats()
		t := reports.Traffic{Step: c.step, Sent: s.Sent, Succeeded: s.Succeeded, Failed: s.Failed, Unsent: s.Unsent, Retries: s.Retries, Aggregated: s.Aggregated}
		if s.Succeeded > 0 {
			l := c.Answered()
			t.Mean, t.P50, t.P90, t.P99, t.P999 = l.Mean.Seconds(), l.P50.Seconds(), l.P90.Seconds(), l.P99.Seconds(), l.P999.Seconds()
			d := reports.Distribution{Step: c.step}
			for _, q := range reports.Quantiles() {
				d.Micros = append(d.Micros, c.AnsweredWithin(q).Microseconds())
			}
			report.Distributions = append(report.Distributions, d)
		}
		if at, ended := c.Ended(); ended {
			t.Ended = r.seconds(at)
		}
		for _, l := range c.Losses() {
			t.Losses = append(t.Losses, reports.Loss{
				Cause: l.Cause, Moment: string(l.Moment), When: l.Moment.Phrase(), Count: l.Count,
				First: *r.seconds(l.First), Last: *r.seconds(l.Last), After: r.lastDisturbance(c.Began(), l.First), Example: l.Example.Error(),
				Pod: podOf(l.Example),
			})
		}
		report.Traffic = append(report.Traffic, t)
	}
	report.TrafficHistory = r.trafficHistory()
	for _, a := range r.traffic.Summaries() {
		report.Applications = append(report.Applications, reports.Application{
			Name: a.Name, Containers: a.Containers, Received: int64(a.Received), Rejected: int64(a.Rejected), Failed: int64(a.Failed),
			Abandoned: int64(a.Abandoned), Retries: int64(a.Retries), CPU: a.CPUNanos / 1e9, Throttled: a.ThrottledNanos / 1e9,
		})
	}
}

// podOf returns the pod at which a request was lost, or "".
func podOf(err error) string {
	if f, ok := errors.AsType[*runtime.Failure](err); ok {
		return f.Pod
	}
	return ""
}

// lastDisturbance names the last step that disturbed the cluster between two times; "" if there is none.
func (r *run) lastDisturbance(from, to sim.Time) (title string) {
	for _, a := range r.disturbances(from) {
		if a.at <= to {
			title = a.step.title()
		}
	}
	return title
}

// trafficHistory returns the requests of all steps over time, with an empty interval at each end; nil if no step has sent any.
func (r *run) trafficHistory() *reports.History {
	h := r.traffic.History()
	if len(h.Intervals) == 0 {
		return nil
	}
	width := h.Width.Seconds()
	all := &reports.History{From: *r.seconds(h.Begin) - width, Width: width}
	add := func(name string, of func(requests.Interval) float64) {
		values := make(reports.Numbers, len(h.Intervals)+2)
		for i, interval := range h.Intervals {
			values[i+1] = int64(math.Ceil(max(of(interval), 0)))
		}
		all.Lines = append(all.Lines, reports.Line{Name: name, Low: values, High: values})
	}
	add(reports.LineRate, func(i requests.Interval) float64 { return float64(i.Sent+i.Unsent) / width })
	add(reports.LineLost, func(i requests.Interval) float64 { return float64(i.Failed) })
	if slices.ContainsFunc(h.Intervals, func(i requests.Interval) bool { return i.Unsent > 0 }) {
		add(reports.LineUnsent, func(i requests.Interval) float64 { return float64(i.Unsent) })
	}
	add(reports.LineLatency, func(i requests.Interval) float64 { return i.LatencyNanos / 1e6 / float64(max(i.Succeeded, 1)) })
	return all
}

// findUnusedApplications finds descriptions that applied to no container. After a typing error, the pods would answer any load at once.
func (r *run) findUnusedApplications(report *reports.Report) {
	if _, failed := r.judge.FirstFailure(); failed || r.options.Duration > 0 || !r.stepsDone() {
		return
	}
	for _, a := range report.Applications {
		if a.Containers == 0 {
			r.add(report, reports.Finding{
				Code: reports.CodeApplicationUnused, Subject: a.Name,
				Object: "application " + a.Name, Message: "no container has run it: it selects none, or an earlier entry of spec.cluster.applications selects the same",
			})
		}
	}
}

// noteOptionalCalls reports the failures of optional calls, which no client sees.
func (r *run) noteOptionalCalls(report *reports.Report) {
	if r.traffic == nil {
		return
	}
	for i, a := range r.traffic.Summaries() {
		for j, c := range a.Calls {
			call := &r.plan.scenario.Spec.Cluster.Applications[i].Calls[j]
			if !call.Optional || c.Failed == 0 {
				continue
			}
			text := fmt.Sprintf("its optional call of %s failed %d of %d times: %v", call.URL, c.Failed, c.Failed+c.Succeeded, c.Example)
			subject := a.Name + " " + call.URL
			if c.Succeeded == 0 && errors.Is(c.Example, dns.ErrNotFound) {
				r.add(report, reports.Finding{Code: reports.CodeOptionalCallFailed, Subject: subject, Object: "application " + a.Name, Message: text})
			} else {
				report.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeOptionalCallFailed, Subject: subject, Message: "application " + a.Name + ": " + text})
			}
		}
	}
}
