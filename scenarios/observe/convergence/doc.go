// Package convergence measures the time from a step's first change until everything that it affects is in its desired state.
//
// A subject is a topmost workload with its pods, a node, or another object. An [Episode] is a longest time in which a subject is out of
// its desired state. A pod that stops has an episode of its own, so that a later outage of its workload is not added to its step.
//
// A run writes a [Log] of its episodes and of the changes of its steps. [Compute] is a pure function of that log.
// The time of a change ends with the last episode that it caused, or that was in progress when it acted.
//
// # Who caused an episode
//
// The first row that finds a step decides:
//
//	what happened                                     step
//	a step wrote the subject                          that step
//	a node autoscaler removed an unneeded node        none, also for the moved pods
//	a pod began to stop                               those of its workload's episode
//	an autoscaler changed the replicas                the last that changed the workload's load, requests, size, resources or autoscaler
//	a Job's pod succeeded, or a status came late      those of the subject's previous episode
//	a pod, node or machine failed                     the last fault on it, its node, or the whole cluster
//	its node or its owner was just changed            the last that did so
//	its target, namespace or node has an episode      those of that episode
//	a controller acted during other episodes          theirs
//	anything else                                     those of its previous episode, and all later steps
//
// "The last" includes steps up to a minute earlier that have had no effect on the subject yet, and faults in place that have had one.
// If a row finds several steps, the cause is uncertain. The episode then counts for all of them, and [Time.Certain] leaves it out.
//
// sim.Cause cannot replace this table, because it blames scaling and crash loops on the creation of the workload.
package convergence
