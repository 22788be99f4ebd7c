// Package podstatus computes the status of a pod as reported by the kubelet. It has no side effects and no state. The
// result depends on the pod, the state of its containers, and the previous status.
//
// Generate performs these steps:
//
//	containers.go   statuses of containers and init containers, from the runtime and the previous statuses
//	phase.go        the phase, from the container statuses
//	conditions.go   PodReadyToStartContainers, Initialized, Ready, ContainersReady, PodScheduled
//	restart.go      whether the restart policy restarts a terminated container
//	normalize.go    conversion to the form in which the API server stores the status
//	merge.go        the status to send: preserves conditions owned by others, and avoids a terminal phase while containers run
//
// Messages, reasons and rules are those of pkg/kubelet in Kubernetes v1.37 (kubelet_pods.go, status/generate.go,
// status/status_manager.go).
package podstatus
