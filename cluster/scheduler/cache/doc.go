// Package cache holds the scheduler's view of nodes and their pods. It combines the state from the informers with
// assumed pods, which have been scheduled but are not yet bound.
//
//	informer: pod assigned   -> AddPod, UpdatePod, RemovePod
//	informer: node           -> AddNode, UpdateNode, RemoveNode
//	scheduling cycle         -> UpdateSnapshot ... AssumePod
//	binding failed           -> ForgetPod
//
// An assumed pod counts like any other pod until the informer confirms it (AddPod) or its binding fails (ForgetPod).
//
// Each change moves the node to the head of a list and increases its generation. UpdateSnapshot copies nodes from the
// head of the list up to the first unchanged one, so its cost depends on the number of changes, not on the size of the
// cluster. The snapshot's node order alternates between zones, so that the first nodes examined are in different zones.
//
// If a node is deleted before its pods, its entry remains without a node object, outside of snapshots, until the last
// pod is gone. Similarly, a pod may arrive before its node.
package cache
