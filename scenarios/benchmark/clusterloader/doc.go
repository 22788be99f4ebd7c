// Package clusterloader reads the tests of ClusterLoader2 (kubernetes/perf-tests) and runs them as benchmarks.
//
//	all, err := clusterloader.Load("testing/load/config.yaml", clusterloader.Options{Nodes: 100})
//	report, err := scenarios.Run(ctx, compose.UseBenchmark(cluster, all[0]), scenarios.Options{Seed: 1})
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
//
// # Upstream's tests
//
// These are the results for testing/ of perf-tests' commit 4b341544, with seed 1. A test that holds can still have figures that are not
// measured.
//
//   - node-throughput, pod-startup-latency, the suite of experimental/storage/pod-startup (nodes: 1): hold.
//   - batch, l4ilb (nodes: 20): hold.
//   - density/high-density-config.yaml (nodes: 40): holds.
//   - dra-baseline (nodes: 10): holds with CL2_NODE_AVAILABLE_MILLICORES=1800.
//   - scheduler-throughput (nodes: 500, with KWOK's stages): holds. ClusterLoader2 sends 100 requests a second for each 100 nodes, so the
//     test misses its threshold with 100 nodes.
//   - windows-tests (nodes: 1): holds with a --cluster whose node has the label kubernetes.io/os: windows.
//   - load, density, density/scheduler-suite.yaml, huge-service (nodes: 100): hold with --accept-unchecked
//     ClusterOOMsTracker,SystemPodMetrics. The 500 latency pods of density do not fit on a few nodes.
//   - l4lb (nodes: 3): not decided: LoadBalancerNodeSyncLatency is not measured.
//   - access-tokens, list, network, request-benchmark, write-throughput (nodes: 2 to 10): not decided: their load comes from programs in
//     pods, which are not run.
//   - watch-list (nodes: 2): fails: it waits for such a program.
//   - l4lb-class, neg (nodes: 12): fail: they need a cloud's controllers for load balancers and Ingresses.
//   - the storage test with persistentvolume (nodes: 3): fails: it needs a StorageClass that binds immediately, and standard waits for a
//     pod.
//   - dra, agentic-sandbox: refused: they need a driver or an operator to be installed.
//
// With 5000 nodes and KWOK's stages, the load test needs about 6 GB, and can miss its threshold for API calls. The likely cause is the
// default disk, on which one flush in a million takes over a second. SIG Scalability's job of that size has 96 cores,
// CL2_LOAD_TEST_THROUGHPUT=50, CL2_DELETE_TEST_THROUGHPUT=50, CL2_RATE_LIMIT_POD_CREATION=false,
// CL2_ENABLE_API_AVAILABILITY_MEASUREMENT=true and CL2_ALLOWED_SLOW_API_CALLS=1.
package clusterloader
