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
// Decisions are plain functions from a state to actions, in files of their own, tested without a cluster. Then add a row to
// the table in package manager, the cost of a sync to the cost table, and a planted bug to bugs.go.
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
package controller
