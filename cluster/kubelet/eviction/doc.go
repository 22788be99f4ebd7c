// Package eviction decides what a kubelet does when its node runs short of memory, disk or process IDs. It has no side
// effects.
//
//	signal.go     what is observed, such as memory.available, with its node condition and resource
//	threshold.go  how little may be available: hard and soft thresholds, and their settings
//	manager.go    which thresholds are met, for how long, and which node conditions follow
//	rank.go       the order in which pods are evicted
//	message.go    what the evicted pod's status and its Event say
//	limits.go     pods that use more local storage than they may, whether or not the node is short of it
//	admission.go  which new pods a node under pressure accepts
//
// Rules, reasons and messages are those of pkg/kubelet/eviction in Kubernetes v1.37. Every node has a single file system,
// so that nodefs, imagefs and containerfs are the same, and the node's own processes use exactly what is reserved for them,
// so that the signal allocatableMemory.available equals memory.available. Where upstream's order depends on the order
// of a Go map, it is that of the signals here.
package eviction
