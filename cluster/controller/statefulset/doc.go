// Package statefulset is the StatefulSet controller. It gives a set's pods names with ordinals and claims of their own, and
// creates, replaces and removes them in order.
//
// One sync of one StatefulSet reads as its table of contents in controller.go:
//
//  1. adopt revisions and claim the pods that belong to the set;
//  2. find the current and the updated revision of the template (revisions.go);
//  3. sort the pods into replicas and surplus ones, and plan the pods that are missing (replicas.go, newpod.go);
//  4. create and repair the replicas, remove the surplus, replace pods of an old revision (update.go);
//  5. write the status (status.go) and delete revisions beyond the history limit.
//
// An ordered set handles its pods one by one and ends the sync at the first that is not available. A parallel set handles all
// of them, and from v1.38 the surplus first. An ordered set does not repair a roll-out that is stuck: a pod of a broken revision that
// never becomes ready stays after a rollback until somebody deletes it, as with upstream's controller (issue 67250 of
// kubernetes/kubernetes).
//
// Decisions are functions of the set, its pods and claims: identity.go, storage.go, retention.go, replicas.go and status.go
// never touch a client.
//
// # Left out
//
// Upstream also takes a revision for the set's own if it differs only in how an earlier version encoded it
// (StatefulSetSemanticRevisionComparison). Here one version writes them all.
package statefulset
