// Package jobqueue holds jobs back until a Discipline starts them, as a batch system does. It has the baselines of papers on scheduling:
// first come first served, shortest first, EASY backfilling, priorities with preemption, dominant-resource fairness, fair share with decay,
// and quotas with borrowing.
//
// A job is the pods that package jobinfo says belong together, or a PodGroup with a gang policy, or else a single pod. Its pods are gated at
// PreEnqueue. When jobs arrive or end, or nodes change, the discipline gets a Round and starts jobs. The scheduler then places their pods
// with the profile's filters and scores, or on the nodes that the discipline named. The next round begins when they are placed.
//
// The plugin has its own account of the nodes: resources, the number of pods, single GPUs, node affinity, taints and cordons. Running the
// profile's filters instead would cost an attempt for each waiting job in each round. These pods are left to the scheduler, so that they
// block nothing:
//
//   - pods of DaemonSets, and system-critical ones;
//   - a job that would not fit even if all other jobs ended, for as long as that is so;
//   - a job that was started, but that another filter refuses, such as those for volumes, claims, ports or inter-pod affinity.
//
// Autoscalers do not see a held job as unschedulable, and only the discipline can preempt for it (preemption.go).
//
// A round of a built-in discipline does not take longer for a longer queue: it searches an index of the waiting jobs (classes.go).
//
// # Add a discipline
//
//  1. disciplines.go: add a row to baselines. inOrder makes a discipline from an order of jobs and a rule for who may pass; otherwise
//     implement [Discipline]. The row's reads names the facts about jobs that it looks at.
//  2. scenarios/compare/baselines.go: add its name and a description, for fauxkube compare.
//  3. Test it beside the other disciplines, and add it to the table of orders in the manual's jobs-reference.md.
package jobqueue
