// Package controller holds what the controllers of kube-controller-manager share. Each controller has a package of its own
// below this one. It watches some kinds through shared informers, puts the keys of changed objects into a work queue, and
// syncs one key at a time until the cluster matches the object's spec.
//
// # How to write a controller
//
// A controller for a workload needs four things from this package; package replicaset shows all of them at work.
//
// 1. Start creates a client for the controller's service account, a queue, and the informers, and runs the workers:
//
//	func (c *Controller) Start(env *controller.Env) {
//		c.client = env.NewClient("job-controller")
//		c.queue = client.NewWorkQueue[string](env.Process, "job", client.QueueConfig{})
//		c.jobs = env.Informers.For(api.Jobs, client.Options{})
//		c.pods = env.Informers.For(api.Pods, client.Options{})
//		controller.AddPodIndices(c.pods)
//		...
//		loop := controller.Workers[string]{Name: "job", Queue: c.queue, Count: 5, Sync: c.sync}
//		loop.Run(env.Process, env.Synced(c.jobs, c.pods))
//	}
//
// 2. [Owned] turns changes of pods into keys of their owners. A Deployment uses it for its ReplicaSets, a CronJob can for its
// Jobs:
//
//	c.owned = controller.Owned{Owners: c.jobs, Queue: c.queue, Expected: c.expected, Delay: time.Second}
//	c.pods.OnEvent(client.Handler{Add: c.owned.Added, Update: c.owned.Updated, Delete: c.owned.Deleted})
//
// 3. Sync finds the owner's pods with [PodsOf], adopts and releases with [Claim], and filters with [ActivePods]. It charges
// its CPU cost (operation "kcm.<controller>.sync") after it has read the informers and before it writes.
//
// 4. [PodControl] creates and deletes pods, with their Events. CreateAndDelete adds expectations and the slow start of
// creations, as ReplicaSet, DaemonSet and Job need them. A StatefulSet, which handles one pod after the other and waits for
// none in its informer, calls Create and Delete. [PodsToDelete] chooses the pods that go when there are too many.
//
// Decisions are plain functions from a state to actions, in files of their own, tested without a cluster.
//
// # Stale informers
//
// An informer lags behind the controller's own writes. Two things keep a controller from acting twice. [Expectations] counts
// the creations and deletions that the informer has not shown yet; until then the controller must not count its pods.
// [Consistency] compares resource versions: a sync fails, and is tried again, while an informer is older than what the
// controller wrote for the same owner.
//
// # Time
//
// Conditions carry the wall time of the process's machine, in whole seconds like the API's encodings. Waiting uses the
// monotonic clock.
//
// A timer that changes something when it ends belongs in the controller's Outlook (package cluster/api/outlook). Otherwise a run may end
// before it. A period or back-off that is a setting needs no code: see cluster/outlook.go.
//
// # Add a controller
//
//  1. NAME/: doc.go, and controller.go with a function New. Package serviceaccount is the smallest one to begin with.
//  2. manager/table.go: add a row, with the name that kube-controller-manager has for it.
//  3. cluster/costs.go: add a row kcm.NAME.sync, the CPU time of a sync.
//  4. If no kind of cluster/api names the controller as its actor, add it to WithoutKind in cluster/kinds/kinds.go. Kinds that do name it
//     then no longer fail runs as inactive.
//  5. Test it in cluster/manager_NAME_test.go, on a cluster without kubelets.
//  6. If the controller could do harm, add a check to package invariants, with a planted bug in bugs.go.
//  7. Run make generate, which adds it to the manual's table of what is simulated.
package controller
