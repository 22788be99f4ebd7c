package desired

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// statusDelay covers a kubelet's look at its containers, and the writes of statuses that follow.
const statusDelay = 5 * time.Second

// Detection returns how long the cluster may take to notice a fault that has hit some pods or nodes. The kill of a pod or a container shows
// at once. A fault that lasts may show only when a probe has failed often enough.
func (t *Tracker) Detection(hit []reports.Ref, lasts bool) time.Duration {
	longest, pods := t.Quiet(), 0
	for _, ref := range hit {
		if ref.Kind != api.Pods.Kind {
			continue
		}
		pods++
		if o, exists := t.Cluster.Store().Get(api.Pods, api.Key(ref.Namespace, ref.Name)); exists {
			for _, c := range refs.LastingContainers(api.PodSpecOf(o)) {
				longest = max(longest, timeToFail(c.ReadinessProbe), timeToFail(c.LivenessProbe))
			}
		}
	}
	if !lasts && pods > 0 && pods == len(hit) {
		return statusDelay
	}
	return longest
}

func timeToFail(p *corev1.Probe) time.Duration {
	if p == nil {
		return 0
	}
	return (time.Duration(p.PeriodSeconds)*time.Duration(p.FailureThreshold)+time.Duration(p.TimeoutSeconds))*time.Second + statusDelay
}

// IsSilent reports whether a node is down, or its kubelet does not run.
func (t *Tracker) IsSilent(name string) bool {
	if k := t.Cluster.Kubelet(name); k != nil {
		return !k.Process.IsUp() || k.Process.Paused() || k.Machine.Paused()
	}
	node := t.Cluster.Node(name)
	return node != nil && !node.Up()
}
