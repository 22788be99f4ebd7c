package verdict

import (
	"cmp"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/store"
)

// quantiles is a distribution of nanoseconds.
type quantiles interface {
	Count() int64
	Quantile(q float64) int64
}

// Latencies are those of pods' starts and of scheduling, and what the SLOs and etcd's guidance speak of.
func (r *Result) Latencies() (rows []reports.Latency, distributions []reports.Distribution) {
	add := func(row reports.Latency, h quantiles) {
		row.Count = h.Count()
		row.P50, row.P90, row.P99, row.Max = ms(h.Quantile(.5)), ms(h.Quantile(.9)), ms(h.Quantile(.99)), ms(h.Quantile(1))
		d := reports.Distribution{Name: row.Name, Labels: row.Labels}
		for _, q := range reports.Quantiles() {
			d.Micros = append(d.Micros, time.Duration(h.Quantile(q)).Microseconds())
		}
		rows, distributions = append(rows, row), append(distributions, d)
	}
	for _, l := range pods.Latencies {
		if s := r.AllPods().Sample(l); s.Count() > 0 {
			row := reports.Latency{Name: l.Name, Unfinished: int64(s.Unfinished), Mean: ms(s.Mean().Nanoseconds())}
			for _, percentile := range []float64{100, 99, 90, 50} {
				if s.Most(percentile/100, 0) > time.Duration(s.Quantile(percentile/100)).Seconds() {
					row.AtLeastFrom = percentile
				}
			}
			add(row, s)
		}
	}
	for _, l := range ComponentLatencies {
		if h := r.Ledger.Latency(l.Name, l.Pairs()...); h.Count() > 0 {
			leftOut, _ := r.leftOut(r.newScope(&format.Measure{}), l.Name)
			add(reports.Latency{Name: l.Name, Labels: l.Labels(), LeftOut: leftOut}, h)
		}
	}
	return rows, distributions
}

// PodRows returns the table of pods.
func (r *Result) PodRows() []reports.Pod {
	q := r.AllPods()
	seconds := func(at sim.Time) *float64 {
		if at == pods.Never {
			return nil
		}
		return new(at.Sub(r.origin).Seconds())
	}
	rows, index := make([]reports.Pod, len(r.Pods.All())), map[*pods.Pod]int{}
	for i, p := range r.Pods.All() {
		index[p], rows[i] = i, reports.Pod{
			Namespace: p.Namespace, Name: p.Name, Node: p.Node, Workload: p.Workload, Step: cmp.Or(p.Step, "boot"),
			Created: *seconds(p.Created),
			Bound:   seconds(p.Bound), Running: seconds(p.Running), Ready: seconds(p.Ready), Ended: seconds(p.Ended), Gone: seconds(p.Gone),
		}
	}
	for w := range q.Waits(pods.Scheduling) {
		rows[index[w.Pod]].SchedulingLatency = new(w.Time.Seconds())
	}
	for w := range q.Waits(pods.Startup) {
		rows[index[w.Pod]].Startup = new(w.Time.Seconds())
	}
	return rows
}

// ComponentLatency is a latency that a component measures. Only the series that have the label's value count, if there is a label.
type ComponentLatency struct{ Name, label, value string }

// Labels returns label=value, or "" if there is no label.
func (l ComponentLatency) Labels() string {
	if l.label == "" {
		return ""
	}
	return l.label + "=" + l.value
}

// Pairs returns the label and its value, if there is a label.
func (l ComponentLatency) Pairs() []string {
	if l.label == "" {
		return nil
	}
	return []string{l.label, l.value}
}

const leaderChanges = "etcd_server_leader_changes_seen_total"

// ReportedMetrics names the histograms that every report is made from.
func ReportedMetrics() []string {
	names := []string{NetworkProgrammingMetric}
	for _, l := range ComponentLatencies {
		names = append(names, l.Name)
	}
	return names
}

// ComponentLatencies are those that reports show.
var ComponentLatencies = []ComponentLatency{
	{"scheduler_scheduling_attempt_duration_seconds", "result", "scheduled"},
	{"scheduler_scheduling_attempt_duration_seconds", "result", "unschedulable"},
	{"scheduler_scheduling_attempt_duration_seconds", "result", "error"},
	{Name: "scheduler_pod_scheduling_sli_duration_seconds"},
	{Name: "scheduler_scheduling_algorithm_duration_seconds"},
	{Name: "apiserver_request_sli_duration_seconds"},
	{Name: "etcd_disk_wal_fsync_duration_seconds"},
	{Name: store.WriteLatency},
	{Name: store.ReadLatency},
}

// Starts are the stages of the pods' starts.
func (r *Result) Starts() (rows []reports.Stage) {
	for _, stage := range pods.Stages {
		if s := r.AllPods().Sample(stage); s.Count() > 0 {
			rows = append(rows, reports.Stage{
				Name: stage.Name, Pods: s.Count(), Mean: ms(s.Mean().Nanoseconds()), P50: ms(s.Quantile(.5)), P99: ms(s.Quantile(.99)),
			})
		}
	}
	return rows
}

// ms turns nanoseconds into milliseconds.
func ms(nanos int64) float64 { return float64(nanos) / 1e6 }

func (r *Result) Requests() []reports.Requests {
	var rows []reports.Requests
	for _, q := range r.Ledger.Requests() {
		resource := q.Resource
		if q.Subresource != "" {
			resource += "/" + q.Subresource
		}
		rows = append(rows, reports.Requests{Client: q.Client, Verb: verbOf(q.Verb), Resource: resource, Code: q.Code, Count: q.Count})
	}
	return rows
}

// verbOf turns the metrics' verbs, which are HTTP's where it has one, into the API's.
func verbOf(verb string) string {
	switch verb {
	case "POST":
		return "create"
	case "PUT":
		return "update"
	}
	return strings.ToLower(verb)
}

func (r *Result) StoreFigures() reports.Store {
	store := r.Cluster.Store()
	figures := reports.Store{Revision: store.Revision(), Keys: int64(store.Keys()), LeaderChanges: r.mostSeen(leaderChanges)}
	figures.Fsyncs, _ = r.Ledger.Total(Fsyncs)
	for _, resource := range r.Stored {
		for _, o := range store.List(resource, "", nil) {
			figures.Bytes += int64(api.SizeOf(o))
		}
	}
	return figures
}

// assumedCost is how the source of a row begins that nobody has declared or measured for what is charged to it.
const assumedCost = "assumed cost"

// Costs are the rows of the cost table that were charged.
func (r *Result) Costs() []reports.Cost {
	var rows []reports.Cost
	for _, row := range r.Ledger.Costs() {
		if row.Count > 0 {
			rows = append(rows, reports.Cost{
				Operation: row.Name, Count: row.Count, CPUSeconds: row.CPU.Seconds(), Share: float64(row.SharePPM) / 1e6,
				Assumed: strings.HasPrefix(row.Cost.Source, assumedCost),
			})
		}
	}
	return rows
}

// mostSeen is the largest of a counter's series: what several processes count of the same thing.
func (r *Result) mostSeen(name string) (most int64) {
	r.Cluster.Metrics().EachOf(name, func(s *metrics.Series) { most = max(most, r.Ledger.Increase(s)) })
	return most
}
