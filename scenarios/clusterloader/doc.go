// Package clusterloader reads the tests of ClusterLoader2 (kubernetes/perf-tests) and runs them as benchmarks.
//
//	all, err := clusterloader.Load("testing/load/config.yaml", clusterloader.Options{Nodes: 100})
//	report, err := scenarios.Run(ctx, scenarios.UseBenchmark(cluster, all[0]), scenarios.Options{Seed: 1})
//
// # Reading
//
// Load renders the configuration and its modules (template.go, functions.go), decodes them (config.go, decode.go) and checks them
// (load.go, check.go). It also renders the first object of each phase, so that mistakes show before anything runs. Lines in errors are those
// of the template, not of its output. Fields that ClusterLoader2 would ignore are named in a note.
//
// # Running
//
// The driver (driver.go) runs the steps in order, and the phases or measurements of a step side by side. A phase (phase.go) creates, patches
// or deletes objects at the pace of its tuning set (tuning.go). All requests and watches go through the API server with ClusterLoader2's
// client rates.
//
// # Measurements
//
// methods.go has the table of all methods. Those that read Prometheus upstream evaluate the same queries on the components' histograms
// (prometheus.go), so their percentiles have the resolution of the buckets, as upstream's do. Methods that need something that is not
// simulated are reported as not measured. So is a measurement without a single sample, which passes upstream. If such a method could
// fail the test upstream (unchecked.go), the run is not decided.
package clusterloader
