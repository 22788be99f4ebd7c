package verdict

import (
	"net/http"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// The verbs of heartbeats in the API servers' metrics.
const (
	read    = http.MethodGet
	renewal = http.MethodPut
)

// sender is the kind of client that sends a heartbeat.
type sender int

const (
	node sender = iota
	scheduler
	controllerManager
	other
)

// senders has the beginnings of their user names and user agents.
var senders = [other]struct{ user, agent string }{
	node:              {"system:node:", "kubelet/"},
	scheduler:         {"system:kube-scheduler", "kube-scheduler/"},
	controllerManager: {"system:kube-controller-manager", "kube-controller-manager/"},
}

func senderOf(userOrAgent string) sender {
	for i, s := range senders {
		if strings.HasPrefix(userOrAgent, s.user) || strings.HasPrefix(userOrAgent, s.agent) {
			return sender(i)
		}
	}
	return other
}

type skippedRequests struct{ reads, renewals tally }

// tally counts requests by sender.
type tally [other + 1]int64

func (t tally) total() (sum int64) {
	for _, n := range t {
		sum += n
	}
	return sum
}

// addTo adds the requests to their senders' rows. Clients of one kind share them in proportion to their simulated ones.
func (t tally) addTo(rows []cluster.RequestCount, resource, verb string) {
	var simulated tally
	var heartbeats []*cluster.RequestCount
	for i := range rows {
		if q := &rows[i]; q.Resource == resource && q.Verb == verb && q.Code == http.StatusOK && q.Count > 0 {
			simulated[senderOf(q.Client)] += q.Count
			heartbeats = append(heartbeats, q)
		}
	}
	for _, q := range heartbeats {
		s := senderOf(q.Client)
		q.Count += t[s] * q.Count / simulated[s]
	}
}

// followHeartbeats joins the observers of the requests that are left out, if the cluster leaves any out.
func (l *Ledger) followHeartbeats() {
	h := client.HeartbeatsOf(l.simulation.World())
	skipped, repeated := h.Skipped, h.Repeated
	if skipped == nil {
		return
	}
	l.idle.follow(l.simulation, l.cluster)
	h.Repeated = func(ago time.Duration) {
		repeated(ago)
		l.skipped.renewals[node]++ // Only kubelets repeat renewals.
	}
	var steady time.Duration
	h.Skipped = func(old, renewed *coordinationv1.Lease, by *api.User, server *host.Process) {
		skipped(old, renewed, by, server)
		l.idle.confirm()
		before := steady
		if steady = l.cluster.SteadyTime() - l.skipping.Time; l.simulation.Undisturbed() > bookmarksEnd {
			l.withoutBookmarks += steady - before
		}
		s := other
		if by != nil {
			s = senderOf(by.Name)
		}
		if renewed == nil {
			l.skipped.reads[s]++
		} else {
			l.skipped.renewals[s]++
		}
	}
}

// These repeat what the components do. TestFiguresAgreeWithAllHeartbeats fails if they no longer fit.
const (
	backgroundPeriod = 100 * time.Millisecond
	// Each API server publishes its address at this interval, with three entries in etcd's log: a grant, a write and a revocation.
	addressPeriod  = 10 * time.Second
	addressEntries = 3
	// Each watch gets a bookmark at this interval. They are left out once nothing was disturbed for bookmarksEnd.
	bookmarkPeriod = time.Minute
	bookmarksEnd   = 2 * time.Minute
	leaseBytes     = 400
	// reportBytes is the size of the patch in a report of a node.
	reportBytes = 1030
)

// work is how often an operation was left out, and the units of each. Without units, it is like the simulated ones.
type work struct{ times, units int64 }

// sized returns the work for some Leases and for some nodes, whose units are bytes.
func sized(leases, nodes, nodeBytes int64) work {
	return work{times: leases + nodes, units: (leases*leaseBytes + nodes*nodeBytes) / max(leases+nodes, 1)}
}

func (w work) addTo(row *host.OpShare) {
	if w.times == 0 {
		return
	}
	var each time.Duration
	switch perUnit := row.Cost.PerUnit; {
	case row.Count == 0:
		each = row.Cost.Fixed + perUnit*time.Duration(w.units) + mean(row.Cost.Dist)
	case w.units > 0:
		each = max(0, row.CPU-perUnit*time.Duration(row.Units))/time.Duration(row.Count) + perUnit*time.Duration(w.units)
	default:
		each = row.CPU / time.Duration(row.Count)
	}
	row.Count += w.times
	row.CPU += each * time.Duration(w.times)
}

// mean estimates the mean of a distribution, which may be nil.
func mean(d sim.Distribution) time.Duration {
	const draws = 1000
	var sum time.Duration
	for i := uint64(0); d != nil && i < draws; i++ {
		sum += d.Sample(sim.Mix(i, 0))
	}
	return sum / draws
}

func (l *Ledger) skippedAddresses() int64 {
	return int64(l.Skipping().Time) * int64(len(l.cluster.APIServerProcesses())) / int64(addressPeriod)
}

// skippedEntries counts the entries that the logs of all members lack.
func (l *Ledger) skippedEntries() int64 {
	reports := l.Skipping().Reports
	return (reports + l.skipped.renewals.total() + addressEntries*l.skippedAddresses()) * int64(len(l.cluster.EtcdProcesses()))
}

// skippedReports gives the reports of nodes that were left out the median latency of the simulated ones.
func (l *Ledger) skippedReports(labelPairs []string) (all []repeated) {
	l.cluster.Metrics().EachOf(APICalls, func(s *metrics.Series) {
		if hasLabels(s, []string{"resource", "nodes", "subresource", "status", "verb", http.MethodPatch}) {
			all = spread([]sample{{of: s, nanos: int64(s.Histogram.Percentile(50))}}, l.Skipping().Reports, labelPairs)
		}
	})
	return all
}

// skippedWork returns what was left out, by row of the cost table.
func (l *Ledger) skippedWork() map[string]work {
	skipping, servers := l.Skipping(), int64(len(l.cluster.APIServerProcesses()))
	renewals, addresses, reports := l.skipped.renewals.total(), l.skippedAddresses(), skipping.Reports
	requests, nodeBytes := renewals+l.skipped.reads.total(), skipping.ReportBytes/max(reports, 1)
	watched := renewals + l.cluster.Metrics().Sum("apiserver_longrunning_requests")*l.withoutBookmarks.Milliseconds()/bookmarkPeriod.Milliseconds()
	sent, answered := sized(requests, reports, reportBytes), sized(requests, reports, nodeBytes)
	written, events := sized(renewals, reports, nodeBytes), sized(watched, skipping.ReportEvents, nodeBytes)
	all := map[string]work{
		"client.encode": sent, "apiserver.decode": sent, "apiserver.encode": answered, "client.decode": answered,
		"apiserver.admission": written, "apiserver.watch.encode": written,
		"etcd.request": {written.times + 2*addresses, 1}, "etcd.apply": {l.skippedEntries(), 1},
		"etcd.range": {renewals - l.skipped.renewals[node] + 3*addresses, 1},
		"etcd.watch": {written.times * servers, 1}, "apiserver.cache.decode": {written.times * servers, written.units},
		"apiserver.watch.send": {events.times, 1}, "client.watch": events, "client.handlers": {events.times, 1},
		"apiserver.watch.start": {skipping.Watches, 1}, "kcm.nodelifecycle.node": {times: reports},
		"scheduler.event": {times: reports * int64(len(l.cluster.SchedulerProcesses()))},
	}
	idle := kubelet.SkippedWork(l.simulation)
	all["kubelet.probe"], all["kubelet.sync"] = work{idle.Probes - l.idleWork.Probes, 1}, work{idle.Syncs - l.idleWork.Syncs, 1}
	periods := int64(l.Skipping().Time / backgroundPeriod)
	for _, m := range l.cluster.ControlPlane() {
		for _, p := range m.Processes() {
			row := p.Program() + ".background"
			all[row] = work{times: all[row].times + periods}
		}
	}
	return all
}
