// Package metrics collects the metrics of a simulation, with the names that Kubernetes uses.
//
// A component gets its metrics from a Registry when it starts:
//
//	depth := registry.Gauge("workqueue_depth", "name", "deployment")
//
// Updating a metric is then a simple addition, without lookup, lock or allocation. The same name and labels always
// return the same metric, so a restarted process continues to use it. To start again at zero, add the incarnation as a
// label.
//
// Counters and Gauges contain an integer. A Histogram contains the buckets that Kubernetes exports (see buckets.go), so
// that queries written for a real cluster also work here. It also computes percentiles: exactly as long as there are
// few values, and otherwise with an HDR histogram with three significant digits. All values are integers, in
// nanoseconds or counts; only the Prometheus text format uses seconds.
//
// All metrics are in simulated time. The resources used by the simulator itself are measured elsewhere.
//
// Throughput is the SchedulingThroughput collector of Kubernetes' scheduler_perf.
package metrics
