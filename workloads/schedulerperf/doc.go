// Package schedulerperf runs the benchmarks of kube-scheduler's scheduler_perf (test/integration/scheduler_perf) on a
// simulated control plane. It reads the original performance-config.yaml and its templates, and executes their opcodes.
//
//	cases, err := schedulerperf.Load("performance-config.yaml", readFile)
//	run, err := cases[0].Prepare(&cases[0].Workloads[0], schedulerperf.Options{Seed: 1})
//	result, err := run.Do(ctx)
//	result.Items                 the DataItems for perf-dash
//
// As upstream, nodes have no kubelets, the admission plugins ServiceAccount, Priority and TaintNodesByCondition are
// disabled, and a pod is done when it has been bound. Only workloads with ResourceClaims have controllers, which manage
// those claims. The operations follow v1.37 and v1.38, and the cluster has the default version.
//
// # Reading
//
// Load reads the cases (case.go). An unknown field or opcode refuses its case, with the line (strict.go). As upstream, field
// names are case-insensitive in the configuration and in templates of pods, nodes and volumes, and case-sensitive in
// those of createAny and updateAny. Prepare sets a workload's parameters and reads all templates and the scheduler's
// configuration, so that errors are reported before anything runs.
//
// # Opcodes
//
// Each opcode has a type with the same fields as upstream (op_nodes.go, op_pods.go, op_groups.go, op_objects.go,
// op_control.go). operations.go lists the opcodes that are rejected, and why. Workloads with parameters that only
// upstream's Go hooks read are rejected as well.
//
// # Two clocks
//
// Upstream measures how many pods per second are scheduled in real time. Here there are two metrics:
//
//	SchedulingThroughput             pods per second of real time, which measures this simulator; labelled Clock: host
//	SimulatedSchedulingThroughput    pods per second of simulated time, according to the cost model; labelled Clock: simulated
//
// Upstream's thresholds are compared with the first one. They were determined for other machines, so missing them is
// not a failure. Histograms of scheduler_* metrics are in simulated time.
//
// # Differences from upstream
//
// Random names come from the simulation's random stream. Labels and allocatable resources, which upstream adds to nodes
// after creating them, are set from the start. Memory usage is not measured. PodGroups are scheduled as in v1.36.
package schedulerperf
