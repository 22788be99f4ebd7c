package calibrate

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	simulated "github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Metrics that several parts of the package read.
const (
	cpuSeconds = "process_cpu_seconds_total"
	startTime  = "process_start_time_seconds"
	goCores    = "go_sched_gomaxprocs_threads"

	algorithmSeconds = "scheduler_scheduling_algorithm_duration_seconds_sum"
	attempts         = "scheduler_scheduling_algorithm_duration_seconds_count"
	pointSeconds     = "scheduler_framework_extension_point_duration_seconds_sum"
	evaluations      = "scheduler_plugin_evaluation_total"
	changesReceived  = "apiserver_watch_cache_events_received_total"

	cacheFetched, cacheReturned     = "apiserver_cache_list_fetched_objects_total", "apiserver_cache_list_returned_objects_total"
	storageFetched, storageReturned = "apiserver_storage_list_fetched_objects_total", "apiserver_storage_list_returned_objects_total"
)

// nodeCounts are gauges with the number of nodes. The API server's are -1 if it could not count.
var nodeCounts = []string{"scheduler_cache_size", "apiserver_resource_objects", "apiserver_storage_objects", "node_collector_zone_size"}

// nodes returns the number of nodes, or 0 if the scrape does not have it.
func (s *Scrape) nodes() (most float64) {
	for _, of := range []series{
		metric(nodeCounts[0]).with("type", "nodes"), metric(nodeCounts[1]).with("resource", "nodes"), metric(nodeCounts[2]).with("resource", "nodes"), metric(nodeCounts[3]),
	} {
		if n := s.sum(of); n > most && n < 1e9 {
			most = n
		}
	}
	return most
}

// component is a program of the control plane.
type component struct {
	name string
	// markers are metrics that no other component has.
	markers []string
	// measure returns the seconds that are to be explained, from the metrics in measured.
	measure  func(i interval) float64
	measured []string
	// leastWork is how many seconds of work the built-in table must predict, so that the scrapes have enough load.
	leastWork float64
	// The first group is the main one. It has all rows with one of the prefixes that no other group has.
	prefixes []string
	groups   []group
}

// group is a set of costs that are scaled by one factor.
type group struct {
	name string
	// fixed and perUnit are prefixes of the rows whose Fixed and PerUnit belong to the group.
	fixed, perUnit []string
	// predict returns the seconds that the group's work takes by the built-in table. needs are the metrics without which it cannot, and
	// uses the others that it reads. A group without needs must have one of its uses.
	predict     func(w work) float64
	needs, uses []string
	// idle says that this is no work, but what the process does anyway.
	idle bool
}

// lacking returns a metric for want of which the group's work cannot be predicted, or "".
func (g *group) lacking(intervals []interval) string {
	found := func(name string) bool { return lacking(intervals, []string{name}) == "" }
	if g.needs == nil && !slices.ContainsFunc(g.uses, found) {
		return lacking(intervals, g.uses)
	}
	return lacking(intervals, g.needs)
}

// work is an interval with all that a prediction needs.
type work struct {
	interval
	costs map[string]host.Cost
	nodes float64
	// changes returns how many objects other than Events have changed during an interval, by the scrapes of an API server.
	changes func(i interval) float64
}

// each and units return what operations take by the built-in table. A row that it lacks is free.
func (w work) each(count float64, rows ...string) (seconds float64) {
	for _, row := range rows {
		seconds += count * w.costs[row].Fixed.Seconds()
	}
	return seconds
}

func (w work) units(count float64, rows ...string) (seconds float64) {
	for _, row := range rows {
		seconds += count * w.costs[row].PerUnit.Seconds()
	}
	return seconds
}

func (w work) of(name string) float64 { return w.increase(metric(name)) }

func cpuTime(i interval) float64 { return i.increase(metric(cpuSeconds)) }

// background is the group of a program's row for background work, which is charged ten times a second.
func background(program string) group {
	row := program + ".background"
	return group{name: "background work", fixed: []string{row}, perUnit: []string{row}, idle: true, predict: func(w work) float64 {
		return 10 * w.seconds() * (w.each(1, row) + w.units(w.nodes, row))
	}}
}

var components = []*component{apiServer, scheduler, controllerManager, etcd}

var (
	requests = metric("apiserver_request_total")
	byByte   = []string{"apiserver.decode", "apiserver.admission", "apiserver.encode", "apiserver.cache.decode", "apiserver.watch.encode"}
)

var apiServer = &component{
	name: "kube-apiserver", markers: []string{requests.name}, measure: cpuTime, measured: []string{cpuSeconds}, leastWork: 1,
	prefixes: []string{"apiserver."},
	groups: []group{{
		name: "requests", needs: []string{requests.name}, uses: []string{changesReceived},
		predict: func(w work) float64 {
			answered := w.increase(requests.without("verb", "WATCH"))
			collections := max(answered-w.increase(requests.with("resource", "leases")), 0) / requestsPerCollection // Leases count as background work.
			return w.each(answered, "apiserver.decode", "apiserver.encode") + w.each(collections, "apiserver.gc") +
				w.each(w.increase(requests.with("verb", "POST", "PUT", "PATCH", "APPLY", "DELETE")), "apiserver.admission") +
				w.each(w.increase(requests.with("verb", "WATCH")), "apiserver.watch.start") + w.each(w.of(changesReceived), "apiserver.cache.decode")
		},
	}, {
		name: "bytes", perUnit: byByte, needs: []string{"apiserver_request_body_size_bytes_sum"}, uses: []string{"apiserver_response_sizes_sum"},
		predict: func(w work) float64 {
			// Only the sizes of reads are counted. An object that is written is taken to come back, and to reach watches, at the same size.
			read := w.increase(metric("apiserver_response_sizes_sum").with("verb", "GET", "LIST"))
			return w.units(w.of("apiserver_request_body_size_bytes_sum"), byByte...) + w.units(read, "apiserver.encode")
		},
	}, {
		name: "lists", fixed: []string{"apiserver.list"}, perUnit: []string{"apiserver.list"},
		uses: []string{cacheFetched, cacheReturned, storageFetched, storageReturned},
		predict: func(w work) float64 {
			fetched, returned := w.listed(cacheFetched, storageFetched), w.listed(cacheReturned, storageReturned)
			return w.units(fetched, "apiserver.list") + w.units(max(fetched-returned, 0), "apiserver.list.selector") + w.units(returned, "apiserver.list.item")
		},
	}, {
		name: "watch events", perUnit: []string{"apiserver.watch.send"}, needs: []string{"apiserver_watch_events_total"},
		predict: func(w work) float64 { return w.units(w.of("apiserver_watch_events_total"), "apiserver.watch.send") },
	}, background("kube-apiserver")},
}

// listed counts objects of lists from etcd and from the watch cache. From v1.37 on, the storage's metric has both. The cache's own metric
// is then hidden, or counts the same objects again (k8s.io/apiserver, RecordListCacheMetrics).
func (w work) listed(cache, storage string) float64 {
	if w.to.sum(metric(storage).with("storage", "watchcache")) > 0 {
		return w.of(storage)
	}
	return w.of(cache) + w.of(storage)
}

// The simulated scheduler and API server collect their garbage about this often.
const attemptsPerCollection, requestsPerCollection = 40, 1000

// schedulerWorkers is the default of parallelism in a KubeSchedulerConfiguration.
const schedulerWorkers = 16

// The scheduler is fitted to the time of its decisions. Its CPU time would include the pods that plugins examine, which no metric counts.
// Most of that work is done in three extension points, whose time is left out.
var scheduler = &component{
	name: "kube-scheduler", markers: []string{"scheduler_pending_pods", "scheduler_schedule_attempts_total"},
	measured: []string{algorithmSeconds, pointSeconds}, leastWork: .05,
	measure: func(i interval) float64 {
		return i.increase(metric(algorithmSeconds)) - i.increase(metric(pointSeconds).with("extension_point", "PreFilter", "PreScore", "PostFilter"))
	},
	prefixes: []string{"scheduler."},
	groups: []group{{
		name: "filtering and scoring", needs: []string{evaluations, goCores},
		predict: func(w work) float64 {
			const always = 4 // Filter plugins that run for every pod
			filtered, filters := w.evaluated("Filter", nil)
			scored, _ := w.evaluated("Score", nil)
			_, scores := w.evaluated("Score", []string{"PodTopologySpread", "InterPodAffinity"})
			_, spread := w.evaluated("Score", []string{"PodTopologySpread"})
			counted := spread * w.podsPerNode() // The default constraint for hosts counts the pods of each node in Score.
			collections := w.each(w.of(attempts)/attemptsPerCollection, "scheduler.gc") / max(w.to.sum(metric(goCores)), 1)
			return collections + w.elapsed(filtered, "scheduler.filter") + w.elapsed(max(filters-always*filtered, 0), "scheduler.filter.plugin") +
				w.elapsed(scored, "scheduler.score") + w.elapsed(scores, "scheduler.score.plugin") +
				w.elapsed(counted, "scheduler.spread.pod") + w.elapsed(counted/2, "scheduler.selector") // Half are taken to be in the namespace.
		},
	}, {
		name: "attempts", fixed: []string{"scheduler.cycle", "scheduler.bind", "scheduler.event"}, needs: []string{attempts},
		predict: func(w work) float64 {
			return w.each(w.of(attempts), "scheduler.cycle")
		},
	}},
}

// elapsed returns how long the simulated scheduler's workers take for units of a row, on as many cores as the real one had.
func (w work) elapsed(count float64, row string) float64 {
	cores := min(w.to.sum(metric(goCores)), schedulerWorkers)
	return w.units(count, row) * simulated.Elapsed(row, time.Second, int(cores)).Seconds()
}

// podsPerNode returns the mean number of pods on a node by the scheduler's cache, or 0.
func (w work) podsPerNode() float64 {
	pods := metric(nodeCounts[0]).with("type", "pods")
	if w.nodes == 0 {
		return 0
	}
	return (w.from.sum(pods) + w.to.sum(pods)) / 2 / w.nodes
}

// evaluated returns how many nodes went through an extension point, which is the count of its busiest plugin, and the sum over its plugins.
// only restricts the plugins, unless it is nil.
func (i interval) evaluated(point model.LabelValue, only []string) (nodes, sum float64) {
	byPlugin := map[string]float64{}
	add := func(s *Scrape, sign float64) {
		for _, sample := range s.samples[evaluations] {
			if plugin := string(sample.Metric["plugin"]); sample.Metric["extension_point"] == point && (only == nil || slices.Contains(only, plugin)) {
				byPlugin[plugin] += sign * float64(sample.Value)
			}
		}
	}
	add(i.to, 1)
	add(i.from, -1)
	for _, plugin := range slices.Sorted(maps.Keys(byPlugin)) {
		nodes, sum = max(nodes, byPlugin[plugin]), sum+byPlugin[plugin]
	}
	return nodes, sum
}

// The controller manager stands for all clients. Most of its work is for changes that it watches, which only an API server counts.
var controllerManager = &component{
	name: "kube-controller-manager", markers: []string{"node_collector_update_all_nodes_health_duration_seconds"},
	measure: cpuTime, measured: []string{cpuSeconds}, leastWork: .5,
	prefixes: []string{"client.", "kcm."},
	groups: []group{{
		name: "requests and watches", needs: []string{"rest_client_requests_total"},
		uses: []string{"rest_client_request_size_bytes_sum", "rest_client_response_size_bytes_sum"},
		predict: func(w work) float64 {
			const changeBytes = 1000 // assumed: between a lease and a pod
			changes := w.changes(w.interval)
			return w.each(w.of("rest_client_requests_total"), "client.encode", "client.decode") +
				w.units(w.of("rest_client_request_size_bytes_sum"), "client.encode") + w.units(w.of("rest_client_response_size_bytes_sum"), "client.decode") +
				w.each(changes, "client.watch", "client.handlers") + w.units(changes*changeBytes, "client.watch")
		},
	}, {
		name: "controllers", fixed: []string{"kcm."}, perUnit: []string{"kcm."}, needs: []string{"workqueue_work_duration_seconds_count"},
		predict: func(w work) float64 { // Every controller's pass has the same fixed cost.
			return w.each(w.of("workqueue_work_duration_seconds_count"), "kcm.replicaset.sync")
		},
	}, background("kube-controller-manager")},
}

var etcd = &component{
	name: "etcd", markers: []string{"etcd_server_has_leader"}, measure: cpuTime, measured: []string{cpuSeconds}, leastWork: .5,
	prefixes: []string{"etcd."},
	groups: []group{{
		name: "writes", needs: []string{"etcd_server_proposals_applied_total", "grpc_server_handled_total"}, uses: []string{"etcd_network_client_grpc_received_bytes_total"},
		predict: func(w work) float64 {
			served := w.increase(metric("grpc_server_handled_total").with("grpc_method", "Txn", "Put", "DeleteRange", "LeaseGrant", "LeaseRevoke"))
			kibibytes := max(w.of("etcd_network_client_grpc_received_bytes_total")/1024, served)
			return w.each(served, "etcd.request") + w.units(kibibytes, "etcd.request") + w.units(w.of("etcd_server_proposals_applied_total"), "etcd.apply")
		},
	}, {
		name: "watch events", perUnit: []string{"etcd.watch"}, needs: []string{"etcd_debugging_mvcc_events_total"},
		predict: func(w work) float64 { return w.units(w.of("etcd_debugging_mvcc_events_total"), "etcd.watch") },
	}, background("etcd")},
}

// counters returns the metrics of a component that never decrease.
func (c *component) counters() []string {
	names := slices.Clone(c.measured)
	for _, g := range c.groups {
		names = slices.Concat(names, g.needs, g.uses)
	}
	if c == etcd {
		names = append(names, fsyncSeconds+"_count", fsyncSeconds+"_sum", fsyncSeconds+"_bucket")
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == goCores })
}

// metrics returns all metrics that are read from a component's scrapes.
func (c *component) metrics() []string {
	return slices.Concat(c.counters(), nodeCounts, []string{cpuSeconds, startTime, goCores})
}

// groupOf returns the index of the group that has the fixed cost of a row, or its cost per unit. It returns -1 for rows of others.
func (c *component) groupOf(row string, perUnit bool) int {
	matches := func(prefix string) bool { return strings.HasPrefix(row, prefix) }
	for i, g := range c.groups {
		if perUnit && slices.ContainsFunc(g.perUnit, matches) || !perUnit && slices.ContainsFunc(g.fixed, matches) {
			return i
		}
	}
	if row != fsyncRow && slices.ContainsFunc(c.prefixes, matches) {
		return 0
	}
	return -1
}
