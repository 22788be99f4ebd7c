// Package kubelet simulates the kubelet. It registers its node, renews the node's lease, updates the node's status, and
// runs the pods that are bound to the node.
//
// The kubelet consists of state machines and callbacks instead of loops and tasks, so that idle nodes need no events
// between their heartbeats. A pod's life, with the files that implement each part:
//
//	podsource.go    receives the pod from the API or a static manifest; admission.go accepts or rejects it
//	preemption.go   terminates other pods if a critical one has no room
//	devices.go      allocates GPUs, or rejects the pod
//	worker.go       queues updates of the pod; only one sync of a pod runs at a time
//	sync.go         a sync: update the status, mount volumes, determine the actions, execute them
//	actions.go      determines the actions: create a sandbox, start or kill containers (no side effects)
//	start.go        starts a container: back-off, image, create, start, postStart hook
//	images.go       pulls images one after another, with rate limit and back-off
//	resize.go       allocates the resources of a resized pod, or defers the resize; allocation.go records them, and
//	                resizeactions.go changes the running containers
//	pleg.go         detects changes in the container runtime, every second and after each sync
//	probes.go       startup, readiness and liveness probes; probewait.go has those that wait for the network or an application
//	resting.go      leaves out the probes and periodic syncs of pods for which nothing changes; see SkipIdleWork
//	skippedwork.go  counts them
//	kill.go         stops containers: preStop hook, SIGTERM, SIGKILL; sidecars last
//	terminate.go    terminates a pod: kill, update the status, clean up, and delete it from the API
//	pressure.go     evicts pods if the node is short of a resource
//	shutdown.go     terminates the pods before the machine shuts down
//	statusmanager.go  updates pod statuses with GET and PATCH, one pod after another
//
// The node is handled by node.go (registration, status), nodeadoption.go (a Node that exists already), nodestatus.go (no side effects),
// noderesources.go (resources that others patch onto the Node), lease.go, static.go (mirror pods) and volumes.go (mounts volumes). objects.go watches ConfigMaps and Secrets, and files.go has their content, which
// changes with a sync of the pod. Package podstatus computes the status of pods.
//
// Names, reasons, messages, intervals and the order of requests are those of pkg/kubelet in Kubernetes v1.37.
// Upstream's periodic loops run here only when there is work, but at the same times as upstream: PLEG's relist (1 s),
// the sync loop (1 s), housekeeping (2 s), the runtime check (5 s), and the status manager's reconciliation (10 s). The
// only difference is the CPU time of idle loops, which the cost table does not include.
//
// After a restart, the kubelet lists its pods and finds their running containers in the runtime, and their GPUs in the
// device manager's checkpoint file. If the whole machine crashes, the containers terminate as well. The runtime then
// reports exit code 255, and the kubelet starts new containers in new sandboxes.
//
// If the node runs short of memory, disk or process IDs, pressure.go deletes containers and images or evicts pods, as package
// eviction decides. imagegc.go deletes unused images. What containers use follows from their images, and the kernel, which
// package runtime simulates, kills containers if memory runs out before the kubelet has noticed. Differences from upstream:
// a node has one file system, usage is always up to date (upstream measures emptyDir volumes every one to two minutes), and
// the files of images don't count as inodes.
//
// Not modelled: user namespaces, devices other than GPUs (whose device plugin is assumed to be running),
// RestartAllContainers (treated as Restart, but package kinds reports it), the renewal of the service account token that admission adds
// (tokens.go requests it once, and renews all others), the content of the cluster's root certificate, and the kubelet's HTTP
// server. The status of a pod has resources and allocatedResources for its containers, but not for the pod as a whole.
//
// The kubelet charges CPU time for kubelet.sync (per sync of a pod), kubelet.status (per status update), kubelet.probe
// (per probe) and kubelet.relist (per pod inspected).
package kubelet
