// Package hunt looks for faults and operations that break a scenario, makes the smallest scenario that still breaks, and explains
// it. [Run] does all of that. It consists of parts that can also be used by themselves:
//
//   - [Survey] runs the scenario without faults, to find out what can be hit and when.
//   - A [Hunt] hands out a [Trial] for each seed, and groups the findings. A [Runner] runs the trials.
//   - [Shrink] turns a trial that failed into a small, ordinary scenario that fails on its own.
//   - [Tell] explains what led to the failure.
//
// # Trials
//
// A Trial is one run of the scenario with additional steps: faults (faults.go) and operations (operations.go). A random plan has its
// own mix and leaves out whole kinds (plan.go, mix.go). All faults end before the run does. Every desired state must then be reached and
// kept, and the always-on checks and the scenario's expectations must hold. Deadlines of expectations are extended by the time
// in which there are faults; bounds on metrics are left out. An operation that fails is repeated without faults, and must then finish.
//
// A trial is the text of an ordinary scenario file and a seed. It can therefore run in another process and be kept as a file.
//
// # The search
//
// Each result has feedback: gauges of how close the run came to a failure, the moments that stood out, where the pods were, and the
// states that it reached. Seeds form blocks, which learn each for themselves (search.go). A block begins with a run without faults.
// Some of its seeds get random plans. The others get one of these (planner.go):
//
//   - An episode: several moves, which are faults and operations, at a moment of the run without faults (episode.go, victims.go).
//   - A change of one of the best earlier plans (leads.go, mutate.go). It keeps the seed of that run, so it repeats it up to the change.
//
// More episodes follow after the recovery, as long as an expectation applies. A plan depends only on the earlier seeds of its block,
// without the last few. If the hunt does not have those seeds, it runs them all the same, and does not count them (seeds.go).
//
// # Registered controllers
//
// If one runs, the survey notes what it writes and watches (controllers.go), and plans aim faults at that (controllerfaults.go). Further
// runs without faults show which end state trials must reach (endstate.go). A trial gets that beside its scenario; shrinking begins by
// writing the one difference into spec.endState.
//
// Odd seeds get the aimed faults, one each. Seeds 2, 6, 10 and so on get random faults of the controller, and seeds 4, 8, 12 and so on
// get all other faults too. Later in each block, some of the plans that would be random build on earlier ones.
//
// Without expectations, and with scenarios that follow Sieve's three workloads, hunts find the four bugs that Sieve reported in
// RabbitMQ's operator (commit 4f13b9a). They are listed here by the operator's issue:
//
//   - 648: with a stale cache, it deletes the StatefulSet of a re-created cluster.
//   - 653: with a stale cache, it deletes the resized StatefulSet.
//   - 758: it misses a scale-up, and accepts a scale-down that it otherwise refuses.
//   - 782: killed during a resize, it leaves the claim at its old size.
//
// # Real programs of the control plane
//
// Most seeds then pair one change of the cluster (clusterchanges.go) with one fault of such a program (encounters.go).
//
// # Findings
//
// Findings belong together if they have the same reports.Key. Messages are used only for titles. whose.go says whose bug
// each is, controlplane.go which ones the control plane has caused, and application.go which ones count against an application.
//
// The cause of a finding is the one in the report of its shrunk trial, as for scenarios.Run. The hunt adds the faults and operations
// without which the failure is gone (needed.go, diagnosis.go). The story is the trail of that report, with the faults added (causes.go).
//
// # The fault limit
//
// A Budget says how many machines the scenario must do without at a time. Some plans go beyond it: what they break is reported, but
// is no failure. The parts of such a plan that fit the budget are then tried by themselves.
//
// # Shards
//
// A shard takes whole blocks, unless there are too few. With Options.Split, the merge makes the plans again from the shards' results.
// It also shrinks and explains.
//
// # Concurrency
//
// Only [Parallel] runs trials side by side, through package batch. Which trials run, and what is found, does not depend on that.
package hunt
