// Package extender implements both sides of scheduler extenders. An extender is an HTTP service that kube-scheduler
// calls to filter and score nodes, to select preemption victims, and to bind pods (see extenders in
// KubeSchedulerConfiguration).
//
//	client.go    implements framework.Extender by sending requests to the service
//	post.go      sends requests over the simulated network, with the error messages of Go's HTTP client
//	server.go    the service: a process on its own machine
//	rules.go     a simple service for scenarios, which filters and scores nodes by label
//
// The host in an extender's URL is the name of a machine. http://gpu-extender:8888/scheduler reaches the process that
// listens at port 8888 of the machine gpu-extender. If there is none, the request fails. As upstream, the pod then
// cannot be scheduled, unless the extender is ignorable.
//
// As upstream, the scheduling loop waits for each response. The attempt continues with the same snapshot, even if pods
// or nodes have changed in the meantime.
package extender
