// Package compare runs comparisons of schedulers, and puts their shards together.
//
//	Kinds      what schedulers can be compared on, by the first argument of `fauxkube compare`
//	Subject    what they are compared on in one comparison
//	Cells      the runs of a comparison: seed by seed, all schedulers of one seed together
//	Run        runs them, or a shard of them, side by side, and resumes from a journal
//	Merge      the documents of shards become that of the whole
//	Scheduler  what whole clusters can run; Register names one of your own
//
// FewestNodes searches over such runs for the smallest pool with which a table of jobs meets some bounds.
//
// A cell depends on nothing but itself. Package batch provides the pool, the guard and the journal.
// What the runs mean is package reports/comparison's business.
//
// # Subjects
//
// Openb is the published protocol on traces of a GPU cluster, Arrivals runs tables of jobs to their end, and Clusters
// runs scenarios as package scenarios does, from API to kubelets, with the scheduler in place of the one that the
// scenario names. All schedulers of a comparison break ties by one rule.
//
// The kind Autoscalers compares node autoscalers and their settings instead of schedulers; see cmd/fauxkube/docs/autoscaling.md.
// The kind Policies compares files with manifests, such as Kueue's queues, by what happens to Jobs (jobs.go).
// See cmd/fauxkube/docs/kueue.md.
//
// # Imported clusters
//
// If the scenarios begin with the dump of a real cluster, Options.Placement says how its pods are placed, today's scheduler is among the
// candidates, and the comparison shows AsImported beside them. twinmeasures.go has their further metrics, which
// cmd/fauxkube/docs/compare-reference.md describes.
//
// If they play the dump's history, the comparison shows the recording instead, and has its figures as metrics (history.go).
//
// # What whole clusters measure
//
// Requests, since these are what a scheduler decides by; package usage says what counts as a node in use. Means are over
// the time from step time 0 to the end of the run; where nodes have GPUs, figures are about GPUs, otherwise about CPUs.
//
//	cost_dollars_per_hour   nodes in use, by their label fauxkube.dev/cost-per-hour, else by package prices
//	power_kilowatts         nodes in use, between fauxkube.dev/idle-watts and busy-watts by what is asked for; else
//	                        by package prices
//	nodes_used              nodes with a pod that is neither static nor a DaemonSet's
//	allocation              what is asked for, of all nodes' capacity
//	packing_density         the same, of the nodes in use
//	fragmentation           what is free but of no use to a pod drawn from those that came (the FGD paper's expectation)
//	imbalance               standard deviation of the nodes' shares
//	pending_seconds_*       the scheduling latency, from the run's table of pods
//	unschedulable           pods without a node at the end
//	preemptions             pods with the condition DisruptionTarget of reason PreemptionByScheduler
//	unavailability_seconds  as in the run's report
//	failed_checks           steps, expectations and bounds of the scenario that did not hold, each named by a row
//	                        "failed: NAME", and the kinds of other findings
//	pod_startup, scheduler_scheduling_attempt_duration_seconds
//	                        milliseconds of simulated time, by percentile: they follow from the cost model, and are
//	                        called an assumed cost where a scheduler's own plugins declare none
//	pods, failed, used_*    the end state
//
// Package catalogue has the titles, units and directions. Package figures has the values that come from a run's report, and the recipe for
// a new one. figures.go adds convergence, the scenario's measures, and any other metric of the catalogue that the user names. For those,
// the scenario gets measures without bounds.
//
// If cost or nodes in use decide, runs also have lower bounds of these (bounds.go). Runs of tables have one of the makespan.
//
// What decisions take of the host is measured apart (scheduler.Stopwatch) and never decides anything.
package compare
