package catalogue

// Names of metrics that several packages treat specially.
const (
	Convergence       = "convergence_seconds"
	RepairConvergence = "repair_convergence_seconds"
	StepTime          = "step_seconds"
	Shortfall         = "shortfall_seconds"
	Throughput        = "SchedulingThroughput"
	Unavailability    = "unavailability_seconds"
	NodeCost          = "node_cost_dollars"
	NodeChurn         = "node_churn"
	LostRequests      = "lost_requests"
	PodStartup        = "pod_startup"
	CreateToSchedule  = "create_to_schedule"
	SchedulingAttempt = "scheduler_scheduling_attempt_duration_seconds"
	PreferencesMet    = "preferences_met"
	// PodStartupObjective is the name of an objective.
	PodStartupObjective = "pod-startup-latency"
)

// Names of the figures of a replayed history.
const (
	MeanScheduling = "pending_seconds_mean"
	MeanPending    = "pending_pods_mean"
	MeanPlaced     = "placed_pods_mean"
	MeanReadiness  = "ready_seconds_mean"
	NodesUsed      = "nodes_used"
	MeanRollout    = "rollout_seconds_mean"
	Preemptions    = "preemptions"
)

// Names of the counts of metered programs.
const (
	Instructions   = "program_instructions_total"
	Allocations    = "program_allocations_total"
	AllocatedBytes = "program_allocated_bytes_total"
)

// IsMetered reports whether only metered programs have a metric. Without one, the metric is unknown, and not 0.
func IsMetered(name string) bool {
	return name == Instructions || name == Allocations || name == AllocatedBytes
}

// ofWorkloads are the labels that choose workloads.
const ofWorkloads = "kind namespace workload"

var ofRuns = []Metric{
	amount(Convergence, "convergence", Seconds, 2).by(ofWorkloads).matters(LeastConvergence).
		means("time from the first change of a step (fault: STEP) until all that it affects is in its desired state; " +
			"without a step, the longest"),
	amount(RepairConvergence, "convergence after a repair", Seconds, 2).by(ofWorkloads).matters(LeastConvergence).
		means("the same from the end of a step's fault (fault: STEP); without a step, the longest"),
	amount(StepTime, "duration", Seconds, 2).matters(LeastConvergence).
		means("how long a step or a group of steps (fault: STEP) takes, with its retries and waits"),
	amount(Throughput, "scheduling throughput", "pods/s", 1).by(ofWorkloads).better(Higher).
		means("pods bound per second, as scheduler_perf counts them; without a percentile, the average"),
	latency(CreateToSchedule, "scheduling latency").by(ofWorkloads).means("time from a pod's creation until it is bound"),
	amount(MeanScheduling, "mean scheduling latency", Seconds, 3).by(ofWorkloads).matters(leastPending),
	amount("pending_seconds_p50", "scheduling latency p50", Seconds, 3).by(ofWorkloads).matters(leastPending),
	amount("pending_seconds_p90", "scheduling latency p90", Seconds, 3).by(ofWorkloads).matters(leastPending),
	amount("pending_seconds_p99", "scheduling latency p99", Seconds, 3).by(ofWorkloads).matters(leastPending),
	latency("schedule_to_run", "time from binding to running containers").by(ofWorkloads).means("the same as schedule_to_watch"),
	latency("run_to_watch", "time from running containers to a running pod").by(ofWorkloads).
		means("always 0, as in ClusterLoader2"),
	latency("schedule_to_watch", "time from binding to a running pod").by(ofWorkloads).
		means("time from a pod's binding until the API shows it as running"),
	latency(PodStartup, "start-up time of pods").by(ofWorkloads).means("time from a pod's creation until the API shows it as running"),
	count(LostRequests, "lost requests", "requests").means("requests of all steps that failed or could not be sent"),
	count(NodeChurn, "nodes launched or terminated", "nodes"),
}

// ofFauxkube are the series that no component of Kubernetes has.
var ofFauxkube = []Metric{
	amount(Unavailability, "unavailability", ReplicaSeconds, 1).by(ofWorkloads).matters(LeastConvergence).
		means("missing replicas times the seconds for which they were missing; see help measures"),
	amount(NodeCost, "cost of nodes", "$", 3).by("pool").means("with a node autoscaler: what the workers have cost since the first step"),
	counter("nodes_launched_total", "launched nodes").by("pool zone").means("machines of autoscaled pools that were launched"),
	counter("nodes_terminated_total", "terminated nodes").by("pool zone").
		means("machines of autoscaled pools that were terminated or reclaimed"),
	counter("nodes_interrupted_total", "spot instances that were given notice").by("pool zone"),
	counter("node_launch_failures_total", "launches that failed because of a stock-out").by("pool zone"),
	counter("autoscaler_evicted_pods_total", "pods evicted from autoscaled nodes").means("those of DaemonSets do not count"),
	counter(Instructions, "instructions").by("program").means("those of programs from build --meter; see help metering"),
	counter(Allocations, "allocations").by("program").means("those of programs from build --meter"),
	counter(AllocatedBytes, "allocated bytes").by("program").means("those of programs from build --meter"),
	latency("store_client_read_seconds", "latency of reads from etcd").means("for the clients of spec.store"),
	latency("store_client_write_seconds", "latency of writes to etcd").means("for the clients of spec.store"),
}

const overTheRun = "the mean over the run"

var ofPlacement = []Metric{
	amount("cost_dollars_per_hour", "cost of nodes in use", "$ an hour", 3).means(overTheRun),
	amount("cost_dollars", "total cost of nodes in use", "$", 3),
	amount("power_kilowatts", "power of nodes in use", "kW", 3).means(overTheRun),
	amount("energy_kilowatt_hours", "total energy of nodes in use", "kWh", 3),
	{Name: NodesUsed, Title: "nodes in use", Difference: "nodes", Better: Lower, Digits: 2, What: overTheRun},
	share("allocation", "allocation", "% of GPU or CPU capacity", 2).better(Higher).means("what pods request, of all nodes"),
	share("packing_density", "packing density", "% of nodes in use", 2).better(Higher).means("what pods request, of the nodes in use"),
	share("fragmentation", "fragmentation", "% of capacity", 2).means("free capacity that a typical pod cannot use"),
	share("imbalance", "imbalance between nodes", "points of deviation", 2).means("the standard deviation of the nodes' allocation"),
	count("unschedulable", "pods without a node at the end", "pods"),
	count(Preemptions, "preempted pods", "pods"),
	share("node_concentration", "replicas on a workload's fullest node", "%", 1).means("the mean over workloads, at the end"),
	share("zone_concentration", "replicas in a workload's fullest zone", "%", 1).means("the mean over workloads, at the end"),
	count("single_node_workloads", "replicated workloads on one node", "workloads"),
	count("single_zone_workloads", "replicated workloads in one zone", "workloads"),
	share(PreferencesMet, "preferences met", "%", 1).better(Higher).means("preferred affinities and spreading of the pods, at the end"),
	amount("run_seconds", "length of the run", Seconds, 0),
	count("pods", "pods at the end", "").better(Neither),
	{Name: "used_gpu_milli", Title: "GPU asked for at the end", Unit: "thousandths"},
	{Name: "used_cpu_milli", Title: "CPU asked for at the end", Unit: "thousandths"},
	{Name: "used_mem_bytes", Title: "memory asked for at the end", Unit: "bytes"},
}

var ofJobs = []Metric{
	amount("waiting_seconds_mean", "mean waiting time", Seconds, 1).matters(LeastConvergence),
	amount("waiting_seconds_p90", "waiting time p90", Seconds, 1).matters(LeastConvergence),
	amount("waiting_seconds_max", "longest waiting time", Seconds, 1).matters(LeastConvergence),
	amount("worst_queue_waiting_seconds", "mean waiting time in the worst queue", Seconds, 1).matters(LeastConvergence),
	share("fairness", "fairness", "% of an equal share", 1).better(Higher).means("what the worst-off queue got"),
	share("gpu_use", "GPU use", "% of capacity", 1).better(Higher),
	share("cpu_use", "CPU use", "% of capacity", 1).better(Higher),
	amount("lost_gpu_hours", "lost GPU time", "h", 2),
	amount("lost_cpu_hours", "lost CPU time", "h", 2),
	count("preempted_jobs", "preemptions of Jobs", "preemptions"),
	amount("makespan_seconds", "time until the last Job ends", Seconds, 0).matters(LeastConvergence),
	amount("completion_seconds_mean", "mean completion time", Seconds, 1).matters(LeastConvergence),
	amount("completion_seconds_p90", "completion time p90", Seconds, 1).matters(LeastConvergence),
	amount("bounded_slowdown_mean", "mean bounded slowdown", "times", 2),
	count("restarts", "restarts after failures", "restarts"),
	count("jobs_unfinished", "Jobs that did not finish", "Jobs"),
	count("jobs_never_fit", "Jobs that can never fit", "").better(Neither),
	count("jobs", "Jobs that came", "").better(Neither),
}

var objectives = []Metric{
	latency("api-call-latency", "latency of the slowest kind of API call"),
	latency(PodStartupObjective, "start-up time of stateless pods without pulls").by(ofWorkloads),
	latency("network-programming-latency", "network programming time"),
}

var ofComparisons = []Metric{
	count("failed_checks", "checks that failed", "checks"),
	count("unplaced", "pods without a node at the end", "pods").means("the name of unschedulable on an imported cluster"),
	count("failed", "failed pods", "pods").means("pods that got no node"),
	count("never_placed", "pods that never got a node", "pods").better(Neither),
	count("work_undone", "pods never placed, rejected or lost, and unfinished Jobs", "pods or Jobs").better(Neither),
	count("evicted_pods", "evicted pods", "pods").means("on an imported cluster, or with autoscalers"),
	amount(Shortfall, "shortfall of replicas", ReplicaSeconds, 1).matters(LeastConvergence).
		means("with autoscalers: like unavailability, but replicas that start for the first time count too"),
	count("not_replaced", "pods that could not be replaced", "pods").means("with --place one-by-one"),
	count("pending_pods", "pods without a node", "pods").better(Neither).means("a curve over time"),
	{Name: "nodes", Title: "nodes", Difference: "nodes", Digits: 1, What: "a curve over time, with autoscalers"},
	count("placed", "pods that were placed", "").better(Neither),
	count("placed_otherwise", "pods placed otherwise than in protocol mode", "pods").means("with openb --whole-cluster"),
	amount("simulated_seconds", "simulated time", Seconds, 1).better(Neither).means("with openb --whole-cluster"),
	{Name: "scheduling_seconds", Title: "time of all attempts", Unit: Seconds, Digits: 3, What: "of a model, beside a real scheduler"},
}

var ofHistories = []Metric{
	{Name: MeanPending, Title: "pending pods", Difference: "pods", Better: Lower, Digits: 2, What: "with a history: " + overTheRun},
	{Name: MeanPlaced, Title: "pods on nodes", Difference: "pods", Digits: 1, What: "with a history: " + overTheRun},
	amount(MeanReadiness, "mean time to ready", Seconds, 3).matters(leastPending).means("with a history: from a pod's creation"),
	amount(MeanRollout, "mean convergence of roll-outs", Seconds, 2).matters(LeastConvergence).means("with a history"),
}
