// Package hosting groups the packages that run real controllers on the virtual clock.
//
//	containers runs the programs of a cluster, and connects them to it with the packages below
//	turns      the protocol between the simulation and a controller's process
//	guest      the controller's side of it
//	gate       the simulation's side of it
//	podsockets connects the sockets of built programs to the pods' network
//	child      starts and watches the controller's process
//	volumes    the files that outlast a built program, and what a loss of power leaves of them
//	proxy      injects faults between a controller and the API server
//	built      fauxkube build
//	launch     the arguments and files of the control plane's programs
//	strict     the changes to Go's standard library that make a program repeat
//	recording  writes and reads recordings of controllers
//	secondrun  runs a controller twice, and explains the first difference
//	keypair    the certificates of webhooks
//	traceback  reads the stacks of a controller's goroutines
//
// Package antithesis reads the assertions of built programs, and package terms evaluates their failpoints.
package hosting
