// Package deferredresize has the plugin DeferredPodScheduling. In a profile that enables it at Filter and Bind, a running pod whose
// kubelet has deferred its resize can preempt other pods of its node.
package deferredresize

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Plugin is a PreFilter, Filter and Bind plugin.
type Plugin struct{}

var (
	skip        = framework.NewStatus(framework.Skip)
	errDisabled = framework.Rejection(names.DeferredPodScheduling, framework.UnschedulableAndUnresolvable,
		"node had resize preemption disabled")
)

func (Plugin) Name() string { return names.DeferredPodScheduling }

// PreFilter skips Filter for pods that wait for a node.
func (Plugin) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	if !c.Resize {
		return nil, skip
	}
	return nil, nil
}

// Filter rejects a node that allows no preemption for resizes.
func (Plugin) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	if c.Resize && !Allows(node.Node) {
		return errDisabled
	}
	return nil
}

// Allows reports whether a node allows preemption for resizes.
func Allows(node *corev1.Node) bool {
	policy := node.Spec.PodPreemptionPolicy
	return policy == nil || len(policy.DisableResizePreemption) == 0
}

// Bind leaves the pod to the next plugin. The scheduler itself reports that a resize fits.
func (Plugin) Bind(_ *framework.Cycle, _ string, done func(*framework.Status)) { done(skip) }

// EventsToRegister registers no events. The scheduler itself retries resizes when their node allows preemption again.
func (Plugin) EventsToRegister() []framework.ClusterEventWithHint { return nil }

// Signable implements framework.SignPlugin.
func (Plugin) Signable(pod *corev1.Pod) bool { return !framework.IsResizeDeferred(pod) }

// Fragments implements framework.SignPlugin.
func (Plugin) Fragments() []framework.SignFragment { return nil }
