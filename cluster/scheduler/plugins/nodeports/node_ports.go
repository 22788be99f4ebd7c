// Package nodeports rejects nodes on which a host port that the pod requests is in use.
package nodeports

import (
	"encoding/binary"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// NodePorts is a Filter plugin.
type NodePorts struct{ helper.SignedByPorts }

var (
	errPortTaken = framework.Rejection(names.NodePorts, framework.Unschedulable, "node(s) didn't have free ports for the requested pod ports")
	skip         = framework.NewStatus(framework.Skip)
)

func (NodePorts) Name() string { return names.NodePorts }

// PreFilter skips Filter for pods without host ports.
func (NodePorts) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	if len(c.Pod.Ports) == 0 {
		return nil, skip
	}
	return nil, nil
}

// Filter rejects nodes on which a requested host port is in use.
func (NodePorts) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	if node.Ports.Conflicts(c.Pod.Ports) {
		return errPortTaken
	}
	return nil
}

// AppendLocalFilterClass implements framework.LocalFilter.
func (NodePorts) AppendLocalFilterClass(key []byte, c *framework.Cycle) []byte {
	key = binary.AppendUvarint(key, uint64(len(c.Pod.Ports)))
	for _, port := range c.Pod.Ports {
		key = binary.AppendVarint(helper.AppendString(helper.AppendString(key, port.IP), string(port.Protocol)), int64(port.Port))
	}
	return key
}

// EventsToRegister registers new nodes and the deletion of pods.
func (NodePorts) EventsToRegister() []framework.ClusterEventWithHint {
	return []framework.ClusterEventWithHint{
		{Event: framework.ClusterEvent{Resource: framework.Pod, Action: framework.Delete}, Hint: afterPodDeleted},
		{Event: framework.EventNodeAdd},
	}
}

func afterPodDeleted(pod *corev1.Pod, before, after any) (framework.Hint, error) {
	deleted, _, err := helper.As[corev1.Pod](before, after)
	if err != nil {
		return framework.Queue, err
	}
	if deleted.Spec.NodeName == "" && deleted.Status.NominatedNodeName == "" {
		return framework.QueueSkip, nil
	}
	if framework.PortSet(framework.HostPorts(deleted)).Conflicts(framework.HostPorts(pod)) {
		return framework.Queue, nil
	}
	return framework.QueueSkip, nil
}
