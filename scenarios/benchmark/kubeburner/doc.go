// Package kubeburner runs the configurations of kube-burner v2.7 as benchmarks.
//
// Load renders the configuration and every template once, and refuses what cannot run. Each run renders them again, with its own seed and
// clock. Jobs then send the requests that kube-burner sends, through the same rate limiters, and poll as it does. Measurements watch the
// API and keep its definitions, including timestamps of whole seconds. Nothing is fetched, sent or executed: what would be is
// refused, or listed as not measured.
//
//	config.go, decode.go, check.go   the configuration
//	load.go, plan.go, template.go    what is known before a cluster exists
//	driver.go, job.go, requests.go   the steps of a run
//	create.go, churn.go, incremental.go, preload.go, items.go, wait.go, cleanup.go   what jobs do
//	measure.go, latency_*.go, results.go   measurements, and the files of the local indexer
//
// Where kube-burner would pass without having checked, as when it drops the error of a wait, a run here fails or has a note.
//
// # Differences from kube-burner
//
// According to its source code, these cases differ:
//
//   - a wait times out during churn, or with global.waitWhenFinished. Upstream: passes. Here: fails.
//   - there is a threshold, and none of the new objects finishes. Upstream: passes. Here: fails.
//   - there is a threshold, but no new object. Upstream: passes. Here: is not decided.
//   - thresholds of serviceLatency, and for Resized. Upstream: are not checked. Here: are checked.
//   - a template computes its namespace or its kind. Upstream: waits and cleans up in the wrong place. Here: waits and cleans up where the
//     objects are.
//   - a request fails permanently, or a job selects nothing. Upstream: logs it. Here: adds a note.
//   - nodeLatency. Upstream: sees only nodes with the run's label. Here: measures all nodes.
//   - a resize that has not ended. Upstream: has the latency 0. Here: is left out.
//   - a Service with the annotation kube-burner.io/service-latency: "false". Upstream: is measured. Here: is skipped.
//   - a Service of type LoadBalancer. Upstream: is not connected to. Here: is connected to.
//   - metricsAggregate on the last job. Upstream: neither checks nor writes its measurements. Here: does both.
//   - version in jobSummary. Upstream: is its own. Here: is left out.
//   - a workload with 0 replicas. Upstream: never becomes ready. Here: is ready.
//
// # Upstream's examples
//
// These are the results for examples/workloads of kube-burner's commit bfb5794a, with 3 to 20 nodes.
//
//   - kubelet-density, kubelet-density-heavy, kubelet-density-cni, service-latency-example: hold.
//   - api-intensive, crd-scale: hold; nothing is sent to Elasticsearch.
//   - kubelet-density-crio, kubelet-density-profiling: hold; pprof is not measured.
//   - kubelet-density-cni-networkpolicy: holds with --accept-inactive NetworkPolicy.
//   - network-policy: not decided: its thresholds are for netpolLatency, which is not measured.
//   - deployment-pvc-move: holds with a --cluster whose pool worker has three nodes, since it names them.
//   - cluster-scoped-sharing: fails: it waits for four claims to bind to two volumes.
//   - kubevirt-density, kubevirt-power: refused: VirtualMachine is not served.
//   - udn-density-l3: refused: it has global.indexerConfig, which kube-burner no longer knows.
package kubeburner
