package attachdetach

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/controller"
)

// managed is the annotation by which a kubelet leaves attaching to this controller.
const managed = "volumes.kubernetes.io/controller-managed-attach-detach"

// need is a node that a volume must be attached to.
type need struct {
	node string
	pods []*corev1.Pod
}

// needs are sorted by node.
type needs []need

func (n needs) on(node string) *need {
	for i := range n {
		if n[i].node == node {
			return &n[i]
		}
	}
	return nil
}

// isMet reports whether one of these nodes has the volume.
func (n needs) isMet(holders []string) bool {
	return slices.ContainsFunc(holders, func(node string) bool { return n.on(node) != nil })
}

// needsOf groups the pods that need a volume by their nodes, as far as the nodes are managed.
func needsOf(pods []*corev1.Pod, isManaged func(node string) bool) needs {
	var all needs
	for _, pod := range pods {
		node := pod.Spec.NodeName
		if node == "" || controller.IsTerminated(pod) || !isManaged(node) {
			continue
		}
		if known := all.on(node); known != nil {
			known.pods = append(known.pods, pod)
		} else {
			all = append(all, need{node, []*corev1.Pod{pod}})
		}
	}
	slices.SortFunc(all, func(a, b need) int { return strings.Compare(a.node, b.node) })
	return all
}

// isShared reports whether a volume may be attached to several nodes.
func isShared(volume *corev1.PersistentVolume) bool {
	return slices.Contains(volume.Spec.AccessModes, corev1.ReadWriteMany) || slices.Contains(volume.Spec.AccessModes, corev1.ReadOnlyMany)
}

func isOutOfService(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}

// attachmentName is the name of the VolumeAttachment of a CSI volume and a node.
func attachmentName(source *corev1.CSIPersistentVolumeSource, node string) string {
	return fmt.Sprintf("csi-%x", sha256.Sum256([]byte(source.VolumeHandle+source.Driver+node)))
}

// conflict says who keeps a volume from a pod: pods of its namespace by name, others by number.
func conflict(namespace string, others []*corev1.Pod) string {
	var names []string
	for _, pod := range others {
		if pod.Namespace == namespace {
			names = append(names, pod.Name)
		}
	}
	elsewhere := len(others) - len(names)
	switch {
	case len(others) == 0:
		return "Volume is already exclusively attached to one node and can't be attached to another"
	case len(names) == 0:
		return fmt.Sprintf("Volume is already used by %d pod(s) in different namespaces", elsewhere)
	case elsewhere == 0:
		return "Volume is already used by pod(s) " + strings.Join(names, ", ")
	}
	return fmt.Sprintf("Volume is already used by pod(s) %s and %d pod(s) in different namespaces", strings.Join(names, ", "), elsewhere)
}
