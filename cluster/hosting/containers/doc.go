// Package containers runs real programs in simulated pods, and on the hosts of the control plane.
//
// A cluster has one Runner. It reaches the cluster only through the fields of Cluster.
//
// New enters the registered images (see package foreign) in the catalogue of the container runtimes. When a kubelet starts a container
// with such an image, the Runner gives the program its arguments, variables and files, and starts its process or takes it from a
// recording. A gate then lets it take turns on the virtual clock. Its requests go to the API through the fault proxy, its sockets to the
// pods' network, and its syncs to simulated disks. The process ends with the container, and a restart is a new start.
//
// The Runner keeps all starts. Faults use them to find the programs that run now, and judges to learn what each program has done.
//
//	starting       runner.go, surroundings.go, files.go, certificates.go; repeating.go records, replays and runs twice
//	calls out      sockets.go, names.go, calls.go; proxy.go and exec.go for those that pass an API server
//	calls in       listeners.go, visits.go
//	storage        volumes.go, disks.go, space.go; power.go and losses.go for a loss of power
//	faults         faults.go (of requests to the API), starts.go (kills and pauses), delays.go, failpoints.go, syncs.go
//	observations   activity.go, scope.go, process.go, jobs.go, work.go, output.go, printed.go, limits.go
//	control plane  programs.go, controlplane.go
package containers
