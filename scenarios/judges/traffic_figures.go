package judges

import (
	"errors"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// AddFigures adds what became of the requests of each step, and what each application did. It must be called before the judge reports.
func (j *TrafficJudge) AddFigures(report *reports.Report) {
	if j.Traffic == nil {
		return
	}
	needed, known := j.neededSeconds()
	for _, c := range j.Clients {
		s := c.Stats()
		t := reports.Traffic{Step: c.Step, Sent: s.Sent, Succeeded: s.Succeeded, Failed: s.Failed, Unsent: s.Unsent, Retries: s.Retries, Aggregated: s.Aggregated}
		if s.Succeeded > 0 {
			l := c.Answered()
			t.Mean, t.P50, t.P90, t.P99, t.P999 = l.Mean.Seconds(), l.P50.Seconds(), l.P90.Seconds(), l.P99.Seconds(), l.P999.Seconds()
			d := reports.Distribution{Step: c.Step}
			for _, q := range reports.Quantiles() {
				d.Micros = append(d.Micros, c.AnsweredWithin(q).Microseconds())
			}
			report.Distributions = append(report.Distributions, d)
		}
		if known && s.Succeeded > 0 {
			t.NeededAtMost = new(needed / float64(s.Succeeded))
		}
		t.Target, t.Lasted, t.NotJudged = c.Address(), c.Lasted().Seconds(), j.WhyUnknown(c.Client, anyTime)
		if at, ended := c.Ended(); ended {
			t.Ended = j.Seconds(at)
		}
		for _, l := range c.Losses() {
			t.Losses = append(t.Losses, reports.Loss{
				Cause: l.Cause, Moment: string(l.Moment), When: l.Moment.Phrase(), Count: l.Count,
				First: *j.Seconds(l.First), Last: *j.Seconds(l.Last), After: j.lastDisturbance(c.Began(), l.First), Example: l.Example.Error(),
				Pod: podOf(l.Example), Application: j.Traffic.ApplicationOf(podOf(l.Example)),
			})
		}
		report.Traffic = append(report.Traffic, t)
	}
	if h := j.Traffic.History(); len(h.Intervals) > 0 {
		report.TrafficHistory, report.AnswerHistory = j.trafficHistory(h), j.answerHistory(h)
	}
	for _, a := range j.Traffic.Summaries() {
		report.Applications = append(report.Applications, reports.Application{
			Name: a.Name, Containers: a.Containers, Received: int64(a.Received), Rejected: int64(a.Rejected), Failed: int64(a.Failed),
			Abandoned: int64(a.Abandoned), Retries: int64(a.Retries), CPU: a.CPUNanos / 1e9, Throttled: a.ThrottledNanos / 1e9,
			Busy: a.BusyNanos / 1e9, ForWorker: a.ForWorkerNanos / 1e9, ForCPULimit: a.ForCPULimitNanos / 1e9,
			ForNodeCPU: a.ForNodeCPUNanos / 1e9, ForCalls: a.ForCallsNanos / 1e9,
		})
	}
	j.sent, j.applications = report.Traffic, report.Applications
}

// neededSeconds returns how long the work of all requests takes if nothing delays it. That is unknown if a real program may have
// answered some, or a host outside of the cluster that takes its time.
func (j *TrafficJudge) neededSeconds() (seconds float64, known bool) {
	for _, a := range j.Traffic.Summaries() {
		seconds += a.NeededNanos / 1e9
	}
	takesTime := func(h format.ExternalHost) bool { return h.Latency > 0 }
	hosts := j.Scenario.Spec.Cluster.Network.ExternalHosts
	return seconds, len(j.Cluster.Containers().ControllerActivities()) == 0 && !slices.ContainsFunc(hosts, takesTime)
}

// podOf returns the pod at which a request was lost, or "".
func podOf(err error) string {
	if f, ok := errors.AsType[*runtime.Failure](err); ok {
		return f.Pod
	}
	return ""
}

// lastDisturbance names the last step that disturbed the cluster between two times; "" if there is none.
func (j *TrafficJudge) lastDisturbance(from, to sim.Time) (title string) {
	for _, a := range j.actsFrom(from) {
		if a.At <= to {
			title = a.Title
		}
	}
	return title
}

// padded returns a history without lines that has the intervals of h, and an empty one at each end.
func (j *TrafficJudge) padded(h *requests.History) *reports.History {
	return &reports.History{From: *j.Seconds(h.Begin) - h.Width.Seconds(), Width: h.Width.Seconds()}
}

// paddedLine returns a line for the result of padded.
func paddedLine(h *requests.History, name string, of func(interval int) int64) reports.Line {
	values := make(reports.Numbers, len(h.Intervals)+2)
	for i := range h.Intervals {
		values[i+1] = max(of(i), 0)
	}
	return reports.Line{Name: name, Low: values, High: values}
}

// answerHistory returns the throughput and the latencies of all steps over time.
func (j *TrafficJudge) answerHistory(h *requests.History) *reports.History {
	within := func(share float64) func(int) int64 {
		return func(i int) int64 { return h.AnsweredWithin(i, share).Microseconds() }
	}
	all := j.padded(h)
	all.Lines = []reports.Line{
		paddedLine(h, reports.LineSent, func(i int) int64 { return h.Intervals[i].Sent }),
		paddedLine(h, reports.LineSucceeded, h.Answered),
		paddedLine(h, reports.LineP50, within(.5)),
		paddedLine(h, reports.LineP95, within(.95)),
		paddedLine(h, reports.LineP99, within(.99)),
	}
	return all
}

// trafficHistory returns the requests of all steps over time.
func (j *TrafficJudge) trafficHistory(h *requests.History) *reports.History {
	all, width := j.padded(h), h.Width.Seconds()
	add := func(name string, of func(requests.Interval) float64) {
		all.Lines = append(all.Lines, paddedLine(h, name, func(i int) int64 { return int64(math.Ceil(of(h.Intervals[i]))) }))
	}
	add(reports.LineRate, func(i requests.Interval) float64 { return float64(i.Sent+i.Unsent) / width })
	add(reports.LineLost, func(i requests.Interval) float64 { return float64(i.Failed) })
	if slices.ContainsFunc(h.Intervals, func(i requests.Interval) bool { return i.Unsent > 0 }) {
		add(reports.LineUnsent, func(i requests.Interval) float64 { return float64(i.Unsent) })
	}
	add(reports.LineLatency, func(i requests.Interval) float64 { return i.LatencyNanos / 1e6 / float64(max(i.Succeeded, 1)) })
	return all
}
