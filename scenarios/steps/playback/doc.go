// Package playback plays a recorded history in a running twin.
//
// A Player hands each change to the lane of its object when it is due. A lane makes its changes one after another, and has a task only
// while it has some. So the changes of one object keep their order, and one that has to wait delays no other object.
//
//	player.go   the schedule, the lanes, and the count of what could not be repeated
//	objects.go  creations, updates, deletions and evictions, and the pods that an operator would create again
//	nodes.go    nodes that come, are drained, fail and go
//	records.go  what the recording says about the times of pods
//	timing.go   gives these times to the containers of the run
//
// A recorded time, such as that from a pod's binding until it runs, includes delays that the simulated kubelet adds again. So a container
// is not told how long to take. It is told, as late as possible, how much is left until the moment at which its stage must be visible.
//
// A step of the scenario for each change was rejected: every step has a task, a row and totals, and a day has thousands of changes.
package playback
