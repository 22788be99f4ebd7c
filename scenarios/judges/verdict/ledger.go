package verdict

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// The latencies to which heartbeats are added.
const (
	APICalls = "apiserver_request_sli_duration_seconds"
	Fsyncs   = "etcd_disk_wal_fsync_duration_seconds"
)

// Ledger says what the cluster has done since time 0: its requests, CPU times and latencies. It takes the boot out of the components'
// metrics, and adds the heartbeats that steady periods have left out. It never changes the course of a run.
//
// Requests that were left out are counted. Their CPU time follows from the cost table, and their latencies are those of the heartbeats
// that were simulated while the cluster was healthy and idle, with the slow flushes of the disk.
// The estimates stay out of the components' metrics, to which cost tables are fitted. Until Begin, the figures are those of the boot.
type Ledger struct {
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	boot       *reports.Boot
	// These are the totals at time 0. The keys of requests have no count.
	requests map[cluster.RequestCount]int64
	costs    map[string]host.OpShare
	counts   map[*metrics.Series]int64
	idleWork kubelet.IdleWork
	skipping cluster.Skipping

	skipped skippedRequests
	idle    idleLatencies
	flushes []sample
	failed  map[CallKind][]failedCall
	// withoutBookmarks is for how long bookmarks were left out.
	withoutBookmarks time.Duration
}

// NewLedger returns the ledger of a cluster that has not booted yet.
func NewLedger(s *sim.Simulation, c *cluster.Cluster) *Ledger {
	return &Ledger{
		simulation: s, cluster: c,
		requests: map[cluster.RequestCount]int64{}, costs: map[string]host.OpShare{}, counts: map[*metrics.Series]int64{},
	}
}

// Begin marks time 0. names are the metrics whose percentiles will be read. Their histograms are emptied, because percentiles can't be subtracted.
func (l *Ledger) Begin(names []string) {
	registry := l.cluster.Metrics()
	l.boot = &reports.Boot{
		Seconds: l.simulation.Now().Duration().Seconds(), Fsyncs: registry.Sum(Fsyncs),
		APICallP99: float64(registry.Merged(APICalls).Percentile(99)) / float64(time.Millisecond),
	}
	for _, q := range l.cluster.Requests() {
		l.requests[kindOf(q)] = q.Count
		l.boot.Requests += q.Count
	}
	var cpu time.Duration
	for _, row := range l.cluster.Costs() {
		l.costs[row.Name] = row
		cpu += row.CPU
	}
	l.boot.CPUSeconds, l.skipping = cpu.Seconds(), l.cluster.Skipping()
	for _, name := range names {
		registry.Reset(name)
	}
	registry.Each(func(s *metrics.Series) {
		if n := countOf(s); n > 0 {
			l.counts[s] = n
		}
	})
	l.idleWork = kubelet.SkippedWork(l.simulation)
	l.followHeartbeats()
	l.followUnanswered()
}

func kindOf(q cluster.RequestCount) cluster.RequestCount {
	q.Count = 0
	return q
}

// Boot returns the figures of the boot, or nil if it has not ended.
func (l *Ledger) Boot() *reports.Boot { return l.boot }

// Increase returns how much a counter, or the count of a histogram, has grown. It lacks the heartbeats that were left out.
func (l *Ledger) Increase(s *metrics.Series) int64 { return countOf(s) - l.counts[s] }

func countOf(s *metrics.Series) int64 {
	switch {
	case s.Counter != nil:
		return s.Counter.Value()
	case s.Histogram != nil:
		return s.Histogram.Count()
	}
	return 0
}

// Value returns the value of a gauge, in seconds if it is a duration, and the Increase of other series.
func (l *Ledger) Value(s *metrics.Series) float64 {
	switch {
	case s.Gauge == nil:
		return float64(l.Increase(s))
	case s.Gauge.IsDuration():
		return time.Duration(s.Gauge.Value()).Seconds()
	}
	return float64(s.Gauge.Value())
}

// Skipping returns what steady periods have left out.
func (l *Ledger) Skipping() cluster.Skipping { return l.cluster.Skipping().Since(l.skipping) }

// Requests counts the API requests.
func (l *Ledger) Requests() []cluster.RequestCount {
	rows := l.cluster.Requests()
	l.skipped.reads.addTo(rows, "leases", read)
	l.skipped.renewals.addTo(rows, "leases", renewal)
	tally{node: l.Skipping().Reports}.addTo(rows, "nodes", http.MethodPatch)
	for i, q := range rows {
		rows[i].Count -= l.requests[kindOf(q)]
	}
	return slices.DeleteFunc(rows, func(q cluster.RequestCount) bool { return q.Count == 0 })
}

// Costs returns the rows of the cost table, those with most CPU time first.
func (l *Ledger) Costs() []host.OpShare {
	rows, skipped := l.cluster.Costs(), l.skippedWork()
	var whole time.Duration
	for i := range rows {
		row, boot := &rows[i], l.costs[rows[i].Name]
		row.Count, row.Units, row.CPU = row.Count-boot.Count, row.Units-boot.Units, row.CPU-boot.CPU
		skipped[row.Name].addTo(row)
		whole += row.CPU
	}
	for i := range rows {
		rows[i].SharePPM = int64(float64(rows[i].CPU) / float64(max(whole, 1)) * 1e6)
	}
	slices.SortFunc(rows, func(a, b host.OpShare) int { return cmp.Or(cmp.Compare(b.CPU, a.CPU), cmp.Compare(a.Name, b.Name)) })
	return rows
}

// Latency returns the values of the series of a histogram that have the labels. The metric must have been given to Begin.
func (l *Ledger) Latency(name string, labelPairs ...string) *Distribution {
	d := &Distribution{simulated: l.cluster.Metrics().Merged(name, labelPairs...), estimated: l.estimates(name, labelPairs)}
	slices.SortFunc(d.estimated, func(a, b repeated) int { return cmp.Compare(a.value, b.value) })
	return d
}

// Estimates reports whether Latency has good estimates for the heartbeats that a metric lacks. Of a topology's own distributions, it knows
// only the tail of the disk's.
func Estimates(c *cluster.Cluster, name string) bool {
	if name != APICalls {
		return name == Fsyncs
	}
	const mostNodes = 100 // The 99th percentile agrees up to here. With 500 nodes it is 11 to 18 % too low.
	if len(c.Nodes()) > mostNodes {
		return false
	}
	t := c.Topology()
	for row, cost := range t.Costs { //sim:unordered any of them decides
		if cost.Dist != nil && row != fsyncRow {
			return false
		}
	}
	return t.Network.Loopback == nil && t.Network.SameZone == nil && t.Network.BetweenZones == nil && t.Network.BetweenRegions == nil
}

// Total returns the number and the sum of the values of Latency. It is much cheaper.
func (l *Ledger) Total(name string, labelPairs ...string) (count, sum int64) {
	l.cluster.Metrics().EachOf(name, func(s *metrics.Series) {
		if hasLabels(s, labelPairs) {
			count, sum = count+s.Histogram.Count(), sum+s.Histogram.Sum()
		}
	})
	for _, e := range l.estimates(name, labelPairs) {
		count, sum = count+e.times, sum+e.times*e.value
	}
	return count, sum
}

func (l *Ledger) estimates(name string, labelPairs []string) []repeated {
	switch l.simulation.CatchUp(); name {
	case APICalls:
		return append(l.skippedCalls(labelPairs), l.skippedReports(labelPairs)...)
	case Fsyncs:
		return spread(l.idleFlushes(), l.skippedEntries(), labelPairs)
	}
	return nil
}

func hasLabels(s *metrics.Series, pairs []string) bool {
	for pair := range slices.Chunk(pairs, 2) {
		if s.Label(pair[0]) != pair[1] {
			return false
		}
	}
	return true
}
