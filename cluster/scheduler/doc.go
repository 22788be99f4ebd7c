// Package scheduler simulates kube-scheduler, which assigns pods to nodes.
//
// # The scheduling loop
//
// A single task schedules one pod after another (cycle.go):
//
//	pop the next pod                  queue
//	update the snapshot               cache
//	filter, score, select a node      framework/runtime, plugins
//	  or: try preemption              plugins/defaultpreemption
//	  or, for a pod of a PodGroup: schedule all of its pods (podgroup.go)
//	spend the CPU time                charge.go: the nodes, pods and terms that upstream visits
//	assume, reserve, permit           the pod now counts as running on its node
//
// The decision is based on a snapshot taken when the pod was popped. As in a real scheduler, the cluster may change
// before the decision takes effect. The binding cycle (binding.go) runs as a chain of callbacks, concurrently with the
// scheduling of further pods, and is limited by the client's rate limit. If a pod cannot be scheduled (failure.go), the
// scheduler updates its PodScheduled condition. Like upstream, the loop waits for this update.
//
// Informers update cache and queue (handlers.go). Changes that may make a waiting pod schedulable return it to the
// active queue. From v1.38, the queue also holds running pods whose resize is deferred, so that they can preempt (resize.go).
//
// Plugins find the simulated version in framework.Handle.Minor.
//
// # Without a control plane
//
// StartAlone (alone.go) runs the same queue, cache and plugins against nodes and pods in memory. local.go replaces the client and the
// informers, and queue/lines.go avoids attempts that must fail.
//
// # Packages
//
//	framework/           the interfaces and data types for plugins
//	framework/runtime/   runs a profile's plugins; the scheduling algorithm
//	queue/               the scheduling queue
//	cache/               nodes and pods, including assumed pods; snapshots
//	plugins/NAME/        one package per plugin
//	holds/               what keeps a rejected pod pending, for the causes of failures
//	metrics/             kube-scheduler's metrics
//	config/              KubeSchedulerConfiguration files
//	oracle/              the real kube-scheduler, for comparison
//
// # Fidelity
//
// The results equal those of kube-scheduler v1.37 with a single worker. This includes filter results, reasons, scores,
// normalisation, weights, the order and number of nodes examined, the choice among equal scores, preemption victims,
// messages and retries. The nested module oracle compares them with upstream's code. The differences are:
//
//   - Where upstream's result depends on the iteration order of Go maps, such as the choice among equal preemption
//     candidates, the order is fixed here or drawn with a key of the pod and its attempt.
//   - Opportunistic batching (framework/runtime/batch.go) uses the virtual clock. It does not affect the default
//     profile, because its default topology constraints prevent pods from being signed.
//   - Extenders are services on simulated machines (package extender).
//   - Pods of a PodGroup are scheduled together (podgroup.go) if the feature is enabled. Placements by topology,
//     preemption for whole groups, and devices are not supported. A group that does not fit waits for its back-off,
//     whereas an idle upstream scheduler retries it continuously.
package scheduler
