// Package attachdetach is the persistentvolume-attach-detach-controller: it attaches the volumes of pods to the nodes that the
// pods are assigned to, and detaches them when no pod needs them there any more.
//
// A VolumeAttachment is the order to attach a volume to a node. The CSI driver's external-attacher carries it out. Once the
// volume is attached, the controller lists it in the node's status, for which the kubelet waits before it mounts. In return, the
// kubelet lists in the node's status which volumes it uses, and none of these is detached, with these exceptions:
//
//   - a node that is not ready, or whose Node object is gone, has had 6 minutes to unmount the volume since no pod needs it there;
//   - from v1.38, the Node object is gone;
//   - the node has the taint node.kubernetes.io/out-of-service, by which an operator says that it is shut down.
//
// To attach or to detach a volume is an operation. While it lasts, nothing else happens to the volume, and no pod is told why it waits.
// It looks at the VolumeAttachment now and then, and gives up after 2 minutes. The controller then no longer knows where the volume is,
// and lets the next node try to get it: the driver must refuse that as long as the volume is attached elsewhere.
//
// Upstream compares a desired and an actual state of the world ten times a second. Here a change of a pod, claim or node, and the end of
// an operation, queue the volumes concerned for the next of these turns. The files:
//
//	controller.go   what queues a volume, and the sync of one volume: detach first, then attach
//	state.go        who needs a volume, and what keeps it on a node (pure)
//	claimless.go    pods that need a volume although its claim is gone
//	world.go        what the controller believes about who has a volume
//	operation.go    operations: one at a time, with pauses after failures, and the wait for the driver
//	attach.go       VolumeAttachments, the nodes' status, Events
//	detach.go       when a volume may go
package attachdetach
