// Package existing prepares the objects of a running cluster for a simulation that begins with them.
//
// A dump has what the API shows. The machines know more, and the simulated ones must agree with the API from the start, or they would
// restart containers and move volumes. This package makes the objects say what the simulated machines would report:
//
//	cluster.go    the result, and the objects as the store keeps them
//	nodes.go      resources and conditions of nodes
//	addresses.go  addresses of nodes and pods, and the endpoints that name them
//	pods.go       statuses of pods, and the records of their containers
//	volumes.go    which disk is attached to which node
//	usage.go      what containers use
package existing
